import { onHangUp } from "./hang-up.js";

/**
 * Signals within this interval count as one. A terminal sends Ctrl-C to the entire process group, and a parent process
 * may forward it again.
 */
const DEBOUNCE_MS = 500;

/**
 * How the first process of an unprivileged `up` with real images passes SIGTERM on to the second. systemd signals both,
 * and on a busy machine the relayed signal can arrive too late to be recognised by its time.
 */
export const RELAYED_SIGTERM = "SIGPWR";

interface SignalOptions {
  readonly ignoreCtrlC?: boolean;
  /** Handles the second signal, so that only a third ends the process. It gets the exit code that the signal stands for. */
  readonly onSecond?: ((code: number) => void) | undefined;
}

/** Resolves on the first Ctrl-C, SIGTERM or SIGHUP. A second Ctrl-C or SIGTERM ends the process at once. */
export function untilSignal({ ignoreCtrlC = false, onSecond }: SignalOptions = {}): Promise<void> {
  let count = 0;
  let countedAt = Number.NEGATIVE_INFINITY;
  return new Promise((resolve) => {
    const onSignal = (code: number) => (): void => {
      if (performance.now() - countedAt <= DEBOUNCE_MS) return;
      countedAt = performance.now();
      count++;
      if (count === 1) resolve();
      else if (count === 2 && onSecond) onSecond(code);
      else process.exit(code);
    };
    const terminations = { direct: 0, relayed: 0 };
    const onTerminate = (way: keyof typeof terminations) => (): void => {
      const known = Math.max(terminations.direct, terminations.relayed);
      if (++terminations[way] > known) onSignal(143)();
    };
    // The exit codes are 128 plus the signal's number, as in a shell.
    process.on("SIGINT", ignoreCtrlC ? () => {} : onSignal(130));
    process.on("SIGTERM", onTerminate("direct")).on(RELAYED_SIGTERM, onTerminate("relayed"));
    onHangUp(resolve);
  });
}
