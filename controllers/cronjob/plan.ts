/**
 * Computes when a CronJob runs next, and builds the Job. Source: pkg/controller/cronjob syncCronJob, utils.go. Times in
 * milliseconds.
 */
import type { Schedule } from "../../api/kinds/batch/cronjob/schedule.js";
import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { ObjectReference } from "../../api/kinds/schema/api/core.v1.js";
import { milliseconds } from "../../api/machinery/int64.js";
import type { TimeZone } from "../../api/machinery/time-zone.js";
import type { CronJob, Gvk, Job } from "../../client/api.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { parseTime } from "../../client/helpers/time.js";

export const CRON_JOB: Gvk = { apiVersion: "batch/v1", kind: "CronJob" };
const SCHEDULED_AT = "batch.kubernetes.io/cronjob-scheduled-timestamp";

/** Added to the requeue delay, so that a slightly early timer does not miss the scheduled time. */
const REQUEUE_MARGIN_MS = 100;
/** With more missed starts than this, the controller writes a warning Event. */
const MAX_MISSED_SCHEDULES = 100;

/** Thrown for a schedule that is well-formed but matches no date, such as the 31st of February. */
export class UnschedulableError extends Error {}

interface MissedSchedules {
  /** Scheduled times before this are ignored. */
  readonly since: number;
  /** The most recent scheduled time that is due, if any. */
  readonly at?: number;
  /** The estimated number of scheduled times that have passed, or 0 if at most one has. */
  readonly count: number;
}

/**
 * Finds the scheduled times that have passed since the last run. If `withDeadline` is set, times older than
 * `startingDeadlineSeconds` are ignored.
 */
function findMissedSchedules(
  cronJob: CronJob,
  status: CronJobStatus,
  schedule: Schedule,
  now: number,
  withDeadline: boolean,
): MissedSchedules {
  const { startingDeadlineSeconds: deadline } = cronJob.spec;
  const lastScheduledAt = parseTime(status.lastScheduleTime) ?? parseTime(cronJob.metadata.creationTimestamp) ?? 0;
  const since =
    withDeadline && deadline !== undefined ? Math.max(lastScheduledAt, now - milliseconds(deadline)) : lastScheduledAt;
  const firstRun = schedule.next(since);
  const secondRun = firstRun === undefined ? undefined : schedule.next(firstRun);
  if (firstRun !== undefined && now < firstRun) return { since, count: 0 };
  if (firstRun !== undefined && secondRun !== undefined && now < secondRun) return { since, at: firstRun, count: 0 };
  const intervalSeconds =
    firstRun === undefined || secondRun === undefined ? 0 : Math.round((secondRun - firstRun) / 1000);
  if (firstRun === undefined || intervalSeconds < 1)
    throw new UnschedulableError("time difference between two schedules is less than 1 second");
  // Estimate the count by assuming that every interval is as long as the first.
  const count = Math.trunc(Math.trunc((now - firstRun) / 1000) / intervalSeconds) + 1;
  // Find the most recent scheduled time. Intervals can vary, so begin the search one interval before the estimated
  // time.
  let scheduledAt: number | undefined;
  for (
    let next = schedule.next(firstRun + (count - 2) * intervalSeconds * 1000);
    next !== undefined && next <= now;
    next = schedule.next(next)
  )
    scheduledAt = next;
  return { since, count, ...(scheduledAt === undefined ? {} : { at: scheduledAt }) };
}

/** Milliseconds until the CronJob must be reconciled for its next start, or Infinity if it never starts. */
export function msUntilNextStart(cronJob: CronJob, status: CronJobStatus, schedule: Schedule, now: number): number {
  let from = now;
  try {
    const { since, at: scheduledAt, count } = findMissedSchedules(cronJob, status, schedule, now, false);
    from = scheduledAt ?? (count === 0 ? since : now);
  } catch (error) {
    if (!(error instanceof UnschedulableError)) throw error;
  }
  // A schedule that never fires is not requeued until the CronJob changes.
  return (schedule.next(from) ?? Number.POSITIVE_INFINITY) + REQUEUE_MARGIN_MS - now;
}

interface CronJobDecision {
  /** The scheduled time that is due, if any. */
  readonly at?: number;
  /**
   * What to do about the scheduled time.
   * - `none`: nothing is due, or its Job already exists.
   * - `late`: the starting deadline has passed.
   * - `blocked`: the Forbid policy applies, and a Job is running.
   * - `start`: create the Job.
   */
  readonly action: "none" | "late" | "blocked" | "start";
  /** So many starts were missed that the controller warns the user with an Event. */
  readonly hasTooManyMissedStarts: boolean;
}

/** Decides whether to start a Job, given the CronJob's latest `status`. Throws if the schedule has no valid date. */
export function planCronJob(cronJob: CronJob, status: CronJobStatus, schedule: Schedule, now: number): CronJobDecision {
  const { at: scheduledAt, count } = findMissedSchedules(cronJob, status, schedule, now, true);
  if (scheduledAt === undefined) return { action: "none", hasTooManyMissedStarts: false };
  const hasTooManyMissedStarts = count > MAX_MISSED_SCHEDULES;
  const deadline = cronJob.spec.startingDeadlineSeconds;
  if (deadline !== undefined && scheduledAt + milliseconds(deadline) < now)
    return { at: scheduledAt, action: "late", hasTooManyMissedStarts };
  const active = status.active ?? [];
  const isAlreadyStarted =
    active.some((ref) => ref.name === jobName(cronJob, scheduledAt)) ||
    parseTime(status.lastScheduleTime) === scheduledAt;
  if (isAlreadyStarted) return { at: scheduledAt, action: "none", hasTooManyMissedStarts };
  return {
    at: scheduledAt,
    action: cronJob.spec.concurrencyPolicy === "Forbid" && active.length > 0 ? "blocked" : "start",
    hasTooManyMissedStarts,
  };
}

/**
 * Builds a Job's name from its scheduled time, in minutes since the epoch. The same time always gives the same name,
 * which prevents duplicate Jobs.
 */
export const jobName = (cronJob: CronJob, scheduledAt: number): string =>
  `${cronJob.metadata.name}-${Math.floor(scheduledAt / 60_000)}`;

/** Formats a time as RFC 3339 in the given time zone. */
function formatLocalTime(scheduledAt: number, zone: TimeZone): string {
  const offsetMinutes = Math.round(zone.offset(scheduledAt) / 60_000);
  const local = new Date(scheduledAt + offsetMinutes * 60_000).toISOString().slice(0, "YYYY-MM-DDThh:mm:ss".length);
  if (offsetMinutes === 0) return `${local}Z`;
  const twoDigits = (n: number): string => String(n).padStart(2, "0");
  const sign = offsetMinutes < 0 ? "-" : "+";
  const hours = twoDigits(Math.trunc(Math.abs(offsetMinutes) / 60));
  const minutes = twoDigits(Math.abs(offsetMinutes) % 60);
  return `${local}${sign}${hours}:${minutes}`;
}

/** Builds the Job for a scheduled time, in the CronJob's time zone. */
export function buildJob(cronJob: CronJob, scheduledAt: number, zone: TimeZone): Job {
  const { metadata = {}, spec } = cronJob.spec.jobTemplate;
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name: jobName(cronJob, scheduledAt),
      ...(metadata.labels ? { labels: { ...metadata.labels } } : {}),
      annotations: { ...metadata.annotations, [SCHEDULED_AT]: formatLocalTime(scheduledAt, zone) },
      ownerReferences: [controllerRef(cronJob, CRON_JOB)],
    },
    spec: structuredClone(spec) as Job["spec"],
  };
}

export const referenceTo = ({ metadata }: Job): ObjectReference => ({
  kind: "Job",
  namespace: metadata.namespace,
  name: metadata.name,
  uid: metadata.uid,
  apiVersion: "batch/v1",
  resourceVersion: metadata.resourceVersion,
});

/** The type of the Job's terminal condition, if it has one. */
export const finishedConditionType = (job: Job): "Complete" | "Failed" | undefined =>
  job.status?.conditions?.find(
    (condition) => (condition.type === "Complete" || condition.type === "Failed") && condition.status === "True",
  )?.type as "Complete" | "Failed" | undefined;

/** Selects the oldest finished Jobs, which must be deleted to stay within the CronJob's history limits. */
export function findJobsOverLimit(cronJob: CronJob, jobs: readonly Job[]): Job[] {
  const { successfulJobsHistoryLimit: successLimit, failedJobsHistoryLimit: failureLimit } = cronJob.spec;
  const jobsOverLimit = (conditionType: "Complete" | "Failed", limit: number | undefined): Job[] => {
    if (limit === undefined) return [];
    const finishedJobs = jobs.filter((job) => finishedConditionType(job) === conditionType);
    const startTimeOf = (job: Job): number => parseTime(job.status?.startTime) ?? Number.POSITIVE_INFINITY;
    const byStart = (a: Job, b: Job): number =>
      startTimeOf(a) - startTimeOf(b) || ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1);
    return finishedJobs.sort(byStart).slice(0, Math.max(0, finishedJobs.length - limit));
  };
  return [...jobsOverLimit("Complete", successLimit), ...jobsOverLimit("Failed", failureLimit)];
}
