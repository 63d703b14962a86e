/** The maximum number of writes in a batch. Source: pkg/controller/statefulset MaxBatchSize. */
const MAX_BATCH = 500;

/**
 * Calls `run(0)`…`run(count-1)` in batches of 1, 2, 4 …, and stops after the first batch with errors, so that a common
 * cause such as a quota does not give `count` errors.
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
