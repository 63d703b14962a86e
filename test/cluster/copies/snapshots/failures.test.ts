import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { openStore } from "../../../../storage/index.js";
import { type Wired, wire } from "../../../support/cluster.js";

const POD = `apiVersion: v1
kind: Pod
metadata: { name: web }
spec:
  containers: [{ name: main, image: busybox, command: [sleep, infinity], volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, emptyDir: {} }]
`;

let state: string;
let wired: Wired;
const at = (...names: string[]) => path.join(state, ...names);
const post = async (route: string) => (await wired.api.ask("POST", `/mockube/${route}`)).body;
const shell = async (script: string) => (await wired.cluster.exec("pod/web", ["sh", "-c", script])).stdout.trim();
const read = async () => [(await wired.cluster.get("configmap/word")).data?.word, await shell("cat /data/word")];
async function write(word: string) {
  await wired.cluster.apply(`{ apiVersion: v1, kind: ConfigMap, metadata: { name: word }, data: { word: ${word} } }`);
  await shell(`echo ${word} > /data/word`);
}

/**
 * Nests folders up to the system's limit on paths, so that copying them to a longer path fails half way, as on a full
 * disk.
 */
function nestToTheLimit(folder: string) {
  mkdirSync(folder, { recursive: true });
  expect(() => {
    for (let deepest = folder; ; mkdirSync(deepest)) deepest = path.join(deepest, "0123456789");
  }).toThrow("ENAMETOOLONG");
}

beforeEach(async () => {
  state = mkdtempSync(path.join(os.tmpdir(), "snapshot-failures-"));
  wired = await wire({ nodes: 1, environment: "none", state });
  await wired.cluster.apply(POD);
  await wired.cluster.wait("pod/web", "ready");
  await write("saved");
  await shell("chown 70:71 /data/word");
  await post("snapshots?name=a");
  await write("later");
});
afterEach(async () => {
  await wired.stop();
  rmSync(state, { recursive: true, force: true });
});

it.each<[string, () => unknown, RegExp]>([
  ["the files cannot be copied", () => nestToTheLimit(at("snapshots/a/volumes")), /nothing has changed: ENAMETOOLONG/],
  ["the last folder cannot be replaced", () => writeFileSync(at("volumes"), ""), /nothing has changed: EEXIST/],
  [
    "the objects cannot be committed",
    async () => {
      const store = openStore({ file: at("snapshots/a/store.db") });
      await store.write("/registry/secrets/default/damaged", () => ({ action: "put", encode: () => ({ bytes: "{" }) }));
      await store.close();
    },
    /nothing has changed: .*JSON/,
  ],
  ["the snapshot has lost its objects", () => rmSync(at("snapshots/a/store.db")), /is damaged/],
])("a restore changes nothing if %s, and the controllers keep working", async (_when, damage, message) => {
  await damage();
  expect(await post("snapshots/restore?name=a")).toMatchObject({ code: 500, message: expect.stringMatching(message) });
  expect(await read()).toEqual(["later", "later"]);
  expect(readdirSync(state).filter((name) => name.startsWith("."))).toEqual([]);
  await wired.cluster.apply(POD.replace("web", "second"));
  await wired.cluster.wait("pod/second", "ready");
  expect((await wired.api.get("/readyz")).code).toBe(200);
});

it("a cluster whose files cannot be put back is not ready until it is restarted", async () => {
  // a staging folder whose old volumes lie inside the new ones, so that they cannot be moved back
  mkdirSync(at("snapshots/a/volumes/volumes"), { recursive: true });
  mkdirSync(at(".restore-1"));
  symlinkSync("../volumes", at(".restore-1/old"));
  expect((await post("snapshots/restore?name=a")).message).toMatch(/^the controllers are stopped/);
  expect((await wired.api.get("/readyz")).code).toBe(500);
  expect(readdirSync(state)).toContain(".restore-1");

  await wired.stop();
  wired = await wire({ state });
  expect((await wired.api.get("/readyz")).code).toBe(200);
});

it("a save that fails leaves no snapshot", async () => {
  nestToTheLimit(at("volumes"));
  expect((await post("snapshots?name=b")).code).toBe(500);
  expect(readdirSync(at("snapshots"))).toEqual(["a"]);
});

it("a restore removes the replaced files, even from a read-only directory", async () => {
  mkdirSync(at("volumes/locked/inner"), { recursive: true });
  chmodSync(at("volumes/locked"), 0o555);
  await post("snapshots/restore?name=a");
  expect(readdirSync(state).filter((name) => name.startsWith(".") || name === "volumes")).toEqual([]);
});

it("a restore brings back the owners of files", async () => {
  await shell("chown 5:5 /data/word");
  await post("snapshots/restore?name=a");
  expect(await shell("stat -c %u:%g /data/word")).toBe("70:71");
});

it("a fork made during a restore has objects and files of one state", async () => {
  const snapshot = await wired.cluster.snapshot();
  await write("latest");
  mkdirSync(at("volumes"));
  const restored = wired.cluster.restore(snapshot);
  while (readdirSync(state).includes("volumes")) await new Promise(setImmediate);
  const fork = await wired.cluster.fork();
  await restored;
  expect((await fork.get("configmap/word")).data?.word).toBe("later");
});
