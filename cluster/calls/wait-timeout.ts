/** Shorter than the timeout of most test runners, so that a failed wait can explain itself. */
const DEFAULT_TIMEOUT_MS = 4000;
/** A timer with a longer delay would fire at once. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** The timeout of a wait that sets none. A slow machine can raise it without changes to the tests. */
export function defaultWaitTimeoutMs(env: NodeJS.ProcessEnv): number {
  const value = env.MOCKUBE_WAIT_TIMEOUT_MS;
  if (!value) return DEFAULT_TIMEOUT_MS;
  if (!/^\d+$/.test(value))
    throw new TypeError(`MOCKUBE_WAIT_TIMEOUT_MS must be a number of milliseconds, but is ${JSON.stringify(value)}`);
  return Math.min(Number(value), MAX_TIMEOUT_MS);
}
