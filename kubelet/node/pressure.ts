import { NODES, type Node } from "../../client/api.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { ignoreGone, kubeletClientFor } from "./clients.js";
import { isOffline, isUnderPressure, nodeRef, withPressure } from "./status.js";

/** How long a node reports memory pressure after its last eviction: the default of evictionPressureTransitionPeriod. */
const TRANSITION_MS = 300_000;

interface Pressure extends RunningController {
  /** Records that a node has evicted a pod for lack of memory. */
  onEviction(node: string): void;
  hasMemoryPressure(node: string): boolean;
}

/**
 * Reports the MemoryPressure condition from a node's first eviction until five minutes after the last. Source:
 * pkg/kubelet/eviction/eviction_manager.go, nodestatus/setters.go MemoryPressureCondition.
 */
export function runPressure(ctx: ControllerContext): Pressure {
  const nodes = ctx.informers.informer(NODES);
  /** The time at which each node's memory pressure ends, in epoch milliseconds. */
  const pressureEndByNode = new Map<string, number>();

  const report = async (name: string, hasMemoryPressure: boolean): Promise<void> => {
    let hasChanged = false;
    const setCondition = (node: Node): Node | undefined => {
      hasChanged = isUnderPressure(node) !== hasMemoryPressure;
      return hasChanged ? withPressure(node, hasMemoryPressure, formatTimestamp(ctx.clock.now())) : undefined;
    };
    await kubeletClientFor(ctx.client, name).resource(NODES).modify("", name, setCondition, { subresource: "status" });
    if (!hasChanged) return;

    const reason = hasMemoryPressure ? "NodeHasInsufficientMemory" : "NodeHasSufficientMemory";
    ctx.recorder("kubelet", name).event(nodeRef(name), "Normal", reason, `Node ${name} status is now: ${reason}`);
  };

  const queue = createWorkQueue(ctx, {
    name: "kubelet-pressure",
    workers: 8,
    reconcile: async (name) => {
      const end = pressureEndByNode.get(name);
      const node = nodes.get("", name);
      if (end === undefined || !node) return undefined;
      // Forget the pressure when the kubelet stops, because a restarted kubelet reports a healthy node.
      if (isOffline(node)) {
        pressureEndByNode.delete(name);
        return undefined;
      }
      const remainingMs = end - ctx.clock.now();
      await report(name, remainingMs > 0).catch(ignoreGone);
      if (remainingMs > 0) return { requeueAfterMs: remainingMs };
      pressureEndByNode.delete(name);
      return undefined;
    },
  });
  const stopWatching = nodes.handle({
    update: (node) => {
      const name = node.metadata.name ?? "";
      if (pressureEndByNode.has(name) && isOffline(node)) queue.add(name);
    },
    delete: (node) => pressureEndByNode.delete(node.metadata.name ?? ""),
  });

  return {
    onEviction(node) {
      ctx
        .recorder("kubelet", node)
        .event(nodeRef(node), "Warning", "EvictionThresholdMet", "Attempting to reclaim memory");
      pressureEndByNode.set(node, ctx.clock.now() + TRANSITION_MS);
      queue.add(node);
    },
    hasMemoryPressure: (node) => (pressureEndByNode.get(node) ?? 0) > ctx.clock.now(),
    stop() {
      stopWatching();
      queue.stop();
    },
  };
}
