import type { ApiObject } from "../../api/kinds/object.js";
import { LEASES, NODES, type Node, PODS, type Pod } from "../../client/api.js";
import type { Informer } from "../../client/client.js";
import { controllerClient } from "../../client/component/context.js";
import type { ControllerContext, RunningController } from "../../client/component/types.js";
import { isNotFound } from "../../client/errors.js";
import { readyCondition } from "../../client/helpers/nodes.js";
import { indexByNode, podCondition, withPodCondition } from "../../client/helpers/pod-util.js";
import { timestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { isUnresponsive, type NodeHealth, observeHealth, unknownConditions } from "./health.js";
import { isEvictionTaint, missingEvictionTaint } from "./plan.js";
import { Zones } from "./zones.js";

const LEASE_NAMESPACE = "kube-node-lease";
/** The interval between node health checks (--node-monitor-period). */
const PERIOD_MS = 5_000;

/** Checks the health of all nodes. */
interface Monitor extends RunningController {
  /**
   * Asks the rate limiter whether pods may be evicted from the node. If so, consumes a token and returns 0. Otherwise
   * returns the milliseconds to wait.
   */
  takeEvictionToken(node: Node): number;
}

/**
 * Marks unresponsive nodes and their pods as not ready, and rate-limits evictions. Calls back with each node whose
 * taints need an update. Source: pkg/controller/nodelifecycle monitorNodeHealth.
 */
export function runMonitor(ctx: ControllerContext, enqueue: (node: string) => void): Monitor {
  const client = controllerClient(ctx.client, "node-controller");
  const nodes: Informer<Node> = ctx.informers.informer(NODES);
  const pods: Informer<Pod> = ctx.informers.informer(PODS);
  const leases = ctx.informers.informer(LEASES);
  const recorder = ctx.recorder("node-controller");
  const healthByNode = new Map<string, NodeHealth>();
  /**
   * Unresponsive nodes that may still have pods marked as ready, because an error or a restart interrupted
   * `markPodsNotReady`.
   */
  const nodesWithUnmarkedPods = new Set<string>();
  const zones = new Zones();
  let lastCheckAt: number | undefined;
  const podsOn = indexByNode(pods);

  /** Sets the Ready condition of every pod on the node to False. Source: MarkPodsNotReady. */
  const markPodsNotReady = async (name: string): Promise<void> => {
    const markNotReady = async (pod: Pod): Promise<void> => {
      const withNotReady = (current: Pod): Pod | undefined => {
        const ready = podCondition(current, "Ready");
        const conditions =
          ready && withPodCondition(current, { ...ready, status: "False" }, timestamp(ctx.clock.now()));
        return conditions && { ...current, status: { ...current.status, conditions } };
      };
      if (!withNotReady(pod)) return;
      try {
        await modifyIfSameUid(client.resource(PODS), pod, withNotReady, "status");
      } catch (error) {
        if (isNotFound(error)) return;
        throw error;
      }
      const { namespace, name, uid } = pod.metadata;
      recorder.event(
        { apiVersion: "v1", kind: "Pod", metadata: { namespace, name, uid } },
        "Warning",
        "NodeNotReady",
        "Node is not ready",
      );
    };
    nodesWithUnmarkedPods.add(name);
    await Promise.all(podsOn(name).map(markNotReady));
    nodesWithUnmarkedPods.delete(name);
  };

  const markUnresponsive = async (node: Node): Promise<void> => {
    const { name = "", uid } = node.metadata;
    let wasReady = false;
    const withUnknownConditions = (current: Node): Node | undefined => {
      // Leave the node alone if it has sent a heartbeat since it was checked.
      if (readyCondition(current)?.lastHeartbeatTime !== readyCondition(node)?.lastHeartbeatTime) return undefined;
      const conditions = unknownConditions(current, timestamp(ctx.clock.now()));
      wasReady = conditions !== undefined && readyCondition(current)?.status === "True";
      return conditions && { ...current, status: { ...current.status, conditions } };
    };
    await modifyIfSameUid(client.resource(NODES), node, withUnknownConditions, "status");
    if (!wasReady) return;
    // Record the Event only when the node changes from ready to not ready.
    recorder.event(
      { apiVersion: "v1", kind: "Node", metadata: { name, uid } },
      "Normal",
      "NodeNotReady",
      `Node ${name} status is now: NodeNotReady`,
    );
    await markPodsNotReady(name);
  };

  const checkNode = async (node: Node, now: number): Promise<void> => {
    const name = node.metadata.name ?? "";
    const previousHealth = healthByNode.get(name);
    const health = observeHealth(
      node,
      ctx.heartbeats.isBeating(name) || leases.get(LEASE_NAMESPACE, name),
      previousHealth,
      now,
    );
    healthByNode.set(name, health);
    const ready = readyCondition(node);
    if (!previousHealth && ready?.status === "Unknown") nodesWithUnmarkedPods.add(name);
    if (ready?.status === "True") nodesWithUnmarkedPods.delete(name);
    if (isUnresponsive(health, now) && ready?.status !== "Unknown") await markUnresponsive(node);
    else if (nodesWithUnmarkedPods.has(name)) await markPodsNotReady(name);
    if (missingEvictionTaint(node)) enqueue(name);
  };

  /** Removes the eviction taints when evictions pause, and restarts every node's grace period when they resume. */
  const updateZoneStates = (): void => {
    const now = ctx.clock.now();
    const allNodes = nodes.list();
    const change = zones.update(allNodes, now);
    if (change === "stop") {
      for (const node of allNodes) {
        if ((node.spec?.taints ?? []).some(isEvictionTaint)) void markNodeAsReachable(node);
      }
    }
    if (change === "resume")
      for (const [name, health] of healthByNode) healthByNode.set(name, { ...health, lastSeenAt: now });
  };

  /** Removes the controller's NoExecute taints from a node. Source: markNodeAsReachable. */
  const markNodeAsReachable = async (node: Node): Promise<void> => {
    ctx.activity.begin();
    try {
      await client
        .resource(NODES)
        .modify("", node.metadata.name ?? "", ({ spec: { taints = [], ...spec } = {}, ...current }) => {
          const kept = taints.filter((taint) => !isEvictionTaint(taint));
          return kept.length === taints.length
            ? undefined
            : { ...current, spec: kept.length > 0 ? { ...spec, taints: kept } : spec };
        });
    } catch (error) {
      ctx.log.debug({ node: node.metadata.name, error: String(error) }, "a node keeps its taints");
    } finally {
      ctx.activity.end();
    }
  };

  const queue = createWorkQueue(ctx, {
    name: "node-monitor",
    reconcile: async () => {
      const now = ctx.clock.now();
      // If the clock has jumped, for example because the machine slept, no node could send a heartbeat in that time.
      // Add the jump to each node's `lastSeenAt`. Go's monotonic clock does not count such time either.
      const clockJumpMs =
        lastCheckAt === undefined || now - lastCheckAt < 2 * PERIOD_MS ? 0 : now - lastCheckAt - PERIOD_MS;
      if (clockJumpMs > 0)
        for (const [name, health] of healthByNode)
          healthByNode.set(name, { ...health, lastSeenAt: health.lastSeenAt + clockJumpMs });
      lastCheckAt = now;
      const results = await Promise.allSettled(nodes.list().map((node) => checkNode(node, now)));
      for (const result of results) {
        if (result.status === "rejected" && !isNotFound(result.reason))
          ctx.log.debug({ error: String(result.reason) }, "a node's health could not be told");
      }
      updateZoneStates();
      return { requeueAfterMs: PERIOD_MS, periodic: "periodic" };
    },
  });
  // Delay the first check, so that a new cluster's nodes have time to report.
  queue.addAfter("", PERIOD_MS);
  const stop = nodes.handle({
    delete: ({ metadata: { name = "" } }: ApiObject) => {
      healthByNode.delete(name);
      nodesWithUnmarkedPods.delete(name);
    },
  });
  return {
    takeEvictionToken(node) {
      updateZoneStates();
      return zones.takeEvictionToken(node, ctx.clock.now());
    },
    stop() {
      stop();
      queue.stop();
    },
  };
}
