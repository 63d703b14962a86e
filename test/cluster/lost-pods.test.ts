import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { HttpClient } from "../support/http.js";

const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "p" },
  spec: { nodeName: "node-0", containers: [{ name: "c", image: "nginx" }] },
};

let state: string;
let cluster: Cluster;
let errors: string[];

async function start(): Promise<void> {
  const log = { debug() {}, info() {}, warn() {}, error: (_: object, message: string) => void errors.push(message) };
  cluster = await startCluster({ state, nodes: 2, clock: "manual", dnsPort: false, log });
}
const restart = (): Promise<void> => cluster.stop().then(start);
const logFolders = (): string[] => readdirSync(path.join(state, "logs")).sort();

beforeEach(async () => {
  state = mkdtempSync(path.join(tmpdir(), "mockube-lost-pods-"));
  errors = [];
  await start();
  await cluster.apply(POD);
  await cluster.wait("pod/p", "ready");
  await cluster.logs("pod/p");
});
afterEach(async () => {
  await cluster.stop();
  rmSync(state, { recursive: true, force: true });
});

describe("a pod that no kubelet has resumed", () => {
  it("refuses every way to reach it without an internal error, if its node is gone", async () => {
    const log = await cluster.logs("pod/p");
    await cluster.delete("node/node-0");
    await restart();

    const refusal = { code: 400, message: expect.stringContaining("is not running: its node node-0 does not exist") };
    await expect(cluster.exec("pod/p", ["ls"])).rejects.toMatchObject(refusal);
    await expect(cluster.portForward("pod/p", 80)).rejects.toMatchObject(refusal);
    expect(await cluster.logs("pod/p")).toBe(log);

    const api = new HttpClient(cluster.url, cluster);
    const pod = "/api/v1/namespaces/default/pods/p";
    const codes = [];
    for (const route of ["exec?command=ls&stdout=1", "attach?stdout=1", "portforward?ports=80", "log", "proxy/"])
      codes.push((await api.get(`${pod}/${route}`)).code);
    for (const route of ["exec?command=ls", "port-forward?port=80"])
      codes.push((await api.request("POST", `/mockube/${route}&object=pod/p`)).code);
    api.close();
    expect([codes, errors]).toEqual([[404, 404, 404, 404, 503, 400, 400], []]);
  });

  it("refuses an exec if its node is stopped", async () => {
    await cluster.fault({ node: "node-0" });
    const fork = await cluster.fork();
    await expect(fork.exec("pod/p", ["ls"])).rejects.toMatchObject({
      code: 400,
      message: expect.stringContaining("the kubelet of pod p on node node-0 does not respond"),
    });
  });

  it("loses its logs when it is deleted, and not before", async () => {
    await cluster.delete("node/node-0");
    await restart();
    expect(logFolders()).toHaveLength(1);
    await cluster.time?.advance(300_000);
    await cluster.wait("pod/p", "deleted");
    expect(logFolders()).toEqual([]);
  });
});

it("removes the logs of pods that no longer exist at a start, and nothing else", async () => {
  const [podUid] = logFolders();
  const namespaceUid = (await cluster.get("namespace/default")).metadata.uid;
  await cluster.stop();
  const orphan = "00000000-0000-4000-8000-000000000000";
  const kept = [`${namespaceUid}/skipped.json`, "mine/c/0/0.log"];
  for (const file of [`${orphan}/c/0/0.log`, `${orphan}/c.skipped`, ...kept]) {
    mkdirSync(path.dirname(path.join(state, "logs", file)), { recursive: true });
    writeFileSync(path.join(state, "logs", file), "{}");
  }
  await start();
  expect(logFolders()).toEqual([podUid, namespaceUid, "mine"].sort());
  expect(kept.filter((file) => !existsSync(path.join(state, "logs", file)))).toEqual([]);
});

it("removes the history of a namespace that no longer exists at a start, and keeps other files", async () => {
  const namespaceUid = (await cluster.get("namespace/default")).metadata.uid;
  await cluster.stop();
  const [orphan, mixed] = ["00000000-0000-4000-8000-000000000001", "00000000-0000-4000-8000-000000000002"];
  const kept = [`${namespaceUid}/volumes.jsonl`, `${mixed}/volumes.jsonl`, `${mixed}/notes.txt`, "mine/volumes.jsonl"];
  for (const file of [`${orphan}/skipped.json`, `${orphan}/volumes.jsonl`, `${orphan}/hooks.jsonl.new`, ...kept]) {
    mkdirSync(path.dirname(path.join(state, "logs", file)), { recursive: true });
    writeFileSync(path.join(state, "logs", file), "");
  }
  await start();
  expect(logFolders()).not.toContain(orphan);
  expect(kept.filter((file) => !existsSync(path.join(state, "logs", file)))).toEqual([]);
});
