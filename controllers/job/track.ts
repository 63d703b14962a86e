/**
 * Counts each pod exactly once, even after a crash: first its UID goes into status.uncountedTerminatedPods, then the
 * finalizer is removed, then the counter is incremented. A pod is "tracked" while it has the finalizer, and "released"
 * afterwards. This module only plans; track-status.ts writes. Source: pkg/controller/job
 * trackJobStatusAndRemoveFinalizers.
 */
import type { JobCondition, JobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { Job, Pod } from "../../client/api.js";
import { CompletionIndexSet } from "./intervals.js";
import { condition } from "./plan.js";
import { completionIndex, hasTrackingFinalizer, isPodFailed, isPodSucceeded, isValidIndex } from "./pods.js";
import { matchPodFailurePolicy } from "./policies.js";
import { isIndexed, type JobPodSurvey } from "./survey.js";

/** The maximum number of pod UIDs and indexes that one status write records. */
const MAX_UNCOUNTED = 500;

const uidOf = (pod: Pod): string => pod.metadata.uid ?? "";

/**
 * Counts the pods whose finalizer has been removed: drops their UIDs from `uncountedTerminatedPods`, and increments
 * `succeeded` or `failed`. Returns `status` itself if there are no such pods.
 */
export function countReleasedPods(status: JobStatus, tracked: ReadonlySet<string>): JobStatus {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const stillTracked = {
    succeeded: succeeded.filter((uid) => tracked.has(uid)),
    failed: failed.filter((uid) => tracked.has(uid)),
  };
  const newlySucceeded = succeeded.length - stillTracked.succeeded.length;
  const newlyFailed = failed.length - stillTracked.failed.length;
  if (newlySucceeded === 0 && newlyFailed === 0) return status;
  return {
    ...status,
    succeeded: (status.succeeded ?? 0) + newlySucceeded,
    failed: (status.failed ?? 0) + newlyFailed,
    uncountedTerminatedPods: {
      ...(stillTracked.succeeded.length > 0 ? { succeeded: stillTracked.succeeded } : {}),
      ...(stillTracked.failed.length > 0 ? { failed: stillTracked.failed } : {}),
    },
  };
}

/** UIDs of the pods that have the finalizer. */
export const trackedUids = (pods: readonly Pod[]): Set<string> => new Set(pods.filter(hasTrackingFinalizer).map(uidOf));

export interface TrackingPlan {
  /** The status to write before any finalizer is removed. It is the input object if nothing changed. */
  readonly status: JobStatus;
  /** The pods whose finalizer is removed once the status is written. */
  readonly podsToRelease: readonly Pod[];
  /** The terminal condition, to add once all pods are counted and none is terminating. */
  readonly terminalCondition?: JobCondition;
  /**
   * Whether the MAX_UNCOUNTED limit was reached. More pods may remain to be counted, so the Job cannot finish in this
   * sync.
   */
  readonly mayHaveMorePods: boolean;
}

function canRemoveFinalizer(
  job: Job,
  pod: Pod,
  survey: JobPodSurvey,
  finishCondition: JobCondition | undefined,
  failed: boolean,
): boolean {
  if (job.metadata.deletionTimestamp || finishCondition || isPodSucceeded(pod)) return true;
  if (!failed) return false;
  // The last failed pod of an index keeps its finalizer until it has a replacement.
  const index = completionIndex(pod);
  return index === undefined || survey.indexes?.awaitingReplacement.get(index)?.metadata.uid !== pod.metadata.uid;
}

/** Collects the successes and failures that the next status write records. */
class FinishedPodBatch {
  readonly succeededUids: string[];
  readonly failedUids: string[];
  readonly succeededIndexes: number[] = [];
  hasNewEntries = false;

  /** Starts with the UIDs that `status` already lists as uncounted. */
  constructor(
    private readonly job: Job,
    private readonly survey: JobPodSurvey,
    status: JobStatus,
  ) {
    this.succeededUids = [...(status.uncountedTerminatedPods?.succeeded ?? [])];
    this.failedUids = [...(status.uncountedTerminatedPods?.failed ?? [])];
  }

  get isFull(): boolean {
    return this.succeededIndexes.length + this.succeededUids.length + this.failedUids.length >= MAX_UNCOUNTED;
  }

  /** Records a success unless it is already known. `listedUids` are the uncounted successes in the stored status. */
  addSuccess(pod: Pod, listedUids: ReadonlySet<string>): void {
    if (isIndexed(this.job)) {
      // An Indexed Job records the pod's index instead of its UID. An index is stored only once, so the success cannot
      // be counted twice.
      const index = completionIndex(pod);
      if (!isValidIndex(index, this.job) || this.survey.indexes?.previouslySucceeded.has(index)) return;
      this.succeededIndexes.push(index);
    } else {
      if (listedUids.has(uidOf(pod))) return;
      this.succeededUids.push(uidOf(pod));
    }
    this.hasNewEntries = true;
  }

  /** Records a failure, unless the pod's index is invalid or the pod failure policy ignores the failure. */
  addFailure(pod: Pod): void {
    if (isIndexed(this.job) && !isValidIndex(completionIndex(pod), this.job)) return;
    if (!matchPodFailurePolicy(this.job.spec.podFailurePolicy, pod).countsTowardLimit) return;
    this.failedUids.push(uidOf(pod));
    this.hasNewEntries = true;
  }
}

/** Lists the UIDs of a batch in `uncountedTerminatedPods`. Returns `status` itself if the batch has nothing new. */
function withUncountedPods(status: JobStatus, batch: FinishedPodBatch): JobStatus {
  if (!batch.hasNewEntries) return status;
  const { succeededUids: succeeded, failedUids: failed } = batch;
  return {
    ...status,
    uncountedTerminatedPods: {
      ...(succeeded.length > 0 ? { succeeded } : {}),
      ...(failed.length > 0 ? { failed } : {}),
    },
  };
}

/** Pods without an index come first. */
const sortByCompletionIndex = (pods: readonly Pod[]): Pod[] =>
  [...pods].sort((a, b) => (completionIndex(a) ?? -1) - (completionIndex(b) ?? -1));

/** Plans the status update and finalizer removals. `finishCondition` is the condition that ends the Job, if any. */
export function planTracking(
  job: Job,
  initialStatus: JobStatus,
  survey: JobPodSurvey,
  finishCondition: JobCondition | undefined,
  now: number,
): TrackingPlan {
  const pods = isIndexed(job) ? sortByCompletionIndex(survey.pods) : survey.pods;
  const countedStatus = countReleasedPods(initialStatus, trackedUids(pods));
  const alreadyListed = {
    succeeded: new Set(initialStatus.uncountedTerminatedPods?.succeeded),
    failed: new Set(initialStatus.uncountedTerminatedPods?.failed),
  };
  const hasJobFailed = finishCondition !== undefined && finishCondition.type !== "SuccessCriteriaMet";

  const batch = new FinishedPodBatch(job, survey, countedStatus);
  const recordOutcome = (pod: Pod, isFailed: boolean): void => {
    if (alreadyListed.failed.has(uidOf(pod))) return;
    if (isPodSucceeded(pod)) batch.addSuccess(pod, alreadyListed.succeeded);
    // If the Job itself has failed, the pods that are still running also count as failures.
    else if (isFailed || hasJobFailed) batch.addFailure(pod);
  };

  const podsToRelease: Pod[] = [];
  for (const pod of pods) {
    if (!hasTrackingFinalizer(pod)) continue;
    const isFailed = isPodFailed(pod, job);
    if (!canRemoveFinalizer(job, pod, survey, finishCondition, isFailed)) continue;
    podsToRelease.push(pod);
    recordOutcome(pod, isFailed);
    if (batch.isFull) break;
  }
  const mayHaveMorePods = podsToRelease.length > 0 && batch.isFull;

  let status = withUncountedPods(countedStatus, batch);
  if (isIndexed(job) && survey.indexes) status = withIndexes(status, survey.indexes, batch.succeededIndexes);
  const [statusWithCondition, final] = addInterimCondition(status, finishCondition, now);
  return {
    status: statusWithCondition,
    podsToRelease,
    ...(final ? { terminalCondition: final } : {}),
    mayHaveMorePods,
  };
}

/** Records the succeeded and failed indexes of an Indexed Job. Returns `status` itself if nothing changes. */
function withIndexes(
  status: JobStatus,
  { succeeded, failed }: NonNullable<JobPodSurvey["indexes"]>,
  newlySucceededIndexes: readonly number[],
): JobStatus {
  const allSucceeded = succeeded.union(CompletionIndexSet.of(newlySucceededIndexes));
  const { completedIndexes, failedIndexes, ...rest } = status;
  const next = { completed: allSucceeded.toString(), failed: failed?.toString() };
  if (
    next.completed === (completedIndexes ?? "") &&
    next.failed === failedIndexes &&
    (status.succeeded ?? 0) === allSucceeded.total
  )
    return status;
  return {
    ...rest,
    succeeded: allSucceeded.total,
    ...(next.completed ? { completedIndexes: next.completed } : {}),
    ...(next.failed === undefined ? {} : { failedIndexes: next.failed }),
  };
}

/** Adds the interim condition (FailureTarget or SuccessCriteriaMet), and returns the terminal one to add later. */
function addInterimCondition(
  status: JobStatus,
  finishCondition: JobCondition | undefined,
  now: number,
): [JobStatus, JobCondition | undefined] {
  if (!finishCondition) return [status, undefined];
  const { type, reason = "", message = "" } = finishCondition;
  if (type === "Failed") return [status, finishCondition];
  const hasCondition = status.conditions?.some((condition) => condition.type === type && condition.status === "True");
  const next = hasCondition ? status : { ...status, conditions: [...(status.conditions ?? []), finishCondition] };
  return [next, condition(type === "FailureTarget" ? "Failed" : "Complete", "True", reason, message, now)];
}

/**
 * Adds the terminal condition, and the completion time on success. Returns undefined while pods are uncounted or
 * terminating.
 */
export function addTerminalCondition(
  status: JobStatus,
  final: JobCondition,
  terminating: number,
): JobStatus | undefined {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  if (succeeded.length + failed.length > 0 || terminating > 0) return undefined;
  return {
    ...status,
    conditions: withCondition(status.conditions, final),
    ...(final.type === "Complete" && final.lastTransitionTime ? { completionTime: final.lastTransitionTime } : {}),
  };
}

/**
 * Adds a condition, or replaces the one of the same type. A False condition is never added; it only replaces an
 * existing one. Returns the same list if nothing changes.
 */
export function withCondition(conditions: JobCondition[] | undefined, next: JobCondition): JobCondition[] {
  const list = conditions ?? [];
  const old = list.find((condition) => condition.type === next.type);
  if (!old) return next.status === "False" ? list : [...list, next];
  if (old.status === next.status && old.reason === next.reason && old.message === next.message) return list;
  return list.map((condition) => (condition === old ? next : condition));
}
