/**
 * Creates and deletes the Jobs of a CronJob. status.ts decides what that means for its status.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go.
 */
import type { CronJobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import { type CronJob, type Job, keyOf } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import { errorMessage, isAlreadyExists, isNamespaceTerminating } from "../../client/errors.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { buildJob, jobName } from "./plan.js";
import { loadTimeZone } from "./schedule.js";
import { withoutActive, withStartedJob } from "./status.js";

export type RecordCronJobEvent = (type: "Normal" | "Warning", reason: string, message: string) => void;

/** The state of one reconcile. */
export interface CronJobSync {
  readonly cronJob: CronJob;
  readonly jobClient: ResourceClient<Job>;
  readonly recordEvent: RecordCronJobEvent;
  /** Replaced after each effect, so that it can be saved even if a later one fails. */
  status: CronJobStatus;
}

/** Returns whether the Job was deleted. A failure is reported only as an Event. */
export async function tryDeleteJob(sync: CronJobSync, job: Job): Promise<boolean> {
  const { namespace = "", name = "", uid } = job.metadata;
  try {
    await sync.jobClient.delete(namespace, name, { propagationPolicy: "Background" });
  } catch (error) {
    sync.recordEvent("Warning", "FailedDelete", `Deleted job: ${errorMessage(error)}`);
    return false;
  }
  sync.recordEvent("Normal", "SuccessfulDelete", `Deleted job ${name}`);
  sync.status = withoutActive(sync.status, (entry) => entry.uid === uid);
  return true;
}

/** Throws at the first failure, so that a replacement never runs beside the Job that it replaces. */
async function deleteActiveJobs(sync: CronJobSync): Promise<void> {
  for (const { namespace = "", name = "" } of sync.status.active ?? []) {
    const job = await sync.jobClient.get(namespace, name).catch((error: unknown) => {
      sync.recordEvent("Warning", "FailedGet", `Get job: ${errorMessage(error)}`);
      throw error;
    });
    if (!(await tryDeleteJob(sync, job))) throw new Error(`could not replace job ${keyOf(job)}`);
  }
}

/** Returns undefined if the Job's name is taken. */
async function createJob(
  { cronJob, jobClient, recordEvent }: CronJobSync,
  scheduledAt: number,
): Promise<Job | undefined> {
  const draft = buildJob(cronJob, scheduledAt, loadTimeZone(cronJob));
  try {
    const job = await jobClient.create(cronJob.metadata.namespace ?? "", draft);
    recordEvent("Normal", "SuccessfulCreate", `Created job ${job.metadata.name}`);
    return job;
  } catch (error) {
    if (isAlreadyExists(error)) return undefined;
    if (!isNamespaceTerminating(error))
      recordEvent("Warning", "FailedCreate", `Error creating job: ${errorMessage(error)}`);
    throw error;
  }
}

/** Finds the Job of an earlier reconcile that could not save its status. */
async function findUnlistedJob(
  { cronJob, jobClient, status }: CronJobSync,
  scheduledAt: number,
): Promise<Job | undefined> {
  const job = await jobClient.get(cronJob.metadata.namespace ?? "", jobName(cronJob, scheduledAt));
  const isListed = status.active?.some((entry) => entry.uid === job.metadata.uid);
  return !isListed && controllerOf(job)?.uid === cronJob.metadata.uid ? job : undefined;
}

/** Starts the Job of a scheduled time. Returns whether the status has gained it. */
export async function startJob(sync: CronJobSync, scheduledAt: number): Promise<boolean> {
  if (sync.cronJob.spec.concurrencyPolicy === "Replace") await deleteActiveJobs(sync);
  const job = (await createJob(sync, scheduledAt)) ?? (await findUnlistedJob(sync, scheduledAt));
  if (job) sync.status = withStartedJob(sync.status, job, scheduledAt);
  return job !== undefined;
}
