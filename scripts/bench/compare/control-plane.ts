/** The real control plane, with KWOK in place of kubelets, and what users wait for in it and in mockube. */
import { readKubeconfig } from "../../../client/kubeconfig/server-access.js";
import { BenchApi, type BenchDocument } from "../api.js";
import { median } from "../load.js";
import { measureGrowth, PODS_PER_NODE } from "../measure/scale.js";
import { toReady } from "../measure/statefulset.js";
import { createNamespace, statefulSet } from "../objects.js";
import { cpuOf, pause, peakRssOf, rssOf, sumOf } from "../server.js";
import type { Figure } from "../types.js";
import { type ComparedServer, requireFiles, startUpstream } from "./upstream.js";

const KWOK_STAGES = "kwok-stages.yaml";
const REPLICAS = 3;
const POLL_INTERVAL_MS = 20;
const READY_TIMEOUT_MS = 120_000;
/** Long enough for both sides to finish their startup work, and to release memory. */
const SETTLING_MS = 30_000;
const IDLE_MS = 60_000;

/** Starts a cluster with this many nodes. */
export type ClusterStarter = (nodes: number) => Promise<ComparedServer>;

/** Nothing provisions volumes in a KWOK cluster, so those of the example StatefulSet are created in advance. */
async function createVolumes(api: BenchApi): Promise<void> {
  await api.requestOk("POST", "/apis/storage.k8s.io/v1/storageclasses", {
    metadata: { name: "gp2" },
    provisioner: "kubernetes.io/no-provisioner",
    volumeBindingMode: "WaitForFirstConsumer",
  });
  for (let i = 0; i < REPLICAS; i++) {
    await api.requestOk("POST", "/api/v1/persistentvolumes", {
      metadata: { name: `disk-${i}` },
      spec: {
        storageClassName: "gp2",
        capacity: { storage: "30Gi" },
        accessModes: ["ReadWriteOnce"],
        hostPath: { path: `/disks/${i}` },
      },
    });
  }
}

/** Starts etcd, kube-apiserver, kube-controller-manager, kube-scheduler and KWOK from `folder`. */
export async function startKwokCluster(folder: string, nodes: number): Promise<ComparedServer> {
  await requireFiles(folder, ["kube-controller-manager", "kube-scheduler", "kwok", KWOK_STAGES]);
  const server = await startUpstream(folder);
  const api = new BenchApi(await readKubeconfig(server.kubeconfig));
  try {
    const kubeconfig = `--kubeconfig=${server.kubeconfig}`;
    // Without leader election and client rate limits, which mockube does not have either.
    const flags = [
      kubeconfig,
      "--secure-port=0",
      "--leader-elect=false",
      "--kube-api-qps=5000",
      "--kube-api-burst=10000",
    ];
    server.launch("kube-controller-manager", flags);
    server.launch("kube-scheduler", flags);
    server.launch("kwok", [
      kubeconfig,
      `--config=${KWOK_STAGES}`,
      "--manage-all-nodes",
      "--cidr=10.244.0.0/16",
      "--node-lease-duration-seconds=40",
    ]);
    for (let i = 0; i < nodes; i++) await api.requestOk("POST", "/api/v1/nodes", { metadata: { name: `node-${i}` } });
    await createVolumes(api);
    return server;
  } catch (error) {
    await server.stop();
    throw error;
  } finally {
    api.close();
  }
}

const isSchedulable = ({ spec, status }: BenchDocument): boolean =>
  !spec.taints?.length &&
  status.conditions?.some(({ type, status }: BenchDocument) => type === "Ready" && status === "True");

/** Waits until a pod would be admitted and could be scheduled on any node. */
async function waitUntilUsable(api: BenchApi): Promise<void> {
  for (
    const deadline = performance.now() + READY_TIMEOUT_MS;
    performance.now() < deadline;
    await pause(POLL_INTERVAL_MS)
  ) {
    const account = await api.request("GET", "/api/v1/namespaces/default/serviceaccounts/default");
    if (account.code === 200 && (await api.json("GET", "/api/v1/nodes")).items.every(isSchedulable)) return;
  }
  throw new Error(`the nodes or the default service account were not ready in ${READY_TIMEOUT_MS / 1000} s`);
}

async function withCluster(
  start: ClusterStarter,
  nodes: number,
  measure: (server: ComparedServer, api: BenchApi) => Promise<Figure[]>,
): Promise<Figure[]> {
  const server = await start(nodes);
  const api = new BenchApi(await readKubeconfig(server.kubeconfig));
  try {
    await waitUntilUsable(api);
    return await measure(server, api);
  } finally {
    api.close();
    await server.stop();
  }
}

/** Starts a new cluster, and creates the example StatefulSet in it. */
export const measureStartup = (start: ClusterStarter): Promise<Figure[]> =>
  withCluster(start, 3, async ({ pids, startedAt, startMs }, api) => {
    const usableMs = performance.now() - startedAt;
    const withVolumesMs = await toReady(api, statefulSet({ replicas: REPLICAS, claims: true }), "default");
    const [cpu, peak] = [await sumOf(pids, cpuOf), await sumOf(pids, peakRssOf)];
    await createNamespace(api, "stateless");
    const withoutVolumesMs = await toReady(api, statefulSet({ replicas: REPLICAS, claims: false }), "stateless");
    return [
      { name: "start, until /readyz succeeds", unit: "ms", value: startMs },
      { name: "start, until pods can run", unit: "ms", value: usableMs },
      { name: "example StatefulSet, until ready", unit: "ms", value: withVolumesMs },
      { name: "the same without volumes", unit: "ms", value: withoutVolumesMs },
      { name: "CPU time of start and example", unit: "ms", value: cpu === undefined ? null : cpu * 1000 },
      { name: "peak memory of start and example", unit: "MB", value: peak === undefined ? null : peak / 1e6 },
    ];
  });

/** Starts a new cluster with the example StatefulSet, and leaves it alone. */
export const measureIdle = (start: ClusterStarter): Promise<Figure[]> =>
  withCluster(start, 3, async ({ pids }, api) => {
    await toReady(api, statefulSet({ replicas: REPLICAS, claims: true }), "default");
    await pause(SETTLING_MS);
    const before = (await sumOf(pids, cpuOf)) ?? 0;
    await pause(IDLE_MS);
    const [after, rss] = [await sumOf(pids, cpuOf), await sumOf(pids, rssOf)];
    return [
      { name: "CPU time of an idle minute", unit: "ms", value: after === undefined ? null : (after - before) * 1000 },
      { name: "resident memory when idle", unit: "MB", value: rss === undefined ? null : rss / 1e6 },
    ];
  });

/** Starts a new cluster, and rolls out this many pods without volumes. */
export const measureRollout = (start: ClusterStarter, pods: number): Promise<Figure[]> =>
  withCluster(start, Math.ceil(pods / PODS_PER_NODE), async ({ pids }, api) => {
    const cluster = { api, hasVolumes: false, cpu: () => sumOf(pids, cpuOf), rss: () => sumOf(pids, rssOf) };
    const [{ value: perSecond, cpuMs }, ...others] = await measureGrowth(cluster, pods, 0);
    return [
      { name: `${pods} pods, until all are ready`, unit: "ms", value: perSecond && (1000 * pods) / perSecond },
      { name: "  CPU time", unit: "ms", value: cpuMs === undefined ? null : cpuMs * pods },
      ...others,
    ];
  });

/** Returns the median of each figure over several runs of one measurement. */
export const medianFigures = (runs: readonly (readonly Figure[])[]): Figure[] =>
  runs[0].map((figure, i) => {
    const values = runs.flatMap((run) => run[i].value ?? []);
    return { ...figure, value: values.length > 0 ? median(values) : null };
  });
