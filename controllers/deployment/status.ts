/**
 * Computes the status of a Deployment. Sources: pkg/controller/deployment sync.go, progress.go,
 * util/deployment_util.go. Times in milliseconds since the epoch.
 */
import type { DeploymentCondition, DeploymentStatus } from "../../api/kinds/schema/api/apps.v1.js";
import type { Deployment, ReplicaSet } from "../../client/api.js";
import { formatTimestamp, parseTime } from "../../client/helpers/time.js";
import { canonicalJson } from "../runtime/hash.js";
import { desiredReplicas, maxUnavailable, totalAvailable, totalSpecReplicas } from "./replica-counts.js";

/** As a progress deadline or history limit, this value means "unlimited". */
const MAX_INT32 = 0x7fffffff;
type DeploymentConditions = readonly DeploymentCondition[];

export const hasProgressDeadline = (deployment: Deployment): boolean =>
  deployment.spec.progressDeadlineSeconds !== undefined && deployment.spec.progressDeadlineSeconds !== MAX_INT32;
export const hasHistoryLimit = (deployment: Deployment): boolean =>
  deployment.spec.revisionHistoryLimit !== undefined && deployment.spec.revisionHistoryLimit !== MAX_INT32;

export const condition = (
  type: string,
  status: string,
  reason: string,
  message: string,
  now: number,
): DeploymentCondition => ({
  type,
  status,
  lastUpdateTime: formatTimestamp(now),
  lastTransitionTime: formatTimestamp(now),
  reason,
  message,
});

export const findCondition = (
  conditions: DeploymentConditions | undefined,
  type: string,
): DeploymentCondition | undefined => conditions?.find((condition) => condition.type === type);
const withoutCondition = (conditions: DeploymentConditions, type: string): DeploymentConditions =>
  conditions.filter((condition) => condition.type !== type);

/** Appends or replaces a condition, unless it is unchanged. The transition time changes only with the status. */
export function withCondition(conditions: DeploymentConditions, next: DeploymentCondition): DeploymentConditions {
  const current = findCondition(conditions, next.type);
  if (current?.status === next.status && current.reason === next.reason) return conditions;
  const lastTransitionTime = current?.status === next.status ? current.lastTransitionTime : next.lastTransitionTime;
  return [...withoutCondition(conditions, next.type), { ...next, lastTransitionTime }];
}

const sum = (sets: readonly ReplicaSet[], count: (set: ReplicaSet) => number | undefined): number =>
  sets.reduce((total, set) => total + (count(set) ?? 0), 0);

/** Sums the terminating pods. Returns undefined if a ReplicaSet that has been synced does not report this count. */
function countTerminating(sets: readonly ReplicaSet[]): number | undefined {
  let total = 0;
  for (const { status } of sets) {
    if (status?.terminatingReplicas !== undefined) total += status.terminatingReplicas;
    else if (status?.observedGeneration) return undefined;
  }
  return total;
}

/** Computes the replica counts and the Available condition. `sets` includes the new ReplicaSet. */
export function calculateStatus(
  deployment: Deployment,
  sets: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
  now: number,
): DeploymentStatus {
  const available = totalAvailable(sets);
  const conditions = withCondition(
    deployment.status?.conditions ?? [],
    available >= desiredReplicas(deployment) - maxUnavailable(deployment)
      ? condition("Available", "True", "MinimumReplicasAvailable", "Deployment has minimum availability.", now)
      : condition(
          "Available",
          "False",
          "MinimumReplicasUnavailable",
          "Deployment does not have minimum availability.",
          now,
        ),
  );
  return omitZeroValues({
    observedGeneration: deployment.metadata.generation,
    replicas: sum(sets, (set) => set.status?.replicas),
    updatedReplicas: newSet?.status?.replicas,
    readyReplicas: sum(sets, (set) => set.status?.readyReplicas),
    availableReplicas: available,
    unavailableReplicas: Math.max(0, totalSpecReplicas(sets) - available),
    terminatingReplicas: countTerminating(sets),
    conditions: [...conditions],
    collisionCount: deployment.status?.collisionCount,
  });
}

/** Omits zeros and empty lists, as Go's `omitempty` does. Fields that are pointers in Go keep a value of 0. */
function omitZeroValues(status: DeploymentStatus): DeploymentStatus {
  const pointerFields = new Set(["terminatingReplicas", "collisionCount"]);
  const isZero = (value: unknown): boolean => value === 0 || (Array.isArray(value) && value.length === 0);
  return Object.fromEntries(
    Object.entries(status).filter(([key, value]) => value !== undefined && (pointerFields.has(key) || !isZero(value))),
  );
}

export const sameStatus = (a: DeploymentStatus | undefined, b: DeploymentStatus): boolean =>
  canonicalJson(a ?? {}) === canonicalJson(b);

/** Whether the current generation is fully rolled out, with all replicas updated and available and no old pods left. */
export function isComplete(deployment: Deployment, status: DeploymentStatus | undefined): boolean {
  const desired = desiredReplicas(deployment);
  return (
    (status?.updatedReplicas ?? 0) === desired &&
    (status?.replicas ?? 0) === desired &&
    (status?.availableReplicas ?? 0) === desired &&
    (status?.observedGeneration ?? 0) >= (deployment.metadata.generation ?? 0)
  );
}

/** Whether the rollout has more updated, ready or available pods, or fewer old ones, than in the last status. */
function isProgressing(deployment: Deployment, next: DeploymentStatus): boolean {
  const old = deployment.status ?? {};
  const countOutdated = (status: DeploymentStatus): number => (status.replicas ?? 0) - (status.updatedReplicas ?? 0);
  return (
    (next.updatedReplicas ?? 0) > (old.updatedReplicas ?? 0) ||
    countOutdated(next) < countOutdated(old) ||
    (next.readyReplicas ?? 0) > (old.readyReplicas ?? 0) ||
    (next.availableReplicas ?? 0) > (old.availableReplicas ?? 0)
  );
}

/** The time at which the rollout times out, counted from the last update of its Progressing condition. */
const progressDeadline = (deployment: Deployment, progress: DeploymentCondition): number =>
  (parseTime(progress.lastUpdateTime) ?? 0) + (deployment.spec.progressDeadlineSeconds ?? 0) * 1000;

/** Whether the progress deadline has been exceeded. */
function isTimedOut(deployment: Deployment, conditions: DeploymentConditions, now: number): boolean {
  const progress = findCondition(conditions, "Progressing");
  if (!progress || progress.reason === "NewReplicaSetAvailable") return false;
  if (progress.reason === "ProgressDeadlineExceeded") return true;
  return progressDeadline(deployment, progress) < now;
}

/** Returns the conditions of the new `status`, with the Progressing condition brought up to date. */
function withProgressCondition(
  deployment: Deployment,
  status: DeploymentStatus,
  newSet: ReplicaSet | undefined,
  now: number,
): DeploymentConditions {
  const conditions = status.conditions ?? [];
  if (!hasProgressDeadline(deployment)) return withoutCondition(conditions, "Progressing");
  const current = findCondition(deployment.status?.conditions, "Progressing");
  const wasAlreadyComplete =
    (status.replicas ?? 0) === (status.updatedReplicas ?? 0) && current?.reason === "NewReplicaSetAvailable";
  if (wasAlreadyComplete) return conditions;

  const subject = newSet ? `ReplicaSet "${newSet.metadata.name}"` : `Deployment "${deployment.metadata.name}"`;
  if (isComplete(deployment, status)) {
    return withCondition(
      conditions,
      condition("Progressing", "True", "NewReplicaSetAvailable", `${subject} has successfully progressed.`, now),
    );
  }
  if (isProgressing(deployment, status)) {
    // Replace the condition even if it is unchanged, because the progress deadline runs from its timestamp.
    const next = condition("Progressing", "True", "ReplicaSetUpdated", `${subject} is progressing.`, now);
    if (current?.status === "True") next.lastTransitionTime = current.lastTransitionTime;
    return [...withoutCondition(conditions, "Progressing"), next];
  }
  if (isTimedOut(deployment, conditions, now)) {
    return withCondition(
      conditions,
      condition("Progressing", "False", "ProgressDeadlineExceeded", `${subject} has timed out progressing.`, now),
    );
  }
  return conditions;
}

/** Computes the status during a rollout, including the Progressing and ReplicaFailure conditions. */
export function calculateRolloutStatus(
  deployment: Deployment,
  sets: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
  now: number,
): DeploymentStatus {
  const status = calculateStatus(deployment, sets, newSet, now);
  let conditions = withProgressCondition(deployment, status, newSet, now);
  const failure = replicaFailure(newSet) ?? sets.map(replicaFailure).find((condition) => condition !== undefined);
  conditions = failure ? withCondition(conditions, failure) : withoutCondition(conditions, "ReplicaFailure");
  return omitZeroValues({ ...status, conditions: [...conditions] });
}

function replicaFailure(set: ReplicaSet | undefined): DeploymentCondition | undefined {
  const found = set?.status?.conditions?.find((condition) => condition.type === "ReplicaFailure");
  if (!found) return undefined;
  const { type, status, lastTransitionTime, reason, message } = found;
  return { type, status, lastUpdateTime: lastTransitionTime, lastTransitionTime, reason, message };
}

/** Returns the milliseconds until the progress deadline must be checked again, or undefined if no check is needed. */
export function nextProgressCheck(deployment: Deployment, status: DeploymentStatus, now: number): number | undefined {
  const current = findCondition(deployment.status?.conditions, "Progressing");
  if (
    !hasProgressDeadline(deployment) ||
    !current ||
    isComplete(deployment, status) ||
    current.reason === "ProgressDeadlineExceeded"
  )
    return undefined;
  // A completed rollout cannot time out, even if it later loses pods. See upstream's DeploymentTimedOut.
  if (current.reason === "NewReplicaSetAvailable") return undefined;
  const remainingMs = progressDeadline(deployment, current) - now;
  // Schedule the check just after the deadline. The margin is one second, as upstream, or 1 ms if the deadline is less
  // than a second away.
  return remainingMs < 1000 ? Math.max(remainingMs, 0) + 1 : remainingMs + 1000;
}

/**
 * Builds the Progressing condition for a Deployment that was paused or resumed since the last sync. Returns undefined
 * if the condition needs no change.
 */
export function pauseCondition(deployment: Deployment, now: number): DeploymentCondition | undefined {
  if (!hasProgressDeadline(deployment)) return undefined;
  const current = findCondition(deployment.status?.conditions, "Progressing");
  if (current?.reason === "ProgressDeadlineExceeded") return undefined;
  const wasPaused = current?.reason === "DeploymentPaused";
  if (deployment.spec.paused && !wasPaused)
    return condition("Progressing", "Unknown", "DeploymentPaused", "Deployment is paused", now);
  if (!deployment.spec.paused && wasPaused)
    return condition("Progressing", "Unknown", "DeploymentResumed", "Deployment is resumed", now);
  return undefined;
}
