import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { assertRealImagesFit, recordRealImages } from "../../../cluster/state/real-images-file.js";
import type { MountAccess } from "../../../runtimes/common/description.js";
import { resolveUser } from "../../../runtimes/oci/account.js";
import { choosePingGroups } from "../../../runtimes/oci/bundle.js";
import { chooseCapabilities, listIgnoredCapabilities } from "../../../runtimes/oci/capabilities.js";
import { planRuncDefaults } from "../../../runtimes/oci/crun.js";
import type { ImageDescription } from "../../../runtimes/oci/describe.js";
import { scratch } from "../../storage/helpers.js";

describe("the user of a real container", () => {
  const accounts = { passwd: "root:x:0:0::/:\r\n\n# note\napp:x:7:8::/:\n", group: "app:x:8:\nextra:x:9:other,app\n" };

  it.each([
    { user: "", requested: {}, ids: [0, 0, [0]] },
    { user: "app", requested: { groups: [5] }, ids: [7, 8, [8, 9, 5]] },
    { user: "app:extra", requested: {}, ids: [7, 8, [8, 9]] },
    { user: "1500:1600", requested: {}, ids: [1500, 0, [0]] },
    { user: "app:extra", requested: { uid: 1000 }, ids: [1000, 0, [0]] },
    { user: "7", requested: { gid: 3 }, policy: "Strict", ids: [7, 3, [3]] },
  ])("follows from USER $user and $requested", ({ user, requested, policy, ids }) => {
    expect(Object.values(resolveUser({ ...accounts, user }, requested, policy))).toEqual(ids);
  });

  it("must be in the image if it is a name", () => {
    expect(() => resolveUser({ ...accounts, user: "absent" }, {})).toThrow("absent, which is not in its /etc/passwd");
  });
});

describe("the settings of a real container", () => {
  it("give a privileged one the default capabilities, and never SYS_ADMIN", () => {
    const privileged = (capabilities: object) => chooseCapabilities({ isPrivileged: true, capabilities }, false);
    expect(privileged({ drop: ["ALL"], add: ["SYS_ADMIN"] })).toEqual(chooseCapabilities({}, false));
    expect(privileged({ add: ["ALL"] })).not.toContain("SYS_ADMIN");
  });

  it.each(["SYS_ADMIN", "sys_admin", "ALL"])("withhold SYS_ADMIN under the machine's root if it adds %s", (name) => {
    const request = { capabilities: { add: [name, "NET_ADMIN"], drop: ["CHOWN"] } };
    const [asUser, asRoot] = [false, true].map((isMachineRoot) => chooseCapabilities(request, isMachineRoot));
    expect(asUser.filter((capability) => !asRoot.includes(capability))).toEqual(["SYS_ADMIN"]);
    expect(listIgnoredCapabilities(request, true)).toContain("SYS_ADMIN");
    expect(listIgnoredCapabilities(request, false)).not.toContain("SYS_ADMIN");
  });

  it("list the added capabilities that a user namespace makes useless", () => {
    const capabilities = { add: ["NET_ADMIN", "SYS_RESOURCE", "IPC_LOCK", "SYS_NICE"], drop: ["SYS_NICE"] };
    expect(listIgnoredCapabilities({ capabilities }, false)).toEqual(["IPC_LOCK", "SYS_RESOURCE"]);
    expect(listIgnoredCapabilities({ isPrivileged: true }, true)).toEqual([]);
  });

  it.each([
    [undefined, "0 65536"],
    ["5\t2147483647", "5 65536"],
    ["1 0", "1 0"],
    ["70000 80000", "1 0"],
    ["all", "all"],
  ])("fit the ping groups %s to the mapped IDs", (range, expected) => {
    const gids = [
      { first: 0, count: 1 },
      { first: 1, count: 65_536 },
    ];
    expect(choosePingGroups(gids, range)).toBe(expected);
  });
});

describe("a container under crun", () => {
  function plan(fields: Partial<ImageDescription>, volumePath = "/data", access: MountAccess = "write") {
    const folder = scratch();
    onTestFinished(() => folder.remove());
    for (const [name, home] of Object.entries({ "image/etc": "/srv/app", volume: "/mounted" })) {
      mkdirSync(folder.path(name), { recursive: true });
      writeFileSync(folder.path(`${name}/passwd`), `app:x:7:7::${home}:/bin/sh\n`);
    }
    symlinkSync("/etc", folder.path("image/link"));
    symlinkSync("volume", folder.path("sub-path"));
    const description: ImageDescription = {
      ...{ argv: [], env: {}, workingDir: "/", stdin: "ignore", files: [] },
      user: { uid: 7, gid: 7, additionalGids: [] },
      mounts: [{ path: volumePath, source: folder.path("sub-path"), access }],
      ...fields,
    };
    const { env, hooks } = planRuncDefaults(description, folder.path("image"), "/bundle");
    return { home: env.HOME, created: hooks.map(({ args }) => args.at(-1)) };
  }

  it("gets the HOME that runc would set", () => {
    expect(plan({}).home).toBe("/srv/app");
    expect(plan({}, "/etc").home).toBe("/mounted");
    expect(plan({ env: { HOME: "/own" } }).home).toBe("/own");
    expect(plan({ user: { uid: 1001, gid: 0, additionalGids: [] } }).home).toBe("/");
  });

  it("gets a missing working directory inside its own root", () => {
    expect(plan({ workingDir: "/data" }).created).toEqual([]);
    expect(() => plan({ workingDir: "/data/new" }, "/data", "read")).toThrow("read-only file system");
    expect(plan({ workingDir: "/link/new/app" }).created).toEqual(["/bundle/etc/new/app"]);
  });
});

describe("a state folder", () => {
  function resume(recorded: string[], requested: string[]): void {
    const folder = scratch();
    onTestFinished(() => folder.remove());
    mkdirSync(folder.path("state"));
    recordRealImages(folder.path("state"), recorded);
    assertRealImagesFit("cluster", folder.path("state"), requested);
  }

  it.each([["redis"], ["nginx", "redis"], ["*"]])("with a real Redis resumes with %s", (...requested) => {
    expect(() => resume(["redis"], requested)).not.toThrow();
  });

  it.each([
    { recorded: [], requested: ["redis"], advice: "mockube up --name NAME" },
    { recorded: ["redis"], requested: [], advice: "--real-images 'redis'" },
    { recorded: ["redis"], requested: ["nginx"], advice: "--real-images 'redis,nginx'" },
  ])("with $recorded refuses $requested", ({ recorded, requested, advice }) => {
    expect(() => resume(recorded, requested)).toThrow(advice);
  });
});
