/** Lets a cluster start although its disk is too full for the writes of the startup. */
import type { Logger } from "../../client/component/types.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { isDiskFullError } from "../../storage/index.js";

const RETRY_MS = 1000;

/** Returns a function that runs idempotent writes. If the disk is full, it resolves and retries in the background. */
export function createFullDiskRetry(
  shutdown: ShutdownStack,
  log: Logger,
  onNotice: (notice: string) => void,
): (write: () => Promise<unknown>) => Promise<void> {
  let isStopped = false;
  let isReported = false;
  shutdown.add(() => {
    isStopped = true;
  });
  const attempt = async (write: () => Promise<unknown>): Promise<void> => {
    try {
      if (!isStopped) await write();
    } catch (error) {
      if (!isDiskFullError(error)) throw error;
      if (!isReported) onNotice("the disk is full: objects may be read-only until there is space");
      isReported = true;
      const onError = (failure: unknown): void => {
        if (!isStopped) log.error({ error: String(failure) }, "failed to update the system objects");
      };
      setTimeout(() => attempt(write).catch(onError), RETRY_MS).unref();
    }
  };
  return attempt;
}
