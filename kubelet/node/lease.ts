/**
 * Renews node Leases, but only on demand or while a client watches them (client/component/heartbeats.ts). Source:
 * component-helpers/apimachinery/lease/controller.go.
 */

import type * as coordination from "../../api/kinds/schema/api/coordination.v1.js";
import type { Node } from "../../client/api.js";
import type { Informer, ResourceRef } from "../../client/client.js";
import type { Timer } from "../../client/component/types.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { isForbidden, isNotFound } from "../../client/errors.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { formatMicroTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import { describeError } from "../../host/user-error.js";
import { kubeletClientFor } from "./clients.js";
import { PerNode } from "./per-node.js";
import { isOffline } from "./status.js";

export type NodeLease = coordination.Lease;

export const LEASES: ResourceRef = { group: "coordination.k8s.io", version: "v1", resource: "leases" };
export const LEASE_NAMESPACE = "kube-node-lease";
/** The default of nodeLeaseDurationSeconds. A kubelet renews its Lease four times within this period. */
export const LEASE_SECONDS = 40;
/** How often a stopped node is checked until it is NotReady: the node controller's --node-monitor-period. */
const NODE_MONITOR_PERIOD_MS = 5000;

const MAX_CONCURRENT_RENEWALS = 100;

interface LeasesOptions {
  readonly nodes: Informer<Node>;
  /** Milliseconds between renewals. */
  readonly renewMs: number;
}

interface Leases extends RunningController {
  /** Call this when a node is added, stopped or restarted. */
  update(node: string): void;
  forget(node: string): void;
}

function buildLease(name: string, uid: string, renewTime: string): NodeLease {
  const metadata = {
    name,
    namespace: LEASE_NAMESPACE,
    ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid }],
  };
  const spec = { holderIdentity: name, leaseDurationSeconds: LEASE_SECONDS, renewTime };
  return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
}

/**
 * Ignores a failure to create a Lease if its namespace does not exist yet or is being deleted.
 * The next renewal tries again.
 */
function ignoreExpectedCreateFailure(failure: unknown): void {
  if (!isNotFound(failure) && !isForbidden(failure)) throw failure;
}

export function runLeases(ctx: ControllerContext, { nodes, renewMs }: LeasesOptions): Leases {
  const clients = new PerNode((node) => kubeletClientFor(ctx.client, node).resource<NodeLease>(LEASES));
  const leases = ctx.informers.informer<NodeLease>(LEASES);
  const leaseOf = (name: string): NodeLease | undefined => leases.get(LEASE_NAMESPACE, name);
  /** Nodes whose kubelet runs. */
  const runningNodes = new Set<string>();

  const renew = async ({ metadata: { name = "", uid = "" } }: Node): Promise<void> => {
    const renewTime = formatMicroTimestamp(ctx.clock.now());
    const client = clients.getOrCreate(name);
    try {
      await client.modify(LEASE_NAMESPACE, name, (lease) => ({ ...lease, spec: { ...lease.spec, renewTime } }));
    } catch (error) {
      if (!isNotFound(error)) throw error;
      await client.create(LEASE_NAMESPACE, buildLease(name, uid, renewTime)).catch(ignoreExpectedCreateFailure);
    }
  };

  const isDue = (name: string): boolean => {
    const renewed = Date.parse(leaseOf(name)?.spec?.renewTime ?? "");
    const age = ctx.clock.now() - renewed;
    // The age is NaN if there is no Lease, and negative if the clock was set back across a restart. Renew in both
    // cases.
    const isFresh = age >= 0 && age < renewMs;
    return !isFresh;
  };
  const renewAll = async (): Promise<void> => {
    const due = [...runningNodes].filter(isDue).flatMap((name) => nodes.get("", name) ?? []);
    for (let i = 0; i < due.length; i += MAX_CONCURRENT_RENEWALS)
      await Promise.all(due.slice(i, i + MAX_CONCURRENT_RENEWALS).map(renew));
  };

  let renewalInProgress: Promise<void> | undefined;
  /** Renews all due Leases. Concurrent callers share one run. */
  const renewOnce = (): Promise<void> => {
    renewalInProgress ??= renewAll()
      .catch((error: unknown) => ctx.log.warn({ error: describeError(error) }, "renewing the Leases of nodes"))
      .finally(() => {
        renewalInProgress = undefined;
      });
    return renewalInProgress;
  };

  // Renew on demand, and also periodically while a client watches the Leases.
  const unregisterHeartbeats = ctx.heartbeats.registerSource({
    isBeating: (name) => runningNodes.has(name),
    renewLeases: renewOnce,
  });
  let timer: Timer;
  const tick = (): void => {
    if (ctx.heartbeats.isWatched) void renewOnce();
    timer = ctx.clock.setTimeout(tick, renewMs, "periodic");
  };
  timer = ctx.clock.setTimeout(tick, renewMs, "periodic");

  const queue = createWorkQueue(ctx, {
    name: "kubelet-leases",
    workers: 64,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (!node) return undefined;
      if (isOffline(node)) {
        // Renew one last time, so that the Lease shows when the kubelet stopped.
        const wasRunning = runningNodes.delete(name);
        if (wasRunning) await renew(node);
        // Keep a timer scheduled until the node is marked NotReady, because users wait for that transition.
        return isNodeReady(node) ? { requeueAfterMs: NODE_MONITOR_PERIOD_MS, periodic: "scheduled" } : undefined;
      }
      runningNodes.add(name);
      if (!leaseOf(name)) await renew(node);
      return undefined;
    },
  });
  return {
    update: queue.add,
    forget(node) {
      runningNodes.delete(node);
      clients.forget(node);
    },
    stop() {
      unregisterHeartbeats();
      ctx.clock.clearTimeout(timer);
      queue.stop();
    },
  };
}
