/** Fits a precopy into the life of its cluster: restores wait for it, and a stop ends it. */
import { createDeferred } from "../../../client/helpers/deferred.js";
import { removeTemporaryFolder, reserveTempPath } from "../../../runtimes/host/temporary/index.js";
import type { ControlPlane } from "../../types.js";
import { clusterStoppedError } from "../fork/child-forks.js";
import { type LargeFolder, Precopy } from "./index.js";

interface PrecopySteps<T> {
  /** Pauses the real processes, and returns the function that continues them. */
  pause(): Promise<() => void>;
  copy(precopy: Precopy): T | Promise<T>;
  /** Returns a new folder on the file system of the final copy. Default: a temporary one. */
  readonly createScratch?: (() => string | undefined) | undefined;
}

export async function copyWithPrecopy<T>(
  plane: ControlPlane,
  folders: readonly LargeFolder[],
  { pause, copy, createScratch }: PrecopySteps<T>,
): Promise<T> {
  const { childForks, config } = plane;
  const stopped = new AbortController();
  const ended = createDeferred();
  const stop = (): Promise<void> => {
    stopped.abort(clusterStoppedError(childForks.stopCause));
    return ended.promise;
  };

  const { result } = await plane.restoreLock(async () => {
    if (childForks.isClosed) throw clusterStoppedError(childForks.stopCause);
    const scratch = createScratch?.() ?? reserveTempPath();
    childForks.add(stop);
    let resume: (() => void) | undefined;
    try {
      resume = await pause();
      const precopy = new Precopy(scratch, config.log);
      for (const folder of folders) await precopy.add(folder, stopped.signal);
      stopped.signal.throwIfAborted();
      // Only the synchronous part of `copy` needs the pause and the lock. Its failure is thrown after the cleanup.
      const copying = Promise.resolve(copy(precopy));
      copying.catch(() => {});
      return { result: copying };
    } finally {
      resume?.();
      await removeTemporaryFolder(scratch).catch((error) =>
        config.log.warn({ error: String(error) }, "failed to remove the leftover files of a copy"),
      );
      childForks.delete(stop);
      ended.fulfill();
    }
  });
  return result;
}
