import type { BenchApi } from "../api.js";
import { median, withCpu } from "../load.js";
import { inNamespace, serviceOf, statefulSet } from "../objects.js";
import { pause } from "../server.js";
import { type Bench, type Figure, type Measurement, scaled } from "../types.js";
import { idleRss } from "./statefulset.js";

const SETS = 50;
/** Replicas per StatefulSet. A small run has a single set with fewer. */
const REPLICAS = 100;
/** Enough nodes for all pods. */
const NODES = 6;

const replicasOf = (bench: Bench): number => Math.min(REPLICAS, scaled(SETS * REPLICAS, bench));

/** Creates StatefulSets with their services at once; resolves when all their pods are ready. */
async function createAndWait(
  api: BenchApi,
  namespace: string,
  { names, replicas }: { readonly names: readonly string[]; readonly replicas: number },
): Promise<void> {
  const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
  const { metadata } = await api.json("GET", sets);
  const all = names.map((name) =>
    api.until(sets, name, metadata.resourceVersion, (object) => object.status?.readyReplicas === replicas),
  );
  for (const wait of all) wait.catch(() => {});
  for (const name of names) {
    await api.requestOk("POST", `/api/v1/namespaces/${namespace}/services`, serviceOf(name));
    await api.requestOk("POST", sets, statefulSet({ name, replicas, policy: "Parallel", claims: false }));
  }
  await Promise.all(all);
}

const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `web-${i}`);

/** A cluster that gets many StatefulSets at once. */
export const many: Measurement = {
  name: "many",
  run: (bench) =>
    bench.withSubject(
      (subject) =>
        inNamespace(subject.api, "many", async (ns) => {
          const count = scaled(SETS, bench);
          const replicas = replicasOf(bench);
          const from = performance.now();
          const [, cpuMs] = await withCpu(subject, () =>
            createAndWait(subject.api, ns, { names: names(count), replicas }),
          );
          const title = `${count * replicas} pods over ${count} sets`;
          const figures: Figure[] = [{ name: `${title} to ready`, unit: "ms", value: performance.now() - from, cpuMs }];
          const memory = await idleRss(subject.rss, bench.scale);
          if (memory) figures.push({ name: `memory with ${title}`, unit: "MB", value: memory / 1e6 });
          return figures;
        }),
      NODES,
    ),
};

/** The number of StatefulSets before the measurement, because the first runs of any code take several times as long. */
const WARMUP_COUNT = 50;
/** The number of StatefulSets at the beginning, and at the end, that are compared. */
const SPAN = 5;

/** Resolves when there are no pods left. */
async function waitForNoPods(api: BenchApi): Promise<void> {
  while ((await api.json("GET", "/api/v1/pods?limit=1")).items.length > 0) await pause(50);
}

/** The cost of a pod while the cluster grows: the last StatefulSets compared with the first. */
export const growing: Measurement = {
  name: "growing",
  run: (bench) =>
    bench.withSubject(async (subject) => {
      const { api } = subject;
      const replicas = replicasOf(bench);
      await inNamespace(api, "warm", (ns) =>
        createAndWait(api, ns, { names: names(scaled(WARMUP_COUNT, bench)), replicas }),
      );
      await waitForNoPods(api);
      return inNamespace(api, "growing", async (ns) => {
        const count = scaled(SETS, bench);
        const costs: number[] = [];
        for (const name of names(count)) {
          const [, cpuMs] = await withCpu(subject, () => createAndWait(api, ns, { names: [name], replicas }));
          if (cpuMs !== undefined) costs.push(cpuMs / replicas);
        }
        if (costs.length === 0) return [];
        const span = Math.min(SPAN, Math.ceil(count / 2));
        const first = median(costs.slice(0, span));
        const last = median(costs.slice(-span));
        return [
          {
            name: `cost of a pod at ${count * replicas} pods, against that at ${span * replicas}`,
            unit: "%" as const,
            value: (last / first) * 100,
            note: `${last.toFixed(2)} against ${first.toFixed(2)} ms CPU each`,
          },
        ];
      });
    }, NODES),
};
