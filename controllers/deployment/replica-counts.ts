/**
 * Computes how many pods a rollout may have, and divides them among the ReplicaSets. Source:
 * pkg/controller/deployment/util/deployment_util.go.
 */
import type { Deployment, ReplicaSet } from "../../client/api.js";
import { parseTime } from "../../client/helpers/time.js";
import { scaledValueFromIntOrPercent } from "../runtime/int-or-percent.js";
import { DESIRED_REPLICAS, getIntAnnotation, MAX_REPLICAS } from "./annotations.js";

export const desiredReplicas = (deployment: Deployment): number => deployment.spec.replicas ?? 1;
export const sizeOf = (set: ReplicaSet): number => set.spec.replicas ?? 1;
export const isRollingUpdate = (deployment: Deployment): boolean => deployment.spec.strategy?.type === "RollingUpdate";

/**
 * Resolves maxSurge and maxUnavailable. If both are 0, one pod may be unavailable, or the rollout could never start.
 */
function resolveSurgeAndUnavailable(deployment: Deployment): { surge: number; unavailable: number } {
  const { maxSurge, maxUnavailable } = deployment.spec.strategy?.rollingUpdate ?? {};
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

export const totalSize = (sets: readonly ReplicaSet[]): number => sets.reduce((sum, set) => sum + sizeOf(set), 0);
export const totalAvailable = (sets: readonly ReplicaSet[]): number =>
  sets.reduce((sum, set) => sum + (set.status?.availableReplicas ?? 0), 0);

/**
 * Returns the allowed size of the new ReplicaSet. `currentSize` is its present size, and `totalReplicas` is the sum
 * over all ReplicaSets, including the new one.
 */
export function newSetSize(deployment: Deployment, totalReplicas: number, currentSize: number): number {
  const desired = desiredReplicas(deployment);
  if (!isRollingUpdate(deployment)) return desired;
  const headroom =
    desired +
    scaledValueFromIntOrPercent(deployment.spec.strategy?.rollingUpdate?.maxSurge, desired, true) -
    totalReplicas;
  return headroom <= 0 ? currentSize : currentSize + Math.min(headroom, desired - currentSize);
}

/** Sorts ReplicaSets oldest first, breaking ties by name. */
export const byAge = (a: ReplicaSet, b: ReplicaSet): number =>
  (parseTime(a.metadata.creationTimestamp) ?? 0) - (parseTime(b.metadata.creationTimestamp) ?? 0) ||
  ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : a.metadata.name === b.metadata.name ? 0 : 1);

/** Whether the ReplicaSet's size, available count and desired-replicas annotation all equal `spec.replicas`. */
export const isSaturated = (deployment: Deployment, set: ReplicaSet | undefined): boolean =>
  set !== undefined &&
  sizeOf(set) === desiredReplicas(deployment) &&
  set.metadata.annotations?.[DESIRED_REPLICAS] === String(desiredReplicas(deployment)) &&
  (set.status?.availableReplicas ?? 0) === desiredReplicas(deployment);

const roundHalfAwayFromZero = (x: number): number => Math.trunc(x < 0 ? x - 0.5 : x + 0.5);

/**
 * Computes how many pods a ReplicaSet must gain or lose to keep its share of the total when the Deployment is scaled.
 */
function proportionalChange(deployment: Deployment, set: ReplicaSet): number {
  if (desiredReplicas(deployment) === 0) return -sizeOf(set);
  const formerMaxReplicas = getIntAnnotation(set, MAX_REPLICAS) || (deployment.status?.replicas ?? 0);
  if (formerMaxReplicas === 0) return 0;
  return (
    roundHalfAwayFromZero((sizeOf(set) * (desiredReplicas(deployment) + maxSurge(deployment))) / formerMaxReplicas) -
    sizeOf(set)
  );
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
  const totalChange = allowedTotal - totalSize(active);
  const sets = [...active];
  // Sort the largest ReplicaSets first. If sizes are equal, the newer one comes first when scaling up, and the older
  // one when scaling down.
  if (totalChange > 0) sets.sort((a, b) => sizeOf(b) - sizeOf(a) || byAge(b, a));
  else if (totalChange < 0) sets.sort((a, b) => sizeOf(b) - sizeOf(a) || byAge(a, b));
  let distributed = 0;
  const sizes = sets.map((set) => {
    let share = 0;
    if (totalChange !== 0 && sizeOf(set) !== 0 && totalChange !== distributed) {
      const proportionalShare = proportionalChange(deployment, set);
      // Limit the share to the part of the change that has not been distributed yet.
      share =
        totalChange > 0
          ? Math.min(proportionalShare, totalChange - distributed)
          : Math.max(proportionalShare, totalChange - distributed);
    }
    distributed += share;
    return { set, size: sizeOf(set) + share };
  });
  if (sizes.length > 0 && totalChange !== 0) sizes[0].size = Math.max(0, sizes[0].size + totalChange - distributed);
  return sizes;
}
