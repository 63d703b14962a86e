import { describe, expect, it } from "vitest";
import { file, folder, mergeFolders } from "../../../simulation/files/layer.js";
import { DEV_NULL } from "../../../simulation/kernel/streams/descriptor.js";
import { boot } from "../boot.js";
import { type Step, steps } from "./steps.js";

const layer = folder({
  etc: folder({
    passwd: file("root:x:0:0:root:/:/bin/sh\nanna:x:1000:1000:Anna:/home:/bin/sh\n"),
    group: file("root:x:0:\nanna:x:1000:\nwheel:x:10:anna\n"),
    hosts: file("127.0.0.1 localhost\n10.244.1.2 web-0.nginx.default.svc.cluster.local web-0\n"),
  }),
});

const CASES: Readonly<Record<string, readonly Step[]>> = {
  "env shows variables, and runs commands with others": [
    ["env -i A=1 B=2", "A=1\nB=2\n"],
    ["env -i A=1 /bin/printenv A", "1\n"],
    ["env -u HOME printenv HOME", "", 1],
    ["env A=1 nothing", "env: can't execute 'nothing': No such file or directory\n", 127],
    ["printenv HOME PATH", "/home\n/bin\n"],
  ],
  "hostname prints the pod's name, FQDN and IP": [
    ["hostname", "web-0\n"],
    ["hostname -f", "web-0.nginx.default.svc.cluster.local\n"],
    ["hostname -i", "10.244.1.2\n"],
    ["hostname other", "hostname: sethostname: Operation not permitted\n", 1],
  ],
  "id, whoami and groups look up users": [
    ["id", "uid=0(root) gid=0(root) groups=0(root)\n"],
    ["id anna", "uid=1000(anna) gid=1000(anna) groups=1000(anna),10(wheel)\n"],
    ["id -u", "0\n"],
    ["id -un", "root\n"],
    ["id -G anna", "1000 10\n"],
    ["id bob", "id: unknown user bob\n", 1],
    ["whoami", "root\n"],
    ["groups anna", "anna wheel\n"],
  ],
  "date formats the cluster's time": [
    ["date", "Fri Jan  2 03:04:05 UTC 2026\n"],
    ["date +%Y-%m-%dT%H:%M:%SZ", "2026-01-02T03:04:05Z\n"],
    ["date +%s", "1767323045\n"],
    ["date -d @0 +%F_%T_%j_%a_%V", "1970-01-01_00:00:00_001_Thu_01\n"],
    ["date -d 2024-02-29 +%A", "Thursday\n"],
    ["date -d yesterday +%F", "2026-01-01\n"],
    ["date -R", "Fri, 02 Jan 2026 03:04:05 +0000\n"],
    ["date -Iseconds", "2026-01-02T03:04:05+00:00\n"],
    ["env TZ=CET-1 date", "Fri Jan  2 04:04:05 CET 2026\n"],
    ["date -d nonsense", "date: invalid date 'nonsense'\n", 1],
    ["date 010101012020", "date: can't set date: Operation not permitted\n", 1],
  ],
};

describe("system commands", () => {
  it.each(Object.entries(CASES))("%s", async (_, list) => {
    await steps(list, { layer, env: { HOME: "/home" } });
  });
  it("id prints a numeric UID for an unknown user", async () => {
    await steps(
      [
        ["id", "uid=2000 gid=0(root) groups=0(root),10(wheel)\n"],
        ["whoami", "whoami: unknown uid 2000\n", 1],
      ],
      { layer, user: { uid: 2000, gid: 0, groups: [10] } },
    );
  });
  it("id orders groups as BusyBox and GNU do", async () => {
    const user = { uid: 2000, gid: 20, groups: [5, 20, 10] };
    await steps(
      [
        ["id", "uid=2000 gid=20 groups=5,10(wheel),20\n"],
        ["id -G", "20 5 10\n"],
      ],
      { layer, user },
    );
    const debian = mergeFolders(layer, folder({ etc: folder({ debian_version: file("12.0\n") }) }));
    await steps([["id", "uid=2000 gid=20 groups=20,5,10(wheel)\n"]], { layer: debian, user });
  });
  it("sleep waits on the cluster's clock", async () => {
    const { start, clock, kernel, run } = boot();
    const child = start(["sleep", "1.5m"], DEV_NULL, DEV_NULL, DEV_NULL);
    await kernel.whenIdle();
    clock.advance(89_999);
    expect((await run(["ps"])).out).toBe(
      "PID   USER     TIME  COMMAND\n    1 0         0:00 sleep 1.5m\n    2 0         0:00 ps\n",
    );
    clock.advance(1);
    expect(await child.exited).toBe(0);
    expect(await run(["sleep", "soon"])).toEqual({ code: 1, out: "", error: "sleep: invalid number 'soon'\n" });
  });
  it("env replaces itself with its command", async () => {
    const { start, kernel } = boot();
    start(["env", "A=1", "sleep", "5"], DEV_NULL, DEV_NULL, DEV_NULL);
    await kernel.whenIdle();
    expect(kernel.processes()).toMatchObject([{ pid: 1, args: ["sleep", "5"] }]);
    kernel.kill();
  });
});
