import { rm } from "node:fs/promises";
import { BenchApi, type BenchDocument, byLine } from "../api.js";
import { latencyOf } from "../load.js";
import { deploymentOf, madeNamespace, serviceOf, statefulSet } from "../objects.js";
import { type BenchServer, cpuOf, pause, rssOf } from "../server.js";
import { type Bench, type Figure, type MeasuredServer, type Measurement, scaled } from "../types.js";
import { settled } from "./statefulset.js";

/**
 * Kubernetes is tested with 30 pods a node, up to 5,000 nodes and 150,000 pods:
 * https://kubernetes.io/docs/setup/best-practices/cluster-large/
 */
const SIZES = [1500, 15_000, 150_000];
const PODS_A_NODE = 30;
/**
 * The pods of a Deployment or StatefulSet, and the number of those in a namespace. One of them is a StatefulSet with
 * volumes.
 */
const REPLICAS = 30;
const OWNERS = 10;
/** The number of namespaces that are filled at a time. */
const TOGETHER = 5;
/** The pause between two reads while the cluster grows, and between two looks at its memory. */
const READ_MS = 1000;
const LOOK_MS = 1000;
/** What `kubectl get` asks for. */
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
/** How often the cluster is read when it has all its pods. */
const LOOKS = 50;
/** The share of a processor below which a server rests. */
const REST = 0.1;

/** A cluster that gets more and more pods. */
interface GrowingCluster extends MeasuredServer {
  /** Whether volumes are made for claims. */
  readonly hasVolumes: boolean;
}

/** Resolves when all objects of a collection, of which there are `count`, have as many ready pods as they want. */
async function allReady(api: BenchApi, collection: string, count: number): Promise<void> {
  const ready = new Set<string>();
  await new Promise<void>((resolve, reject) => {
    let stop = (): void => {};
    const take = ({ object }: BenchDocument): void => {
      if (object.status?.readyReplicas !== object.spec?.replicas) return;
      ready.add(object.metadata.name);
      if (ready.size < count) return;
      stop();
      resolve();
    };
    const path = `${collection}?watch=1`;
    api
      .stream(
        path,
        byLine((line) => take(JSON.parse(line))),
      )
      .then((end) => {
        stop = end;
      }, reject);
  });
}

/** Fills a namespace with this many pods, and waits until they are ready. */
async function fill({ api, hasVolumes }: GrowingCluster, namespace: string, pods: number): Promise<void> {
  await madeNamespace(api, namespace);
  const owners = Math.ceil(pods / REPLICAS);
  const [deployments, sets] = ["deployments", "statefulsets"].map(
    (resource) => `/apis/apps/v1/namespaces/${namespace}/${resource}`,
  );
  const ready = [allReady(api, sets, 1), ...(owners > 1 ? [allReady(api, deployments, owners - 1)] : [])];
  for (let i = 0; i < owners; i++) {
    const name = `app-${i}`;
    const replicas = Math.min(REPLICAS, pods - i * REPLICAS);
    await api.must("POST", `/api/v1/namespaces/${namespace}/services`, serviceOf(name));
    if (i === 0) await api.must("POST", sets, statefulSet({ name, replicas, policy: "Parallel", claims: hasVolumes }));
    else await api.must("POST", deployments, deploymentOf(name, replicas));
  }
  await Promise.all(ready);
}

/** Milliseconds for each request. */
interface Looks {
  readonly tables: number[];
  readonly lists: number[];
  readonly events: number[];
}

const figuresOf = (when: string, { tables, lists, events }: Looks): Figure[] =>
  Object.entries({
    "kubectl's table of 300 pods": tables,
    "the same pods as JSON": lists,
    "a change until its watch event": events,
  }).map(([what, times]) => ({
    name: `  ${when}, ${what}`,
    unit: "ms",
    value: latencyOf(times).p50,
    latency: latencyOf(times),
  }));

async function timed(times: number[], run: () => Promise<unknown>): Promise<void> {
  const from = performance.now();
  await run();
  times.push(performance.now() - from);
}

/** Reads a namespace, and changes an object with this name that is watched, again and again until `isOver`. */
async function look(
  api: BenchApi,
  namespace: string,
  name: string,
  isOver: (looks: number) => boolean,
  pauseMs: number,
): Promise<Looks> {
  const maps = `/api/v1/namespaces/${namespace}/configmaps`;
  const made = await api.json("POST", maps, { apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
  let seen = (): void => {};
  const stop = await api.stream(
    `${maps}?watch=1&resourceVersion=${made.metadata.resourceVersion}`,
    byLine(() => seen()),
  );
  const looks: Looks = { tables: [], lists: [], events: [] };
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  do {
    await timed(looks.tables, () => api.must("GET", `${pods}?limit=500`, undefined, TABLE));
    await timed(looks.lists, () => api.must("GET", pods));
    const event = new Promise<void>((resolve) => {
      seen = resolve;
    });
    const change = { data: { at: String(looks.events.length) } };
    await timed(looks.events, () =>
      Promise.all([event, api.must("PATCH", `${maps}/${name}`, change, "application/merge-patch+json")]),
    );
    await pause(pauseMs);
  } while (!isOver(looks.events.length));
  stop();
  return looks;
}

/** Resolves when the server has hardly anything left to do, or after this many looks. */
async function rest({ cpu }: Pick<MeasuredServer, "cpu">, looks = Number.POSITIVE_INFINITY): Promise<void> {
  for (let before = await cpu(), left = looks; left > 0; left--) {
    await pause(LOOK_MS);
    const after = await cpu();
    if (before === undefined || after === undefined || after - before < (REST * LOOK_MS) / 1000) return;
    before = after;
  }
}

async function grown(cluster: GrowingCluster, pods: number, scale: number): Promise<Figure[]> {
  const { api, cpu, rss } = cluster;
  const nodes = await api.json("GET", "/api/v1/nodes");
  let isOver = false;
  let most = 0;
  const sampling = (async () => {
    for (; !isOver; await pause(LOOK_MS)) most = Math.max(most, (await rss()) ?? 0);
  })();
  try {
    const perNamespace = OWNERS * REPLICAS;
    const count = Math.ceil(pods / perNamespace);
    const before = await cpu();
    const from = performance.now();
    await fill(cluster, "scale-0", Math.min(pods, perNamespace));
    const looking = look(api, "scale-0", "meanwhile", () => isOver, READ_MS);
    let next = 1;
    await Promise.all(
      Array.from({ length: TOGETHER }, async () => {
        for (let i = next++; i < count; i = next++) {
          await fill(cluster, `scale-${i}`, Math.min(pods - i * perNamespace, perNamespace));
        }
      }),
    );
    const ms = performance.now() - from;
    const after = await cpu();
    isOver = true;
    const meanwhile = await looking;
    await sampling;
    const cpuMs = before === undefined || after === undefined ? undefined : ((after - before) * 1000) / pods;
    // a real control plane never rests: it renews the Leases of its nodes
    await rest(cluster, 10);
    const later = await look(api, "scale-0", "afterwards", (looks) => looks === LOOKS, 0);
    const rested = await settled(rss, scale);
    return [
      {
        name: `${pods} pods on ${nodes.items.length} nodes, started a second`,
        unit: "/s",
        value: (pods / ms) * 1000,
        cpuMs,
        note: `in ${Math.round(ms / 1000)} s`,
      },
      ...figuresOf("meanwhile", meanwhile),
      ...figuresOf("afterwards", later),
      { name: "  memory at most", unit: "MB", value: most / 1e6 },
      ...(rested ? [{ name: "  memory afterwards", unit: "MB" as const, value: rested / 1e6 }] : []),
    ];
  } finally {
    isOver = true;
  }
}

const looksAt = ({ pid }: BenchServer): Pick<MeasuredServer, "cpu" | "rss"> => ({
  cpu: () => cpuOf(pid),
  rss: () => rssOf(pid),
});

const spentOf = (seconds: number | undefined): Pick<Figure, "cpuMs"> =>
  seconds === undefined ? {} : { cpuMs: seconds * 1000 };

/** Resolves when controllers, scheduler and kubelets have brought up a new pod. */
async function scheduled({ access }: BenchServer): Promise<void> {
  const api = new BenchApi(access);
  const deployments = "/apis/apps/v1/namespaces/default/deployments";
  await Promise.all([allReady(api, deployments, 1), api.must("POST", deployments, deploymentOf("new", 1))]).finally(
    () => api.close(),
  );
}

async function measured({ start, scale, withSubject }: Bench, pods: number): Promise<Figure[]> {
  // without volumes, because not every cluster makes them for claims
  if (!start) return withSubject((subject) => grown({ ...subject, hasVolumes: false }, pods, scale));
  const nodes = Math.ceil(pods / PODS_A_NODE);
  const first = await start(nodes, "keep");
  try {
    const api = new BenchApi(first.access);
    const figures = await rest(looksAt(first))
      .then(() => grown({ api, ...looksAt(first), hasVolumes: true }, pods, scale))
      .finally(() => {
        api.close();
        return first.stop();
      });
    const second = await start(nodes, first.state).catch((error: Error) => error);
    if (second instanceof Error)
      return [
        ...figures,
        { name: "  started again, to the first answer", unit: "ms", value: null, note: second.message },
      ];
    try {
      const from = performance.now();
      const spent = await cpuOf(second.pid);
      figures.push({
        name: "  started again, to the first answer",
        unit: "ms",
        value: second.startMs,
        ...spentOf(spent),
      });
      await scheduled(second);
      figures.push({
        name: "  started again, until a new pod runs",
        unit: "ms",
        value: second.startMs + performance.now() - from,
      });
      await rest(looksAt(second));
      figures.push({
        name: "  started again, until it rests",
        unit: "ms",
        value: second.startMs + performance.now() - from,
        ...spentOf(await cpuOf(second.pid)),
      });
      figures.push({ name: "  started again, memory", unit: "MB", value: ((await rssOf(second.pid)) ?? 0) / 1e6 });
    } finally {
      await second.stop();
    }
    return figures;
  } finally {
    await rm(first.state, { recursive: true, force: true });
  }
}

/**
 * Clusters of several sizes, up to the largest that Kubernetes supports: what a pod costs in each, and how quick the
 * API stays meanwhile.
 */
export const scales: Measurement = {
  name: "scale",
  isLong: true,
  async run(bench) {
    const figures: Figure[] = [];
    for (const pods of bench.pods ?? SIZES.map((size) => scaled(size, bench)))
      figures.push(...(await measured(bench, pods)));
    return figures;
  },
};
