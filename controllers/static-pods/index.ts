/**
 * Keeps placeholders for kubeadm's static pods on control plane nodes, because test frameworks wait for them. Like
 * mirror pods, they return after a deletion, and `kubectl drain` skips them.
 */
import { createHash } from "node:crypto";
import { MIRROR_POD_ANNOTATION } from "../../api/kinds/core/pod/annotations.js";
import { NODES, type Node, PODS, type Pod } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import { ADDON_ANNOTATION } from "../../client/helpers/addons.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

const NAMESPACE = "kube-system";
const COMPONENTS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
/** With the real images' names, a user's mapping for `etcd` would also start a process for the placeholder. */
const IMAGE = "mockube.dev/control-plane-placeholder:v1";

function placeholderPod(component: string, { metadata: { name: nodeName = "", uid = "" } }: Node): Pod {
  const name = `${component}-${nodeName}`;
  const hash = createHash("sha256").update(name).digest("hex").slice(0, 32);
  return {
    metadata: {
      name,
      labels: { component, tier: "control-plane" },
      annotations: {
        [ADDON_ANNOTATION]: "true",
        [MIRROR_POD_ANNOTATION]: hash,
        "kubernetes.io/config.hash": hash,
        "kubernetes.io/config.source": "file",
        // An opaque container would answer on every port of the node.
        "simulate.mockube.dev/containers": "simulated",
      },
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name: nodeName, uid, controller: true }],
    },
    spec: {
      nodeName,
      hostNetwork: true,
      priorityClassName: "system-node-critical",
      tolerations: [{ operator: "Exists", effect: "NoExecute" }],
      containers: [{ name: component, image: IMAGE }],
    },
  };
}

export const createStaticPodController = (nodeNames: readonly string[]): Controller => ({
  name: "static-pods",
  start(ctx) {
    const nodes = ctx.informers.informer(NODES);
    const pods = ctx.informers.informer(PODS);
    const queue = createWorkQueue(ctx, {
      name: "static-pods",
      async reconcile(nodeName) {
        const node = nodes.get("", nodeName);
        if (!node || node.metadata.deletionTimestamp) return;
        const missing = COMPONENTS.filter((component) => !pods.get(NAMESPACE, `${component}-${nodeName}`));
        for (const component of missing)
          await ctx.client.resource(PODS).create(NAMESPACE, placeholderPod(component, node));
      },
    });
    const enqueue = (nodeName = ""): void => {
      if (nodeNames.includes(nodeName)) queue.add(nodeName);
    };
    return toRunningController(
      nodes.handle({ add: (node) => enqueue(node.metadata.name) }),
      pods.handle({ delete: (pod) => enqueue(pod.spec.nodeName) }),
      queue.stop,
    );
  },
});
