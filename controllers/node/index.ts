import { NODES, type Node } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller } from "../../client/component/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { timestamp } from "../../client/helpers/time.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
import { runMonitor } from "./monitor.js";
import { missingEvictionTaint, planTaints } from "./plan.js";

export { startCSINodes } from "./csinodes.js";
export { taintEvictionController } from "./eviction.js";

/**
 * Taints nodes according to their conditions, detects unresponsive nodes, and records Events when nodes are added or
 * removed. Source: pkg/controller/nodelifecycle.
 */
export const nodeLifecycleController: Controller = {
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
        const now = timestamp(ctx.clock.now());
        const node = nodes.get("", name);
        if (!node) return undefined;
        // A NoExecute taint needs a token from the rate limiter. Request one only once the other taints are up to date.
        const needsToken = missingEvictionTaint(node) && planTaints(node, now, false) === undefined;
        const evictionDelayMs = needsToken ? monitor.takeEvictionToken(node) : undefined;
        const mayEvict = evictionDelayMs === 0;
        if (mayEvict || planTaints(node, now, false)) {
          await client
            .modify("", name, (current) => {
              const taints = planTaints(current, now, mayEvict);
              if (!taints) return undefined;
              const { taints: _, ...spec } = current.spec ?? {};
              return { ...current, spec: taints.length > 0 ? { ...spec, taints } : spec };
            })
            .catch(ignoreErrors(isNotFound));
        }
        // An infinite delay means that evictions are paused. The monitor then requeues the node.
        return evictionDelayMs && Number.isFinite(evictionDelayMs) ? { requeueAfterMs: evictionDelayMs } : undefined;
      },
    });
    const monitor = runMonitor(ctx, queue.add);
    const enqueue = (node: Node): void => {
      // This only checks whether the taints would change, so the timestamp can be empty.
      if (missingEvictionTaint(node) || planTaints(node, "", false)) queue.add(node.metadata.name ?? "");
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
        if (registered.delete(name)) recordEvent(node, "RemovingNode", `Removing Node ${name} from Controller`);
      },
    });
    isReplayingKnownNodes = false;
    return stoppable(stop, monitor.stop, queue.stop);
  },
};
