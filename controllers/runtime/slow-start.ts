/** The maximum number of writes in a batch. Source: pkg/controller/statefulset MaxBatchSize. */
const MAX_BATCH = 500;

/**
 * Calls `run` for each index below `count`, in batches that double in size. Stops after the first batch with errors, so
 * that one cause, such as a full quota, does not produce `count` errors.
 */
export async function slowStartBatch(
  count: number,
  run: (index: number) => Promise<void>,
): Promise<{ successes: number; errors: unknown[] }> {
  let successes = 0;
  let startedCount = 0;
  let batchSize = Math.min(1, count);
  while (batchSize > 0) {
    const results = await Promise.allSettled(Array.from({ length: batchSize }, (_, i) => run(startedCount + i)));
    startedCount += batchSize;
    const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
    successes += batchSize - errors.length;
    if (errors.length > 0) return { successes, errors };
    batchSize = Math.min(2 * batchSize, count - startedCount, MAX_BATCH);
  }
  return { successes, errors: [] };
}
