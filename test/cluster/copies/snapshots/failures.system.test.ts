import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { openStore } from "../../../../storage/index.js";
import { startTestServer, type TestServer } from "../../../support/cluster.js";

const POD = `apiVersion: v1
kind: Pod
metadata: { name: web }
spec:
  containers: [{ name: main, image: busybox, command: [sleep, infinity], volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, emptyDir: {} }]
`;

const VOLUME = "pvc-00000000-0000-4000-8000-000000000000";

let state: string;
let server: TestServer;
const at = (...names: string[]) => path.join(state, ...names);
const post = async (route: string) => (await server.api.request("POST", `/mockube/${route}`)).body;
const shell = async (script: string) => (await server.cluster.exec("pod/web", ["sh", "-c", script])).stdout.trim();
const read = async () => [(await server.cluster.get("configmap/word")).data?.word, await shell("cat /data/word")];
async function write(word: string) {
  await server.cluster.apply(`{ apiVersion: v1, kind: ConfigMap, metadata: { name: word }, data: { word: ${word} } }`);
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
  server = await startTestServer({ nodes: 1, environment: "none", state });
  await server.cluster.apply(POD);
  await server.cluster.wait("pod/web", "ready");
  await write("saved");
  await shell("chown 70:71 /data/word");
  await post("snapshots?name=a");
  await write("later");
});
afterEach(async () => {
  await server.stop();
  rmSync(state, { recursive: true, force: true });
});

it.each<[string, () => unknown, RegExp]>([
  ["the files cannot be copied", () => nestToTheLimit(at("snapshots/a/volumes")), /nothing has changed: ENAMETOOLONG/],
  [
    "the last folder cannot be replaced",
    () => {
      mkdirSync(at("snapshots/a/volumes", VOLUME), { recursive: true });
      rmSync(at("volumes"), { recursive: true });
      writeFileSync(at("volumes"), "");
    },
    /nothing has changed: ENOTDIR/,
  ],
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
  await server.cluster.apply(POD.replace("web", "second"));
  await server.cluster.wait("pod/second", "ready");
  expect((await server.api.get("/readyz")).code).toBe(200);
});

it("fails /readyz until a restart if a restore cannot be rolled back", async () => {
  // a staging folder with an old entry whose place is taken, so that it cannot be moved back
  mkdirSync(at(".restore-1/old/volumes"), { recursive: true });
  writeFileSync(at(".restore-1/old/volumes/taken"), "");
  mkdirSync(at("volumes/taken/inner"), { recursive: true });
  expect((await post("snapshots/restore?name=a")).message).toMatch(/^the controllers are stopped/);
  expect((await server.api.get("/readyz")).code).toBe(500);
  expect(readdirSync(state)).toContain(".restore-1");

  await server.stop();
  rmSync(at("volumes/taken"), { recursive: true });
  server = await startTestServer({ state });
  expect((await server.api.get("/readyz")).code).toBe(200);
});

it("a save that fails leaves no snapshot", async () => {
  nestToTheLimit(at("volumes"));
  expect((await post("snapshots?name=b")).code).toBe(500);
  expect(readdirSync(at("snapshots"))).toEqual(["a"]);
});

it("a restore removes the replaced files, even from a read-only directory", async () => {
  mkdirSync(at("volumes", VOLUME, "locked/inner"), { recursive: true });
  chmodSync(at("volumes", VOLUME, "locked"), 0o555);
  await post("snapshots/restore?name=a");
  expect([...readdirSync(state).filter((name) => name.startsWith(".")), ...readdirSync(at("volumes"))]).toEqual([]);
});

it("a restore brings back the owners of files", async () => {
  await shell("chown 5:5 /data/word");
  await post("snapshots/restore?name=a");
  expect(await shell("stat -c %u:%g /data/word")).toBe("70:71");
});

it("a fork made during a restore has objects and files of one state", async () => {
  const snapshot = await server.cluster.snapshot();
  await write("latest");
  mkdirSync(at("volumes", VOLUME), { recursive: true });
  const restored = server.cluster.restore(snapshot);
  while (readdirSync(at("volumes")).includes(VOLUME)) await new Promise(setImmediate);
  const fork = await server.cluster.fork();
  await restored;
  expect((await fork.get("configmap/word")).data?.word).toBe("later");
});

it("a restore leaves files alone that do not belong to the cluster", async () => {
  const foreign = ["nodes/0123abcd/volumes/data/rows", "logs/app.log", "pods/web.yaml", "volumes/compose/rows"];
  const writeAll = (text: string) => {
    for (const file of foreign) {
      mkdirSync(path.dirname(at(file)), { recursive: true });
      writeFileSync(at(file), text);
    }
  };
  writeAll("first");
  await post("snapshots?name=b");
  writeAll("second");
  for (const [name, word] of Object.entries({ a: "saved", b: "later" })) {
    await post(`snapshots/restore?name=${name}`);
    await server.cluster.wait("pod/web", "ready");
    expect(await read()).toEqual([word, word]);
    expect(foreign.map((file) => readFileSync(at(file), "utf8"))).toEqual(foreign.map(() => "second"));
  }
});

it("a snapshot contains the files of a folder that is a symbolic link", async () => {
  const file = at("elsewhere", VOLUME, "word");
  mkdirSync(path.dirname(file), { recursive: true });
  rmSync(at("volumes"), { recursive: true });
  symlinkSync(at("elsewhere"), at("volumes"));
  writeFileSync(file, "saved");
  await post("snapshots?name=b");
  writeFileSync(file, "later");
  await post("snapshots/restore?name=b");
  expect(readFileSync(file, "utf8")).toBe("saved");
});
