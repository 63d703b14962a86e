import { NODES, type Node } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { ignoreGone, kubeletClientFor } from "./clients.js";
import { isOffline, isUnreachable, nodeRef, overwrittenConditions, withConditions } from "./status.js";

/** The default of nodeStatusUpdateFrequency. */
const STATUS_UPDATE_MS = 10_000;

/**
 * Restores the node conditions that the kubelet owns, if another client overwrites them. A real kubelet checks every
 * ten seconds. Here, the ten-second timer starts only when a condition is overwritten. Source: kubelet_node_status.go
 * tryUpdateNodeStatus.
 */
export function restoreConditions(
  ctx: ControllerContext,
  hasMemoryPressure: (node: string) => boolean,
): RunningController {
  const nodes = ctx.informers.informer<Node>(NODES);
  const conditionsToRestore = (node: Node) =>
    isOffline(node) ? [] : overwrittenConditions(node, hasMemoryPressure(node.metadata.name ?? ""));

  const queue = createWorkQueue(ctx, {
    name: "kubelet-conditions",
    workers: 8,
    reconcile: async (name) => {
      let restored: ReturnType<typeof conditionsToRestore> = [];
      const restore = (node: Node): Node | undefined => {
        restored = conditionsToRestore(node);
        return restored.length > 0 ? withConditions(node, restored, formatTimestamp(ctx.clock.now())) : undefined;
      };
      await kubeletClientFor(ctx.client, name)
        .resource<Node>(NODES)
        .modify("", name, restore, { subresource: "status" })
        .catch(ignoreGone);
      for (const { type, reason } of restored) {
        // For example, the condition's reason KubeletHasSufficientMemory becomes NodeHasSufficientMemory.
        const eventReason = type === "Ready" ? "NodeReady" : reason.replace("Kubelet", "Node");
        ctx
          .recorder("kubelet", name)
          .event(nodeRef(name), "Normal", eventReason, `Node ${name} status is now: ${eventReason}`);
      }
    },
  });

  const scheduleRestore = (node: Node): void => {
    if (conditionsToRestore(node).length > 0) queue.addAfter(node.metadata.name ?? "", STATUS_UPDATE_MS);
  };
  // Skip nodes that are not ready when first seen, have no conditions, or are marked unreachable. For those, index.ts
  // reports a complete new status.
  const stop = nodes.handle({
    canWait: true,
    add: (node) => {
      if (isNodeReady(node)) scheduleRestore(node);
    },
    update: (node) => {
      if (node.status?.conditions?.length && !isUnreachable(node)) scheduleRestore(node);
    },
  });
  return toRunningController(stop, queue.stop);
}
