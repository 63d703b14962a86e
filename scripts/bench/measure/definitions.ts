import type { BenchApi, BenchDocument } from "../api.js";
import { bytesOf } from "../api.js";
import { customObject, definitions, resourceOf, sameAsConfigMap } from "../definitions.js";
import { load, withCpu } from "../load.js";
import { inNamespace } from "../objects.js";
import { pause } from "../server.js";
import { type Bench, type Figure, type MeasuredServer, type Measurement, scaled } from "../types.js";
import { idleRss } from "./statefulset.js";

const DEFINITIONS = 300;
const OBJECTS = 5000;
/**
 * Custom objects and config maps are measured alternately, because code that V8 compiles for one kind also helps the
 * other.
 */
const ROUNDS = 10;

const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

/** Creates definitions; resolves when the server serves all of them. */
async function serve({ api }: MeasuredServer, crds: readonly BenchDocument[], workers: number): Promise<void> {
  const bodies = crds.map(bytesOf);
  await load(workers, crds.length, (i) => api.requestOk("POST", CRDS, bodies[i]));
  for (const definition of crds) while ((await api.request("GET", resourceOf(definition))).code !== 200) await pause(5);
}

/** Removes the definitions, because the measured server may belong to the user. */
const remove = ({ api }: MeasuredServer, crds: readonly BenchDocument[], workers: number): Promise<unknown> =>
  load(workers, crds.length, (i) => api.request("DELETE", `${CRDS}/${crds[i].metadata.name}`));

/**
 * The requests of `api-resources` in clients without aggregated discovery: the groups, and the resources of each
 * version.
 */
async function discover(api: BenchApi, workers: number): Promise<void> {
  const { groups } = await api.json("GET", "/apis");
  const versions: string[] = groups.flatMap((group: BenchDocument) =>
    group.versions.map(({ groupVersion }: BenchDocument) => `/apis/${groupVersion}`),
  );
  await load(workers, versions.length, (i) => api.requestOk("GET", versions[i]));
}

const timed = async (work: () => Promise<unknown>): Promise<number> => {
  const from = performance.now();
  await work();
  return performance.now() - from;
};

/** Many definitions: the time until they are served, their memory, and the time of discovery. */
export const manyDefinitions: Measurement = {
  name: "definitions",
  run: (bench) =>
    bench.withSubject(async (subject) => {
      const { api, rss } = subject;
      const crds = definitions(0, scaled(DEFINITIONS, bench));
      const before = await idleRss(rss, bench.scale);
      const [value, cpuMs] = await withCpu(subject, () => timed(() => serve(subject, crds, bench.workers)));
      const figures: Figure[] = [{ name: `${crds.length} definitions to served`, unit: "ms", value, cpuMs }];
      figures.push({
        name: "discovery of all resources",
        unit: "ms",
        value: await timed(() => discover(api, bench.workers)),
      });
      const after = await idleRss(rss, bench.scale);
      if (before && after)
        figures.push({
          name: `memory with ${crds.length} definitions`,
          unit: "MB",
          value: after / 1e6,
          note: `${Math.round((after - before) / 1e6)} MB more`,
        });
      await remove(subject, crds, bench.workers);
      return figures;
    }),
};

/** Custom objects compared with config maps of the same content. */
export const customObjects: Measurement = {
  name: "custom",
  run: (bench) =>
    bench.withSubject((subject) =>
      inNamespace(subject.api, "custom", async (namespace) => {
        // a new definition, because those above may still be in deletion
        const [definition] = definitions(DEFINITIONS, 1);
        await serve(subject, [definition], 1);
        const maps = `/api/v1/namespaces/${namespace}/configmaps`;
        const custom = {
          name: "create custom objects",
          path: resourceOf(definition, namespace),
          make: (name: string) => customObject(definition, name),
        };
        const figures = await measureInterleaved(subject, bench, [
          custom,
          { name: "create config maps of that size", path: maps, make: sameAsConfigMap },
        ]);
        await remove(subject, [definition], 1);
        return figures;
      }),
    ),
};

interface BenchKind {
  readonly name: string;
  readonly path: string;
  make(name: string): BenchDocument;
}

async function measureInterleaved(
  subject: MeasuredServer,
  bench: Bench,
  kinds: readonly BenchKind[],
): Promise<Figure[]> {
  const count = Math.ceil(scaled(OBJECTS, bench) / ROUNDS);
  const sums = kinds.map(() => ({ ms: 0, cpuMs: 0 }));
  for (let round = 0; round < ROUNDS; round++)
    for (const [i, { path, make }] of kinds.entries()) {
      const bodies = Array.from({ length: count }, (_, index) => bytesOf(make(`object-${round}-${index}`)));
      const [ms, cpuMs = 0] = await withCpu(subject, () =>
        timed(() => load(bench.workers, count, (index) => subject.api.requestOk("POST", path, bodies[index]))),
      );
      const sum = sums[i] as { ms: number; cpuMs: number };
      sum.ms += ms;
      sum.cpuMs += cpuMs;
    }
  const total = count * ROUNDS;
  return kinds.map(({ name }, i) => ({
    name,
    unit: "/s",
    value: (total / (sums[i]?.ms ?? 0)) * 1000,
    cpuMs: (sums[i]?.cpuMs ?? 0) / total || undefined,
  }));
}
