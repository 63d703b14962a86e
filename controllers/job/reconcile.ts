/**
 * Reconciles one Job: surveys its pods, decides whether it has finished, creates or deletes pods, and writes the
 * status.
 */
import { isJobFinished } from "../../api/kinds/batch/job/conditions.js";
import type { JobCondition, JobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import { JOBS, type Job, PODS, splitKey, withGvk } from "../../client/api.js";
import type { Reconcile, ReconcileResult } from "../../client/controller/types.js";
import { isNotFound } from "../../client/errors.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { type BackoffRecord, NO_FAILURES } from "./backoff.js";
import { explainFinishedJob, explainRunningJob } from "./explanations.js";
import { createJobPods, type ManagedPods } from "./manage-pods.js";
import { JOB } from "./new-pod.js";
import { activeDeadlineAt, condition, earlyFinishCondition, isComplete, plan } from "./plan.js";
import { type JobPodSurvey, surveyPods } from "./survey.js";
import { planTracking, withCondition } from "./track.js";
import { releasePods, storeStatus } from "./track-status.js";

/** Whether another controller manages the Job. */
export const isManagedElsewhere = (job: Job): boolean =>
  (job.spec.managedBy ?? "kubernetes.io/job-controller") !== "kubernetes.io/job-controller";

/** The state of a Job after a sync has created or deleted its pods. */
interface JobProgress {
  readonly status: JobStatus;
  readonly podCounts: ManagedPods;
  /** The condition that ends the Job. Absent while the Job continues. */
  readonly finishCondition?: JobCondition;
  /** The remaining backoff before pods may be created. */
  readonly waitMs?: number;
}

/** Copies the status of a Job, and fills in the fields that a new Job lacks. */
function initializedStatus(job: Job, now: number): JobStatus {
  const status: JobStatus = { ...job.status, uncountedTerminatedPods: job.status?.uncountedTerminatedPods ?? {} };
  if (!status.startTime && !job.spec.suspend) status.startTime = formatTimestamp(now);
  return status;
}

function completionCondition(job: Job, succeeded: number, active: number, now: number): JobCondition | undefined {
  if (!isComplete(job, succeeded, active)) return undefined;
  return condition(
    "SuccessCriteriaMet",
    "True",
    "CompletionsReached",
    "Reached expected number of succeeded pods",
    now,
  );
}

/** A Job that is being deleted neither creates nor deletes pods, but it can still complete. */
function progressOfTerminatingJob(job: Job, status: JobStatus, survey: JobPodSurvey, now: number): JobProgress {
  const podCounts: ManagedPods = {
    active: survey.active.length,
    ready: survey.ready,
    terminating: survey.terminating,
    failure: undefined,
  };
  return { status, podCounts, finishCondition: completionCondition(job, survey.succeeded, podCounts.active, now) };
}

/** Requeues a Job when its backoff ends or its active deadline passes, whichever comes first. */
function nextSync(job: Job, { status, finishCondition, waitMs }: JobProgress, now: number): ReconcileResult {
  const deadlineAt = activeDeadlineAt({ ...job, status });
  const untilDeadlineMs = deadlineAt === undefined || finishCondition ? undefined : deadlineAt - now;
  const delays = [waitMs, untilDeadlineMs].filter((ms) => ms !== undefined);
  return delays.length > 0 ? { requeueAfterMs: Math.min(...delays) } : undefined;
}

export function createReconcile(deps: ReconcilerDeps): Reconcile {
  const jobs = deps.informers.informer(JOBS);
  const pods = deps.informers.informer(PODS);
  const jobClient = deps.client.resource(JOBS);
  const jobPods = createJobPods(deps.client, pods, deps.recorder);
  /** The backoff record of each Job. As upstream, the records are lost on a restart. */
  const backoffRecords = new Map<string, BackoffRecord>();

  const recordEvent = (job: Job, type: "Normal" | "Warning", reason: string, message: string): void =>
    deps.recorder.event(withGvk(job, JOB), type, reason, message);
  const trackingDeps = { jobClient, podClient: deps.client.resource(PODS), recordEvent };

  /**
   * Updates the Suspended condition, and records an Event when it changes. Suspending clears `startTime` and resuming
   * resets it, which restarts the active deadline.
   */
  const syncSuspendedCondition = (job: Job, status: JobStatus, now: number): JobStatus => {
    const next = job.spec.suspend
      ? condition("Suspended", "True", "JobSuspended", "Job suspended", now)
      : condition("Suspended", "False", "JobResumed", "Job resumed", now);
    const conditions = withCondition(status.conditions, next);
    // `withCondition` returns the same list if nothing changed, or an empty one if there were no conditions.
    if (conditions.length === 0 || conditions === status.conditions) return status;
    recordEvent(job, "Normal", job.spec.suspend ? "Suspended" : "Resumed", next.message ?? "");
    const { startTime: _, ...rest } = status;
    return { ...rest, conditions, ...(job.spec.suspend ? {} : { startTime: formatTimestamp(now) }) };
  };

  /** Deletes the active pods of a Job that ends before it reaches its `completions`. */
  async function finishEarly(
    job: Job,
    status: JobStatus,
    survey: JobPodSurvey,
    finishCondition: JobCondition,
  ): Promise<JobProgress> {
    const podCounts = await jobPods.deletePods(job, survey, survey.active, /* removeFinalizer */ false);
    // The Job is not finished until its active pods are deleted.
    return podCounts.active > 0 ? { status, podCounts } : { status, podCounts, finishCondition };
  }

  /** Creates or deletes pods as planned, and then checks whether the Job is complete. */
  async function managePods(job: Job, status: JobStatus, survey: JobPodSurvey, now: number): Promise<JobProgress> {
    const podPlan = plan({ ...job, status }, survey, now);
    const podCounts = await jobPods.manage(job, survey, podPlan);
    const finishCondition = completionCondition(job, survey.succeeded, podCounts.active, now);
    const nextStatus = finishCondition ? status : syncSuspendedCondition(job, status, now);
    return { status: nextStatus, podCounts, finishCondition, waitMs: podPlan.waitMs };
  }

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const job = jobs.get(namespace, name);
    if (!job || isJobFinished(job.status?.conditions)) {
      backoffRecords.delete(key);
      deps.notes.record(key, job && explainFinishedJob(job));
      return;
    }
    if (isManagedElsewhere(job)) return;

    const survey = surveyPods(job, await jobPods.claimPods(job), backoffRecords.get(key) ?? NO_FAILURES);
    const now = deps.clock.now();
    const initialStatus = initializedStatus(job, now);
    const earlyFinish = earlyFinishCondition({ ...job, status: initialStatus }, survey, now);

    let progress: JobProgress;
    if (earlyFinish) progress = await finishEarly(job, initialStatus, survey, earlyFinish);
    else if (job.metadata.deletionTimestamp) progress = progressOfTerminatingJob(job, initialStatus, survey, now);
    else progress = await managePods(job, initialStatus, survey, now);
    const { podCounts, finishCondition, waitMs } = progress;
    deps.notes.record(
      key,
      finishCondition ? undefined : explainRunningJob(job, survey, now, waitMs, podCounts.failure),
    );

    const { active, ready, terminating } = podCounts;
    const status: JobStatus = { ...progress.status, active, ready, terminating };
    const trackingPlan = planTracking({ ...job, status }, status, survey, finishCondition, now);
    try {
      const stored = await storeStatus(jobClient, job, trackingPlan.status);
      // Later surveys skip the pods that the status now lists, so keep their backoff even if the release fails.
      if (stored !== job) backoffRecords.set(key, survey.backoffRecord);
      await releasePods(trackingDeps, stored, survey.pods, trackingPlan);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    if (podCounts.failure !== undefined) throw podCounts.failure;
    return nextSync(job, progress, now);
  };
}
