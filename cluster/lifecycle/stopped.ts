/** Makes calls on a stopped cluster fail with a clear error, instead of returning stale data or an internal error. */

import type { CallOrder } from "./call-order.js";
import { type ClusterLifecycle, clusterStoppedError } from "./lifecycle.js";

export interface Stoppable {
  readonly lifecycle: Pick<ClusterLifecycle, "isStopping" | "onStop" | "stopCause">;
}

export interface Callable extends Stoppable {
  readonly callOrder: CallOrder;
  /** Ends a hibernation, because the call may wait for a local program. */
  readonly wake?: (() => void) | undefined;
}

/**
 * The grace period for in-flight requests at shutdown. A request blocked on a webhook or an injected delay might never
 * finish.
 */
const GRACE_MS = 1000;

/** Throws if the cluster is stopping. */
export function assertRunning({ lifecycle }: Stoppable): void {
  if (lifecycle.isStopping) throw clusterStoppedError(lifecycle.stopCause);
}

/** Calls `listener` when the client of a control request has left. Returns a function that unsubscribes. */
export function onClientLeft(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal?.aborted) queueMicrotask(listener);
  signal?.addEventListener("abort", listener);
  return () => signal?.removeEventListener("abort", listener);
}

/**
 * Runs a call, and rejects with "this cluster has stopped" if a shutdown prevents it. A call that is in progress when
 * the shutdown begins has `graceMs` to succeed.
 */
export async function guardCall<T>(cluster: Callable, call: () => Promise<T>, graceMs = GRACE_MS): Promise<T> {
  assertRunning(cluster);
  cluster.wake?.();
  let timer: NodeJS.Timeout | undefined;
  let unsubscribe = (): void => {};
  const stopped = new Promise<never>((_, reject) => {
    unsubscribe = cluster.lifecycle.onStop(() => {
      if (graceMs === 0) reject();
      else timer = setTimeout(reject, graceMs);
    });
  });

  try {
    return await Promise.race([call(), stopped]);
  } catch (error) {
    // If the cluster is stopping, throw "this cluster has stopped" instead of `error`. This also covers `stopped`,
    // which rejects without a value.
    assertRunning(cluster);
    throw error;
  } finally {
    unsubscribe();
    clearTimeout(timer);
    cluster.callOrder.noteReturn();
  }
}

type AsyncMethod = (...args: never[]) => Promise<unknown>;

/** Wraps each method in `guardCall`, and gives its calls their place in the order of work. */
export const guardMethods = <T extends Record<keyof T, AsyncMethod>>(
  cluster: Callable,
  methods: T,
  graceMs?: number,
): T =>
  Object.fromEntries(
    Object.entries<AsyncMethod>(methods).map(([name, method]) => [
      name,
      (...args: never[]) => guardCall(cluster, () => cluster.callOrder.run(() => method(...args)), graceMs),
    ]),
  ) as T;

/**
 * Wraps methods to reject as soon as shutdown begins. Otherwise a side effect of the shutdown, such as a killed
 * command's exit code, would look like a normal result.
 */
export const abortedByStop = <T extends Record<keyof T, AsyncMethod>>(cluster: Callable, methods: T): T =>
  guardMethods(cluster, methods, 0);
