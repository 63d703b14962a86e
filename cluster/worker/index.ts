import path from "node:path";
import { type AdminConnection, forgetKubeconfig, writeKubeconfig } from "../../client/kubeconfig/index.js";
import { kubeconfigDestinations } from "../identity/kubeconfig-file.js";
import { loaderHooks } from "../loader-hooks.js";
import type { ClusterOptions, DnsSettings } from "../options/index.js";
import { assertValidOptions } from "../options/validate.js";
import { createThreadClusterProxy, type ThreadCluster } from "./cluster.js";
import type { ClusterDescription } from "./host.js";
import { WorkerThread } from "./thread.js";

export type { ThreadCluster } from "./cluster.js";

const UNSUPPORTED_OPTIONS = ["audit", "log", "onNotice", "onProgress", "onStateLost", "programs"] as const;

/**
 * The options of `startClusterInThread`. Functions cannot be passed to a thread, so options that take one are excluded.
 */
export interface ThreadOptions extends Omit<ClusterOptions, "clock" | "dns" | (typeof UNSUPPORTED_OPTIONS)[number]> {
  /** As in `ClusterOptions`, except that it cannot be a `Clock` object. */
  readonly clock?: "real" | "manual" | "skipping";
  /** DNS server settings, without `print`. */
  readonly dns?: Omit<DnsSettings, "print">;
}

/**
 * Starts a cluster in a worker thread. Use it in tests that block the main thread: with `startCluster`,
 * `execSync("kubectl get pods")` would hang, because the cluster could not respond. The thread does not keep the
 * process alive.
 *
 * @example
 * import { execSync } from "node:child_process";
 * import { startClusterInThread } from "mockube";
 *
 * const cluster = await startClusterInThread();
 * execSync("kubectl get nodes", { env: { ...process.env, KUBECONFIG: cluster.kubeconfigFile } });
 * await cluster.stop();
 */
export async function startClusterInThread(options: ThreadOptions = {}): Promise<ThreadCluster> {
  // Errors from the thread get this stack, so that they point to the user's call.
  const caller = new Error();
  Error.captureStackTrace(caller, startClusterInThread);

  assertValidOptions("startClusterInThread", options, UNSUPPORTED_OPTIONS);
  const { kubeconfig, ...threadOptions } = options.config
    ? await (await import("../assembly/config-file.js")).withConfigLocations(options.config, options)
    : options;
  const { state } = threadOptions;

  const thread = new WorkerThread();
  try {
    // No cluster exists yet, so the cluster ID (0) is ignored.
    const description = await thread.call<ClusterDescription>(caller, 0, "start", threadOptions);
    loaderHooks.onMilestone("thread started");
    const [file] = kubeconfigDestinations({ kubeconfig, state });
    if (!kubeconfig) return createThreadClusterProxy(thread, description, undefined, file);

    // Write the kubeconfig from the main thread, because the writer must know which clusters are running in this
    // process.
    const { url: server, ca, token } = description;
    const certificate = readRenderedCertificate(description.kubeconfig);
    const context = await writeKubeconfig(file, { server, ca, token, certificate }, state && path.resolve(state));
    return createThreadClusterProxy(thread, { ...description, context }, () => forgetKubeconfig(server), file);
  } catch (error) {
    await thread.end();
    if ((error as Error).name === "DataCloneError")
      throw new TypeError("startClusterInThread: functions and custom clocks cannot be passed to another thread");
    throw error;
  }
}

/** Extracts the client certificate from a cluster's own kubeconfig, which has each value on one line. */
function readRenderedCertificate(kubeconfig: string): AdminConnection["certificate"] {
  const values = [...kubeconfig.matchAll(/client-(?:certificate|key)-data: (\S+)/g)];
  const [cert, key] = values.map(([, data]) => Buffer.from(data, "base64").toString());
  return cert && key ? { cert, key } : undefined;
}
