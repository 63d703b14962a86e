import type { Duplex, Readable, Writable } from "node:stream";
import type { StreamClock } from "../transport/stream-clock.js";

/** The idle timeout after one side has closed. Source: containerd's portForward. */
const IDLE_TIMEOUT_MS = 1000;

/**
 * Copies data in both directions between the client and a pod's port, until the connection to the port closes. Rejects
 * if that connection failed.
 */
export function pump(
  client: { readonly source: Readable; readonly sink: Writable },
  podConnection: Duplex,
  clock: StreamClock,
): Promise<void> {
  const { source, sink } = client;
  return new Promise((resolve, reject) => {
    let timer: unknown;
    let hadActivity = false;
    const restartIdleTimer = (): void => {
      hadActivity = false;
      clock.clearTimeout(timer);
      timer = clock.setTimeout(() => (hadActivity ? restartIdleTimer() : podConnection.destroy()), IDLE_TIMEOUT_MS);
    };
    const markActivity = (): void => {
      hadActivity = true;
    };
    source.on("data", markActivity).on("end", restartIdleTimer);
    podConnection.on("data", markActivity).on("end", restartIdleTimer);

    let failure: Error | undefined;
    podConnection.on("error", (error) => {
      failure = error;
    });
    podConnection.on("close", () => {
      clock.clearTimeout(timer);
      source.unpipe(podConnection);
      source.resume();
      if (failure) reject(failure);
      else resolve();
    });
    source.on("close", () => {
      // destroy the connection only if the client's stream was aborted, so that a normal end can drain
      if (!source.readableEnded) podConnection.destroy();
    });

    source.pipe(podConnection);
    podConnection.pipe(sink);
    if (source.destroyed) podConnection.destroy();
  });
}
