import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { median } from "../load.js";
import { memoryWithout } from "../memory.js";
import type { Measurement } from "../types.js";

const IMAGE = "docker.io/library/postgres:15";
const WAIT = { timeoutMs: 60_000 };
const IDLE_PODS = 5;

const pod = (name: string, container: object, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { containers: [{ name: "main", image: IMAGE, ...container }], ...spec },
});

async function time(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function runPod(cluster: Cluster, name: string): Promise<void> {
  await cluster.apply(pod(name, { args: ["true"] }, { restartPolicy: "Never" }));
  await cluster.wait(`pod/${name}`, ({ status }) => status?.phase === "Succeeded", WAIT);
}

/** This container has no network, which favours Podman. */
const runWithPodman = () =>
  promisify(execFile)("podman", ["run", "--rm", "--pull=never", "--network=none", "--ulimit=host", IMAGE, "true"]);

/** The readiness probe is the server's answer. */
async function timeFork(origin: Cluster): Promise<number> {
  const startedAt = performance.now();
  const fork = await origin.fork();
  await fork.wait("pod/db", "ready", WAIT);
  const elapsed = performance.now() - startedAt;
  await fork.stop();
  return elapsed;
}

async function measurePodMemory(cluster: Cluster): Promise<number> {
  const before = memoryWithout(/^(?:sleep|postgres)/);
  for (let i = 0; i < IDLE_PODS; i++) {
    await cluster.apply(pod(`idle-${i}`, { args: ["sleep", "999"] }));
    await cluster.wait(`pod/idle-${i}`, "ready", WAIT);
  }
  return (memoryWithout(/^(?:sleep|postgres)/) - before) / IDLE_PODS / 1e6;
}

/** It runs only if it is named, under scripts/real-images/isolate.sh. */
export const realImages: Measurement = {
  name: "real-images",
  isLong: true,
  async run(bench) {
    const name = "a pod with a real image runs to completion";
    if (!process.env.MOCKUBE_TEST_IMAGES)
      return [{ name, unit: "ms", value: null, note: "needs scripts/real-images/isolate.sh" }];

    const cluster = await startCluster({ realImages: ["postgres"] });
    try {
      const readinessProbe = { exec: { command: ["pg_isready", "-U", "postgres"] }, periodSeconds: 60 };
      const volumeMounts = [{ name: "data", mountPath: "/var/lib/postgresql/data" }];
      await cluster.apply(pod("db", { readinessProbe, volumeMounts }, { volumes: [{ name: "data", emptyDir: {} }] }));
      await cluster.wait("pod/db", "ready", WAIT);
      const [pods, podman, forks]: number[][] = [[], [], []];
      for (let round = 0; round < bench.runs; round++) {
        pods.push(await time(() => runPod(cluster, `once-${round}`)));
        podman.push(await time(runWithPodman));
        forks.push(await timeFork(cluster));
      }
      return [
        { name, unit: "ms", value: median(pods), runs: pods },
        { name: "podman run of the same image", unit: "ms", value: median(podman), runs: podman },
        { name: "a fork's real PostgreSQL answers", unit: "ms", value: median(forks), runs: forks },
        { name: "memory for each pod with a real image", unit: "MB", value: await measurePodMemory(cluster) },
      ];
    } finally {
      await cluster.stop();
    }
  },
};
