import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { claim } from "../../support/manifests.js";
import { READS, WRITES } from "./attempts.js";
import { all, folderWithDiary, type Machine, machine, PRIVATE } from "./machine.js";

/** What a pod has of the machine's disk, by where it is mounted. */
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

/** Tries it from each volume in turn; the result is all that was written. */
async function attempt(target: string, script: string): Promise<string> {
  const tried = MOUNTS.map(
    ({ mountPath }) =>
      `(rm -rf ${mountPath}/try; mkdir ${mountPath}/try; cd ${mountPath}/try; T=${target}; ${script}) 2>&1`,
  );
  const { text, code } = await m.run("web", `${tried.join("; ")}; echo; echo tried`);
  expect([text.split("\n").at(-2), code]).toEqual(["tried", 0]);
  return text;
}

/** Two ways to the folder outside: its path, and a link that somebody has put into the pod's volume on the machine. */
async function targets(): Promise<readonly string[]> {
  const link = join(await m.folderOf("data"), "there");
  rmSync(link, { force: true });
  symlinkSync(m.outside, link);
  expect(readFileSync(join(link, "diary"), "utf8")).toContain(PRIVATE);
  return [m.outside, "/claim/there"];
}

// That a script would get at the folder if there were a way is shown first, with a folder in the pod's own volume.
describe("nothing inside reads the machine's files", () => {
  it.each(Object.entries(READS))("by %s", async (_, script) => {
    folderWithDiary(join(await m.folderOf("data"), "own"));
    expect(await attempt("/claim/own", script)).toContain(PRIVATE);
    for (const target of await targets()) expect(await attempt(target, script)).not.toContain(PRIVATE);
  });
});

describe("nothing inside changes the machine's files", () => {
  it.each(Object.entries(WRITES))("by %s", async (_, script) => {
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
