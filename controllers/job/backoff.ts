/**
 * Computes the backoff before failed pods are replaced. Source: pkg/controller/job/backoff_utils.go. Times in
 * milliseconds.
 */
import type { Pod } from "../../client/api.js";
import { allIndexFailures, finishTime } from "./pods.js";

const INITIAL_BACKOFF_MS = 10_000;
const MAX_BACKOFF_MS = 600_000;

/** A job's failures since its last success. */
export interface BackoffRecord {
  readonly failures: number;
  readonly lastFailure?: number;
}

export const NO_FAILURES: BackoffRecord = { failures: 0 };

/** Updates the record with newly finished pods. A success resets the failure count. */
export function nextRecord(record: BackoffRecord, succeeded: readonly Pod[], failed: readonly Pod[]): BackoffRecord {
  const failures = failed.map(finishTime).sort((a, b) => a - b);
  if (succeeded.length === 0)
    return failures.length === 0
      ? record
      : { failures: record.failures + failures.length, lastFailure: failures.at(-1) as number };
  const lastSuccess = Math.max(...succeeded.map(finishTime));
  const failuresSinceSuccess = failures.filter((at) => at > lastSuccess);
  return failuresSinceSuccess.length === 0
    ? NO_FAILURES
    : { failures: failuresSinceSuccess.length, lastFailure: failuresSinceSuccess.at(-1) as number };
}

/** The remaining backoff. It starts at 10 s and doubles with each failure, up to 10 min. */
export function remainingTime({ failures, lastFailure }: BackoffRecord, now: number): number {
  if (failures === 0 || lastFailure === undefined) return 0;
  const doublings = Math.min(failures - 1, 20);
  const backoffMs = Math.min(INITIAL_BACKOFF_MS * 2 ** doublings, MAX_BACKOFF_MS);
  return Math.max(0, backoffMs - (now - lastFailure));
}

/** The remaining backoff for one index, given its last failed pod. */
export const remainingTimeOfIndex = (lastFailedPod: Pod | undefined, now: number): number =>
  lastFailedPod
    ? remainingTime({ failures: allIndexFailures(lastFailedPod) + 1, lastFailure: finishTime(lastFailedPod) }, now)
    : 0;
