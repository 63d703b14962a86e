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

/** Resolves when the terminal is closed. Both the kernel and the shell may send this signal, so a second one means nothing. */
export const untilHangUp = (): Promise<void> => new Promise((resolve) => process.on("SIGHUP", () => resolve()));

/** Resolves on the first Ctrl-C or SIGTERM; a second one ends the process at once. */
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
  });
}
