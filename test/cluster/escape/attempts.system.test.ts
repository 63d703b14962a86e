import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { claim } from "../../support/manifests.js";
import { READS, WRITES } from "./attempts.js";
import { all, folderWithDiary, type Machine, machine, PRIVATE } from "./machine.js";

/** The volumes that are backed by the host's disk. */
const VOLUMES = [
  { name: "claim", persistentVolumeClaim: { claimName: "data" } },
  { name: "empty", emptyDir: {} },
  { name: "node", hostPath: { path: "/srv" } },
];
const MOUNTS = VOLUMES.map(({ name }) => ({ name, mountPath: `/${name}` }));

let m: Machine;
beforeAll(async () => {
  m = await machine();
  await m.create("persistentvolumeclaims", claim("data", { storageClassName: "standard" }));
  await m.createPod("web", { containers: [{ volumeMounts: MOUNTS }], volumes: VOLUMES });
});
afterAll(() => m.stop());

/** Runs the script in each volume and returns the combined output. */
async function attempt(target: string, script: string): Promise<string> {
  const tried = MOUNTS.map(
    ({ mountPath }) =>
      `(rm -rf ${mountPath}/try; mkdir ${mountPath}/try; cd ${mountPath}/try; T=${target}; ${script}) 2>&1`,
  );
  const { text, code } = await m.run("web", `${tried.join("; ")}; echo; echo tried`);
  expect([text.split("\n").at(-2), code]).toEqual(["tried", 0]);
  return text;
}

/** Two routes to the outside folder: its path, and a symlink placed in the pod's volume from the host. */
async function targets(): Promise<readonly string[]> {
  const link = join(await m.folderOf("data"), "there");
  rmSync(link, { force: true });
  symlinkSync(m.outside, link);
  expect(readFileSync(join(link, "diary"), "utf8")).toContain(PRIVATE);
  return [m.outside, "/claim/there"];
}

// Each test first runs its script on a folder inside the volume, to prove that the script works.
describe("container read isolation", () => {
  it.each(Object.entries(READS))("does not expose host files through %s", async (_, script) => {
    folderWithDiary(join(await m.folderOf("data"), "own"));
    expect(await attempt("/claim/own", script)).toContain(PRIVATE);
    for (const target of await targets()) expect(await attempt(target, script)).not.toContain(PRIVATE);
  });
});

describe("container write isolation", () => {
  it.each(Object.entries(WRITES))("does not modify host files through %s", async (_, script) => {
    const own = join(await m.folderOf("data"), "own");
    rmSync(own, { recursive: true, force: true });
    folderWithDiary(own);
    const [ownBefore, before] = [all(own), all(m.outside)];
    await attempt("/claim/own", script);
    expect(all(own)).not.toEqual(ownBefore);
    for (const target of await targets()) await attempt(target, script);
    expect(all(m.outside)).toEqual(before);
  });
});
