/** Computes how many pods a rollout may have. Source: pkg/controller/deployment/util/deployment_util.go. */

import { compareValues } from "../../api/machinery/compare.js";
import type { Deployment, ReplicaSet } from "../../client/api.js";
import { parseTime } from "../../client/helpers/time.js";
import { scaledValueFromIntOrPercent } from "../runtime/int-or-percent.js";

export const desiredReplicas = (deployment: Deployment): number => deployment.spec.replicas ?? 1;
export const replicasOf = (set: ReplicaSet): number => set.spec.replicas ?? 1;
export const isRollingUpdate = (deployment: Deployment): boolean => deployment.spec.strategy?.type === "RollingUpdate";

export const maxSurge = (deployment: Deployment): number => {
  if (!isRollingUpdate(deployment)) return 0;
  return scaledValueFromIntOrPercent(
    deployment.spec.strategy?.rollingUpdate?.maxSurge,
    desiredReplicas(deployment),
    true,
  );
};

export function maxUnavailable(deployment: Deployment): number {
  if (!isRollingUpdate(deployment)) return 0;
  const desired = desiredReplicas(deployment);
  const configured = scaledValueFromIntOrPercent(
    deployment.spec.strategy?.rollingUpdate?.maxUnavailable,
    desired,
    false,
  );
  // Without surge, a rollout can only advance by taking a pod down.
  const fallback = maxSurge(deployment) === 0 ? 1 : 0;
  return Math.min(configured || fallback, desired);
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
  const room = desired + maxSurge(deployment) - totalReplicas;
  return room > 0 ? Math.min(desired, currentSize + room) : currentSize;
}

const byName = (a: ReplicaSet, b: ReplicaSet): number => compareValues(a.metadata.name ?? "", b.metadata.name ?? "");

/** Sorts ReplicaSets oldest first, breaking ties by name. */
export const byAge = (a: ReplicaSet, b: ReplicaSet): number =>
  (parseTime(a.metadata.creationTimestamp) ?? 0) - (parseTime(b.metadata.creationTimestamp) ?? 0) || byName(a, b);
