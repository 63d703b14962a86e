import { execFileSync } from "node:child_process";
import { onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";

if (!process.env.MOCKUBE_TEST_IMAGES) throw new Error("run these tests through scripts/real-images/isolate.sh");

export const SMALL = { image: "small:1" };
export const SERVING = { ...SMALL, readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1, timeoutSeconds: 30 } };

export const podman = (...args: string[]): string => execFileSync("podman", args, { encoding: "utf8" }).trim();

export async function startWithImages(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({ environment: "kind", nodes: 1, realImages: ["small"], ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

export const shell = async (cluster: Cluster, pod: string, text: string, container?: string): Promise<string> =>
  (await cluster.exec(`pod/${pod}`, ["sh", "-c", `exec 2>&1; ${text}; true`], { container })).stdout;
