/**
 * Reconciles one Job: surveys its pods, decides whether it has finished, creates or deletes pods, and writes the
 * status.
 */
import { isJobFinished } from "../../api/kinds/batch/job/conditions.js";
import type { JobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import { JOBS, type Job, PODS, splitKey, withGvk } from "../../client/api.js";
import type { Reconcile, ReconcileResult } from "../../client/component/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { timestamp } from "../../client/helpers/time.js";
import type { ReconcilerDeps } from "../runtime/reconciler-deps.js";
import { type BackoffRecord, NO_FAILURES } from "./backoff.js";
import { explainFinishedJob, explainRunningJob } from "./explanations.js";
import { createJobPods, type ManagedPods } from "./manage-pods.js";
import { JOB } from "./new-pod.js";
import { activeDeadlineAt, condition, earlyFinishCondition, isComplete, plan } from "./plan.js";
import { surveyPods } from "./survey.js";
import { planTracking, withCondition } from "./track.js";
import { createStatusTracker } from "./track-status.js";

/** Whether another controller manages the Job. */
export const isManagedElsewhere = (job: Job): boolean =>
  (job.spec.managedBy ?? "kubernetes.io/job-controller") !== "kubernetes.io/job-controller";

export function createReconcile(deps: ReconcilerDeps): Reconcile {
  const jobs = deps.informers.informer(JOBS);
  const pods = deps.informers.informer(PODS);
  const jobClient = deps.client.resource(JOBS);
  const jobPods = createJobPods(deps.client, pods, deps.recorder);
  /** The backoff record of each Job. As upstream, the records are lost on a restart. */
  const backoffRecords = new Map<string, BackoffRecord>();

  const recordEvent = (job: Job, type: "Normal" | "Warning", reason: string, message: string): void =>
    deps.recorder.event(withGvk(job, JOB), type, reason, message);
  const trackStatus = createStatusTracker(jobClient, deps.client.resource(PODS), recordEvent);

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
    return { ...rest, conditions, ...(job.spec.suspend ? {} : { startTime: timestamp(now) }) };
  };

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const job = jobs.get(namespace, name);
    if (!job || isJobFinished(job.status?.conditions)) {
      backoffRecords.delete(key);
      deps.notes.record(key, job && explainFinishedJob(job));
      return;
    }
    if (isManagedElsewhere(job)) return;
    const survey = surveyPods(job, await jobPods.list(job), backoffRecords.get(key) ?? NO_FAILURES);
    const now = deps.clock.now();
    let status: JobStatus = { ...job.status, uncountedTerminatedPods: job.status?.uncountedTerminatedPods ?? {} };
    if (!status.startTime && !job.spec.suspend) status.startTime = timestamp(now);
    const startedJob: Job = { ...job, status };

    let finishCondition = earlyFinishCondition(startedJob, survey, now);
    let podCounts: ManagedPods = {
      active: survey.active.length,
      ready: survey.ready,
      terminating: survey.terminating,
      failure: undefined,
    };
    let waitMs: number | undefined;
    if (finishCondition) {
      podCounts = await jobPods.remove(job, survey, survey.active, false);
      // The Job is not finished until its active pods are deleted.
      if (podCounts.active > 0) finishCondition = undefined;
    } else {
      const managesPods = !job.metadata.deletionTimestamp;
      if (managesPods) {
        const podPlan = plan(startedJob, survey, now);
        podCounts = await jobPods.manage(job, survey, podPlan);
        waitMs = podPlan.waitMs;
      }
      if (isComplete(job, survey.succeeded, podCounts.active))
        finishCondition = condition(
          "SuccessCriteriaMet",
          "True",
          "CompletionsReached",
          "Reached expected number of succeeded pods",
          now,
        );
      else if (managesPods) status = syncSuspendedCondition(job, status, now);
    }
    deps.notes.record(
      key,
      finishCondition ? undefined : explainRunningJob(job, survey, now, waitMs, podCounts.failure),
    );
    status = { ...status, active: podCounts.active, ready: podCounts.ready, terminating: podCounts.terminating };
    const trackingPlan = planTracking({ ...job, status }, status, survey, finishCondition, now);
    await trackStatus(job, survey, trackingPlan, () => backoffRecords.set(key, survey.record)).catch(
      ignoreErrors(isNotFound),
    );
    if (podCounts.failure !== undefined) throw podCounts.failure;
    const deadlineAt = activeDeadlineAt({ ...job, status });
    const delays = [waitMs, deadlineAt === undefined || finishCondition ? undefined : deadlineAt - now].filter(
      (ms) => ms !== undefined,
    );
    return delays.length > 0 ? { requeueAfterMs: Math.min(...delays) } : undefined;
  };
}
