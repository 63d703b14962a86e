/** Makes calls on a stopped cluster fail with a clear error, instead of returning stale data or an internal error. */
import { type ChildForks, clusterStoppedError } from "../copies/fork/child-forks.js";

export interface Stoppable {
  readonly childForks: Pick<ChildForks, "isClosed" | "onClose" | "stopCause">;
}

/** How long a request in flight may still take. One that waits for a webhook or an injected delay might never end. */
const GRACE_MS = 1000;

/** Throws if the cluster is stopping. Closing `childForks` is the first step of a shutdown. */
export function assertRunning({ childForks }: Stoppable): void {
  if (childForks.isClosed) throw clusterStoppedError(childForks.stopCause);
}

/**
 * Runs a call. Rejects with "this cluster has stopped" unless it succeeds within `graceMs` of the start of a shutdown.
 */
export async function guardCall<T>(plane: Stoppable, call: () => Promise<T>, graceMs = GRACE_MS): Promise<T> {
  assertRunning(plane);
  let timer: NodeJS.Timeout | undefined;
  let unsubscribe = (): void => {};
  const stopped = new Promise<never>((_, reject) => {
    unsubscribe = plane.childForks.onClose(() => {
      if (graceMs === 0) reject();
      else timer = setTimeout(reject, graceMs);
    });
  });
  try {
    return await Promise.race([call(), stopped]);
  } catch (error) {
    assertRunning(plane);
    throw error;
  } finally {
    unsubscribe();
    clearTimeout(timer);
  }
}

type AsyncMethod = (...args: never[]) => Promise<unknown>;

/** The same methods, each run by `guardCall`. */
export const whileRunning = <T extends Record<keyof T, AsyncMethod>>(
  plane: Stoppable,
  methods: T,
  graceMs?: number,
): T =>
  Object.fromEntries(
    Object.entries<AsyncMethod>(methods).map(([name, method]) => [
      name,
      (...args: never[]) => guardCall(plane, () => method(...args), graceMs),
    ]),
  ) as T;

/** For methods that would mistake the shutdown for their result, such as an exit code or an idle cluster. */
export const abortedByStop = <T extends Record<keyof T, AsyncMethod>>(plane: Stoppable, methods: T): T =>
  whileRunning(plane, methods, 0);
