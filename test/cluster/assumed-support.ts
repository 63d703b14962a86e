import { onTestFinished } from "vitest";
import type { Pod } from "../../client/api.js";
import { assumptionReportOf } from "../../cluster/evidence/assumption-report.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { serviceFor } from "./parity/scenario.js";

export const CURL = "curlimages/curl:8.10.1";
export const SHOP = "example.com/shop:2";
export const ANSWERED = "a placeholder answered its request to port 80";
export const SKIPPED = "it needs the result of shop, which is not simulated";

export type Command = string | string[] | undefined;

export const container = (image: string, command: Command, name = "c") => ({
  name,
  image,
  command: typeof command === "string" ? ["sh", "-c", command] : command,
});

/** Starts a cluster in which the Service `stock` leads to a placeholder. */
export async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({ clock: "manual", nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  const spec = { containers: [{ name: "app", image: "example.com/stock:1" }] };
  const metadata = { name: "stock", labels: { app: "stock" } };
  await cluster.apply([serviceFor("stock", 80), { apiVersion: "v1", kind: "Pod", metadata, spec }]);
  await cluster.wait("pod/stock", "ready");
  await cluster.settle();
  // Takes the line about this placeholder.
  takeReport(cluster);
  return cluster;
}

/** Runs the Job `verify`, and returns the phase of its pod. */
export async function runJob(cluster: Cluster, podSpec: object, namespace = "default"): Promise<string | undefined> {
  const spec = { backoffLimit: 0, template: { spec: { restartPolicy: "Never", ...podSpec } } };
  await cluster.apply({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "verify", namespace }, spec });
  await cluster.time.advance(30_000);
  const [pod] = (await cluster.list("pods", { namespace, labels: { "job-name": "verify" } })) as Pod[];
  return pod.status?.phase;
}

export const takeReport = (cluster: Cluster): string | undefined => assumptionReportOf(cluster)?.takeNew("cli");
