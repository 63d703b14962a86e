import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import type { InternalForkOptions } from "../../cluster/options/fork.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../cluster/options/launcher-settings.js";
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
export async function settledFork(origin: Cluster, options?: InternalForkOptions): Promise<Cluster> {
  const fork = await origin.fork(options);
  await fork.settle();
  return fork;
}

/**
 * Returns a cluster that no test has used, which the caller stops. Where the options allow, it is a fork, which is much
 * cheaper than a start. A test of the start itself calls `startCluster`.
 */
export async function freshCluster(launcherOptions: LauncherOptions = {}): Promise<Cluster> {
  const { [LAUNCHER_SETTINGS]: settings, ...options } = launcherOptions;
  if (!canShareOrigin(options)) return startCluster(launcherOptions);
  const key = JSON.stringify(options);
  const origin = origins.get(key) ?? startOrigin(options);
  origins.set(key, origin);
  return settledFork(await origin, { [LAUNCHER_SETTINGS]: settings });
}
