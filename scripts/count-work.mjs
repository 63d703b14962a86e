// @ts-check
/**
 * Counts the store's writes and mockube's function calls in three scenarios, and prints them as JSON:
 * `node scripts/count-work.mjs [DIST]`. `test/cost` compares them with the recorded values.
 *
 * The clusters have a seed and a manual clock, so the speed of the machine does not decide what they do.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { Session } from "node:inspector/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";

/** @typedef {import("../cluster/index.js").Cluster} Cluster */

const dist = path.resolve(process.argv[2] ?? path.join(import.meta.dirname, "../dist"));
const REPLICAS = 20;
const REPEATS = 3;

// V8 does not count the calls of functions that come from the code cache, or that it compiled before this.
process.env.MOCKUBE_CODE_CACHE = "off";
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });
/** @type {typeof import("../cluster/index.js")} */
const { manualClock, startCluster } = await import(pathToFileURL(path.join(dist, "cluster/index.js")).href);

/** Returns the number of calls in the bundle since the last time. */
async function takeCalls() {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const functions = result.filter(({ url }) => url.includes("mockube.cjs")).flatMap((script) => script.functions);
  return functions.reduce((sum, { ranges }) => sum + ranges[0].count, 0);
}

/** @param {Cluster} cluster */
async function readRevision(cluster) {
  const list = await cluster.client.resource({ group: "", version: "v1", resource: "namespaces" }).list("");
  return Number(list.resourceVersion);
}

/**
 * Returns the counts for each of the `units` of one round. A first round is left out, because it loads code.
 * @param {(round: number) => Promise<number>} runRound Returns the number of writes.
 */
async function count(runRound, { rounds = REPEATS, units = 1 } = {}) {
  await runRound(0);
  await takeCalls();
  let writes = 0;
  for (let round = 1; round <= rounds; round++) writes += await runRound(round);
  const calls = await takeCalls();
  return { writes: Number((writes / rounds / units).toFixed(2)), calls: Math.round(calls / rounds / units) };
}

/** @param {string} name */
const service = (name) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { clusterIP: "None", selector: { app: name }, ports: [{ name: "web", port: 80 }] },
});

/** @param {string} kind @param {string} name @param {object} spec @param {object} [container] */
function workload(kind, name, spec, container) {
  const labels = { app: name };
  const containers = [{ name: "nginx", image: "nginx:1.27", ports: [{ containerPort: 80 }], ...container }];
  const template = { metadata: { labels }, spec: { containers } };
  const selector = { matchLabels: labels };
  return { apiVersion: "apps/v1", kind, metadata: { name }, spec: { selector, template, ...spec } };
}

/**
 * Applies the objects, waits for their workloads, and returns the number of writes.
 * @param {Cluster} cluster @param {{ kind: string, metadata: { name: string } }[]} objects
 */
async function rollOut(cluster, objects) {
  const before = await readRevision(cluster);
  await cluster.apply(objects);
  for (const { kind, metadata } of objects)
    if (kind !== "Service") await cluster.wait(`${kind}/${metadata.name}`, "ready", { timeoutMs: 120_000 });
  // Work that is only postponed, such as Events, must count.
  await cluster.settle();
  return (await readRevision(cluster)) - before;
}

/** @param {import("../cluster/index.js").ClusterOptions} [options] */
const start = (options) => startCluster({ seed: 1, clock: manualClock(Date.UTC(2026, 0, 1)), ...options });

async function countRollout() {
  const state = await mkdtemp(path.join(tmpdir(), "mockube-count-"));
  const cluster = await start({ state });
  /** @param {number} round */
  const runRound = (round) => {
    const [web, db] = [`web-${round}`, `db-${round}`];
    return rollOut(cluster, [
      service(web),
      service(db),
      workload("Deployment", web, { replicas: 2 * REPLICAS }),
      workload("StatefulSet", db, { replicas: REPLICAS, serviceName: db, podManagementPolicy: "Parallel" }),
    ]);
  };
  try {
    return await count(runRound, { rounds: 1, units: 3 * REPLICAS });
  } finally {
    await cluster.stop();
    await rm(state, { recursive: true, force: true });
  }
}

/** @param {Cluster} origin @param {(fork: Cluster) => Promise<number>} use Returns the number of writes. */
const countInForks = (origin, use) =>
  count(async () => {
    const fork = await origin.fork();
    return use(fork).finally(() => fork.stop());
  });

const claim = { accessModes: ["ReadWriteOnce"], storageClassName: "gp2", resources: { requests: { storage: "1Gi" } } };
const statefulSet = workload(
  "StatefulSet",
  "web",
  { replicas: 3, serviceName: "web", volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }] },
  { volumeMounts: [{ name: "data", mountPath: "/usr/share/nginx/html" }] },
);

const rollout = await countRollout();
const origin = await start();
try {
  await rollOut(origin, [service("web")]);
  const revision = await readRevision(origin);
  const counts = {
    "a pod of a rollout": rollout,
    "a test with a StatefulSet and its claims": await countInForks(origin, (fork) => rollOut(fork, [statefulSet])),
    "an untouched fork": await countInForks(origin, async (fork) => (await readRevision(fork)) - revision),
  };
  console.log(JSON.stringify(counts, undefined, 2));
} finally {
  await origin.stop();
}
