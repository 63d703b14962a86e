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
  let next = 0;
  for (let size = Math.min(1, count); size > 0; size = Math.min(2 * size, count - next, MAX_BATCH)) {
    const results = await Promise.allSettled(Array.from({ length: size }, (_, i) => run(next + i)));
    next += size;
    const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
    successes += size - errors.length;
    if (errors.length > 0) return { successes, errors };
  }
  return { successes, errors: [] };
}
