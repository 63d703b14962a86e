import type { BenchApi } from "../api.js";
import { load } from "../load.js";
import { deployment, inNamespace } from "../objects.js";
import { pause } from "../server.js";
import { type Measurement, scaled } from "../types.js";
import { settled } from "./statefulset.js";

/** The number of Deployments at a time. */
const TOGETHER = 100;
/** The number of Deployments before the measurement, after which V8 has compiled the code. */
const WARM = 500;
const LOOK_MS = 50;

/** Resolves when all objects of a collection meet the condition. */
export async function until(
  api: BenchApi,
  path: string,
  isSo: (
    items: readonly { status?: { readyReplicas?: number; updatedReplicas?: number; observedGeneration?: number } }[],
  ) => boolean,
): Promise<void> {
  while (!isSo((await api.json("GET", path)).items)) await pause(LOOK_MS);
}

/** Creates Deployments with one pod, waits until they are ready, and deletes them with all their dependents. */
async function comeAndGo(api: BenchApi, namespace: string, count: number, workers: number): Promise<void> {
  const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
  for (let left = count; left > 0; left -= TOGETHER) {
    const some = Math.min(TOGETHER, left);
    const name = (i: number): string => `app-${left}-${i}`;
    await load(workers, some, (i) => api.must("POST", deployments, deployment(name(i))));
    await until(api, deployments, (items) => items.every(({ status }) => status?.readyReplicas === 1));
    await load(workers, some, (i) => api.must("DELETE", `${deployments}/${name(i)}`));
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
        await comeAndGo(api, ns, scaled(WARM, bench), bench.workers);
        const before = await settled(rss, bench.scale);
        const count = scaled(13_000, bench);
        await comeAndGo(api, ns, count, bench.workers);
        const after = await settled(rss, bench.scale);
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
