/**
 * Decides a Job's status and Events, once it is known which pods of a `TrackingPlan` were released.
 * Source: pkg/controller/job/job_controller.go recordJobFinished.
 */
import type { JobCondition, JobStatus } from "../../api/kinds/schema/api/batch.v1.js";
import type { Job, Pod } from "../../client/api.js";
import type { PlannedEvent } from "../runtime/planned-event.js";
import { addTerminalCondition, countReleasedPods, type TrackingPlan, trackedUids } from "./track.js";

interface TrackingOutcome {
  /** The plan's own status object if nothing changed. */
  readonly status: JobStatus;
  /** The terminal condition, if `status` has gained it. */
  readonly finishedWith?: JobCondition;
}

/** Counts the pods without a finalizer, and finishes the Job if it can. `pods` were surveyed before the release. */
export function outcomeOf(plan: TrackingPlan, pods: readonly Pod[], released: readonly Pod[]): TrackingOutcome {
  const tracked = trackedUids(pods);
  for (const pod of released) tracked.delete(pod.metadata.uid ?? "");
  const status = countReleasedPods(plan.status, tracked);

  const hasPodsLeft = plan.mayHaveMorePods || released.length < plan.podsToRelease.length;
  if (!plan.terminalCondition || hasPodsLeft) return { status };
  const finished = addTerminalCondition(status, plan.terminalCondition, status.terminating ?? 0);
  return finished ? { status: finished, finishedWith: plan.terminalCondition } : { status };
}

/** Returns a status as the API stores it. Other counters, such as `ready`, keep their zeros. */
export function withoutZeroCounters(status: JobStatus): JobStatus {
  const stored = { ...status };
  for (const counter of ["active", "succeeded", "failed"] as const) {
    if (stored[counter] === 0) delete stored[counter];
  }
  return stored;
}

const COMPLETED: PlannedEvent = { type: "Normal", reason: "Completed", message: "Job completed" };
const TOO_MANY_SUCCEEDED: PlannedEvent = {
  type: "Warning",
  reason: "TooManySucceededPods",
  message: "Too many succeeded pods running after completion count reached",
};

/** The Events of a Job that has just reached this terminal condition. */
export function finalEvents(job: Job, { type, reason = "", message = "" }: JobCondition): PlannedEvent[] {
  if (type !== "Complete") return [{ type: "Warning", reason, message }];
  const hasSurplus = (job.status?.succeeded ?? 0) > (job.spec.completions ?? Number.POSITIVE_INFINITY);
  return hasSurplus ? [TOO_MANY_SUCCEEDED, COMPLETED] : [COMPLETED];
}
