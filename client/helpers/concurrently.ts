/** The maximum number of writes in flight. */
const CONCURRENCY = 50;

/** Runs `work` on each item with bounded concurrency. Starts no new items after an error. */
export async function forEachConcurrently<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  let next = 0;
  const skipRemainingAndRethrow = (error: unknown): never => {
    next = items.length;
    throw error;
  };
  const worker = async (): Promise<void> => {
    while (next < items.length) {
      const item = items[next++];
      await work(item).catch(skipRemainingAndRethrow);
    }
  };
  await Promise.all(Array.from({ length: Math.min(CONCURRENCY, items.length) }, worker));
}
