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
import { sumBy, take } from "../runtime/collections.js";
import { remainingBackoffMs, remainingIndexBackoffMs } from "./backoff.js";
import { CompletionIndexSet } from "./intervals.js";
import { isPodFailed, podsByIndex, replacesOnlyFailed } from "./pods.js";
import { matchPodFailurePolicy, matchSuccessPolicy } from "./policies.js";
import { indexesOf, isAccountable, isIndexed, type JobPodSurvey } from "./survey.js";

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

/** When the Job reaches its active deadline; undefined when it has none, or has not started. */
export function activeDeadlineAt(job: Job): number | undefined {
  const startedAt = parseTime(job.status?.startTime);
  return job.spec.activeDeadlineSeconds === undefined || startedAt === undefined || job.spec.suspend
    ? undefined
    : startedAt + secondsToMs(job.spec.activeDeadlineSeconds);
}

function exceedsBackoffLimit({ spec }: Job, { pods, failed }: JobPodSurvey): boolean {
  const limit = spec.backoffLimit ?? 0;
  if (failed > limit) return true;
  if (spec.template.spec?.restartPolicy !== "OnFailure") return false;
  // With this policy, a failure shows as a restart within the same pod.
  const containers = pods
    .filter(({ status }) => status?.phase === "Running" || status?.phase === "Pending")
    .flatMap(({ status }) => [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])]);
  return sumBy(containers, ({ restartCount }) => restartCount ?? 0) >= Math.max(limit, 1);
}

interface JobEnding {
  readonly type: "FailureTarget" | "SuccessCriteriaMet";
  readonly reason: string;
  /** Returns the condition's message if the Job ends in this way. */
  detect(job: Job, survey: JobPodSurvey, now: number): string | false | undefined;
}

/** The ways in which a Job ends early, by precedence. */
const ENDINGS: readonly JobEnding[] = [
  {
    type: "FailureTarget",
    reason: "PodFailurePolicy",
    detect: (job, { pods }) =>
      job.spec.podFailurePolicy &&
      pods
        .filter((pod) => isPodFailed(pod, job))
        .map((pod) => matchPodFailurePolicy(job.spec.podFailurePolicy, pod).jobFailureMessage)
        .find((message) => message !== undefined),
  },
  {
    type: "FailureTarget",
    reason: "BackoffLimitExceeded",
    detect: (job, survey) => exceedsBackoffLimit(job, survey) && "Job has reached the specified backoff limit",
  },
  {
    type: "FailureTarget",
    reason: "DeadlineExceeded",
    detect: (job, _, now) =>
      now >= (activeDeadlineAt(job) ?? Number.POSITIVE_INFINITY) && "Job was active longer than specified deadline",
  },
  {
    type: "FailureTarget",
    reason: "MaxFailedIndexesExceeded",
    detect: ({ spec }, { indexes }) =>
      (indexes?.failed?.total ?? 0) > (spec.maxFailedIndexes ?? Number.POSITIVE_INFINITY) &&
      "Job has exceeded the specified maximal number of failed indexes",
  },
  {
    type: "FailureTarget",
    reason: "FailedIndexes",
    detect: ({ spec }, { indexes, succeeded }) => {
      const failed = indexes?.failed?.total ?? 0;
      return failed > 0 && failed + succeeded >= (spec.completions ?? 0) && "Job has failed indexes";
    },
  },
  {
    type: "SuccessCriteriaMet",
    reason: "SuccessPolicy",
    detect: ({ spec }, { indexes }) =>
      indexes && matchSuccessPolicy(spec.successPolicy, spec.completions ?? 0, indexes.succeeded),
  },
];

/**
 * Returns the condition that ends the Job before it reaches its `completions`, if any. The checks run in upstream's
 * order: existing conditions, failures, and then the success policy.
 */
export function earlyFinishCondition(job: Job, survey: JobPodSurvey, now: number): JobCondition | undefined {
  const success = findCondition(job, "SuccessCriteriaMet");
  if (success?.status === "True") return success;
  const failure = findCondition(job, "FailureTarget");
  if (failure?.status === "True") return condition("Failed", "True", failure.reason ?? "", failure.message ?? "", now);

  for (const { type, reason, detect } of ENDINGS) {
    const message = detect(job, survey, now);
    if (message) return condition(type, "True", reason, message, now);
  }
  return undefined;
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

function wantedPodCount({ spec }: Job, { succeeded, active }: JobPodSurvey): number {
  const { suspend, completions, parallelism = 1 } = spec;
  if (suspend) return 0;
  if (completions !== undefined) return Math.max(0, Math.min(completions - succeeded, parallelism));
  // In a work queue, the first success means that the queue is empty. The other pods may finish.
  return succeeded > 0 ? active.length : parallelism;
}

/** Separates the useful pods from those of an Indexed Job that have no valid index, or that duplicate a better pod. */
function classifyActivePods(job: Job, active: readonly Pod[]): { useful: readonly Pod[]; useless: readonly Pod[] } {
  if (!isIndexed(job)) return { useful: active, useless: [] };
  const rivals = podsByIndex(active, job)
    .sort(([a], [b]) => a - b)
    .map(([, pods]) => (pods.length > 1 ? sortPodsForDeletion(pods) : pods));
  const duplicates = rivals.filter((pods) => pods.length > 1).flatMap((pods) => pods.slice(0, -1));
  return {
    useful: rivals.map((pods) => pods[pods.length - 1]),
    useless: [...active.filter((pod) => !isAccountable(pod, job)), ...duplicates],
  };
}

function planCreations(
  job: Job,
  { pods, active, indexes, backoffRecord }: JobPodSurvey,
  wanted: number,
  now: number,
): JobPlan {
  const occupants = replacesOnlyFailed(job) ? [...active, ...pods.filter(isPodTerminating)] : active;
  const vacancies = Math.min(wanted - occupants.length, MAX_PODS_PER_SYNC);
  if (vacancies <= 0) return EMPTY_PLAN;

  // With backoffLimitPerIndex, each index backs off separately instead.
  const waitMs = indexes?.failed ? 0 : remainingBackoffMs(backoffRecord, now);
  if (waitMs > 0) return { ...EMPTY_PLAN, waitMs };
  if (!indexes) return { ...EMPTY_PLAN, createCount: vacancies };

  const taken = indexesOf(occupants, job)
    .union(indexes.succeeded)
    .union(indexes.failed ?? CompletionIndexSet.NONE);
  const candidates = taken.firstMissing(vacancies, job.spec.completions ?? 0);
  const waitOf = (index: number): number => remainingIndexBackoffMs(indexes.awaitingReplacement.get(index), now);
  const due = candidates.filter((index) => waitOf(index) === 0);
  if (due.length === 0 && candidates.length > 0) return { ...EMPTY_PLAN, waitMs: Math.min(...candidates.map(waitOf)) };
  return { ...EMPTY_PLAN, createCount: due.length, indexes: due };
}

/** Plans the next step of an unfinished Job. If pods must be deleted, creations wait for the next sync. */
export function plan(job: Job, survey: JobPodSurvey, now: number): JobPlan {
  const wanted = wantedPodCount(job, survey);
  const { useful, useless } = classifyActivePods(job, survey.active);
  const surplus = useful.length > wanted ? take(sortPodsForDeletion(useful), useful.length - wanted) : [];
  const unwanted = [...useless, ...surplus];
  if (unwanted.length === 0) return planCreations(job, survey, wanted, now);
  return { podsToDelete: job.spec.suspend ? unwanted : take(unwanted, MAX_PODS_PER_SYNC), createCount: 0 };
}
