import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { origins } from "./origins.js";

/** Options that mean the same in a fork. Others, such as `state` and `kubeconfig`, would apply only to its origin. */
const INHERITED_OPTIONS = ["certManager", "clock", "dnsPort", "environment", "kubernetesVersion", "nodes", "pace"];

/** An object, such as a test's own clock, cannot be shared. */
const canShareOrigin = (options: ClusterOptions): boolean =>
  Object.entries(options).every(([name, value]) => INHERITED_OPTIONS.includes(name) && typeof value !== "object");

async function startOrigin(options: ClusterOptions): Promise<Cluster> {
  const origin = await startCluster(options);
  await origin.settle();
  return origin;
}

/** A fork would otherwise start its components at the test's first write, and their writes would mix with the test's. */
export async function settledFork(origin: Cluster): Promise<Cluster> {
  const fork = await origin.fork();
  await fork.settle();
  return fork;
}

/**
 * Returns a cluster that no test has used, which the caller stops. Where the options allow, it is a fork, which is much
 * cheaper than a start. A test of the start itself calls `startCluster`.
 */
export async function freshCluster(options: ClusterOptions = {}): Promise<Cluster> {
  if (!canShareOrigin(options)) return startCluster(options);
  const key = JSON.stringify(options);
  const origin = origins.get(key) ?? startOrigin(options);
  origins.set(key, origin);
  return settledFork(await origin);
}
