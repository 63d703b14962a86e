/** Reconciles one CronJob. Source: pkg/controller/cronjob/cronjob_controllerv2.go. */

import { type Schedule, ScheduleError } from "../../api/kinds/batch/cronjob/schedule.js";
import type { Features } from "../../api/kinds/releases/types.js";
import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { ObjectReference } from "../../api/kinds/schema/api/core.v1.js";
import { ZoneError } from "../../api/machinery/time-zone.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { CRON_JOBS, type CronJob, JOBS, splitKey, withGvk } from "../../client/api.js";
import type { Clock } from "../../client/component/types.js";
import type { Reconcile, ReconcileResult } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { canonicalJson } from "../runtime/hash.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { type CronJobSync, type RecordCronJobEvent, startJob, tryDeleteJob } from "./job-control.js";
import { CRON_JOB, findJobsOverLimit, msUntilNextStart, planCronJob, UnschedulableError } from "./plan.js";
import { loadTimeZone, parseCronJobSchedule } from "./schedule.js";
import { observeJobs } from "./status.js";

/** The delay before the refused deletion of an old Job is tried again. */
const PRUNE_RETRY_MS = 10_000;

interface CronJobDeps extends Pick<ReconcilerDeps, "client" | "informers" | "clock" | "recorder"> {
  readonly features: Features;
}

/** Formats a time in RFC 1123 style: `Mon, 02 Jan 2006 15:04:05 +0000`. */
const formatRfc1123 = (at: number): string => new Date(at).toUTCString().replace("GMT", "+0000");

/** Returns the schedule, or undefined if the CronJob is suspended or invalid. Records an Event for each problem. */
function loadActiveSchedule(cronJob: CronJob, recordEvent: RecordCronJobEvent): Schedule | undefined {
  const { spec } = cronJob;
  try {
    loadTimeZone(cronJob);
  } catch (error) {
    if (!(error instanceof ZoneError)) throw error;
    recordEvent("Warning", "UnknownTimeZone", `invalid timeZone: ${JSON.stringify(spec.timeZone)}: ${error.message}`);
    return undefined;
  }
  if (spec.suspend) return undefined;

  if (spec.schedule.includes("TZ"))
    recordEvent(
      "Warning",
      "UnsupportedSchedule",
      `CRON_TZ or TZ used in schedule ${JSON.stringify(spec.schedule)} is not officially supported, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details`,
    );
  try {
    return parseCronJobSchedule(cronJob);
  } catch (error) {
    if (!(error instanceof ScheduleError)) throw error;
    recordEvent(
      "Warning",
      "UnparseableSchedule",
      `unparseable schedule: ${JSON.stringify(spec.schedule)} : ${error.message}`,
    );
    return undefined;
  }
}

/**
 * Decides whether a Job is due, and records an Event for missed or blocked starts. Returns undefined if the schedule is
 * invalid.
 */
function decideAndReport(
  cronJob: CronJob,
  status: CronJobStatus,
  schedule: Schedule,
  now: number,
  recordEvent: RecordCronJobEvent,
): ReturnType<typeof planCronJob> | undefined {
  const { spec } = cronJob;
  const decision = resultOrError(UnschedulableError, () => planCronJob(cronJob, status, schedule, now));
  if (decision instanceof UnschedulableError) {
    recordEvent("Warning", "InvalidSchedule", `invalid schedule: ${spec.schedule} : ${decision.message}`);
    return undefined;
  }

  const { scheduledAt, action, hasTooManyMissedStarts } = decision;
  if (hasTooManyMissedStarts)
    recordEvent(
      "Warning",
      "TooManyMissedTimes",
      "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew",
    );
  if (scheduledAt !== undefined && action === "late")
    recordEvent("Warning", "MissSchedule", `Missed scheduled time to start a job: ${formatRfc1123(scheduledAt)}`);
  if (action === "blocked")
    recordEvent(
      "Normal",
      "JobAlreadyActive",
      "Not starting job because prior execution is running and concurrency policy is Forbid",
    );
  return decision;
}

/** Starts the Job that is due, if any, and requeues the CronJob for its next start. */
async function startDueJob(sync: CronJobSync, clock: Clock): Promise<ReconcileResult> {
  const { cronJob, recordEvent } = sync;
  const schedule = loadActiveSchedule(cronJob, recordEvent);
  if (!schedule) return undefined;
  const now = clock.now();
  const decision = decideAndReport(cronJob, sync.status, schedule, now, recordEvent);
  if (!decision) return undefined;

  const { scheduledAt, action } = decision;
  if (scheduledAt !== undefined && action === "start") {
    const hasStarted = await startJob(sync, scheduledAt);
    if (!hasStarted) return undefined;
  }

  const delayMs = msUntilNextStart(cronJob, sync.status, schedule, now);
  return Number.isFinite(delayMs) ? { requeueAfterMs: delayMs, periodic: "scheduled" } : undefined;
}

export function createReconcile(deps: CronJobDeps): Reconcile {
  const { clock } = deps;
  const cronJobs = deps.informers.informer(CRON_JOBS);
  const jobs = deps.informers.informer(JOBS);
  const cronJobClient = deps.client.resource(CRON_JOBS);
  const jobClient = deps.client.resource(JOBS);
  const isNameInUse = ({ namespace = "", name = "" }: ObjectReference): boolean =>
    jobs.get(namespace, name) !== undefined;

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const cronJob = cronJobs.get(namespace, name);
    if (!cronJob) return undefined;
    const recordEvent: RecordCronJobEvent = (type, reason, message) =>
      deps.recorder.event(withGvk(cronJob, CRON_JOB), type, reason, message);
    const ownerField = deps.features.CronJobMatchesJobsByUID ? "uid" : "name";
    const children = jobs
      .list(namespace)
      .filter((job) => controllerOf(job)?.[ownerField] === cronJob.metadata[ownerField]);

    const sync: CronJobSync = { cronJob, jobClient, recordEvent, status: cronJob.status ?? {} };
    let isPruned = true;
    for (const job of findJobsOverLimit(cronJob, children)) isPruned = (await tryDeleteJob(sync, job)) && isPruned;
    const observed = observeJobs(sync.status, children, isNameInUse);
    sync.status = observed.status;
    for (const { type, reason, message } of observed.events) recordEvent(type, reason, message);

    try {
      if (cronJob.metadata.deletionTimestamp) return undefined;
      const next = await startDueJob(sync, clock);
      // Throwing would retry too, but its growing backoff could delay the next run.
      return isPruned || (next && next.requeueAfterMs < PRUNE_RETRY_MS) ? next : { requeueAfterMs: PRUNE_RETRY_MS };
    } finally {
      // Save the changes made so far, even if the Job could not be started.
      const { status } = sync;
      if (canonicalJson(status) !== canonicalJson(cronJob.status ?? {})) {
        await cronJobClient
          .updateStatus(namespace, { ...withGvk(cronJob, CRON_JOB), status })
          .catch(ignoreErrors(isNotFound));
      }
    }
  };
}
