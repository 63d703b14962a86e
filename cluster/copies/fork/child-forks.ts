import { badRequest } from "../../../server/errors.js";

/**
 * Tracks a cluster's forks, so that they are stopped when the cluster stops. Otherwise, a fork left behind by a failed
 * test would keep the process alive.
 */
export interface ChildForks {
  /** Whether the cluster has stopped or is stopping, and accepts no more forks. */
  readonly isClosed: boolean;
  /** The error that stopped the cluster, if it stopped by itself. */
  stopCause?: Error;
  /** Calls `listener` when the cluster begins to stop. Returns a function that unsubscribes. */
  onClose(listener: () => void): () => void;
  /** Registers a fork by its stop function. */
  add(stop: () => Promise<void>): void;
  /** Unregisters a fork that has stopped. */
  delete(stop: () => Promise<void>): void;
  /** Stops all forks recursively. */
  stopAll(): Promise<void>;
}

export const clusterStoppedError = (cause?: Error) =>
  badRequest(`this cluster has stopped${cause ? `, because ${cause.message}` : ""}`);

export function createChildForks(): ChildForks {
  const forks = new Set<() => Promise<void>>();
  const listeners = new Set<() => void>();
  let isClosed = false;
  return {
    get isClosed() {
      return isClosed;
    },
    onClose(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    add: (stop) => void forks.add(stop),
    delete: (stop) => void forks.delete(stop),
    async stopAll() {
      isClosed = true;
      for (const listener of listeners) listener();
      listeners.clear();
      await Promise.all([...forks].map((stop) => stop()));
    },
  };
}
