import { randomInt } from "node:crypto";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { createValueCodec } from "../../cluster/control/etcd/value-codec.js";
import { startCluster } from "../../cluster/index.js";
import { readStoredKinds } from "../../cluster/state/stored-objects.js";
import { writeSnapshot } from "../../storage/etcd/snapshot.js";
import { openStore } from "../../storage/index.js";
import { mockube } from "../cli/mockube.js";

const ROUNDS = process.env.MOCKUBE_LONG ? 40 : 2;
/** About how many changes of files a first start makes. */
const MAX_CHANGES = 100;
const UP = "up --state s --kubernetes-version 1.35 --nodes 2 --port 0 --dns-port 0 --no-page --json";
const CONFIG_MAP = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "kept" } };

let home: string;
const inHome = (name: string): string => path.join(home, name);
const cli = (line: string) => mockube(line.split(" "), { cwd: home, env: { HOME: home, TMPDIR: home } });
beforeEach(() => {
  home = fs.mkdtempSync(path.join(os.tmpdir(), "first-start-"));
  fs.mkdirSync(inHome("s"));
  fs.writeFileSync(inHome("kept.json"), JSON.stringify(CONFIG_MAP));
});
afterEach(async () => {
  await cli("down --state s").ended;
  fs.rmSync(home, { recursive: true, force: true });
});

/** Kills a command at a change in its state folder, or at the latest when it is ready. */
async function killAt(line: string, isMoment: (file: string | null) => boolean): Promise<void> {
  const command = cli(line);
  const kill = () => command.kill("SIGKILL");
  const watcher = fs.watch(inHome("s"), (_event, file) => isMoment(file) && kill());
  await command.shows(/running/).then(kill, kill);
  await command.ended;
  watcher.close();
}

async function expectCompleteStart(line: string): Promise<void> {
  await cli(line).shows(/"kubernetesVersion":"1.35"/);
  const api = await connect(inHome("s/kubeconfig"));
  expect((await requireSuccess(api.request("GET", "/api/v1/nodes"))).items).toHaveLength(2);
  await requireSuccess(api.request("GET", "/api/v1/namespaces/default/configmaps/kept"));
}

it.each(Array.from({ length: ROUNDS }, () => randomInt(1, MAX_CHANGES)))(
  "completes a first start that was killed after %i changes of files",
  async (changes) => {
    const line = `${UP} --from kept.json`;
    let remaining = changes;
    await killAt(line, () => --remaining === 0);
    await expectCompleteStart(line);
  },
);

it("does not reuse the background process of a killed command, which is about to stop", async () => {
  const line = `${UP} --from kept.json --detach --if-not-running`;
  await killAt(line, (file) => file === "store.db");
  await expectCompleteStart(line);
});

it("starts despite an empty store and a stale kubeconfig lock", async () => {
  for (const name of ["store.db", "process.json", "kubeconfig.lock"]) fs.writeFileSync(inHome(`s/${name}`), "");
  await expectCompleteStart(`${UP} --from kept.json`);
});

it.each([
  ["before", "--config config.yaml"],
  ["after", "--from-snapshot etcd.db"],
])("completes a first start that was killed %s it restored an etcd snapshot", async (when, flags) => {
  const options = { kubernetesVersion: "1.35", nodes: 2 } as const;
  await (await startCluster({ ...options, state: inHome("source"), from: inHome("kept.json") })).stop();
  const store = openStore({ file: inHome("source/store.db") });
  const kinds = readStoredKinds(store);
  fs.writeFileSync(
    inHome("etcd.db"),
    writeSnapshot(
      store,
      createValueCodec(() => kinds),
    ),
  );
  await store.close();
  fs.writeFileSync(inHome("config.yaml"), "fromSnapshot: etcd.db");

  if (when === "before") await killAt(`${UP} ${flags}`, (file) => file === "store.db");
  else {
    // A kill could arrive after the start has finished. A copy has the files that it would leave at this step.
    const onProgress = (step: string) => {
      if (step === "Starting the API server") fs.cpSync(inHome("first"), inHome("s"), { recursive: true });
    };
    const fromSnapshot = fs.realpathSync(inHome("etcd.db"));
    await (await startCluster({ ...options, state: inHome("first"), fromSnapshot, onProgress })).stop();
    expect(fs.existsSync(inHome("s/store.db"))).toBe(true);
  }
  await expectCompleteStart(`${UP} ${flags}`);
});
