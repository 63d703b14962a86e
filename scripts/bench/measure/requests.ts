import { bytesOf } from "../api.js";
import { load, median, withCpu } from "../load.js";
import { configMap, inNamespace, pod } from "../objects.js";
import { type Bench, type Figure, type MeasuredServer, type Measurement, scaled } from "../types.js";

const PATCH = Buffer.from(JSON.stringify({ metadata: { labels: { patched: "yes" } } }));
const LISTS = 5;

/** The paths of the same steps for an API server and for the ceiling, which only stores bytes. */
interface Paths {
  readonly pods: string;
  readonly configMaps: string;
  /** The path of the list of pods. */
  readonly list: string;
}

/** create, get, list, patch, apply and delete, with `workers` requests in flight. */
export const requests: Measurement = {
  name: "requests",
  async run(bench) {
    const count = scaled(2000, bench);
    const figures = await bench.withSubject((subject) =>
      inNamespace(subject.api, "requests", async (ns) => {
        const base = `/api/v1/namespaces/${ns}`;
        return steps(
          subject,
          { pods: `${base}/pods`, configMaps: `${base}/configmaps`, list: `${base}/pods` },
          count,
          bench,
          true,
        );
      }),
    );
    const ceiling = await bench.ceiling?.();
    if (!ceiling) return figures;
    try {
      const ceilingFigures = await steps(
        ceiling,
        { pods: "/pods", configMaps: "/configmaps", list: "/pods/" },
        count,
        bench,
        false,
      );
      return figures.map((figure) => ({
        ...figure,
        ceiling: ceilingFigures.find((b) => b.name === figure.name)?.value ?? undefined,
      }));
    } finally {
      await ceiling.stop();
    }
  },
};

async function steps(
  subject: MeasuredServer,
  paths: Paths,
  count: number,
  { workers, scale }: Bench,
  isApiServer: boolean,
): Promise<Figure[]> {
  const { api } = subject;
  const rate = async (name: string, total: number, task: (index: number) => Promise<unknown>): Promise<void> => {
    const [{ rate: value, latency }, cpu] = await withCpu(subject, () => load(workers, total, task));
    figures.push({ name, unit: "/s", value, latency, cpuMs: cpu && cpu / total });
  };
  const names = Array.from({ length: count }, (_, i) => `bench-${i}`);
  const podPath = (i: number): string => `${paths.pods}/${names[i]}`;
  // the ceiling stores the same bytes that the API server returns
  let stored = bytesOf(pod(names[0]));
  const figures: Figure[] = [];
  const bodies = names.map((name) => bytesOf(pod(name)));
  const maps = names.map((name) => bytesOf(configMap(name)));
  if (isApiServer) stored = await api.requestOk("POST", `${paths.pods}?dryRun=All`, bodies[0]);
  else stored = Buffer.concat([stored, Buffer.alloc(Math.max(0, CEILING_POD_BYTES - stored.length), 0x20)]);
  const create = (i: number): Promise<Buffer> =>
    isApiServer ? api.requestOk("POST", paths.pods, bodies[i]) : api.requestOk("PUT", podPath(i), stored);
  const createMap = (i: number): Promise<Buffer> =>
    isApiServer
      ? api.requestOk("POST", paths.configMaps, maps[i])
      : api.requestOk("PUT", `${paths.configMaps}/${names[i]}`, maps[i]);
  await rate("create pods", count, create);
  await rate("create config maps", count, createMap);
  await rate("get pods", count * 2, (i) => api.requestOk("GET", podPath(i % count)));
  const lists: number[] = [];
  const [, cpu] = await withCpu(subject, async () => {
    for (let i = 0; i < LISTS; i++) {
      const from = performance.now();
      await api.requestOk("GET", paths.list);
      lists.push(performance.now() - from);
    }
  });
  figures.push({
    name: `list 2,000 pods${scale === 1 ? "" : ` (x ${scale})`}`,
    unit: "ms",
    value: median(lists),
    runs: lists,
    cpuMs: cpu && cpu / LISTS,
  });
  await rate("patch pods", count, (i) =>
    api.requestOk("PATCH", podPath(i), PATCH, "application/strategic-merge-patch+json"),
  );
  const apply = (i: number): Promise<Buffer> => {
    const path = `${paths.configMaps}/applied-${i}`;
    const body = bytesOf(configMap(`applied-${i}`));
    return api.requestOk("PATCH", `${path}?fieldManager=bench`, body, "application/apply-patch+yaml");
  };
  await rate("apply config maps", count, apply);
  await rate("delete pods", count, (i) => api.requestOk("DELETE", podPath(i)));
  return figures;
}

/** The approximate size of a pod with its defaults and managed fields. */
const CEILING_POD_BYTES = 2600;
