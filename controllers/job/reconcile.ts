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
import { condition, deadline, earlyFinishCondition, isComplete, plan } from "./plan.js";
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
  const records = new Map<string, BackoffRecord>();

  const record = (job: Job, type: "Normal" | "Warning", reason: string, message: string): void =>
    deps.recorder.event(withGvk(job, JOB), type, reason, message);
  const trackStatus = createStatusTracker(jobClient, deps.client.resource(PODS), record);

  /**
   * Updates the Suspended condition, and records an Event when it changes. Suspending clears `startTime` and resuming
   * resets it, which restarts the active deadline.
   */
  const syncSuspendedCondition = (job: Job, status: JobStatus, now: number): JobStatus => {
    const next = job.spec.suspend
      ? condition("Suspended", "True", "JobSuspended", "Job suspended", now)
      : condition("Suspended", "False", "JobResumed", "Job resumed", now);
    const conditions = withCondition(status.conditions, next);
    if (conditions.length === 0 || conditions === status.conditions) return status;
    record(job, "Normal", job.spec.suspend ? "Suspended" : "Resumed", next.message ?? "");
    const { startTime: _, ...rest } = status;
    return { ...rest, conditions, ...(job.spec.suspend ? {} : { startTime: timestamp(now) }) };
  };

  return async (key): Promise<ReconcileResult> => {
    const { namespace, name } = splitKey(key);
    const job = jobs.get(namespace, name);
    if (!job || isJobFinished(job.status?.conditions)) {
      records.delete(key);
      deps.notes.record(key, job && explainFinishedJob(job));
      return;
    }
    if (isManagedElsewhere(job)) return;
    const observed = surveyPods(job, await jobPods.list(job), records.get(key) ?? NO_FAILURES);
    const now = deps.clock.now();
    let status: JobStatus = { ...job.status, uncountedTerminatedPods: job.status?.uncountedTerminatedPods ?? {} };
    if (!status.startTime && !job.spec.suspend) status.startTime = timestamp(now);
    const started: Job = { ...job, status };

    let finished = earlyFinishCondition(started, observed, now);
    let podCounts: ManagedPods = {
      active: observed.active.length,
      ready: observed.ready,
      terminating: observed.terminating,
      failure: undefined,
    };
    let waitMs: number | undefined;
    if (finished) {
      podCounts = await jobPods.remove(job, observed, observed.active, false);
      // The Job is not finished until its active pods are deleted.
      if (podCounts.active > 0) finished = undefined;
    } else {
      const managed = !job.metadata.deletionTimestamp;
      if (managed) {
        const next = plan(started, observed, now);
        podCounts = await jobPods.manage(job, observed, next);
        waitMs = next.waitMs;
      }
      if (isComplete(job, observed.succeeded, podCounts.active))
        finished = condition(
          "SuccessCriteriaMet",
          "True",
          "CompletionsReached",
          "Reached expected number of succeeded pods",
          now,
        );
      else if (managed) status = syncSuspendedCondition(job, status, now);
    }
    deps.notes.record(key, finished ? undefined : explainRunningJob(job, observed, now, waitMs, podCounts.failure));
    status = { ...status, active: podCounts.active, ready: podCounts.ready, terminating: podCounts.terminating };
    await trackStatus(job, observed, planTracking({ ...job, status }, status, observed, finished, now), () =>
      records.set(key, observed.record),
    ).catch(ignoreErrors(isNotFound));
    if (podCounts.failure !== undefined) throw podCounts.failure;
    const until = deadline({ ...job, status });
    const delays = [waitMs, until === undefined || finished ? undefined : until - now].filter((ms) => ms !== undefined);
    return delays.length > 0 ? { requeueAfterMs: Math.min(...delays) } : undefined;
  };
}
