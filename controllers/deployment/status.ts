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
  const isUnchanged = current?.status === next.status && current.reason === next.reason;
  return isUnchanged ? conditions : renewCondition(conditions, next);
}

/** Like `withCondition`, but also replaces an unchanged condition. */
function renewCondition(conditions: DeploymentConditions, next: DeploymentCondition): DeploymentConditions {
  const current = findCondition(conditions, next.type);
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

/** The Progressing conditions of a rollout, by reason. */
const PROGRESS_REPORTS = {
  NewReplicaSetAvailable: { status: "True", text: "has successfully progressed" },
  ReplicaSetUpdated: { status: "True", text: "is progressing" },
  ProgressDeadlineExceeded: { status: "False", text: "has timed out progressing" },
} as const;

const outdatedReplicas = (status: DeploymentStatus): number => (status.replicas ?? 0) - (status.updatedReplicas ?? 0);

/** A rollout advances when one of these rises. */
const PROGRESS_MEASURES: readonly ((status: DeploymentStatus) => number)[] = [
  (status) => status.updatedReplicas ?? 0,
  (status) => status.readyReplicas ?? 0,
  (status) => status.availableReplicas ?? 0,
  (status) => -outdatedReplicas(status),
];

/** When the rollout times out unless it advances. Undefined if it has no deadline, has finished or has timed out. */
function progressDeadlineAt(deployment: Deployment): number | undefined {
  const progress = findCondition(deployment.status?.conditions, "Progressing");
  const hasEnded = progress?.reason === "NewReplicaSetAvailable" || progress?.reason === "ProgressDeadlineExceeded";
  if (!progress || hasEnded || !hasProgressDeadline(deployment)) return undefined;
  return (parseTime(progress.lastUpdateTime) ?? 0) + (deployment.spec.progressDeadlineSeconds ?? 0) * 1000;
}

/** Compares `status` with the stored one. Returns undefined if there is nothing to report. */
function progressReason(
  deployment: Deployment,
  status: DeploymentStatus,
  now: number,
): keyof typeof PROGRESS_REPORTS | undefined {
  const stored = deployment.status ?? {};
  const reason = findCondition(stored.conditions, "Progressing")?.reason;
  // Pods that come and go after a rollout do not reopen it.
  if (reason === "NewReplicaSetAvailable" && outdatedReplicas(status) === 0) return undefined;
  if (isComplete(deployment, status)) return "NewReplicaSetAvailable";
  if (PROGRESS_MEASURES.some((measure) => measure(status) > measure(stored))) return "ReplicaSetUpdated";
  const isOverdue = now > (progressDeadlineAt(deployment) ?? Number.POSITIVE_INFINITY);
  return isOverdue || reason === "ProgressDeadlineExceeded" ? "ProgressDeadlineExceeded" : undefined;
}

function conditionsWithProgress(
  deployment: Deployment,
  status: DeploymentStatus,
  subject: string,
  now: number,
): DeploymentConditions {
  const { conditions = [] } = status;
  if (!hasProgressDeadline(deployment)) return withoutCondition(conditions, "Progressing");
  const reason = progressReason(deployment, status, now);
  if (!reason) return conditions;
  const report = PROGRESS_REPORTS[reason];
  const next = condition("Progressing", report.status, reason, `${subject} ${report.text}.`, now);
  // The deadline runs from lastUpdateTime, so every advance is written.
  return reason === "ReplicaSetUpdated" ? renewCondition(conditions, next) : withCondition(conditions, next);
}

/** Mirrors the ReplicaFailure condition of the first ReplicaSet that has one. */
function withReplicaFailure(conditions: DeploymentConditions, sets: readonly ReplicaSet[]): DeploymentConditions {
  const failure = sets.flatMap((set) => set.status?.conditions ?? []).find(({ type }) => type === "ReplicaFailure");
  if (!failure) return withoutCondition(conditions, "ReplicaFailure");
  const { type, status, lastTransitionTime, reason, message } = failure;
  return withCondition(conditions, {
    type,
    status,
    lastUpdateTime: lastTransitionTime,
    lastTransitionTime,
    reason,
    message,
  });
}

/** Computes the status during a rollout, including the Progressing and ReplicaFailure conditions. */
export function calculateRolloutStatus(
  deployment: Deployment,
  sets: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
  now: number,
): DeploymentStatus {
  const status = calculateStatus(deployment, sets, newSet, now);
  const subject = newSet ? `ReplicaSet "${newSet.metadata.name}"` : `Deployment "${deployment.metadata.name}"`;
  const conditions = conditionsWithProgress(deployment, status, subject, now);
  return { ...status, conditions: [...withReplicaFailure(conditions, newSet ? [newSet, ...sets] : sets)] };
}

/** Returns the milliseconds until the progress deadline must be checked again, or undefined if no check is needed. */
export function nextProgressCheck(deployment: Deployment, status: DeploymentStatus, now: number): number | undefined {
  const deadline = progressDeadlineAt(deployment);
  if (deadline === undefined || isComplete(deployment, status)) return undefined;
  const remainingMs = Math.max(0, deadline - now);
  // The check must come strictly after the deadline.
  return remainingMs + (remainingMs < 1000 ? 1 : 1000);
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
