import { execFileSync } from "node:child_process";
import path from "node:path";
import { expect, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, type ImageMapping, startCluster } from "../../cluster/index.js";

export const SERVER = [process.execPath, path.join(import.meta.dirname, "server.mjs")];

export const probed = (port = 8080) => ({
  env: [{ name: "PORT", value: String(port) }],
  readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
});
export const script = (text: string) => ({ command: ["sh", "-ec", text] });
export const container = (fields: object = {}) => ({ name: "main", image: "example.com/app:1", ...fields });

export const pod = (name: string, fields: object = {}, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { containers: [container(fields)], ...spec },
});

export const workload = (kind: string, name: string, fields: object, spec: object = {}) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [container(fields)] } },
    ...spec,
  },
});

/** Counts the processes of this machine whose command line has the text. */
export const countProcesses = (text: string): number =>
  execFileSync("ps", ["-Awwo", "args="], { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(text)).length;

export const DATA_MOUNT = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
export const DATA_VOLUME = { volumes: [{ name: "data", emptyDir: {} }] };
export const ONCE = { restartPolicy: "Never" };

export async function start(mapping: Partial<ImageMapping> = {}, options: ClusterOptions = {}) {
  const notices: string[] = [];
  const cluster = await startCluster({
    environment: "kind",
    nodes: 1,
    run: [{ image: "app", command: SERVER, network: "pod", ...mapping }],
    onNotice: (notice) => notices.push(notice),
    ...options,
  });
  onTestFinished(() => cluster.stop());
  return { cluster, notices };
}

export async function startPod(cluster: Cluster, ...args: Parameters<typeof pod>): Promise<string> {
  await cluster.apply(pod(...args));
  return (await cluster.wait(`pod/${args[0]}`, "ready")).status?.podIP ?? "";
}

export const statusOf = async (cluster: Cluster, name: string) =>
  (await cluster.get(`pod/${name}`)).status?.containerStatuses?.[0];

export async function exitOf(cluster: Cluster, name: string) {
  const read = async () => {
    const status = await statusOf(cluster, name);
    return status?.state?.terminated ?? status?.lastState?.terminated;
  };
  await expect.poll(read).toBeDefined();
  return read();
}
