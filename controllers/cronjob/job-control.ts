/** Creates, deletes and tracks the Jobs of a CronJob. Source: pkg/controller/cronjob/injection.go. */

import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { ObjectReference } from "../../api/kinds/schema/api/core.v1.js";
import type { CronJob, Job } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { errorMessage, isAlreadyExists, isNamespaceTerminating } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { formatTimestamp, parseTime } from "../../client/helpers/time.js";
import { buildJob, finishedConditionType, jobName, referenceTo } from "./plan.js";
import { loadTimeZone } from "./schedule.js";

/** Records an Event about the CronJob. */
export type RecordCronJobEvent = (type: "Normal" | "Warning", reason: string, message: string) => void;

/** Changes a CronJob's Jobs during one reconcile, and records each change in `status`, which the caller saves. */
export class JobControl {
  status: CronJobStatus;

  constructor(
    private readonly cronJob: CronJob,
    private readonly jobClient: ResourceClient<Job>,
    private readonly jobs: Informer<Job>,
    private readonly recordEvent: RecordCronJobEvent,
  ) {
    this.status = cronJob.status ?? {};
  }

  /** Deletes a Job and its pods. Returns whether the deletion succeeded. */
  async remove(job: Job): Promise<boolean> {
    const { jobClient, recordEvent } = this;
    try {
      await jobClient.delete(job.metadata.namespace ?? "", job.metadata.name ?? "", {
        propagationPolicy: "Background",
      });
    } catch (error) {
      recordEvent("Warning", "FailedDelete", `Deleted job: ${errorMessage(error)}`);
      return false;
    }
    recordEvent("Normal", "SuccessfulDelete", `Deleted job ${job.metadata.name}`);
    this.removeFromActive(job.metadata.uid);
    return true;
  }

  /** Deletes an active Job, so that a new one can replace it. Throws if that fails. */
  async removeForReplacement(ref: ObjectReference): Promise<void> {
    const { jobClient, recordEvent } = this;
    let runningJob: Job;
    try {
      runningJob = await jobClient.get(ref.namespace ?? "", ref.name ?? "");
    } catch (error) {
      recordEvent("Warning", "FailedGet", `Get job: ${errorMessage(error)}`);
      throw error;
    }
    const isDeleted = await this.remove(runningJob);
    if (!isDeleted) throw new Error(`could not replace job ${ref.namespace}/${ref.name}`);
  }

  /** Updates `status.active` and `lastSuccessfulTime` from the CronJob's existing Jobs. */
  syncActiveJobs(children: readonly Job[]): void {
    const { jobs, recordEvent } = this;
    for (const job of children) this.observeJob(job);

    for (const ref of this.status.active ?? []) {
      const isChild = children.some((job) => job.metadata.uid === ref.uid);
      if (isChild || jobs.get(ref.namespace ?? "", ref.name ?? "")) continue;
      recordEvent("Normal", "MissingJob", `Active job went missing: ${ref.name}`);
      this.removeFromActive(ref.uid);
    }
  }

  /**
   * Creates the Job for a scheduled time. If a Job of that name already exists, it is returned only if it belongs to
   * this CronJob and is missing from `status.active`.
   */
  async create(scheduledAt: number): Promise<Job | undefined> {
    const { cronJob, jobClient, recordEvent } = this;
    const { namespace = "" } = cronJob.metadata;
    try {
      const job = await jobClient.create(namespace, buildJob(cronJob, scheduledAt, loadTimeZone(cronJob)));
      recordEvent("Normal", "SuccessfulCreate", `Created job ${job.metadata.name}`);
      return job;
    } catch (error) {
      if (isAlreadyExists(error)) {
        const job = await jobClient.get(namespace, jobName(cronJob, scheduledAt));
        const isOwned = controllerOf(job)?.uid === cronJob.metadata.uid;
        return isOwned && !this.isListedAsActive(job) ? job : undefined;
      }
      if (!isNamespaceTerminating(error))
        recordEvent("Warning", "FailedCreate", `Error creating job: ${errorMessage(error)}`);
      throw error;
    }
  }

  recordStart(job: Job, scheduledAt: number): void {
    const active = [...(this.status.active ?? []), referenceTo(job)];
    this.status = { ...this.status, active, lastScheduleTime: formatTimestamp(scheduledAt) };
  }

  private observeJob(job: Job): void {
    const { recordEvent } = this;
    const { name, uid } = job.metadata;
    const isListed = this.isListedAsActive(job);
    const finishedType = finishedConditionType(job);
    if (!finishedType) {
      if (!isListed)
        recordEvent("Warning", "UnexpectedJob", `Saw a job that the controller did not create or forgot: ${name}`);
      return;
    }

    if (isListed) {
      this.removeFromActive(uid);
      recordEvent("Normal", "SawCompletedJob", `Saw completed job: ${name}, condition: ${finishedType}`);
    }

    const successTime = finishedType === "Complete" ? job.status?.completionTime : undefined;
    if (!successTime) return;
    const lastSuccessMs = parseTime(this.status.lastSuccessfulTime) ?? Number.NEGATIVE_INFINITY;
    const isLatest = (parseTime(successTime) ?? 0) > lastSuccessMs;
    if (isLatest) this.status = { ...this.status, lastSuccessfulTime: successTime };
  }

  private isListedAsActive(job: Job): boolean {
    return this.status.active?.some((ref) => ref.uid === job.metadata.uid) ?? false;
  }

  /** Removes a Job from `status.active`. An empty list is omitted. */
  private removeFromActive(uid: string | undefined): void {
    const { active = [], ...rest } = this.status;
    const remaining = active.filter((ref) => ref.uid !== uid);
    this.status = remaining.length > 0 ? { ...rest, active: remaining } : rest;
  }
}
