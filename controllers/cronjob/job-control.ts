/** Creates, deletes and tracks the Jobs of a CronJob. Source: pkg/controller/cronjob/injection.go. */

import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { CronJob, Job } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { errorMessage, isAlreadyExists, isNamespaceTerminating } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { parseTime } from "../../client/helpers/time.js";
import { buildJob, finishedConditionType, jobName } from "./plan.js";
import { loadTimeZone } from "./schedule.js";

/** Records an Event about the CronJob. */
export type RecordCronJobEvent = (type: "Normal" | "Warning", reason: string, message: string) => void;

interface JobControl {
  remove(job: Job, status: CronJobStatus, recordEvent: RecordCronJobEvent): Promise<[CronJobStatus, boolean]>;
  syncActiveJobs(
    children: readonly Job[],
    initialStatus: CronJobStatus,
    recordEvent: RecordCronJobEvent,
  ): CronJobStatus;
  create(
    cronJob: CronJob,
    scheduledAt: number,
    status: CronJobStatus,
    recordEvent: RecordCronJobEvent,
  ): Promise<Job | undefined>;
}

export function createJobControl(jobClient: ResourceClient<Job>, jobs: Informer<Job>): JobControl {
  /** Deletes a Job and its pods. Returns the updated status and whether the deletion succeeded. */
  const remove = async (
    job: Job,
    status: CronJobStatus,
    recordEvent: RecordCronJobEvent,
  ): Promise<[CronJobStatus, boolean]> => {
    try {
      await jobClient.delete(job.metadata.namespace ?? "", job.metadata.name ?? "", {
        propagationPolicy: "Background",
      });
    } catch (error) {
      recordEvent("Warning", "FailedDelete", `Deleted job: ${errorMessage(error)}`);
      return [status, false];
    }
    recordEvent("Normal", "SuccessfulDelete", `Deleted job ${job.metadata.name}`);
    return [withoutActive(status, job.metadata.uid), true];
  };

  /** Updates `status.active` and `lastSuccessfulTime` from the CronJob's existing Jobs. */
  const syncActiveJobs = (
    children: readonly Job[],
    initialStatus: CronJobStatus,
    recordEvent: RecordCronJobEvent,
  ): CronJobStatus => {
    let status = initialStatus;
    for (const job of children) {
      const { name, uid } = job.metadata;
      const listed = status.active?.some((ref) => ref.uid === uid) ?? false;
      const finishedType = finishedConditionType(job);
      if (!finishedType) {
        if (!listed)
          recordEvent("Warning", "UnexpectedJob", `Saw a job that the controller did not create or forgot: ${name}`);
        continue;
      }
      if (listed) {
        status = withoutActive(status, uid);
        recordEvent("Normal", "SawCompletedJob", `Saw completed job: ${name}, condition: ${finishedType}`);
      }
      const successTime = finishedType === "Complete" ? job.status?.completionTime : undefined;
      if (
        successTime &&
        (parseTime(successTime) ?? 0) > (parseTime(status.lastSuccessfulTime) ?? Number.NEGATIVE_INFINITY)
      )
        status = { ...status, lastSuccessfulTime: successTime };
    }
    for (const ref of status.active ?? []) {
      if (children.some((job) => job.metadata.uid === ref.uid) || jobs.get(ref.namespace ?? "", ref.name ?? ""))
        continue;
      recordEvent("Normal", "MissingJob", `Active job went missing: ${ref.name}`);
      status = withoutActive(status, ref.uid);
    }
    return status;
  };

  /**
   * Creates the Job for a scheduled time. If a Job of that name already exists, it is returned only if it belongs to
   * this CronJob and is missing from `status.active`.
   */
  const create = async (
    cronJob: CronJob,
    scheduledAt: number,
    status: CronJobStatus,
    recordEvent: RecordCronJobEvent,
  ): Promise<Job | undefined> => {
    const { namespace = "" } = cronJob.metadata;
    try {
      const job = await jobClient.create(namespace, buildJob(cronJob, scheduledAt, loadTimeZone(cronJob)));
      recordEvent("Normal", "SuccessfulCreate", `Created job ${job.metadata.name}`);
      return job;
    } catch (error) {
      if (isAlreadyExists(error)) {
        const job = await jobClient.get(namespace, jobName(cronJob, scheduledAt));
        const isListed = status.active?.some((ref) => ref.uid === job.metadata.uid) ?? false;
        return controllerOf(job)?.uid === cronJob.metadata.uid && !isListed ? job : undefined;
      }
      if (!isNamespaceTerminating(error))
        recordEvent("Warning", "FailedCreate", `Error creating job: ${errorMessage(error)}`);
      throw error;
    }
  };

  return { remove, syncActiveJobs, create };
}

/** Removes a Job from `status.active`. An empty list is omitted. */
function withoutActive(status: CronJobStatus, uid: string | undefined): CronJobStatus {
  const { active = [], ...rest } = status;
  const remaining = active.filter((ref) => ref.uid !== uid);
  return remaining.length > 0 ? { ...rest, active: remaining } : rest;
}
