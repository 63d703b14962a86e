import { setTimeout as sleep } from "node:timers/promises";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { median } from "../load.js";
import type { Measurement } from "../types.js";

const WAIT = { timeoutMs: 300_000 };
const POD_COUNT = 50;
const LOADS = {
  "1 client": "-c 1 -n 20000",
  "20 clients": "-c 20 -n 50000",
  "a connection for each request": "-c 1 -n 4000 -k 0",
};

const pod = (name: string, container: object) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { terminationGracePeriodSeconds: 0, containers: [{ name: "main", image: "redis:7", ...container }] },
});
const policy = (name: string, spec: object) => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name },
  spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"], ...spec },
});

async function startPods(cluster: Cluster, pods: readonly ReturnType<typeof pod>[]): Promise<void> {
  await cluster.apply(pods);
  for (const { metadata } of pods) await cluster.wait(`pod/${metadata.name}`, "ready", WAIT);
}

async function measureRate(cluster: Cluster, from: string, host: string, load: string): Promise<number> {
  const { stdout } = await cluster.exec(`pod/${from}`, `redis-benchmark -h ${host} -t get --csv ${load}`.split(" "));
  return Number(/"GET","([\d.]+)"/.exec(stdout)?.[1]);
}

/** The time from applying a policy until a client, which pings every 5 ms, has its first reply and has printed the time. */
async function timeChange(cluster: Cluster, server: string): Promise<number> {
  const script = `ping -i 0.005 ${server} | { grep -q 'bytes from'; adjtimex; }`;
  const reply = cluster.exec("pod/idle-0", ["sh", "-c", script]);
  await sleep(1500);
  const startedAt = Date.now();
  const peers = [{ podSelector: {} }];
  await cluster.apply(policy("allow", { ingress: [{ from: peers }], egress: [{ to: peers }] }));
  const [, seconds, microseconds] = /tv_sec: +(\d+)\s+time.tv_usec: +(\d+)/.exec((await reply).stdout) ?? [];
  await cluster.delete("networkpolicy/allow");
  return Number(seconds) * 1000 + Number(microseconds) / 1000 - startedAt;
}

async function compareRates(cluster: Cluster, rounds: number) {
  const service = { selector: { app: "redis" }, clusterIP: "10.96.5.1", ports: [{ port: 6379 }] };
  await cluster.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "redis" }, spec: service });
  await startPods(cluster, [
    pod("redis", { args: ["redis-server", "--protected-mode", "no"], readinessProbe: { tcpSocket: { port: 6379 } } }),
    pod("client", { args: ["sleep", "9999"] }),
  ]);
  const results = [];
  for (const [title, load] of Object.entries(LOADS)) {
    const [local, routed]: number[][] = [[], []];
    for (let round = 0; round < rounds; round++) {
      local.push(await measureRate(cluster, "redis", "127.0.0.1", load));
      routed.push(await measureRate(cluster, "client", service.clusterIP, load));
    }
    results.push(
      { name: `Redis over localhost, ${title}`, runs: local },
      { name: `Redis through a Service, ${title}`, runs: routed },
    );
  }
  return results.map((result) => ({ ...result, unit: "/s" as const, value: median(result.runs) }));
}

/** It runs only if it is named, under scripts/real-images/isolate.sh. */
export const realNetwork: Measurement = {
  name: "real-network",
  isLong: true,
  async run(bench) {
    const name = `a NetworkPolicy takes effect among ${POD_COUNT} real pods`;
    if (!process.env.MOCKUBE_TEST_IMAGES)
      return [{ name, unit: "ms", value: null, note: "needs scripts/real-images/isolate.sh" }];

    const cluster = await startCluster({ environment: "kind", realImages: ["redis", "small"] });
    try {
      const rates = await compareRates(cluster, bench.runs);
      const idle = { image: "small:1", args: ["sleep", "9999"], securityContext: { runAsUser: 0 } };
      await cluster.apply(policy("deny", {}));
      await startPods(
        cluster,
        Array.from({ length: POD_COUNT - 2 }, (_, index) => pod(`idle-${index}`, idle)),
      );
      const server = (await cluster.get("pod/redis")).status?.podIP ?? "";
      const changes: number[] = [];
      for (let round = 0; round < bench.runs; round++) {
        // The previous round's policy must be gone.
        await sleep(1000);
        changes.push(await timeChange(cluster, server));
      }
      return [...rates, { name, unit: "ms", value: median(changes), runs: changes }];
    } finally {
      await cluster.stop();
    }
  },
};
