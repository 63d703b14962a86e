/**
 * Wraps an async function so that calls never overlap and are `pauseMs` apart. Of the calls made in the meantime, only
 * the last one runs.
 */
export function throttle<Args extends readonly unknown[]>(
  work: (...args: Args) => Promise<void>,
  pauseMs: number,
): (...args: Args) => void {
  let isBusy = false;
  let pendingArgs: Args | undefined;
  const call = (...args: Args): void => {
    if (isBusy) {
      pendingArgs = args;
      return;
    }
    isBusy = true;
    void work(...args).finally(() =>
      setTimeout(() => {
        isBusy = false;
        const waiting = pendingArgs;
        pendingArgs = undefined;
        if (waiting) call(...waiting);
      }, pauseMs),
    );
  };
  return call;
}
