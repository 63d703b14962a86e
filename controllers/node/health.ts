/**
 * Tracks the heartbeats of a node. Source: pkg/controller/nodelifecycle tryUpdateNodeHealth. Times are milliseconds
 * since the epoch.
 */

import type { Lease } from "../../api/kinds/schema/api/coordination.v1.js";
import type { NodeCondition } from "../../api/kinds/schema/api/core.v1.js";
import type { Node } from "../../client/api.js";
import { readyCondition } from "../../client/helpers/nodes.js";
import { parseTime } from "../../client/helpers/time.js";

/** --node-monitor-grace-period: how long a node may go without a heartbeat. */
export const GRACE_MS = 50_000;
/** The grace period for a node that has never reported its status (--node-startup-grace-period). */
export const STARTUP_GRACE_MS = 60_000;

/**
 * The last observed heartbeat of a node. `lastSeenAt` uses the controller's clock, because the node's clock may be
 * wrong.
 */
export interface NodeHealth {
  readonly lastSeenAt: number;
  /** Whether the node had a Ready condition. */
  readonly reported: boolean;
  /** The `lastHeartbeatTime` of the Ready condition. */
  readonly heartbeat?: string;
  /** The latest `renewTime` of the node's Lease. */
  readonly renewTime?: string;
}

function hasRenewedLease(renewTime: string | undefined, previous: NodeHealth | undefined): boolean {
  if (renewTime === undefined) return false;
  if (previous?.renewTime === undefined) return true;
  return (parseTime(renewTime) ?? 0) > (parseTime(previous.renewTime) ?? 0);
}

function hasPostedNewStatus(ready: NodeCondition | undefined, previous: NodeHealth | undefined): boolean {
  if (!ready) return false;
  return !previous?.reported || previous.heartbeat !== ready.lastHeartbeatTime;
}

/**
 * Computes a node's health from its heartbeats and its `previous` health. `lease` is the node's Lease, or true if the
 * node sends its heartbeats in memory instead (client/component/heartbeats.ts).
 */
export function observeHealth(
  node: Node,
  lease: Lease | boolean | undefined,
  previous: NodeHealth | undefined,
  now: number,
): NodeHealth {
  const ready = readyCondition(node);
  let renewTime: string | undefined;
  if (lease === true) renewTime = new Date(now).toISOString();
  else if (lease) renewTime = lease.spec?.renewTime;

  const isLeaseRenewed = hasRenewedLease(renewTime, previous);
  const hasNewHeartbeat = lease === true || isLeaseRenewed || hasPostedNewStatus(ready, previous);
  // A node that has never sent a heartbeat counts as last seen when it was created.
  const previouslySeenAt = previous?.lastSeenAt ?? parseTime(node.metadata.creationTimestamp) ?? now;
  return {
    lastSeenAt: hasNewHeartbeat ? now : previouslySeenAt,
    reported: ready !== undefined,
    heartbeat: ready?.lastHeartbeatTime,
    renewTime: isLeaseRenewed ? renewTime : previous?.renewTime,
  };
}

/** Whether the node has not reported for too long. */
export const isUnresponsive = ({ lastSeenAt, reported }: NodeHealth, now: number, graceMs = GRACE_MS): boolean =>
  now > lastSeenAt + (reported ? graceMs : STARTUP_GRACE_MS);

/** The conditions that the kubelet reports. NetworkUnavailable is excluded, because the control plane sets it. */
const KUBELET_CONDITIONS = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

/**
 * Returns the conditions of an unresponsive node, with the kubelet's conditions set to Unknown. Returns undefined if
 * Ready is already Unknown. `now` is RFC 3339.
 */
export function unknownConditions(node: Node, now: string): NodeCondition[] | undefined {
  if (readyCondition(node)?.status === "Unknown") return undefined;
  const conditions = node.status?.conditions ?? [];
  const markUnknown = (condition: NodeCondition): NodeCondition =>
    KUBELET_CONDITIONS.includes(condition.type) && condition.status !== "Unknown"
      ? {
          ...condition,
          status: "Unknown",
          lastTransitionTime: now,
          reason: "NodeStatusUnknown",
          message: "Kubelet stopped posting node status.",
        }
      : condition;
  const neverUpdated = (type: string): NodeCondition => ({
    type,
    status: "Unknown",
    lastHeartbeatTime: node.metadata.creationTimestamp ?? now,
    lastTransitionTime: now,
    reason: "NodeStatusNeverUpdated",
    message: "Kubelet never posted node status.",
  });
  return [
    ...conditions.map(markUnknown),
    ...KUBELET_CONDITIONS.filter((type) => !conditions.some((condition) => condition.type === type)).map(neverUpdated),
  ];
}
