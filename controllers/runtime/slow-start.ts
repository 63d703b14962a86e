/** Runs many similar writes, with a concurrency that grows while they succeed. */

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
  let started = 0;
  let errors: unknown[] = [];
  while (started < count && errors.length === 0) {
    // A batch is one larger than all earlier batches together: 1, 2, 4 and so on.
    const length = Math.min(started + 1, MAX_BATCH, count - started);
    const outcomes = await Promise.allSettled(Array.from({ length }, () => run(started++)));
    errors = outcomes.filter((outcome) => outcome.status === "rejected").map(({ reason }) => reason);
  }
  return { successes: started - errors.length, errors };
}
