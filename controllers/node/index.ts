import { NODES, type Node } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { GRACE_MS } from "./health.js";
import { runMonitor } from "./monitor.js";
import { missingEvictionTaint, planTaints, withBetaLabels } from "./plan.js";

export { startCSINodes } from "./csinodes.js";
export { taintEvictionController } from "./eviction.js";
export { startHostPathTopology } from "./hostpath-topology.js";

/**
 * Whether the node's taints need a change that is not rate-limited. Only adding a first NoExecute taint is
 * rate-limited.
 */
function hasOutdatedTaints(node: Node): boolean {
  // The planned taints are discarded, so their timestamp does not matter.
  const now = "";
  const mayEvict = false;
  return planTaints(node, now, mayEvict) !== undefined;
}

/** Returns the node with up-to-date taints, or undefined if nothing changes. */
function withPlannedTaints(node: Node, now: string, mayEvict: boolean): Node | undefined {
  const taints = planTaints(node, now, mayEvict);
  if (!taints) return undefined;
  const { taints: _, ...spec } = node.spec ?? {};
  return { ...node, spec: taints.length > 0 ? { ...spec, taints } : spec };
}

/**
 * Taints nodes according to their conditions, maintains their beta labels, detects unresponsive nodes, and records
 * Events when nodes are added or removed. Source: pkg/controller/nodelifecycle.
 */
export const createNodeLifecycleController = (monitorGraceMs = GRACE_MS): Controller => ({
  name: "node-lifecycle-controller",
  start(ctx) {
    const client = controllerClient(ctx.client, "node-controller").resource(NODES);
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    const recorder = ctx.recorder("node-controller");
    const registered = new Set<string>();
    const recordEvent = (node: Node, reason: string, text: string): void => {
      const { name, uid } = node.metadata;
      recorder.event(
        { apiVersion: "v1", kind: "Node", metadata: { name, uid } },
        "Normal",
        reason,
        `Node ${name} event: ${text}`,
      );
    };

    const queue = createWorkQueue(ctx, {
      name: "node-lifecycle-controller",
      workers: 8,
      reconcile: async (name) => {
        const now = formatTimestamp(ctx.clock.now());
        const node = nodes.get("", name);
        if (!node) return undefined;

        // Adding a NoExecute taint takes a token from the eviction rate limiter. Ask for the token only after the other
        // taints are up to date.
        const needsToken = missingEvictionTaint(node) && !hasOutdatedTaints(node);
        const evictionDelayMs = needsToken ? monitor.takeEvictionToken(node) : undefined;
        const mayEvict = evictionDelayMs === 0;
        if (mayEvict || hasOutdatedTaints(node)) {
          await client
            .modify("", name, (current) => withPlannedTaints(current, now, mayEvict))
            .catch(ignoreErrors(isNotFound));
        }
        if (withBetaLabels(node)) await client.modify("", name, withBetaLabels).catch(ignoreErrors(isNotFound));

        // An infinite delay means that evictions are paused. The monitor then requeues the node.
        return evictionDelayMs && Number.isFinite(evictionDelayMs) ? { requeueAfterMs: evictionDelayMs } : undefined;
      },
    });
    const monitor = runMonitor(ctx, queue.add, monitorGraceMs);
    const enqueue = (node: Node): void => {
      if (missingEvictionTaint(node) || hasOutdatedTaints(node) || withBetaLabels(node))
        queue.add(node.metadata.name ?? "");
    };

    // `handle` immediately calls `add` for each existing node. In a resumed cluster, those nodes already have a
    // RegisteredNode Event, and must not get another.
    let isReplayingKnownNodes = ctx.isResumed;
    const stop = nodes.handle({
      add: (node) => {
        const name = node.metadata.name ?? "";
        if (!isReplayingKnownNodes && !registered.has(name))
          recordEvent(node, "RegisteredNode", `Registered Node ${name} in Controller`);
        registered.add(name);
        enqueue(node);
      },
      update: enqueue,
      delete: (node) => {
        const name = node.metadata.name ?? "";
        const wasRegistered = registered.delete(name);
        if (wasRegistered) recordEvent(node, "RemovingNode", `Removing Node ${name} from Controller`);
      },
    });
    isReplayingKnownNodes = false;
    return toRunningController(stop, monitor.stop, queue.stop);
  },
});
