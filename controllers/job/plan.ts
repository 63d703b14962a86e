/**
 * Decides whether a Job is finished, and which pods it creates or deletes next. Source: pkg/controller/job syncJob,
 * manageJob. Times in milliseconds.
 */

import type { JobCondition } from "../../api/kinds/schema/api/batch.v1.js";
import { secondsToMs } from "../../api/machinery/int64.js";
import type { Job, Pod } from "../../client/api.js";
import { isPodTerminating } from "../../client/helpers/pod-util.js";
import { formatTimestamp, parseTime } from "../../client/helpers/time.js";
import { sortPodsForDeletion } from "../runtime/active-pods.js";
import { remainingBackoffMs, remainingIndexBackoffMs } from "./backoff.js";
import { CompletionIndexSet } from "./intervals.js";
import { completionIndex, isPodFailed, isValidIndex, replacesOnlyFailed } from "./pods.js";
import { matchPodFailurePolicy, matchSuccessPolicy } from "./policies.js";
import { isIndexed, type JobPodSurvey } from "./survey.js";

/** The maximum number of pods created or deleted in one sync. */
const MAX_PODS_PER_SYNC = 500;

export const condition = (
  type: string,
  status: "True" | "False",
  reason: string,
  message: string,
  now: number,
): JobCondition => ({
  type,
  status,
  lastProbeTime: formatTimestamp(now),
  lastTransitionTime: formatTimestamp(now),
  reason,
  message,
});

export const findCondition = (job: Job, type: string): JobCondition | undefined =>
  job.status?.conditions?.find((condition) => condition.type === type);
const isTrue = (condition: JobCondition | undefined): condition is JobCondition => condition?.status === "True";

/**
 * Whether container restarts have reached the backoff limit. This applies only with restartPolicy OnFailure, where a
 * failed container restarts in the same pod.
 */
function restartsExceedLimit(job: Job, pods: readonly Pod[]): boolean {
  if (job.spec.template.spec?.restartPolicy !== "OnFailure") return false;
  let restarts = 0;
  for (const pod of pods) {
    if (pod.status?.phase !== "Running" && pod.status?.phase !== "Pending") continue;
    for (const status of [...(pod.status.initContainerStatuses ?? []), ...(pod.status.containerStatuses ?? [])])
      restarts += status.restartCount ?? 0;
  }
  const limit = job.spec.backoffLimit ?? 0;
  return limit === 0 ? restarts > 0 : restarts >= limit;
}

function podFailurePolicyMessage(job: Job, pods: readonly Pod[]): string | undefined {
  if (!job.spec.podFailurePolicy) return undefined;
  for (const pod of pods) {
    const message = isPodFailed(pod, job)
      ? matchPodFailurePolicy(job.spec.podFailurePolicy, pod).jobFailureMessage
      : undefined;
    if (message !== undefined) return message;
  }
  return undefined;
}

/** When the Job reaches its active deadline; undefined when it has none, or has not started. */
export function activeDeadlineAt(job: Job): number | undefined {
  const startedAt = parseTime(job.status?.startTime);
  return job.spec.activeDeadlineSeconds === undefined || startedAt === undefined || job.spec.suspend
    ? undefined
    : startedAt + secondsToMs(job.spec.activeDeadlineSeconds);
}

const failureTargetCondition = (reason: string, message: string, now: number): JobCondition =>
  condition("FailureTarget", "True", reason, message, now);

/** Returns the condition that ends an Indexed Job because of its failed indexes or its success policy, if any. */
function indexedFinishCondition(
  job: Job,
  indexes: NonNullable<JobPodSurvey["indexes"]>,
  now: number,
): JobCondition | undefined {
  const completions = job.spec.completions ?? 0;
  if (indexes.failed) {
    const { maxFailedIndexes } = job.spec;
    const failedCount = indexes.failed.total;
    if (maxFailedIndexes !== undefined && failedCount > maxFailedIndexes)
      return failureTargetCondition(
        "MaxFailedIndexesExceeded",
        "Job has exceeded the specified maximal number of failed indexes",
        now,
      );
    if (failedCount > 0 && failedCount + indexes.succeeded.total >= completions)
      return failureTargetCondition("FailedIndexes", "Job has failed indexes", now);
  }

  const successMessage = matchSuccessPolicy(job.spec.successPolicy, completions, indexes.succeeded);
  return successMessage === undefined
    ? undefined
    : condition("SuccessCriteriaMet", "True", "SuccessPolicy", successMessage, now);
}

/**
 * Returns the condition that ends the Job before it reaches its `completions`, if any. The checks run in upstream's
 * order: existing conditions, failures, and then the success policy.
 */
export function earlyFinishCondition(
  job: Job,
  { pods, failed, indexes }: JobPodSurvey,
  now: number,
): JobCondition | undefined {
  const successCriteriaMet = findCondition(job, "SuccessCriteriaMet");
  if (isTrue(successCriteriaMet)) return successCriteriaMet;
  const failureTarget = findCondition(job, "FailureTarget");
  if (isTrue(failureTarget))
    return condition("Failed", "True", failureTarget.reason ?? "", failureTarget.message ?? "", now);

  const message = podFailurePolicyMessage(job, pods);
  if (message !== undefined) return failureTargetCondition("PodFailurePolicy", message, now);
  if (failed > (job.spec.backoffLimit ?? 0) || restartsExceedLimit(job, pods))
    return failureTargetCondition("BackoffLimitExceeded", "Job has reached the specified backoff limit", now);
  const deadlineAt = activeDeadlineAt(job);
  if (deadlineAt !== undefined && now >= deadlineAt)
    return failureTargetCondition("DeadlineExceeded", "Job was active longer than specified deadline", now);

  return indexes ? indexedFinishCondition(job, indexes, now) : undefined;
}

/**
 * Whether a Job has reached its `completions`. Without that field, one success is enough once all other pods have
 * terminated.
 */
export function isComplete(job: Job, succeeded: number, active: number): boolean {
  const { completions } = job.spec;
  return active === 0 && (completions === undefined ? succeeded > 0 : succeeded >= completions);
}

export interface JobPlan {
  readonly podsToDelete: readonly Pod[];
  /** The number of pods to create. For an Indexed Job, `indexes` lists their completion indexes. */
  readonly createCount: number;
  readonly indexes?: readonly number[];
  /** The remaining backoff before pods may be created. */
  readonly waitMs?: number;
}

const EMPTY_PLAN: JobPlan = { podsToDelete: [], createCount: 0 };

/** Keeps one pod for each valid completion index. All other pods are surplus. */
function keepOnePodPerIndex(job: Job, active: readonly Pod[]): { surplus: Pod[]; kept: Pod[] } {
  const surplus: Pod[] = [];
  const byIndex = new Map<number, Pod[]>();
  for (const pod of active) {
    const index = completionIndex(pod);
    if (!isValidIndex(index, job)) surplus.push(pod);
    else byIndex.set(index, [...(byIndex.get(index) ?? []), pod]);
  }

  const kept: Pod[] = [];
  for (const [, podsAtIndex] of [...byIndex].sort(([a], [b]) => a - b)) {
    const ranked = podsAtIndex.length > 1 ? sortPodsForDeletion(podsAtIndex) : podsAtIndex;
    surplus.push(...ranked.slice(0, -1));
    kept.push(ranked.at(-1) as Pod);
  }
  return { surplus, kept };
}

/**
 * Selects at least `atLeast` pods to delete. For an Indexed Job, the result starts with all pods whose index is invalid
 * or duplicated.
 */
function selectPodsToDelete(job: Job, active: readonly Pod[], atLeast: number): Pod[] {
  const { surplus, kept } = isIndexed(job) ? keepOnePodPerIndex(job, active) : { surplus: [], kept: active };
  if (surplus.length >= atLeast) return surplus;
  return [...surplus, ...sortPodsForDeletion(kept).slice(0, atLeast - surplus.length)];
}

function desiredActiveCount(job: Job, { succeeded, active }: JobPodSurvey): number {
  const { completions, parallelism = 1 } = job.spec;
  if (completions === undefined) return succeeded > 0 ? active.length : parallelism;
  return Math.max(0, Math.min(completions - succeeded, parallelism));
}

/**
 * Finds up to `count` completion indexes that need a pod: they have none, and have neither succeeded nor failed
 * permanently.
 */
function pendingIndexes(job: Job, { pods, active, indexes }: JobPodSurvey, count: number): number[] {
  const busy = replacesOnlyFailed(job) ? [...active, ...pods.filter(isPodTerminating)] : active;
  const busyIndexes = CompletionIndexSet.of(busy.flatMap((pod) => completionIndex(pod) ?? []));
  const unavailableIndexes = (indexes?.succeeded ?? CompletionIndexSet.NONE)
    .union(busyIndexes)
    .union(indexes?.failed ?? CompletionIndexSet.NONE);
  return unavailableIndexes.firstMissing(count, job.spec.completions ?? 0);
}

/** Plans pods for the indexes whose own backoff has expired. If there are none, waits for the first to expire. */
function planDueIndexes(indexes: readonly number[], survey: JobPodSurvey, now: number): JobPlan {
  const delays = indexes.map((index) => remainingIndexBackoffMs(survey.indexes?.awaitingReplacement.get(index), now));
  const dueIndexes = indexes.filter((_, i) => delays[i] === 0);
  return dueIndexes.length === 0 && delays.length > 0
    ? { ...EMPTY_PLAN, waitMs: Math.min(...delays) }
    : { podsToDelete: [], createCount: dueIndexes.length, indexes: dueIndexes };
}

/** Plans the next step of an unfinished Job. If pods must be deleted, creations wait for the next sync. */
export function plan(job: Job, survey: JobPodSurvey, now: number): JobPlan {
  const { active } = survey;
  if (job.spec.suspend) return { podsToDelete: selectPodsToDelete(job, active, active.length), createCount: 0 };

  const wanted = desiredActiveCount(job, survey);
  const podsToDelete = selectPodsToDelete(job, active, Math.max(0, active.length - wanted)).slice(0, MAX_PODS_PER_SYNC);
  if (podsToDelete.length > 0) return { podsToDelete, createCount: 0 };

  const missingCount = Math.min(
    wanted - active.length - (replacesOnlyFailed(job) ? survey.terminating : 0),
    MAX_PODS_PER_SYNC,
  );
  if (missingCount <= 0) return EMPTY_PLAN;

  const hasBackoffPerIndex = survey.indexes?.failed !== undefined;
  const backoffMs = hasBackoffPerIndex ? 0 : remainingBackoffMs(survey.backoffRecord, now);
  if (backoffMs > 0) return { ...EMPTY_PLAN, waitMs: backoffMs };

  if (!isIndexed(job)) return { podsToDelete: [], createCount: missingCount };
  const indexes = pendingIndexes(job, survey, missingCount);
  if (!hasBackoffPerIndex) return { podsToDelete: [], createCount: indexes.length, indexes };
  return planDueIndexes(indexes, survey, now);
}
