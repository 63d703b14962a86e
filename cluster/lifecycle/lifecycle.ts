import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { badRequest, customError } from "../../server/errors.js";

export const clusterStoppedError = (cause?: Error) =>
  badRequest(`this cluster has stopped${cause ? `, because ${cause.message}` : ""}`);

/** Ends the work of a control request whose client has left. Nobody receives it. The code is nginx's for that case. */
export const clientLeftError = () => customError(499, "ClientClosedRequest", "the client has closed the request");

export function assertClientWaits(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw clientLeftError();
}

/** Whether a cluster or fork still runs, and what stops with it. */
export class ClusterLifecycle {
  /** Whether the cluster has stopped or is stopping. It then accepts no more calls or forks. */
  isStopping = false;
  /** The error that stopped the cluster, if it stopped by itself. */
  stopCause: Error | undefined;
  /** The error that permanently stopped the controllers and kubelets. If set, the cluster is not ready. */
  haltError: Error | undefined;
  /** Whether the data of pods outlives the cluster, so that its loss matters. */
  keepsData = false;
  /**
   * A stop function for each running fork, and for each copy of files in progress. The cluster waits for them. A fork that
   * a failed test has left behind would otherwise keep the process alive.
   */
  readonly dependents = new Set<() => Promise<void>>();
  private readonly stopListeners = new Set<() => void>();

  /** `shutdown` has the remaining steps of a stop, which follow `beginStop`. */
  constructor(readonly shutdown: ShutdownStack) {}

  /** Calls `listener` when the cluster begins to stop. Returns a function that unsubscribes. */
  onStop(listener: () => void): () => void {
    this.stopListeners.add(listener);
    return () => void this.stopListeners.delete(listener);
  }

  /** Marks the cluster as stopping, tells the listeners, and stops the dependents, and so all forks recursively. */
  async beginStop(): Promise<void> {
    this.isStopping = true;
    for (const listener of this.stopListeners) listener();
    this.stopListeners.clear();
    await Promise.all([...this.dependents].map((stop) => stop()));
  }
}
