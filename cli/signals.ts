import { onHangUp } from "./hang-up.js";

/**
 * Signals within this interval count as one. A terminal sends Ctrl-C to the entire process group, and a parent process
 * may forward it again.
 */
const DEBOUNCE_MS = 500;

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
    // The exit codes are 128 plus the signal's number, as in a shell.
    process.on("SIGINT", ignoreCtrlC ? () => {} : onSignal(130)).on("SIGTERM", onSignal(143));
    onHangUp(resolve);
  });
}
