import { describe, expect, it } from "vitest";
import { COMMANDS } from "../../../simulation/commands/index.js";
import { executable, folder } from "../../../simulation/files/layer.js";
import { memoryVolume } from "../../../simulation/files/memory.js";
import { DEV_NULL } from "../../../simulation/kernel/streams/descriptor.js";
import { boot } from "../boot.js";
import { type Step, steps } from "./steps.js";

const CASES: Readonly<Record<string, readonly Step[]>> = {
  "uname, arch, nproc and ip describe the system": [
    ["uname", "Linux\n"],
    ["uname -n", "web-0\n"],
    ["uname -sm", "Linux x86_64\n"],
    ["arch", "x86_64\n"],
    ["nproc", "4\n"],
    ["su", "su: unknown user root\n", 1],
    ["chroot /x", "chroot: can't change root directory to '/x': No such file or directory\n", 1],
    ["ip route", "default via 10.244.1.1 dev eth0\n10.244.1.0/24 dev eth0 scope link  src 10.244.1.2\n"],
    [
      "ip -o -4 addr show eth0",
      "2: eth0    inet 10.244.1.2/24 brd 10.244.1.255 scope global eth0\\       valid_lft forever preferred_lft forever\n",
    ],
    [
      "ip -4 a s dev lo",
      "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN qlen 1000\n    inet 127.0.0.1/8 scope host lo\n       valid_lft forever preferred_lft forever\n",
    ],
    ["ip -6 addr", ""],
    ["ip addr show eth1", "ip: can't find device 'eth1'\n", 1],
    ["ip route get 8.8.8.8", "8.8.8.8 via 10.244.1.1 dev eth0  src 10.244.1.2\n"],
    ["ip -j addr", "ip: the option '-j' is not simulated by mockube\n", 1],
    ["ip link add x", "ip: RTNETLINK answers: Operation not permitted\n", 2],
  ],
  "getopt normalizes options": [
    [
      "getopt -Q -o a -l bar:,baz:: -- --ba=1",
      "getopt: option '--ba=1' is ambiguous; possibilities: '--bar' '--baz'\n",
      1,
    ],
    ["getopt -n me -o a -- -x it's -a", " -a -- 'it'\\''s'\nme: invalid option -- 'x'\n", 1],
    ["getopt -o b:c:: -l bar:,baz:: -- x -bv --bar 2 --baz -c y", " -b 'v' --bar '2' --baz '' -c '' -- 'x' 'y'\n"],
    ["getopt -o +a -- -a x -a", " -a -- 'x' '-a'\n"],
    ["getopt ab: -b 1 x -a", " -b 1 -a -- x\n"],
    [
      "getopt -a -o vb: -l name:,verbose -- -name x -n=y -v -ve -vb1",
      " --name 'x' --name 'y' -v --verbose -v -b '1' --\n",
    ],
    [
      "getopt -aQ -o v -l name: -- -zz -na",
      "getopt: unrecognized option '-zz'\ngetopt: option '-name' requires an argument\n",
      1,
    ],
    ["getopt -s tcsh -o a: -- -a b!c", " -a 'b'\\!'c' --\n"],
    ["getopt -o :a -- -x", " --\n", 1],
    ["getopt -T", "", 4],
  ],
  "nice, nohup, timeout and time run a command": [
    ["nice hostname", "web-0\n"],
    ["nohup hostname", "web-0\n"],
    ["timeout 5 hostname", "web-0\n"],
    ["timeout 5 nothing", "timeout: can't execute 'nothing': No such file or directory\n", 127],
    ["time hostname", "web-0\nreal\t0m 0.00s\nuser\t0m 0.00s\nsys\t0m 0.00s\n"],
  ],
  "kill translates signal names and reports missing processes": [
    ["kill -l 9", "KILL\n"],
    ["kill -l 143", "TERM\n"],
    ["kill -l TERM", "15\n"],
    ["kill 99", "kill: can't kill pid 99: No such process\n", 1],
    ["kill -FOO 1", "kill: bad signal name 'FOO'\n", 1],
    ["killall nothing", "killall: nothing: no process killed\n", 1],
    ["pidof nothing", "", 1],
  ],
};

describe("process commands", () => {
  it("chroot confines a process to a directory and its mounts", async () => {
    const bin = folder({ sh: executable(COMMANDS.sh), ls: executable(COMMANDS.ls) });
    const mounts = [{ path: "/host/bin", volume: memoryVolume({ layer: bin, capacityBytes: 0, now: () => 0 }) }];
    const script = `mkdir /host/etc; echo node > /host/etc/name; ln -s /etc/name /host/link
chroot /host sh -c 'cd ..; pwd; ls; ls ../../bin; read x < /link; echo $x; exit 3'; echo $?`;
    const container = boot({ layer: folder({ host: folder({ bin: folder({}) }) }), mounts });
    expect(await container.run(["sh", "-c", script])).toMatchObject({
      error: "",
      out: "/\nbin\netc\nlink\nls\nsh\nnode\n3\n",
    });
  });
  it("chroot requires root", async () => {
    const refused = "chroot: can't change root directory to '/tmp': Operation not permitted\n";
    expect(await boot({ user: { uid: 1000, gid: 1000, groups: [] } }).run(["chroot", "/tmp", "ls"])).toMatchObject({
      code: 1,
      error: refused,
    });
  });
  it.each(Object.entries(CASES))("%s", async (_, list) => {
    await steps(list);
  });
  it("timeout terminates a command by the cluster clock", async () => {
    const { start, clock, kernel } = boot();
    const child = start(["timeout", "5", "sleep", "100"], DEV_NULL, DEV_NULL, DEV_NULL);
    await kernel.whenIdle();
    expect(kernel.processes().map(({ args }) => args[0])).toEqual(["timeout", "sleep", "timeout"]);
    clock.advance(5000);
    expect(await child.exited).toBe(143);
    expect(kernel.processes()).toEqual([]);
  });
  it("kill, killall and pidof find and signal other processes", async () => {
    const { start, run, kernel } = boot();
    start(["sleep", "1000"], DEV_NULL, DEV_NULL, DEV_NULL);
    const [first, other] = [
      start(["sleep", "1"], DEV_NULL, DEV_NULL, DEV_NULL),
      start(["nc", "-l", "-p", "80"], DEV_NULL, DEV_NULL, DEV_NULL),
    ];
    await kernel.whenIdle();
    expect((await run(["pidof", "sleep"])).out).toBe("2 1\n");
    expect((await run(["kill", "-0", "2"])).code).toBe(0);
    expect((await run(["kill", "-9", "2"])).code).toBe(0);
    expect((await run(["killall", "nc"])).code).toBe(0);
    expect(await Promise.all([first.exited, other.exited])).toEqual([137, 143]);
    // PID 1 ignores signals without a handler
    await run(["kill", "1"]);
    expect(kernel.processes()).toHaveLength(1);
    kernel.kill();
  });
});

describe("ps -o group", () => {
  it("shows the group, not the user", async () => {
    const { run } = boot({ user: { uid: 1000, gid: 2000, groups: [] } });
    expect((await run(["ps", "-o", "group"])).out).toMatch(/^GROUP\s+2000\s+$/);
  });
});
