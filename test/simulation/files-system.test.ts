import { describe, expect, it } from "vitest";
import { RandomStream } from "../../api/machinery/random-stream.js";
import { devVolume } from "../../simulation/files/dev.js";
import { folder } from "../../simulation/files/layer.js";
import { type ProcContext, procVolume, sysVolume } from "../../simulation/files/proc.js";
import type { Program } from "../../simulation/kernel/program.js";
import { boot } from "./boot.js";
import { at, text } from "./files-mounted.js";

/** A container whose first process waits. */
function container() {
  const waits: Program = async (process) => {
    await process.sleep(1e9);
    return 0;
  };
  const facts: ProcContext = {
    get machine() {
      return box.kernel;
    },
    mounts: () => box.files.mounts(),
    now: at("2026-01-02T03:04:05Z"),
    startedAt: Date.parse("2026-01-02T03:04:00Z"),
  };
  const volume = devVolume(facts.now, new RandomStream());
  const box = boot({
    layer: folder({ proc: folder({}), sys: folder({}), "a b": folder({}) }),
    programs: { waits },
    env: { A: "1", B: "2 3" },
    mounts: [
      { path: "/proc", volume: procVolume(facts) },
      { path: "/dev", volume },
      { path: "/a b", volume, readOnly: true },
      { path: "/sys", volume: sysVolume(facts) },
    ],
  });
  return box;
}

describe("/proc, /dev and /sys", () => {
  it("describes running processes", async () => {
    const { run, kernel, files } = container();
    const first = run(["/bin/waits", "a b", "c"]);
    const read = (path: string): string => text(files.read(`/proc/1/${path}`));
    expect(read("cmdline")).toBe("/bin/waits\0a b\0c\0");
    expect(read("environ")).toContain("A=1\0B=2 3\0");
    expect(read("status")).toMatch(/^Name:\twaits\n[\s\S]*^Pid:\t1\nPPid:\t0\n/m);
    expect(read("stat").split(" ")).toHaveLength(52);
    expect(files.names("/proc/1/fd")).toEqual(["0", "1", "2"]);
    files.pid = 1;
    expect([files.readLink("/proc/self"), files.real("/proc/self/"), files.readLink("/proc/self/exe")]).toEqual([
      "1",
      "/proc/1",
      "/bin/waits",
    ]);
    kernel.kill();
    expect((await first).code).toBe(137);
    expect(files.kind("/proc/1")).toBeUndefined();
  });
  it.each([
    ["lists the folder's own descriptor to its reader", "ls /proc/self/fd 3< /dev/null", "0\n1\n2\n3\n4\n"],
    ["names the file behind a descriptor", "readlink /proc/self/fd/3 3> /tmp/log", "/tmp/log\n"],
    ["names the device behind a descriptor", "readlink /proc/self/fd/0 < /dev/null", "/dev/null\n"],
    ["shows the ignored signals", "trap '' HUP TERM; grep SigIgn /proc/self/status", "SigIgn:\t0000000000004001\n"],
  ])("%s", async (_, script, out) => {
    expect(await container().run(["sh", "-c", script])).toEqual({ code: 0, out, error: "" });
  });
  it("provides uptime, meminfo, cpuinfo and mounts", async () => {
    const { files, run } = container();
    const read = (path: string): string => text(files.read(`/proc/${path}`));
    expect(read("uptime")).toBe("5.00 5.00\n");
    expect(read("meminfo")).toMatch(/^MemTotal: +\d+ kB\nMemFree: +\d+ kB\n/);
    expect(read("cpuinfo").match(/^processor\t: \d$/gm)).toHaveLength(4);
    expect((await run(["cat", "/proc/mounts"])).out.split("\n").slice(0, 4)).toEqual([
      "tmpfs / tmpfs rw,relatime 0 0",
      "proc /proc proc rw,relatime 0 0",
      "tmpfs /dev tmpfs rw,relatime 0 0",
      "tmpfs /a\\040b tmpfs ro,relatime 0 0",
    ]);
    for (const path of ["/proc/new", "/proc/sys/new"])
      expect(() => files.write(path, ""), path).toThrow("No such file or directory");
    expect(() => files.write("/proc/uptime", "")).toThrow(/Read-only file system|Operation not permitted/);
  });
  it("provides /dev/null, zero, urandom, full and shm", () => {
    const { files } = container();
    files.write("/dev/null", "gone");
    expect(files.read("/dev/null")).toHaveLength(0);
    expect([...files.read("/dev/zero", 3)]).toEqual([0, 0, 0]);
    expect(files.read("/dev/urandom", 8)).toHaveLength(8);
    expect(() => files.write("/dev/full", "x")).toThrow("No space left on device");
    files.write("/dev/shm/x", "1");
    expect(text(files.read("/dev/shm/x"))).toBe("1");
  });
  it("provides the MAC address of eth0", () => {
    const { files } = container();
    expect(text(files.read("/sys/class/net/eth0/address"))).toBe("02:42:0a:f4:01:02\n");
  });
});
