/**
 * Two signals within this time count as one: a terminal sends Ctrl-C to all its processes, and some of them pass it on.
 */
const DEBOUNCE_MS = 500;

/** Resolves on the first Ctrl-C or SIGTERM; a second one ends the process at once. */
export function untilSignal(): Promise<void> {
  let firstSignalAt: number | undefined;
  return new Promise((resolve) => {
    const onSignal = (code: number) => (): void => {
      firstSignalAt ??= performance.now();
      if (performance.now() - firstSignalAt > DEBOUNCE_MS) process.exit(code);
      resolve();
    };
    process.on("SIGINT", onSignal(130)).on("SIGTERM", onSignal(143));
  });
}
