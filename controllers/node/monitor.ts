import type { ApiObject } from "../../api/kinds/object.js";
import { LEASES, NODES, type Node, PODS, type Pod } from "../../client/api.js";
import type { Client, Informer } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { controllerClient } from "../../client/controller/context.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { isNotFound } from "../../client/errors.js";
import { readyCondition } from "../../client/helpers/nodes.js";
import { indexByNode, podCondition, withPodCondition } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { isUnresponsive, type NodeHealth, observeHealth, unknownConditions } from "./health.js";
import { isEvictionTaint, missingEvictionTaint } from "./plan.js";
import { Zones } from "./zones.js";

const LEASE_NAMESPACE = "kube-node-lease";
/** The interval between node health checks (--node-monitor-period). */
const PERIOD_MS = 5_000;
const MIN_PERIOD_MS = 100;
/** As with the defaults. A short grace period would otherwise be lost in the wait for the next check. */
const CHECKS_PER_GRACE_PERIOD = 10;

/** Checks the health of all nodes. */
interface Monitor extends RunningController {
  /**
   * Asks the rate limiter whether pods may be evicted from the node. If so, consumes a token and returns 0. Otherwise
   * returns the milliseconds to wait.
   */
  takeEvictionToken(node: Node): number;
}

/** Returns the pod with its Ready condition set to False, or undefined if there is nothing to change. */
function withReadyFalse(pod: Pod, now: number): Pod | undefined {
  const ready = podCondition(pod, "Ready");
  const conditions = ready && withPodCondition(pod, { ...ready, status: "False" }, formatTimestamp(now));
  return conditions && { ...pod, status: { ...pod.status, conditions } };
}

/** Returns the node without the controller's NoExecute taints, or undefined if it has none. */
function withoutEvictionTaints(node: Node): Node | undefined {
  const { spec: { taints = [], ...spec } = {}, ...otherFields } = node;
  const kept = taints.filter((taint) => !isEvictionTaint(taint));
  if (kept.length === taints.length) return undefined;
  return { ...otherFields, spec: kept.length > 0 ? { ...spec, taints: kept } : spec };
}

class NodeHealthChecker {
  private readonly client: Client;
  private readonly nodes: Informer<Node>;
  private readonly podsOn: (node: string) => readonly Pod[];
  private readonly leases;
  private readonly recorder: EventRecorder;
  private readonly healthByNode = new Map<string, NodeHealth>();
  /**
   * Unresponsive nodes that may still have pods marked as ready, because an error or a restart interrupted
   * `markPodsNotReady`.
   */
  private readonly nodesWithUnmarkedPods = new Set<string>();
  /** Nodes that keep their eviction taints although evictions have paused, because a write failed. */
  private readonly nodesToUntaint = new Set<string>();
  private readonly zones = new Zones();
  private lastCheckAt: number | undefined;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly requestTaintUpdate: (node: string) => void,
    private readonly graceMs: number,
  ) {
    this.client = controllerClient(ctx.client, "node-controller");
    this.nodes = ctx.informers.informer(NODES);
    this.podsOn = indexByNode(ctx.informers.informer(PODS));
    this.leases = ctx.informers.informer(LEASES);
    this.recorder = ctx.recorder("node-controller");
  }

  async checkAllNodes(): Promise<void> {
    const { ctx, nodes } = this;
    const now = ctx.clock.now();
    this.discountClockJump(now);
    this.lastCheckAt = now;

    const results = await Promise.allSettled(nodes.list().map((node) => this.checkNode(node, now)));
    for (const result of results) {
      if (result.status === "rejected" && !isNotFound(result.reason))
        ctx.log.debug({ error: String(result.reason) }, "a node's health could not be told");
    }
    this.updateZoneStates();
  }

  takeEvictionToken(node: Node): number {
    this.updateZoneStates();
    return this.zones.takeEvictionToken(node, this.ctx.clock.now());
  }

  forgetNode(name: string): void {
    this.healthByNode.delete(name);
    this.nodesWithUnmarkedPods.delete(name);
  }

  /**
   * Adds a jump of the clock to each node's `lastSeenAt`. The clock jumps when the machine sleeps, for example, and no
   * node can send a heartbeat in that time. Go's monotonic clock does not count such time either.
   */
  private discountClockJump(now: number): void {
    const { lastCheckAt, healthByNode } = this;
    if (lastCheckAt === undefined || now - lastCheckAt < 2 * PERIOD_MS) return;
    const clockJumpMs = now - lastCheckAt - PERIOD_MS;
    for (const [name, health] of healthByNode)
      healthByNode.set(name, { ...health, lastSeenAt: health.lastSeenAt + clockJumpMs });
  }

  private async checkNode(node: Node, now: number): Promise<void> {
    const { ctx, leases, healthByNode, nodesWithUnmarkedPods } = this;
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
    if (isUnresponsive(health, now, this.graceMs) && ready?.status !== "Unknown") await this.markUnresponsive(node);
    else if (nodesWithUnmarkedPods.has(name)) await this.markPodsNotReady(name);

    if (missingEvictionTaint(node)) this.requestTaintUpdate(name);
  }

  private async markUnresponsive(node: Node): Promise<void> {
    const { ctx, client, recorder } = this;
    const { name = "", uid } = node.metadata;
    let wasReady = false;
    const withUnknownConditions = (current: Node): Node | undefined => {
      // Leave the node alone if it has sent a heartbeat since it was checked.
      if (readyCondition(current)?.lastHeartbeatTime !== readyCondition(node)?.lastHeartbeatTime) return undefined;
      const conditions = unknownConditions(current, formatTimestamp(ctx.clock.now()));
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
    await this.markPodsNotReady(name);
  }

  /** Sets the Ready condition of every pod on the node to False. Source: MarkPodsNotReady. */
  private async markPodsNotReady(nodeName: string): Promise<void> {
    this.nodesWithUnmarkedPods.add(nodeName);
    await Promise.all(this.podsOn(nodeName).map((pod) => this.markPodNotReady(pod)));
    this.nodesWithUnmarkedPods.delete(nodeName);
  }

  private async markPodNotReady(pod: Pod): Promise<void> {
    const { ctx, client, recorder } = this;
    const needsUpdate = withReadyFalse(pod, ctx.clock.now()) !== undefined;
    if (!needsUpdate) return;
    try {
      await modifyIfSameUid(
        client.resource(PODS),
        pod,
        (current) => withReadyFalse(current, ctx.clock.now()),
        "status",
      );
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
  }

  /** Removes the eviction taints when evictions pause, and restarts every node's grace period when they resume. */
  private updateZoneStates(): void {
    const { ctx, nodes, zones, healthByNode, nodesToUntaint } = this;
    const now = ctx.clock.now();
    const allNodes = nodes.list();
    const change = zones.update(allNodes, now);
    if (change !== "resume") {
      const toUntaint = change === "stop" ? allNodes : [...nodesToUntaint].flatMap((name) => nodes.get("", name) ?? []);
      for (const node of toUntaint) {
        if ((node.spec?.taints ?? []).some(isEvictionTaint)) void this.markNodeAsReachable(node);
      }
    }
    nodesToUntaint.clear();
    if (change === "resume") {
      for (const [name, health] of healthByNode) healthByNode.set(name, { ...health, lastSeenAt: now });
    }
  }

  /** Removes the controller's NoExecute taints from a node. Source: markNodeAsReachable. */
  private async markNodeAsReachable(node: Node): Promise<void> {
    const { ctx, client } = this;
    ctx.activity.begin();
    try {
      await client.resource(NODES).modify("", node.metadata.name ?? "", withoutEvictionTaints);
    } catch (error) {
      this.nodesToUntaint.add(node.metadata.name ?? "");
      ctx.log.debug({ node: node.metadata.name, error: String(error) }, "a node keeps its taints");
    } finally {
      ctx.activity.end();
    }
  }
}

/**
 * Marks unresponsive nodes and their pods as not ready, and rate-limits evictions. Calls `enqueue` with each node whose
 * taints need an update. Source: pkg/controller/nodelifecycle monitorNodeHealth.
 */
export function runMonitor(ctx: ControllerContext, enqueue: (node: string) => void, graceMs: number): Monitor {
  const periodMs = Math.min(PERIOD_MS, Math.max(MIN_PERIOD_MS, graceMs / CHECKS_PER_GRACE_PERIOD));
  const checker = new NodeHealthChecker(ctx, enqueue, graceMs);
  const queue = createWorkQueue(ctx, {
    name: "node-monitor",
    reconcile: async () => {
      await checker.checkAllNodes();
      return { requeueAfterMs: periodMs, periodic: "periodic" };
    },
  });
  // Each run checks all nodes, so the queue has only one key. The first run is delayed, so that a new cluster's nodes
  // have time to report.
  queue.addAfter("", periodMs);
  const unsubscribe = ctx.informers.informer(NODES).handle({
    delete: ({ metadata: { name = "" } }: ApiObject) => checker.forgetNode(name),
  });
  return {
    takeEvictionToken: (node) => checker.takeEvictionToken(node),
    stop() {
      unsubscribe();
      queue.stop();
    },
  };
}
