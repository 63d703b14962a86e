import { describe, expect, it } from "vitest";
import { type ContainerSettings, cluster, execute } from "./containers.js";

const idle = (config: ContainerSettings) => cluster().start({ command: ["sleep", "9"], ...config }).container;

describe("container capabilities", () => {
  it.each<[string, ContainerSettings, string, string, number]>([
    ["the default set", {}, "00000000a80425fb", "00000000a80425fb", 0],
    ["a seccomp profile", { hasSeccompFilter: true }, "00000000a80425fb", "00000000a80425fb", 2],
    ["a privileged container", { isPrivileged: true }, "000001ffffffffff", "000001ffffffffff", 0],
    [
      "added capabilities",
      { capabilities: { add: ["NET_ADMIN", "SYS_TIME"] } },
      "00000000aa0435fb",
      "00000000aa0435fb",
      0,
    ],
    [
      "drop ALL with one added",
      { capabilities: { add: ["net_bind_service"], drop: ["all"] } },
      "0000000000000400",
      "0000000000000400",
      0,
    ],
    [
      "add ALL with one dropped",
      { capabilities: { add: ["ALL"], drop: ["CHOWN"] } },
      "000001fffffffffe",
      "000001fffffffffe",
      0,
    ],
    ["a non-root user", { capabilities: { add: ["NO_SUCH"] }, uid: 1000 }, "0000000000000000", "00000000a80425fb", 0],
  ])("appear in /proc/self/status for %s", async (_name, config, effective, bounding, seccomp) => {
    const { out } = await execute(idle(config), ["grep", "-E", "CapEff|CapBnd|Seccomp", "/proc/self/status"]);
    expect(out).toBe(`CapEff:\t${effective}\nCapBnd:\t${bounding}\nSeccomp:\t${seccomp}\n`);
  });
  it("allow adding network interfaces with NET_ADMIN", async () => {
    const container = idle({ capabilities: { add: ["NET_ADMIN"] } });
    const ip = async (command: string) => {
      const { out, error, code } = await execute(container, ["ip", "link", ...command.split(" ")]);
      return [out + error, code];
    };
    expect(await ip("add dummy1 type dummy")).toEqual(["", 0]);
    expect((await ip("show"))[0]).toMatch(/^3: dummy1: <BROADCAST,NOARP> .* state DOWN /m);
    expect(await ip("set dummy1 up")).toEqual(["", 0]);
    expect((await ip("show"))[0]).toMatch(/^3: dummy1: <BROADCAST,NOARP,UP,LOWER_UP> /m);
    expect(await ip("add dummy1 type dummy")).toEqual(["ip: RTNETLINK answers: File exists\n", 2]);
    expect(await ip("add other type nothing")).toEqual(["ip: RTNETLINK answers: Operation not supported\n", 2]);
    expect(await ip("del dummy1")).toEqual(["", 0]);
    expect(await ip("del dummy1")).toEqual(["ip: can't find device 'dummy1'\n", 1]);
    expect(await ip("set no-such up")).toEqual(["ip: can't find device 'no-such'\n", 1]);
  });
  it("forbid adding network interfaces without NET_ADMIN", async () => {
    for (const config of [{}, { isPrivileged: true, uid: 1000 }]) {
      const { error, code } = await execute(idle(config), ["ip", "link", "add", "dummy1", "type", "dummy"]);
      expect([error, code]).toEqual(["ip: RTNETLINK answers: Operation not permitted\n", 2]);
    }
  });
});
