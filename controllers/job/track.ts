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
import { completionIndex, hasTrackingFinalizer, isPodFailed, isPodSucceeded } from "./pods.js";
import { failureCounts, isAccountable, isIndexed, type JobPodSurvey } from "./survey.js";

/** The maximum number of pod UIDs and indexes that one status write records. */
const MAX_UNCOUNTED = 500;

const uidOf = (pod: Pod): string => pod.metadata.uid ?? "";

const uncountedLists = (succeeded: string[], failed: string[]): JobStatus["uncountedTerminatedPods"] => ({
  ...(succeeded.length > 0 && { succeeded }),
  ...(failed.length > 0 && { failed }),
});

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
    uncountedTerminatedPods: uncountedLists(stillTracked.succeeded, stillTracked.failed),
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

const indexOf = (pod: Pod): number => completionIndex(pod) ?? -1;

/** The tracked pods that no longer need their finalizer, in the order of their release. */
function releasablePods(job: Job, { pods, indexes }: JobPodSurvey, isEnding: boolean): Pod[] {
  const awaiting = new Set(indexes?.awaitingReplacement.values());
  const isFinished = (pod: Pod): boolean => isPodSucceeded(pod) || (isPodFailed(pod, job) && !awaiting.has(pod));
  const releasable = pods.filter((pod) => hasTrackingFinalizer(pod) && (isEnding || isFinished(pod)));
  return isIndexed(job) ? releasable.sort((a, b) => indexOf(a) - indexOf(b)) : releasable;
}

/** What the status must record before a pod is released: its UID in one of the two lists, or its index. */
type JobStatusEntry = "succeeded" | "failed" | "index";

/** Returns the entry of each pod, if it needs one. If the Job `isFailing`, its unfinished pods fail with it. */
function entriesFor(
  job: Job,
  status: JobStatus,
  pods: readonly Pod[],
  isFailing: boolean,
): (JobStatusEntry | undefined)[] {
  const listedSuccesses = new Set(status.uncountedTerminatedPods?.succeeded);
  const listedFailures = new Set(status.uncountedTerminatedPods?.failed);
  const recordedIndexes = CompletionIndexSet.parse(job.status?.completedIndexes, job.spec.completions ?? 0);
  const successEntry = (pod: Pod): JobStatusEntry | undefined => {
    if (isIndexed(job)) return recordedIndexes.has(indexOf(pod)) ? undefined : "index";
    return listedSuccesses.has(uidOf(pod)) ? undefined : "succeeded";
  };
  return pods.map((pod) => {
    if (!isAccountable(pod, job) || listedFailures.has(uidOf(pod))) return undefined;
    if (isPodSucceeded(pod)) return successEntry(pod);
    return (isFailing || isPodFailed(pod, job)) && failureCounts(pod, job) ? "failed" : undefined;
  });
}

/** Records as many pods as one status write has room for, and at least one. `entries` is parallel to `pods`. */
function recordBatch(
  status: JobStatus,
  pods: readonly Pod[],
  entries: readonly (JobStatusEntry | undefined)[],
): TrackingPlan {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const room = MAX_UNCOUNTED - succeeded.length - failed.length;
  const entryPositions = [...entries.keys()].filter((position) => entries[position]);
  const fullAt = room > 0 ? (entryPositions.at(room - 1) ?? pods.length) : 0;
  const podsToRelease = pods.slice(0, fullAt + 1);

  const uidsOf = (entry: JobStatusEntry): string[] =>
    podsToRelease.filter((_, position) => entries[position] === entry).map(uidOf);
  const uncountedTerminatedPods = uncountedLists(
    [...succeeded, ...uidsOf("succeeded")],
    [...failed, ...uidsOf("failed")],
  );
  const hasEntries = entryPositions.some((position) => position <= fullAt);
  return {
    status: hasEntries ? { ...status, uncountedTerminatedPods } : status,
    podsToRelease,
    mayHaveMorePods: fullAt < pods.length,
  };
}

function withIndexes(status: JobStatus, { indexes, succeeded }: JobPodSurvey): JobStatus {
  if (!indexes) return status;
  const { completedIndexes = "", failedIndexes, ...rest } = status;
  const completed = indexes.succeeded.toString();
  const failed = indexes.failed?.toString();
  if ((status.succeeded ?? 0) === succeeded && completedIndexes === completed && failedIndexes === failed)
    return status;
  return {
    ...rest,
    succeeded,
    ...(completed !== "" && { completedIndexes: completed }),
    ...(failed !== undefined && { failedIndexes: failed }),
  };
}

/** Announces an interim condition in the status, and derives the terminal condition that will follow it. */
function planEnding(
  status: JobStatus,
  finish: JobCondition,
  now: number,
): Pick<TrackingPlan, "status" | "terminalCondition"> {
  const { type, reason = "", message = "" } = finish;
  if (type === "Failed") return { status, terminalCondition: finish };
  const conditions = status.conditions ?? [];
  const isAnnounced = conditions.some((existing) => existing.type === type && existing.status === "True");
  return {
    status: isAnnounced ? status : { ...status, conditions: [...conditions, finish] },
    terminalCondition: condition(type === "FailureTarget" ? "Failed" : "Complete", "True", reason, message, now),
  };
}

/** Plans the status update and finalizer removals. `finishCondition` is the condition that ends the Job, if any. */
export function planTracking(
  job: Job,
  initialStatus: JobStatus,
  survey: JobPodSurvey,
  finishCondition: JobCondition | undefined,
  now: number,
): TrackingPlan {
  const isEnding = finishCondition !== undefined || job.metadata.deletionTimestamp !== undefined;
  const isFailing = finishCondition !== undefined && finishCondition.type !== "SuccessCriteriaMet";
  const pods = releasablePods(job, survey, isEnding);
  const entries = entriesFor(job, initialStatus, pods, isFailing);
  const batch = recordBatch(countReleasedPods(initialStatus, trackedUids(survey.pods)), pods, entries);
  const status = withIndexes(batch.status, survey);
  return { ...batch, ...(finishCondition ? planEnding(status, finishCondition, now) : { status }) };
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
