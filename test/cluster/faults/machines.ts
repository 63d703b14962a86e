/** Pods and helpers for the tests of faults of nodes, containers and the network. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";
import type { Container, PodSpec } from "../../../api/kinds/schema/api/core.v1.js";
import { PODS } from "../../../client/api.js";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { freshCluster } from "../../support/fresh-cluster.js";
import { HttpClient } from "../../support/http.js";

export const podOn = (
  nodeName: string,
  name: string,
  container: Partial<Container> = {},
  spec: Partial<PodSpec> = {},
) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { nodeName, containers: [{ name: "c", image: "nginx", ...container }], ...spec },
});

export const script = (text: string) => ({ image: "busybox", command: ["sh", "-c", text] });
export const DATA_MOUNT = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
export const DATA_VOLUME = {
  volumes: [{ name: "data", hostPath: { path: "/data", type: "DirectoryOrCreate" as const } }],
};

export async function startWith(objects: readonly object[], options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await freshCluster({ nodes: 3, clock: "manual", ...options });
  onTestFinished(() => cluster.stop());
  for (const object of objects) await cluster.apply(JSON.stringify(object));
  await cluster.time.advance(1000);
  return cluster;
}

export function createStateFolder(): string {
  const state = mkdtempSync(path.join(tmpdir(), "mockube-faults-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  return state;
}

export const COPIES: Record<string, (cluster: Cluster, state: string) => Promise<Cluster>> = {
  fork: (cluster) => cluster.fork(),
  restart: (cluster, state) => cluster.stop().then(() => startWith([], { state })),
  restore: async (cluster) => cluster.restore(await cluster.snapshot()).then(() => cluster),
};

export function apiOf(cluster: Cluster): HttpClient {
  const api = new HttpClient(cluster.url, cluster);
  onTestFinished(() => api.close());
  return api;
}

export const listFaults = async (cluster: Cluster): Promise<unknown> =>
  (await apiOf(cluster).get("/mockube/faults")).body.faults;

export const statusOf = async (cluster: Pick<Cluster, "get">, pod: string) =>
  (await cluster.get(`pod/${pod}`)).status?.containerStatuses?.[0];

export const ipOf = async (cluster: Cluster, pod: string): Promise<string> =>
  (await cluster.get(`pod/${pod}`)).status?.podIP ?? "";

export const readinessOf = async (cluster: Cluster, node: string): Promise<string | undefined> =>
  (await cluster.get(`node/${node}`)).status?.conditions?.find(({ type }) => type === "Ready")?.status;

export const forceDelete = (cluster: Cluster, pod: string) =>
  cluster.client.resource(PODS).delete("default", pod, { gracePeriodSeconds: 0 });

/** Runs a script, and advances the clock while it waits. Returns all its output. */
export async function sh(cluster: Cluster, pod: string, text: string): Promise<string> {
  let isDone = false;
  const running = cluster.exec(`pod/${pod}`, ["sh", "-c", text]).finally(() => (isDone = true));
  running.catch(() => {});
  await cluster.settle();
  while (!isDone) await cluster.time.advance(100);
  const { stdout, stderr } = await running;
  return (stdout + stderr).trim();
}

/** Says how a request from a pod with curl ends. */
export async function request(cluster: Cluster, pod: string, url: string): Promise<string> {
  const code = await sh(cluster, pod, `curl -skm 2 -o /dev/null ${url}; echo $?`);
  return { 0: "answered", 7: "failed", 28: "timed out" }[code] ?? code;
}
