import type { KubeObject } from "../../api/kinds/object.js";
import type { ResourceRef } from "../../client/client.js";
import type { RunningController } from "../../client/controller/types.js";
import { createKubelet, defaultNodes, type Pace } from "../../kubelet/index.js";
import { FakeControlPlane } from "./fake-control-plane.js";

export const PODS: ResourceRef = { group: "", version: "v1", resource: "pods" };
const NODES: ResourceRef = { group: "", version: "v1", resource: "nodes" };

const kubelets = new WeakMap<FakeControlPlane, RunningController | Promise<RunningController>>();

/** Restarts the kubelet, discarding its in-memory state. */
export async function restartKubelet(cluster: FakeControlPlane, pace: Pace): Promise<void> {
  (await kubelets.get(cluster))?.stop();
  kubelets.set(cluster, createKubelet({ pace }).start(cluster.ctx));
  await cluster.settle();
}

/** A node with one pod, `p`, whose container is `c`; settled. `annotations` are the node's. */
export async function onePod(
  pace: Pace,
  spec: object,
  metadata: object,
  annotations?: Record<string, string>,
): Promise<FakeControlPlane> {
  const cluster = new FakeControlPlane();
  kubelets.set(cluster, createKubelet({ pace }).start(cluster.ctx));
  for (const node of defaultNodes(1))
    await cluster.add(NODES, annotations ? { ...node, metadata: { ...node.metadata, annotations } } : node);
  await cluster.add(PODS, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "default", ...metadata },
    spec: { nodeName: "node-0", containers: [{ name: "c", image: "i:1" }], ...spec },
    status: { phase: "Pending", conditions: [] },
  });
  await cluster.settle();
  return cluster;
}

export const statusOf = (cluster: FakeControlPlane) => (cluster.store(PODS).get("default", "p") as KubeObject).status;
