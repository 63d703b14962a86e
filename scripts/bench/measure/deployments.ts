import type { BenchApi } from "../api.js";
import { load } from "../load.js";
import { deployment, inNamespace } from "../objects.js";
import { pause } from "../server.js";
import { type Measurement, scaled } from "../types.js";
import { idleRss } from "./statefulset.js";

/** The number of Deployments at a time. */
const BATCH_SIZE = 100;
/** The number of Deployments before the measurement, after which V8 has compiled the code. */
const WARMUP_COUNT = 500;
const POLL_INTERVAL_MS = 50;

/** Resolves when all objects of a collection meet the condition. */
async function until(
  api: BenchApi,
  path: string,
  predicate: (
    items: readonly { status?: { readyReplicas?: number; updatedReplicas?: number; observedGeneration?: number } }[],
  ) => boolean,
): Promise<void> {
  while (!predicate((await api.json("GET", path)).items)) await pause(POLL_INTERVAL_MS);
}

/** Creates Deployments with one pod, waits until they are ready, and deletes them with all their dependents. */
async function churn(api: BenchApi, namespace: string, count: number, workers: number): Promise<void> {
  const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
  for (let remaining = count; remaining > 0; remaining -= BATCH_SIZE) {
    const batchSize = Math.min(BATCH_SIZE, remaining);
    const name = (i: number): string => `app-${remaining}-${i}`;
    await load(workers, batchSize, (i) => api.requestOk("POST", deployments, deployment(name(i))));
    await until(api, deployments, (items) => items.every(({ status }) => status?.readyReplicas === 1));
    await load(workers, batchSize, (i) => api.requestOk("DELETE", `${deployments}/${name(i)}`));
    for (const path of [`/apis/apps/v1/namespaces/${namespace}/replicasets`, `/api/v1/namespaces/${namespace}/pods`])
      await until(api, path, (items) => items.length === 0);
  }
}

/** The memory that deleted objects leave behind. Their Events remain for an hour, as in any cluster. */
export const gone: Measurement = {
  name: "gone",
  run: (bench) =>
    bench.withSubject(async ({ api, rss }) =>
      inNamespace(api, "gone", async (ns) => {
        await churn(api, ns, scaled(WARMUP_COUNT, bench), bench.workers);
        const before = await idleRss(rss, bench.scale);
        const count = scaled(13_000, bench);
        await churn(api, ns, count, bench.workers);
        const after = await idleRss(rss, bench.scale);
        if (!before || !after) return [];
        return [
          {
            name: `memory after ${count} Deployments came and went`,
            unit: "%" as const,
            value: (after / before) * 100,
            note: `${Math.round(after / 1e6)} MB against ${Math.round(before / 1e6)} MB; their Events live for an hour`,
          },
        ];
      }),
    ),
};
