/** Runs `work` on each item with at most `limit` calls in flight. Starts no new items after an error. */
export async function forEachConcurrently<T>(
  items: readonly T[],
  work: (item: T) => Promise<void>,
  limit = 50,
): Promise<void> {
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
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
}
