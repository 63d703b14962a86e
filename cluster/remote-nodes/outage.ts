/** Reports an outage of the API server in two log lines, however many requests fail in between. */

import type { Clock, Logger, Timer } from "../../client/component/types.js";
import { isRejectedByServer } from "../../client/remote/index.js";
import { demoteWarnings } from "../assembly/quiet-log.js";

/**
 * An outage ends this long after a successful request, if no request fails in the meantime. The delay gives heartbeats
 * from the outage time to fail, so that they do not count as a new outage. It also makes a flapping connection count as
 * only one outage.
 */
const STABLE_MS = 10_000;

interface OutageMonitor {
  /** The log for all components. During an outage, their warnings with an `error` field go to the debug level. */
  readonly log: Logger;
  /** Records a request's outcome: its error, or undefined on success. */
  observe(error: Error | undefined): void;
  stop(): void;
}

export function monitorOutages(log: Logger, clock: Clock, onRecovery: () => void): OutageMonitor {
  let outageStartedAt: number | undefined;
  let recoveryTimer: Timer | undefined;
  const cancelRecovery = (): void => {
    clock.clearTimeout(recoveryTimer);
    recoveryTimer = undefined;
  };
  const recover = (seconds: number): void => {
    outageStartedAt = undefined;
    recoveryTimer = undefined;
    log.warn({ outageSeconds: seconds }, "the API server is available again");
    onRecovery();
  };
  const onUnavailable = (error: Error): void => {
    cancelRecovery();
    if (outageStartedAt !== undefined) return;
    outageStartedAt = clock.now();
    log.warn(
      { error: error.message || (error as NodeJS.ErrnoException).code },
      "the API server is unavailable: pods keep running, and requests are retried",
    );
  };
  const onSuccess = (): void => {
    if (outageStartedAt === undefined) return;
    const seconds = Math.round((clock.now() - outageStartedAt) / 1000);
    recoveryTimer ??= clock.setTimeout(() => recover(seconds), STABLE_MS, "periodic");
  };

  return {
    log: demoteWarnings(log, (fields) => outageStartedAt !== undefined && "error" in fields),
    observe(error) {
      if (!error) onSuccess();
      else if (!isRejectedByServer(error)) onUnavailable(error);
    },
    stop: cancelRecovery,
  };
}
