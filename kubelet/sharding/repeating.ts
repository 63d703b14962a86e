import type { Clock, Logger, Timer } from "../../client/component/types.js";
import { describeError } from "../../host/user-error.js";

/** Periodic work whose runs never overlap. */
export interface RepeatingWork {
  /** Resolves after the first run. */
  readonly firstRun: Promise<void>;
  /** Stops repeating, and resolves when the current run has finished. */
  stop(): Promise<void>;
}

/** Runs `work` now, and `ms` after each run. A failure is logged with `failureMessage`. */
export function repeat(
  work: () => Promise<void>,
  ms: number,
  failureMessage: string,
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
): RepeatingWork {
  let timer: Timer;
  let isStopped = false;
  const run = (): Promise<void> =>
    work()
      .catch((error: unknown) => log.warn({ error: describeError(error) }, failureMessage))
      .then(() => {
        if (!isStopped) timer = clock.setTimeout(runAgain, ms, "periodic");
      });
  const firstRun = run();
  let latestRun = firstRun;
  const runAgain = (): void => {
    latestRun = run();
  };
  return {
    firstRun,
    async stop() {
      isStopped = true;
      clock.clearTimeout(timer);
      await latestRun;
    },
  };
}
