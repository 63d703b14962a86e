/**
 * Functions over the pods of a Job. Source:
 * pkg/controller/job/{job_controller,indexed_job_utils,backoff_utils,tracking_utils}.go.
 */

import type { ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import { secondsToMs } from "../../api/machinery/int64.js";
import type { Job, Pod } from "../../client/api.js";
import { podCondition } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";

export const JOB_TRACKING_FINALIZER = "batch.kubernetes.io/job-tracking";
/** Used as both an annotation and a label. */
export const COMPLETION_INDEX = "batch.kubernetes.io/job-completion-index";
export const FAILURE_COUNT_ANNOTATION = "batch.kubernetes.io/job-index-failure-count";
export const IGNORED_FAILURE_COUNT = "batch.kubernetes.io/job-index-ignored-failure-count";

const MAX_INT32 = 2147483647;

/** Whether the pod still has the tracking finalizer, meaning that it has not been counted. */
export const hasTrackingFinalizer = (pod: Pod): boolean =>
  pod.metadata.finalizers?.includes(JOB_TRACKING_FINALIZER) ?? false;

/** The index of an Indexed Job's pod; undefined if it has no valid one. */
export function completionIndex(pod: Pod): number | undefined {
  const text = pod.metadata.annotations?.[COMPLETION_INDEX];
  return text !== undefined && /^\+?\d+$/.test(text) ? Number(text) : undefined;
}

/** Whether the completion index is set, and is less than the Job's `completions`. */
export function isValidIndex(index: number | undefined, job: Job): index is number {
  return index !== undefined && index < (job.spec.completions ?? 0);
}

/** Groups pods by their completion index, leaving out those without a valid one. */
export function podsByIndex(pods: readonly Pod[], job: Job): [index: number, pods: Pod[]][] {
  return [...Map.groupBy(pods, completionIndex)].filter((group): group is [number, Pod[]] =>
    isValidIndex(group[0], job),
  );
}

function readCountAnnotation(pod: Pod, annotation: string): number {
  const text = pod.metadata.annotations?.[annotation] ?? "";
  const n = /^[+-]?\d+$/.test(text) ? Number(text) : 0;
  return n < 0 || n > MAX_INT32 ? 0 : n;
}

/** The number of earlier failures of the pod's index that count toward the backoff limit. */
export const indexFailures = (pod: Pod): number => readCountAnnotation(pod, FAILURE_COUNT_ANNOTATION);
export const ignoredIndexFailures = (pod: Pod): number => readCountAnnotation(pod, IGNORED_FAILURE_COUNT);
export const allIndexFailures = (pod: Pod): number => indexFailures(pod) + ignoredIndexFailures(pod);

/** Whether pods are replaced only once they have failed, and not while they are being deleted. */
export const replacesOnlyFailed = (job: Job): boolean =>
  job.spec.podReplacementPolicy === "Failed" || job.spec.podFailurePolicy !== undefined;

/** A terminating pod counts as failed by default, because pods on a lost node never reach the Failed phase. */
export function isPodFailed(pod: Pod, job: Job): boolean {
  if (pod.status?.phase === "Failed") return true;
  if (replacesOnlyFailed(job)) return false;
  return pod.metadata.deletionTimestamp !== undefined && pod.status?.phase !== "Succeeded";
}

export const isPodSucceeded = (pod: Pod): boolean => pod.status?.phase === "Succeeded";

/** When each of the containers exited; undefined unless that is known for all of them. */
function exitTimes(statuses: readonly ContainerStatus[] = []): number[] | undefined {
  const times = statuses.map(({ state }) => parseTime(state?.terminated?.finishedAt));
  return times.every((time) => time !== undefined) ? times : undefined;
}

/**
 * Returns when a pod finished, in milliseconds. It uses the first of these times that is known: the last container
 * exited, the pod became unready, its deletion was requested, or it was created.
 */
export function finishTime(pod: Pod): number {
  const { metadata, spec, status } = pod;
  const isSidecar = ({ name }: ContainerStatus): boolean =>
    spec.initContainers?.some((container) => container.name === name && container.restartPolicy === "Always") ?? false;
  // Sidecars stop last, so their times suffice without those of the other containers, but not the reverse.
  const sidecarExits = exitTimes(status?.initContainerStatuses?.filter(isSidecar));
  const exits = sidecarExits?.concat(exitTimes(status?.containerStatuses) ?? []);
  if (exits?.length) return Math.max(...exits);

  const ready = podCondition(pod, "Ready");
  const unreadyAt = ready?.status === "False" ? parseTime(ready.lastTransitionTime) : undefined;
  const graceEndsAt = parseTime(metadata.deletionTimestamp);
  const deletedAt =
    graceEndsAt === undefined ? undefined : graceEndsAt - secondsToMs(metadata.deletionGracePeriodSeconds ?? 0);
  return unreadyAt ?? deletedAt ?? parseTime(metadata.creationTimestamp) ?? 0;
}
