/** Runs tasks in FIFO order with bounded concurrency. */
export type Limiter = <T>(work: () => Promise<T>) => Promise<T>;

export function createLimiter(concurrency = 1): Limiter {
  const waiting: (() => void)[] = [];
  let free = concurrency;
  return async (work) => {
    if (free > 0) free--;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      // hand the slot to the longest-waiting task, so that a new one cannot overtake it
      const next = waiting.shift();
      if (next) next();
      else free++;
    }
  };
}
