import { startCluster } from "../../../cluster/index.js";
import { median } from "../load.js";
import { memoryWithout } from "../memory.js";
import type { Measurement } from "../types.js";

const REPLICAS = 3;
const IMAGE = "example.com/shop";
/** The title tells the application's processes from mockube's, which are Node too. */
const COMMAND = [process.execPath, "--title=shop", "-e", "http.createServer((_, res) => res.end()).listen(8080)"];

const labels = { app: "shop" };
const readinessProbe = { httpGet: { port: 8080 }, periodSeconds: 1 };
const DEPLOYMENT = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "shop" },
  spec: {
    replicas: REPLICAS,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "shop", image: IMAGE, readinessProbe }] } },
  },
};

/** Starts an application with a process for each replica. It runs only if it is named, because it needs Linux. */
export const localPrograms: Measurement = {
  name: "local-programs",
  isLong: true,
  async run(bench) {
    const name = "three replicas of a local program are ready";
    if (process.platform !== "linux") return [{ name, unit: "ms", value: null, note: "needs Linux" }];

    const times: number[] = [];
    const overheads: number[] = [];
    for (let round = 0; round < bench.runs; round++) {
      const cluster = await startCluster({ run: [{ image: IMAGE, command: COMMAND, network: "pod" }] });
      try {
        const memoryBefore = memoryWithout(/^shop/);
        const startedAt = performance.now();
        await cluster.apply(DEPLOYMENT);
        await cluster.wait("deployment/shop", "ready", { timeoutMs: 60_000 });
        times.push(performance.now() - startedAt);
        overheads.push((memoryWithout(/^shop/) - memoryBefore) / REPLICAS / 1e6);
      } finally {
        await cluster.stop();
      }
    }
    return [
      { name, unit: "ms", value: median(times), runs: times },
      { name: "mockube's memory for each local replica", unit: "MB", value: median(overheads), runs: overheads },
    ];
  },
};
