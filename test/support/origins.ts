/** Apart from `fresh-cluster.ts`, so that `setup.ts` does not load the product for a test that needs no cluster. */
import type { Cluster } from "../../cluster/index.js";

/** The clusters that the current test file forks, by the JSON of their options. */
export const origins = new Map<string, Promise<Cluster>>();

export async function stopOrigins(): Promise<void> {
  const starts = await Promise.allSettled(origins.values());
  origins.clear();
  // A failed start has already failed its test.
  for (const start of starts) if (start.status === "fulfilled") await start.value.stop();
}
