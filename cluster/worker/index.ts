import path from "node:path";
import { forgetKubeconfig, writeKubeconfig } from "../../client/kubeconfig/index.js";
import { kubeconfigDestinations } from "../identity/kubeconfig-file.js";
import type { ClusterOptions, DnsSettings } from "../options/index.js";
import { validateOptionsStrictly } from "../options/validate.js";
import { createThreadClusterProxy, type ThreadCluster } from "./cluster.js";
import type { ClusterDescription } from "./host.js";
import { WorkerThread } from "./thread.js";

export type { ThreadCluster } from "./cluster.js";

const UNSUPPORTED_OPTIONS = ["audit", "log", "onNotice", "onProgress", "programs"] as const;

/** The options of a cluster in a worker thread: all except functions, which cannot be sent there. */
export interface ThreadOptions extends Omit<ClusterOptions, "clock" | "dns" | (typeof UNSUPPORTED_OPTIONS)[number]> {
  /** The clock, as for `startCluster`. */
  readonly clock?: "real" | "manual" | "skipping";
  /** The settings of DNS. */
  readonly dns?: Omit<DnsSettings, "print">;
}

/**
 * Starts a cluster in a worker thread, for tests that block the main thread. With `startCluster`,
 * `execSync("kubectl get pods")` would wait for ever. It does not keep the process alive.
 */
export async function startClusterInThread(options: ThreadOptions = {}): Promise<ThreadCluster> {
  const caller = new Error();
  Error.captureStackTrace(caller, startClusterInThread);
  validateOptionsStrictly("startClusterInThread", options, UNSUPPORTED_OPTIONS);
  const { kubeconfig, ...others } = options;
  const thread = new WorkerThread();
  try {
    const made = await thread.call<ClusterDescription>(caller, 0, "start", others);
    const [file] = kubeconfigDestinations(options);
    if (!kubeconfig) return createThreadClusterProxy(thread, made, undefined, file);
    // written from the main thread, which tracks the running clusters of the process
    const { url: server, ca, token } = made;
    const context = await writeKubeconfig(file, { server, ca, token }, options.state && path.resolve(options.state));
    return createThreadClusterProxy(thread, { ...made, context }, () => forgetKubeconfig(server), file);
  } catch (error) {
    await thread.end();
    if ((error as Error).name === "DataCloneError")
      throw new TypeError("startClusterInThread: functions, and clocks of your own, cannot go to another thread");
    throw error;
  }
}
