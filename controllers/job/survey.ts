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
  podsByIndex,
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

/** Whether the pod's outcome matters to the Job. In an Indexed Job, that takes a valid index. */
export const isAccountable = (pod: Pod, job: Job): boolean =>
  !isIndexed(job) || isValidIndex(completionIndex(pod), job);

export const failureCounts = (pod: Pod, job: Job): boolean =>
  matchPodFailurePolicy(job.spec.podFailurePolicy, pod).countsTowardLimit;

/** The valid completion indexes of the pods. */
export const indexesOf = (pods: readonly Pod[], job: Job): CompletionIndexSet =>
  CompletionIndexSet.of(pods.map(completionIndex).filter((index) => isValidIndex(index, job)));

/** The finished pods are only those that are accountable and still tracked. */
interface JobPodClasses {
  readonly active: readonly Pod[];
  readonly successes: readonly Pod[];
  readonly failures: readonly Pod[];
}

const laterAttempt = (a: Pod, b: Pod): Pod =>
  allIndexFailures(b) < allIndexFailures(a) || finishTime(b) < finishTime(a) ? a : b;

function surveyIndexes(job: Job, { active, successes, failures }: JobPodClasses): JobIndexSurvey {
  const { completions = 0, backoffLimitPerIndex, podFailurePolicy } = job.spec;
  const extend = (recorded: string | undefined, pods: readonly Pod[]): CompletionIndexSet =>
    CompletionIndexSet.parse(recorded, completions).union(indexesOf(pods, job));
  const succeeded = extend(job.status?.completedIndexes, successes);
  if (backoffLimitPerIndex === undefined) return { succeeded, awaitingReplacement: new Map() };

  const wasLastAttempt = (pod: Pod): boolean => {
    const { failsIndex, countsTowardLimit } = matchPodFailurePolicy(podFailurePolicy, pod);
    return failsIndex || (countsTowardLimit && indexFailures(pod) >= backoffLimitPerIndex);
  };
  const failed = extend(job.status?.failedIndexes, failures.filter(wasLastAttempt));
  const covered = succeeded.union(failed).union(indexesOf(active, job));
  const toRetry = podsByIndex(failures, job).filter(([index]) => !covered.has(index));
  const awaitingReplacement = new Map(toRetry.map(([index, attempts]) => [index, attempts.reduce(laterAttempt)]));
  return { succeeded, failed, awaitingReplacement };
}

/** How many pods with an outcome the status knows of, and which of `pods` are not among them. */
function compareWithStatus(
  { status }: Job,
  outcome: "succeeded" | "failed",
  pods: readonly Pod[],
): { known: number; added: Pod[] } {
  const listed = new Set(status?.uncountedTerminatedPods?.[outcome]);
  return {
    known: (status?.[outcome] ?? 0) + listed.size,
    added: pods.filter((pod) => !listed.has(pod.metadata.uid ?? "")),
  };
}

export function surveyPods(job: Job, pods: readonly Pod[], record: BackoffRecord): JobPodSurvey {
  const tracked = pods.filter((pod) => hasTrackingFinalizer(pod) && isAccountable(pod, job));
  const classes: JobPodClasses = {
    active: pods.filter(isPodActive),
    successes: tracked.filter(isPodSucceeded),
    failures: tracked.filter((pod) => isPodFailed(pod, job)),
  };
  const successes = compareWithStatus(job, "succeeded", classes.successes);
  const failures = compareWithStatus(job, "failed", classes.failures);
  const indexes = isIndexed(job) ? surveyIndexes(job, classes) : undefined;
  return {
    pods,
    active: classes.active,
    ready: classes.active.filter(isPodReady).length,
    terminating: pods.filter(isPodTerminating).length,
    succeeded: indexes ? indexes.succeeded.total : successes.known + successes.added.length,
    failed: failures.known + failures.added.filter((pod) => failureCounts(pod, job)).length,
    backoffRecord: updateBackoffRecord(record, successes.added, failures.added),
    ...(indexes && { indexes }),
  };
}
