import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterApi } from "../../client/remote/cluster-api.js";
import type { RestTransport } from "../../client/remote/transport.js";
import { PodTimes } from "./pod-times.js";

export interface PodWatch {
  readonly times: PodTimes;
  /** Resolves when the pods are running or stuck, or when the signal aborts. */
  whenSettled(signal: AbortSignal): Promise<void>;
  close(): void;
}

const PODS = "/api/v1/pods";
/** How long to wait for controllers to create another pod before the run counts as settled. */
const QUIET_MS = 1000;
/** How long to wait for pending pods, which may be pulling images, before they count as stuck. */
const STUCK_MS = 30_000;
const RETRY_MS = 1000;

/** Watches the new pods in these namespaces. Returns undefined if the user may not list pods across the cluster. */
export async function watchPods(
  api: ClusterApi,
  server: RestTransport,
  namespaces: ReadonlySet<string>,
): Promise<PodWatch | undefined> {
  const times = new PodTimes();
  let lastEventAt = performance.now();
  let isOpen = true;
  let close = (): void => {};

  const fetchCurrentVersion = async (): Promise<string | undefined> => {
    const { code, body } = await api.request("GET", `${PODS}?limit=1`);
    return code === 200 ? body.metadata.resourceVersion : undefined;
  };

  /**
   * Watches from a resourceVersion until the watch ends. Returns the last version seen, or undefined after an error
   * such as an expired version.
   */
  const watchFrom = async (from: string): Promise<string | undefined> => {
    const response = await server.request("GET", `${PODS}?watch=true&allowWatchBookmarks=true&resourceVersion=${from}`);
    close = () => void response.destroy();
    let version = from;
    for await (const line of createInterface({ input: response })) {
      const { type, object } = JSON.parse(line);
      if (type === "ERROR" || response.statusCode !== 200) return undefined;
      version = object.metadata.resourceVersion;
      if (type === "BOOKMARK" || !namespaces.has(object.metadata.namespace)) continue;
      lastEventAt = performance.now();
      times.observe(type, object, lastEventAt);
    }
    return version;
  };

  const watch = async (from: string): Promise<void> => {
    let version: string | undefined = from;
    // Reconnect in a loop, because servers time out watches and may restart.
    while (isOpen) {
      // After an error, the version is unknown. Fetch the current one before watching again.
      const nextVersion: Promise<string | undefined> =
        version === undefined ? fetchCurrentVersion() : watchFrom(version);
      version = await nextVersion.catch(() => undefined);
      if (version === undefined && isOpen) await sleep(RETRY_MS, undefined, { ref: false });
    }
  };

  const initialVersion = await fetchCurrentVersion();
  if (initialVersion === undefined) return undefined;
  void watch(initialVersion);
  return {
    times,
    async whenSettled(signal) {
      const startedAt = performance.now();
      const isSettled = (): boolean => {
        const msWithoutEvents = performance.now() - Math.max(lastEventAt, startedAt);
        return msWithoutEvents > (times.pendingCount > 0 ? STUCK_MS : QUIET_MS);
      };
      while (!signal.aborted && !isSettled()) await sleep(100, undefined, { signal }).catch(() => {});
    },
    close() {
      isOpen = false;
      close();
    },
  };
}
