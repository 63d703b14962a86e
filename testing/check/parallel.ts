import { availableParallelism } from "node:os";
import { forEachConcurrently } from "../../api/machinery/concurrently.js";

/** The clusters of rehearsals share one thread, so more at a time would only take memory. */
const MAX_TASKS = 8;

/** Works on as many items at a time as the machine has cores. After an error, it waits for those that have begun. */
export async function mapInParallel<T, R>(items: readonly T[], action: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const errors: unknown[] = [];
  async function work([i, item]: [number, T]): Promise<void> {
    if (errors.length > 0) return;
    try {
      results[i] = await action(item);
    } catch (error) {
      errors.push(error);
    }
  }
  await forEachConcurrently([...items.entries()], work, Math.min(availableParallelism(), MAX_TASKS));
  if (errors.length > 0) throw errors[0];
  return results;
}
