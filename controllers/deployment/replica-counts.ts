/**
 * Computes how many pods a rollout may have, and divides them among the ReplicaSets. Source:
 * pkg/controller/deployment/util/deployment_util.go.
 */

import { compareValues } from "../../api/machinery/compare.js";
import type { Deployment, ReplicaSet } from "../../client/api.js";
import { parseTime } from "../../client/helpers/time.js";
import { scaledValueFromIntOrPercent } from "../runtime/int-or-percent.js";
import { DESIRED_REPLICAS_ANNOTATION, getIntAnnotation, MAX_REPLICAS_ANNOTATION } from "./annotations.js";

export const desiredReplicas = (deployment: Deployment): number => deployment.spec.replicas ?? 1;
export const replicasOf = (set: ReplicaSet): number => set.spec.replicas ?? 1;
export const isRollingUpdate = (deployment: Deployment): boolean => deployment.spec.strategy?.type === "RollingUpdate";

/**
 * Resolves maxSurge and maxUnavailable. If both are 0, one pod may be unavailable, or the rollout could never start.
 */
function resolveSurgeAndUnavailable(deployment: Deployment): { surge: number; unavailable: number } {
  const { maxSurge, maxUnavailable } = deployment.spec.strategy?.rollingUpdate ?? {};
  // A percentage is rounded up for maxSurge, and down for maxUnavailable.
  const surge = scaledValueFromIntOrPercent(maxSurge, desiredReplicas(deployment), true);
  const unavailable = scaledValueFromIntOrPercent(maxUnavailable, desiredReplicas(deployment), false);
  return { surge, unavailable: surge === 0 && unavailable === 0 ? 1 : unavailable };
}

export const maxSurge = (deployment: Deployment): number =>
  isRollingUpdate(deployment) ? resolveSurgeAndUnavailable(deployment).surge : 0;

export function maxUnavailable(deployment: Deployment): number {
  if (!isRollingUpdate(deployment) || desiredReplicas(deployment) === 0) return 0;
  return Math.min(resolveSurgeAndUnavailable(deployment).unavailable, desiredReplicas(deployment));
}

export const totalSpecReplicas = (sets: readonly ReplicaSet[]): number =>
  sets.reduce((sum, set) => sum + replicasOf(set), 0);
export const totalAvailable = (sets: readonly ReplicaSet[]): number =>
  sets.reduce((sum, set) => sum + (set.status?.availableReplicas ?? 0), 0);

/**
 * Returns the allowed size of the new ReplicaSet. `currentSize` is its present size, and `totalReplicas` is the sum
 * over all ReplicaSets, including the new one.
 */
export function newSetSize(deployment: Deployment, totalReplicas: number, currentSize: number): number {
  const desired = desiredReplicas(deployment);
  if (!isRollingUpdate(deployment)) return desired;
  const surge = scaledValueFromIntOrPercent(deployment.spec.strategy?.rollingUpdate?.maxSurge, desired, true);
  const headroom = desired + surge - totalReplicas;
  return headroom <= 0 ? currentSize : currentSize + Math.min(headroom, desired - currentSize);
}

const byName = (a: ReplicaSet, b: ReplicaSet): number => compareValues(a.metadata.name ?? "", b.metadata.name ?? "");

/** Sorts ReplicaSets oldest first, breaking ties by name. */
export const byAge = (a: ReplicaSet, b: ReplicaSet): number =>
  (parseTime(a.metadata.creationTimestamp) ?? 0) - (parseTime(b.metadata.creationTimestamp) ?? 0) || byName(a, b);

/** Whether the ReplicaSet's size, available count and desired-replicas annotation all equal `spec.replicas`. */
export const isSaturated = (deployment: Deployment, set: ReplicaSet | undefined): boolean =>
  set !== undefined &&
  replicasOf(set) === desiredReplicas(deployment) &&
  set.metadata.annotations?.[DESIRED_REPLICAS_ANNOTATION] === String(desiredReplicas(deployment)) &&
  (set.status?.availableReplicas ?? 0) === desiredReplicas(deployment);

const roundHalfAwayFromZero = (x: number): number => Math.trunc(x < 0 ? x - 0.5 : x + 0.5);

/**
 * Computes how many pods a ReplicaSet must gain or lose to keep its share of the total when the Deployment is scaled.
 */
function proportionalChange(deployment: Deployment, set: ReplicaSet): number {
  if (desiredReplicas(deployment) === 0) return -replicasOf(set);
  const formerMaxReplicas = getIntAnnotation(set, MAX_REPLICAS_ANNOTATION) || (deployment.status?.replicas ?? 0);
  if (formerMaxReplicas === 0) return 0;
  const maxReplicas = desiredReplicas(deployment) + maxSurge(deployment);
  const newSize = roundHalfAwayFromZero((replicasOf(set) * maxReplicas) / formerMaxReplicas);
  return newSize - replicasOf(set);
}

/**
 * Distributes the change in replicas among the active ReplicaSets, in proportion to their sizes. The largest ReplicaSet
 * gets any remainder. Returns the ReplicaSets in the order in which to scale them.
 */
export function proportionalSizes(
  deployment: Deployment,
  active: readonly ReplicaSet[],
): { set: ReplicaSet; size: number }[] {
  const allowedTotal = desiredReplicas(deployment) > 0 ? desiredReplicas(deployment) + maxSurge(deployment) : 0;
  const totalChange = allowedTotal - totalSpecReplicas(active);
  if (totalChange === 0) return active.map((set) => ({ set, size: replicasOf(set) }));

  const sets = [...active];
  // Sort the largest ReplicaSets first. If sizes are equal, the newer one comes first when scaling up, and the older
  // one when scaling down.
  if (totalChange > 0) sets.sort((a, b) => replicasOf(b) - replicasOf(a) || byAge(b, a));
  else sets.sort((a, b) => replicasOf(b) - replicasOf(a) || byAge(a, b));

  let undistributed = totalChange;
  const sizes = sets.map((set) => {
    if (replicasOf(set) === 0 || undistributed === 0) return { set, size: replicasOf(set) };
    const proportionalShare = proportionalChange(deployment, set);
    // Limit the share to the part of the change that has not been distributed yet.
    const share =
      totalChange > 0 ? Math.min(proportionalShare, undistributed) : Math.max(proportionalShare, undistributed);
    undistributed -= share;
    return { set, size: replicasOf(set) + share };
  });

  const [largest] = sizes;
  if (largest) largest.size = Math.max(0, largest.size + undistributed);
  return sizes;
}
