import { type Caller, inEnglish } from "../../client/explanations/phrase.js";
import { addressedTo, USAGE } from "../../client/explanations/usage.js";
import { MAX_TIMER_MS } from "../../client/helpers/time.js";

/**
 * The default timeout of `cluster.wait`. It is shorter than that of most test runners, so that the user sees why the
 * wait failed instead of the runner's timeout error.
 */
const DEFAULT_TIMEOUT_MS = 4000;
const MIN_SUGGESTED_SECONDS = 60;

/**
 * Returns the timeout for a wait without `timeoutMs`. On a slow machine, MOCKUBE_WAIT_TIMEOUT_MS raises it without
 * changes to the tests.
 */
export function defaultWaitTimeoutMs(env: NodeJS.ProcessEnv): number {
  const value = env.MOCKUBE_WAIT_TIMEOUT_MS;
  if (!value) return DEFAULT_TIMEOUT_MS;
  if (!/^\d+$/.test(value))
    throw new TypeError(`MOCKUBE_WAIT_TIMEOUT_MS must be a number of milliseconds, but is ${JSON.stringify(value)}`);
  return Math.min(Number(value), MAX_TIMER_MS);
}

/** Says how the caller raises a timeout that has expired. It does not claim that waiting longer would help. */
export function describeTimeoutOption(caller: Caller, expiredMs: number, flag?: string): string {
  const seconds = Math.max(MIN_SUGGESTED_SECONDS, 2 * Math.ceil(Number(expiredMs) / 1000));
  const option = addressedTo(caller, inEnglish)(USAGE.timeout(seconds, flag && `${flag} ${seconds}s`));
  return `to raise the timeout, use ${option}`;
}

/** Thrown by `cluster.wait` when an object does not reach the desired state. The message explains why. */
export class WaitError extends Error {
  override readonly name = "WaitError";
}
