import type { KubeObject } from "../../api/kinds/object.js";
import type { ResourceRef } from "../../client/client.js";
import type { RunningController } from "../../client/component/types.js";
import { createKubelet, defaultNodes, type Pace } from "../../kubelet/index.js";
import { World } from "./world.js";

export const PODS: ResourceRef = { group: "", version: "v1", resource: "pods" };
const NODES: ResourceRef = { group: "", version: "v1", resource: "nodes" };

const kubelets = new WeakMap<World, RunningController | Promise<RunningController>>();

/** Restarts the kubelet, discarding its in-memory state. */
export async function restartKubelet(w: World, pace: Pace): Promise<void> {
  (await kubelets.get(w))?.stop();
  kubelets.set(w, createKubelet({ pace }).start(w.ctx));
  await w.settle();
}

/** A node with one pod, `p`, whose container is `c`; settled. `annotations` are the node's. */
export async function onePod(
  pace: Pace,
  spec: object,
  metadata: object,
  annotations?: Record<string, string>,
): Promise<World> {
  const w = new World();
  kubelets.set(w, createKubelet({ pace }).start(w.ctx));
  for (const node of defaultNodes(1))
    await w.add(NODES, annotations ? { ...node, metadata: { ...node.metadata, annotations } } : node);
  await w.add(PODS, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "default", ...metadata },
    spec: { nodeName: "node-0", containers: [{ name: "c", image: "i:1" }], ...spec },
    status: { phase: "Pending", conditions: [] },
  });
  await w.settle();
  return w;
}

export const statusOf = (w: World) => (w.store(PODS).get("default", "p") as KubeObject).status;
