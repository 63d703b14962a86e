/**
 * Two signals within this time count as one: a terminal sends Ctrl-C to all its processes, and some of them pass it on.
 */
const ONE_MS = 500;

/** Resolves on the first Ctrl-C or SIGTERM; a second one ends the process at once. */
export function untilSignal(): Promise<void> {
  let first: number | undefined;
  return new Promise((resolve) => {
    const hear = (code: number) => (): void => {
      first ??= performance.now();
      if (performance.now() - first > ONE_MS) process.exit(code);
      resolve();
    };
    process.on("SIGINT", hear(130)).on("SIGTERM", hear(143));
  });
}
