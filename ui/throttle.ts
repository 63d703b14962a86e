/**
 * Wraps an async function so that calls never overlap and are `pauseMs` apart. Of the calls made in the meantime, only
 * the last one runs.
 */
export function throttle<Args extends readonly unknown[]>(
  work: (...args: Args) => Promise<void>,
  pauseMs: number,
): (...args: Args) => void {
  let isBusy = false;
  let next: Args | undefined;
  const call = (...args: Args): void => {
    if (isBusy) {
      next = args;
      return;
    }
    isBusy = true;
    void work(...args).finally(() =>
      setTimeout(() => {
        isBusy = false;
        const waiting = next;
        next = undefined;
        if (waiting) call(...waiting);
      }, pauseMs),
    );
  };
  return call;
}
