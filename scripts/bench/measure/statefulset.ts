import type { BenchApi, BenchDocument } from "../api.js";
import { median, withCpu } from "../load.js";
import { headlessService, inNamespace, statefulSet } from "../objects.js";
import { MEMORY_RELEASE_MS, pause } from "../server.js";
import { type Figure, type Measurement, scaled } from "../types.js";

/**
 * Creates a service and a StatefulSet. Returns the milliseconds from the create response until readyReplicas is
 * `replicas`.
 */
export async function toReady(api: BenchApi, set: BenchDocument, namespace: string): Promise<number> {
  await api.requestOk("POST", `/api/v1/namespaces/${namespace}/services`, headlessService);
  const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
  // the watch is opened before the set is created, so that opening it is not measured
  const { metadata } = await api.json("GET", sets);
  const ready = api.until(
    sets,
    "web",
    metadata.resourceVersion,
    (object) => object.status?.readyReplicas === set.spec.replicas,
  );
  ready.catch(() => {});
  await pause(50);
  await api.requestOk("POST", sets, set);
  const from = performance.now();
  return (await ready) - from;
}

/** The corrected manifest with its claims, created repeatedly until it is ready. */
export const corrected: Measurement = {
  name: "corrected",
  run: (bench) =>
    bench.withSubject(async ({ api }) => {
      const times: number[] = [];
      for (let i = 0; i < bench.runs; i++)
        times.push(
          await inNamespace(api, "corrected", (ns) => toReady(api, statefulSet({ replicas: 3, claims: true }), ns)),
        );
      return [
        { name: "corrected manifest to readyReplicas 3", unit: "ms" as const, value: median(times), runs: times },
      ];
    }),
};

const sized = (name: string, title: string, full: number, policy: "OrderedReady" | "Parallel"): Measurement => ({
  name,
  run: (bench) =>
    bench.withSubject(async (subject) => {
      const { api, rss } = subject;
      const replicas = scaled(full, bench);
      return inNamespace(api, name, async (ns) => {
        const figures: Figure[] = [];
        const [value, cpuMs] = await withCpu(subject, () =>
          toReady(api, statefulSet({ replicas, policy, claims: false }), ns),
        );
        figures.push({
          name: `${title} to ready`,
          unit: "ms",
          value,
          cpuMs,
          ...(replicas === full ? {} : { note: `${replicas} replicas` }),
        });
        const memory = full >= 1000 ? await idleRss(rss, bench.scale) : undefined;
        if (memory) figures.push({ name: `memory with ${replicas} pods`, unit: "MB", value: memory / 1e6 });
        return figures;
      });
    }),
});

export const ordered = sized("ordered", "100 replicas OrderedReady", 100, "OrderedReady");
export const parallel = sized("parallel", "1,000 replicas Parallel", 1000, "Parallel");

/** The resident memory after a pause, in bytes; undefined if it cannot be read. */
export async function idleRss(rss: () => Promise<number | undefined>, scale: number): Promise<number | undefined> {
  if ((await rss()) === undefined) return undefined;
  await pause(MEMORY_RELEASE_MS * Math.min(1, scale));
  return rss();
}

/** The memory of a server that has just started. */
export const memory: Measurement = {
  name: "memory",
  run: (bench) =>
    bench.withSubject(async ({ rss }) => {
      const bytes = await idleRss(rss, bench.scale);
      return bytes === undefined ? [] : [{ name: "memory, idle", unit: "MB" as const, value: bytes / 1e6 }];
    }),
};
