/** Reconciles one CronJob. Source: pkg/controller/cronjob/cronjob_controllerv2.go. */

import { type Schedule, ScheduleError } from "../../api/kinds/batch/cronjob/schedule.js";
import type { Features } from "../../api/kinds/releases/types.js";
import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import { ZoneError } from "../../api/machinery/time-zone.js";
import { CRON_JOBS, type CronJob, JOBS, type Job, splitKey, withGvk } from "../../client/api.js";
import type { Client, Informers } from "../../client/client.js";
import type { Clock, EventRecorder, Reconcile, ReconcileResult } from "../../client/component/types.js";
import { errorMessage, ignoreErrors, isNotFound } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { timestamp } from "../../client/helpers/time.js";
import { canonicalJson } from "../runtime/hash.js";
import { createJobControl, type RecordCronJobEvent } from "./job-control.js";
import { CRON_JOB, findJobsOverLimit, msUntilNextStart, planCronJob, referenceTo, UnschedulableError } from "./plan.js";
import { loadTimeZone, parseCronJobSchedule } from "./schedule.js";

interface CronJobDeps {
  readonly features: Features;
  /** A client that authenticates as the controller's service account. */
  readonly client: Client;
  readonly informers: Informers;
  readonly clock: Clock;
  readonly recorder: EventRecorder;
}

/** Formats a time in RFC 1123 style: `Mon, 02 Jan 2006 15:04:05 +0000`. */
const formatRfc1123 = (at: number): string => new Date(at).toUTCString().replace("GMT", "+0000");

export function createReconcile(deps: CronJobDeps): Reconcile {
  const { clock } = deps;
  const cronJobs = deps.informers.informer(CRON_JOBS);
  const jobs = deps.informers.informer(JOBS);
  const cronJobClient = deps.client.resource(CRON_JOBS);
  const jobClient = deps.client.resource(JOBS);
  const jobControl = createJobControl(jobClient, jobs);

  /**
   * Starts the Job that is due, if any. Each change to the status is reported through `onStatusChange`, so that the
   * caller can save it even if a later step throws.
   */
  const startDueJob = async (
    cronJob: CronJob,
    initialStatus: CronJobStatus,
    recordEvent: RecordCronJobEvent,
    onStatusChange: (status: CronJobStatus) => void,
  ): Promise<ReconcileResult> => {
    let status = initialStatus;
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
    let schedule: Schedule;
    try {
      schedule = parseCronJobSchedule(cronJob);
    } catch (error) {
      if (!(error instanceof ScheduleError)) throw error;
      recordEvent(
        "Warning",
        "UnparseableSchedule",
        `unparseable schedule: ${JSON.stringify(spec.schedule)} : ${error.message}`,
      );
      return undefined;
    }
    const now = clock.now();
    let decision: ReturnType<typeof planCronJob>;
    try {
      decision = planCronJob(cronJob, status, schedule, now);
    } catch (error) {
      if (!(error instanceof UnschedulableError)) throw error;
      recordEvent("Warning", "InvalidSchedule", `invalid schedule: ${spec.schedule} : ${error.message}`);
      return undefined;
    }
    const requeueForNextStart = (): ReconcileResult => {
      const delayMs = msUntilNextStart(cronJob, status, schedule, now);
      return Number.isFinite(delayMs) ? { requeueAfterMs: delayMs, periodic: "scheduled" } : undefined;
    };
    const { at, action, hasTooManyMissedStarts } = decision;
    if (hasTooManyMissedStarts)
      recordEvent(
        "Warning",
        "TooManyMissedTimes",
        "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew",
      );
    if (at !== undefined && action === "late")
      recordEvent("Warning", "MissSchedule", `Missed scheduled time to start a job: ${formatRfc1123(at)}`);
    if (action === "blocked")
      recordEvent(
        "Normal",
        "JobAlreadyActive",
        "Not starting job because prior execution is running and concurrency policy is Forbid",
      );
    if (at === undefined || action !== "start") return requeueForNextStart();
    if (spec.concurrencyPolicy === "Replace") {
      for (const ref of status.active ?? []) {
        let runningJob: Job;
        try {
          runningJob = await jobClient.get(ref.namespace ?? "", ref.name ?? "");
        } catch (error) {
          recordEvent("Warning", "FailedGet", `Get job: ${errorMessage(error)}`);
          throw error;
        }
        const [updatedStatus, deleted] = await jobControl.remove(runningJob, status, recordEvent);
        if (!deleted) throw new Error(`could not replace job ${ref.namespace}/${ref.name}`);
        status = updatedStatus;
        onStatusChange(status);
      }
    }
    const job = await jobControl.create(cronJob, at, status, recordEvent);
    if (!job) return undefined;
    status = { ...status, active: [...(status.active ?? []), referenceTo(job)], lastScheduleTime: timestamp(at) };
    onStatusChange(status);
    return requeueForNextStart();
  };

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
    let status: CronJobStatus = cronJob.status ?? {};
    for (const job of findJobsOverLimit(cronJob, children))
      [status] = await jobControl.remove(job, status, recordEvent);
    status = jobControl.syncActiveJobs(children, status, recordEvent);
    let result: ReconcileResult;
    // An error is rethrown only after the status is saved.
    let failure: unknown;
    if (!cronJob.metadata.deletionTimestamp) {
      try {
        result = await startDueJob(cronJob, status, recordEvent, (next) => {
          status = next;
        });
      } catch (error) {
        failure = error;
      }
    }
    if (canonicalJson(status) !== canonicalJson(cronJob.status ?? {})) {
      await cronJobClient
        .updateStatus(namespace, { ...withGvk(cronJob, CRON_JOB), status })
        .catch(ignoreErrors(isNotFound));
    }
    if (failure !== undefined) throw failure;
    return result;
  };
}
