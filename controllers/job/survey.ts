/**
 * Summarizes a Job's pods and status before the controller acts. Source: pkg/controller/job syncJob and the functions
 * that it calls.
 */
import type { Job, Pod } from "../../client/api.js";
import { isPodActive, isPodReady, isPodTerminating } from "../../client/helpers/pod-util.js";
import { type BackoffRecord, updateBackoffRecord } from "./backoff.js";
import { CompletionIndexSet } from "./intervals.js";
import {
  allIndexFailures,
  completionIndex,
  finishTime,
  hasTrackingFinalizer,
  indexFailures,
  isPodFailed,
  isPodSucceeded,
  isValidIndex,
} from "./pods.js";
import { matchPodFailurePolicy } from "./policies.js";

export interface JobPodSurvey {
  readonly pods: readonly Pod[];
  readonly active: readonly Pod[];
  readonly ready: number;
  readonly terminating: number;
  /** The number of succeeded pods, including uncounted ones. For an Indexed Job, the number of succeeded indexes. */
  readonly succeeded: number;
  /** The failures that count toward the backoff limit. */
  readonly failed: number;
  /** The Job's backoff record, updated with the pods that have finished since the status was last written. */
  readonly backoffRecord: BackoffRecord;
  /** The state of the completion indexes. Set only for Indexed Jobs. */
  readonly indexes?: JobIndexSurvey;
}

interface JobIndexSurvey {
  /** The completed indexes in the current status. */
  readonly previouslySucceeded: CompletionIndexSet;
  readonly succeeded: CompletionIndexSet;
  /** Set only with `backoffLimitPerIndex`. */
  readonly failed?: CompletionIndexSet;
  /**
   * The last failed pod of each index that has no replacement yet. Such a pod keeps its finalizer, because its
   * failure count is needed to build the replacement.
   */
  readonly awaitingReplacement: ReadonlyMap<number, Pod>;
}

export const isIndexed = (job: Job): boolean => job.spec.completionMode === "Indexed";

/**
 * The finished pods that still have the tracking finalizer, and are not yet listed in `status.uncountedTerminatedPods`.
 */
function newlyFinishedPods(
  job: Job,
  pods: readonly Pod[],
  listedUids: readonly string[] | undefined,
  isFinished: (pod: Pod) => boolean,
): Pod[] {
  const listed = new Set(listedUids ?? []);
  return pods.filter(
    (pod) =>
      hasTrackingFinalizer(pod) &&
      !listed.has(pod.metadata.uid ?? "") &&
      (!isIndexed(job) || isValidIndex(completionIndex(pod), job)) &&
      isFinished(pod),
  );
}

/** The valid completion indexes of the pods that match `filter` and still have the tracking finalizer. */
const validIndexes = (job: Job, pods: readonly Pod[], filter: (pod: Pod) => boolean): number[] =>
  pods.flatMap((pod) => {
    const index = completionIndex(pod);
    return isValidIndex(index, job) && hasTrackingFinalizer(pod) && filter(pod) ? [index] : [];
  });

function failsIndex(job: Job, pod: Pod): boolean {
  if (!isPodFailed(pod, job)) return false;
  const verdict = matchPodFailurePolicy(job.spec.podFailurePolicy, pod);
  return (
    verdict.failsIndex || (verdict.countsTowardLimit && indexFailures(pod) >= (job.spec.backoffLimitPerIndex ?? 0))
  );
}

const isLaterFailure = (pod: Pod, other: Pod): boolean =>
  allIndexFailures(pod) >= allIndexFailures(other) && finishTime(pod) >= finishTime(other);

/** Finds the last failed pod of each index that still needs a replacement pod. */
function podsAwaitingReplacement(
  job: Job,
  pods: readonly Pod[],
  active: readonly Pod[],
  finishedIndexes: CompletionIndexSet,
): Map<number, Pod> {
  const runningIndexes = new Set(active.map(completionIndex));
  const result = new Map<number, Pod>();
  for (const pod of pods) {
    const index = completionIndex(pod);
    if (!hasTrackingFinalizer(pod) || !isValidIndex(index, job) || !isPodFailed(pod, job)) continue;
    // If the index has a running pod, that pod's annotations already carry the failure count.
    if (finishedIndexes.has(index) || runningIndexes.has(index)) continue;
    const latest = result.get(index);
    if (!latest || isLaterFailure(pod, latest)) result.set(index, pod);
  }
  return result;
}

function surveyIndexes(job: Job, pods: readonly Pod[], active: readonly Pod[]): JobIndexSurvey {
  const status = job.status ?? {};
  const completions = job.spec.completions ?? 0;
  const previouslySucceeded = CompletionIndexSet.parse(status.completedIndexes, completions);
  const succeeded = previouslySucceeded.union(CompletionIndexSet.of(validIndexes(job, pods, isPodSucceeded)));
  if (job.spec.backoffLimitPerIndex === undefined)
    return { previouslySucceeded, succeeded, awaitingReplacement: new Map() };

  const previouslyFailed = CompletionIndexSet.parse(status.failedIndexes, completions);
  const failed = previouslyFailed.union(CompletionIndexSet.of(validIndexes(job, pods, (pod) => failsIndex(job, pod))));
  const awaitingReplacement = podsAwaitingReplacement(job, pods, active, succeeded.union(failed));
  return { previouslySucceeded, succeeded, failed, awaitingReplacement };
}

export function surveyPods(job: Job, pods: readonly Pod[], record: BackoffRecord): JobPodSurvey {
  const status = job.status ?? {};
  const { succeeded: listedSucceeded, failed: listedFailed } = status.uncountedTerminatedPods ?? {};
  const active = pods.filter(isPodActive);
  const newlySucceeded = newlyFinishedPods(job, pods, listedSucceeded, isPodSucceeded);
  const newlyFailed = newlyFinishedPods(job, pods, listedFailed, (pod) => isPodFailed(pod, job));
  const policy = job.spec.podFailurePolicy;
  const countedFailures = newlyFailed.filter((pod) => matchPodFailurePolicy(policy, pod).countsTowardLimit);
  const base = {
    pods,
    active,
    ready: active.filter(isPodReady).length,
    terminating: pods.filter(isPodTerminating).length,
    succeeded: (status.succeeded ?? 0) + newlySucceeded.length + (listedSucceeded?.length ?? 0),
    failed: (status.failed ?? 0) + countedFailures.length + (listedFailed?.length ?? 0),
    backoffRecord: updateBackoffRecord(record, newlySucceeded, newlyFailed),
  };
  if (!isIndexed(job)) return base;

  const indexes = surveyIndexes(job, pods, active);
  return { ...base, succeeded: indexes.succeeded.total, indexes };
}
