import { execFile } from "node:child_process";
import https from "node:https";
import { promisify } from "node:util";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { median } from "../load.js";
import { statefulSet } from "../objects.js";
import { type Measurement, scaled } from "../types.js";

const CONFIG_MAPS = { group: "", version: "v1", resource: "configmaps" };
const SETS = { group: "apps", version: "v1", resource: "statefulsets" };

/** Sends one request on a new connection. */
const firstRequest = ({ url, ca, token }: Cluster): Promise<void> =>
  new Promise((resolve, reject) => {
    const agent = new https.Agent();
    https
      .get(`${url}/api/v1/namespaces`, { agent, ca, headers: { authorization: `Bearer ${token}` } }, (response) =>
        response.resume().on("end", resolve),
      )
      .on("error", reject);
  });

const LIBRARY = new URL("../cluster/index.js", import.meta.url).href;

/** The memory of forks that were written to, in megabytes: for each fork, and for a process with only these. */
async function keepAlive(objects: number, forks: number): Promise<{ readonly each: number; readonly all: number }> {
  const code = `
    import { startCluster } from ${JSON.stringify(LIBRARY)};
    const make = (cluster, name) => cluster.client.resource(${JSON.stringify(CONFIG_MAPS)}).create("default", { metadata: { name }, data: { text: "x".repeat(500) } });
    const inUse = () => { gc(); return process.memoryUsage().heapUsed; };
    const origin = await startCluster();
    for (let i = 0; i < ${objects}; i++) await make(origin, "map-" + i);
    const before = inUse();
    const forks = [];
    for (let i = 0; i < ${forks}; i++) {
      forks.push(await origin.fork());
      await make(forks[i], "own");
      await forks[i].settle();
    }
    const each = (inUse() - before) / ${forks};
    console.log(JSON.stringify({ each: each / 1e6, all: process.memoryUsage().rss / 1e6, alive: forks.length }));
    process.exit();`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    "--expose-gc",
    "--input-type=module",
    "--eval",
    code,
  ]);
  return JSON.parse(stdout);
}

/** Forks of a cluster in this process, which tests use as their own clusters. */
export const forks: Measurement = {
  name: "forks",
  async run(bench) {
    if (!bench.coldStart) return [];
    const origin = await startCluster();
    try {
      const maps = origin.client.resource(CONFIG_MAPS);
      const objects = Array.from({ length: scaled(500, bench) }, (_, i) => ({
        metadata: { name: `map-${i}` },
        data: { text: "x".repeat(500) },
      }));
      await Promise.all(objects.map((object) => maps.create("default", object)));
      const timed = async (use: (fork: Cluster) => Promise<unknown>): Promise<number> => {
        const from = performance.now();
        const fork = await origin.fork();
        await use(fork);
        const durationMs = performance.now() - from;
        await fork.stop();
        return durationMs;
      };
      const medianOf = async (name: string, times: number, use: (fork: Cluster) => Promise<unknown>) => {
        const runs: number[] = [];
        for (let i = 0; i < times; i++) runs.push(await timed(use));
        return { name, unit: "ms" as const, value: median(runs) };
      };
      const count = scaled(100, bench);
      const alive = await keepAlive(objects.length, count);
      return [
        await medianOf("fork to the first read in the process", count, (fork) =>
          fork.client.resource(CONFIG_MAPS).get("default", "map-0"),
        ),
        await medianOf("fork to the first answer over HTTPS", count, firstRequest),
        await medianOf("fork to 3 ready replicas of a StatefulSet", count, async (fork) => {
          await fork.client.resource(SETS).create("default", statefulSet({ replicas: 3, claims: false }));
          await fork.settle();
        }),
        { name: `memory of one of ${count} forks whose controllers run`, unit: "MB", value: alive.each },
        { name: "memory of their whole process", unit: "MB", value: alive.all },
      ];
    } finally {
      await origin.stop();
    }
  },
};
