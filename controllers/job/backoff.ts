/**
 * Computes the backoff before failed pods are replaced. All times are in milliseconds. Source:
 * pkg/controller/job/backoff_utils.go.
 */
import type { Pod } from "../../client/api.js";
import { allIndexFailures, finishTime } from "./pods.js";

const INITIAL_BACKOFF_MS = 10_000;
const MAX_BACKOFF_MS = 600_000;
/** Keeps the exponent small. The backoff reaches its maximum after fewer doublings than this. */
const MAX_DOUBLINGS = 20;

/** A job's failures since its last success. */
export interface BackoffRecord {
  readonly failures: number;
  /** When the last failed pod finished. */
  readonly lastFailure?: number;
}

export const NO_FAILURES: BackoffRecord = { failures: 0 };

/** Updates the record with newly finished pods. A success resets the failure count. */
export function updateBackoffRecord(
  record: BackoffRecord,
  succeeded: readonly Pod[],
  failed: readonly Pod[],
): BackoffRecord {
  const lastSuccess = succeeded.reduce((latest, pod) => Math.max(latest, finishTime(pod)), Number.NEGATIVE_INFINITY);
  const failureTimes = failed.map(finishTime).filter((time) => time > lastSuccess);
  const base = succeeded.length > 0 ? NO_FAILURES : record;
  if (failureTimes.length === 0) return base;
  return { failures: base.failures + failureTimes.length, lastFailure: failureTimes.reduce((a, b) => Math.max(a, b)) };
}

/** The remaining backoff. It starts at 10 s and doubles with each failure, up to 10 min. */
export function remainingBackoffMs({ failures, lastFailure }: BackoffRecord, now: number): number {
  if (failures === 0 || lastFailure === undefined) return 0;
  const doublings = Math.min(failures - 1, MAX_DOUBLINGS);
  const backoffMs = Math.min(INITIAL_BACKOFF_MS * 2 ** doublings, MAX_BACKOFF_MS);
  return Math.max(0, backoffMs - (now - lastFailure));
}

/** The remaining backoff for one completion index, given its last failed pod. */
export function remainingIndexBackoffMs(lastFailedPod: Pod | undefined, now: number): number {
  if (!lastFailedPod) return 0;
  // The pod's annotations count only the failures of earlier pods, so add the pod's own failure.
  const failures = allIndexFailures(lastFailedPod) + 1;
  return remainingBackoffMs({ failures, lastFailure: finishTime(lastFailedPod) }, now);
}
