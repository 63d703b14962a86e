/** Lets a synchronous read or write wait for a webhook: it is aborted, and repeated when the response is there. */
import { timeout } from "../errors.js";

/** A call to a webhook or another server. */
export interface ExternalCall<T = unknown> {
  /**
   * The key under which the result is cached. It must include every input of the call, because the cluster's state may
   * change before the write is retried.
   */
  readonly cacheKey: string;
  /**
   * Makes the call. The implementation must enforce its own timeout. If it rejects, `callExternal` throws the error.
   */
  run(): Promise<T>;
}

export interface ExternalCaller {
  /**
   * Returns the results of concurrent external calls. If any is pending, aborts the write attempt, which is retried
   * when all have finished.
   */
  callExternal<T>(calls: readonly ExternalCall<T>[]): T[];
}

/** The retry limit. Without it, an object that keeps changing could trigger external calls forever. */
const MAX_ATTEMPTS = 100;

/**
 * Thrown to abort a read or write that must wait for something asynchronous. The attempt is retried when the promise
 * from `waitUntilReady` resolves. If that promise rejects, the request fails.
 *
 * The code that throws must cache the awaited result for the retry, as the conversion of custom objects does. Admission
 * plugins call `DecisionServices.callExternal` instead, which does the caching for them.
 *
 * The class does not extend Error, because capturing a stack trace is expensive.
 */
export class PendingDecision {
  constructor(readonly waitUntilReady: () => Promise<unknown>) {}
}

/**
 * Retries a read or write until it no longer throws `PendingDecision`. If `waitExternal` is given, each wait runs
 * through it, so that flow control can limit the number of waiting requests.
 */
export async function retryWhilePending<T>(
  run: () => T | Promise<T>,
  waitExternal?: <R>(wait: () => Promise<R>) => Promise<R>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof PendingDecision)) throw error;
      if (attempt === MAX_ATTEMPTS)
        throw timeout("request did not complete within requested timeout - context deadline exceeded");
      await (waitExternal ? waitExternal(error.waitUntilReady) : error.waitUntilReady());
    }
  }
}
