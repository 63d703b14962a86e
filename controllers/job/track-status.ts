/**
 * Applies a `TrackingPlan`: writes a Job's status, releases its pods, and reports that it has finished.
 * Source: pkg/controller/job/job_controller.go trackJobStatusAndRemoveFinalizers.
 */
import { sameJson } from "../../api/kinds/go-fmt.js";
import type { JobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { Job, Pod } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import { firstFailure, removeTrackingFinalizer } from "./manage-pods.js";
import { finalEvents, outcomeOf, withoutZeroCounters } from "./outcome.js";
import type { TrackingPlan } from "./track.js";

interface JobTrackingDeps {
  readonly jobClient: ResourceClient<Job>;
  readonly podClient: ResourceClient<Pod>;
  recordEvent(job: Job, type: "Normal" | "Warning", reason: string, message: string): void;
}

/**
 * Returns the stored Job, which is `job` itself if it already has the status. Fails if `job` is stale, because counts
 * that were derived from it could include a pod twice.
 */
export async function storeStatus(jobClient: ResourceClient<Job>, job: Job, desired: JobStatus): Promise<Job> {
  const status = withoutZeroCounters(desired);
  if (sameJson(status, job.status ?? {})) return job;

  const { namespace = "", name = "", uid, resourceVersion } = job.metadata;
  const replaceStatus = (current: Job): Job => {
    if (current.metadata.uid !== uid || current.metadata.resourceVersion !== resourceVersion)
      throw new Error("the job has been modified");
    return { ...current, status };
  };
  return jobClient.modify(namespace, name, replaceStatus, { subresource: "status" });
}

/**
 * Removes the planned finalizers, and stores the outcome. `job` must already be stored with the plan's status, because a
 * released pod can vanish at any time. `pods` are all of the Job's pods.
 */
export async function releasePods(
  { jobClient, podClient, recordEvent }: JobTrackingDeps,
  job: Job,
  pods: readonly Pod[],
  plan: TrackingPlan,
): Promise<void> {
  const removals = await Promise.allSettled(plan.podsToRelease.map((pod) => removeTrackingFinalizer(podClient, pod)));
  const released = plan.podsToRelease.filter((_, position) => removals[position].status === "fulfilled");

  const { status, finishedWith } = outcomeOf(plan, pods, released);
  const stored = status === plan.status ? job : await storeStatus(jobClient, job, status);
  if (released.length < removals.length) throw firstFailure(removals);
  if (!finishedWith) return;
  for (const { type, reason, message } of finalEvents(stored, finishedWith)) recordEvent(stored, type, reason, message);
}
