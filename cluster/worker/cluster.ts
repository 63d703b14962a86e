/**
 * The main thread's proxy for a cluster in a worker thread. Each method sends a named operation, which host.ts
 * implements.
 */
import { connect } from "node:net";
import { fileURLToPath } from "node:url";
import { jsonText } from "../../api/machinery/exact.js";
import type { AuditEvent } from "../../server/audit/index.js";
import type { RequestSelection } from "../../server/faults/selection.js";
import type { RecordedRequests } from "../audit/request-recorder.js";
import { createRequestHandler } from "../calls/app.js";
import { createFetchCall } from "../calls/fetch.js";
import { toPlainJson } from "../calls/plain-json.js";
import type { NamespacedOptions } from "../calls/types.js";
import { type Cluster, createUserHandle, type User } from "../cluster.js";
import { clusterStoppedError } from "../copies/fork/child-forks.js";
import type { Snapshot } from "../copies/snapshots/types.js";
import type { Fault, FaultOptions, NodeFault } from "../faults/index.js";
import { kubeconfigFileGetter } from "../identity/kubeconfig-file.js";
import { assertNoOptions } from "../options/rules.js";
import type { ManualTime } from "../time/settle.js";
import type { ClusterDescription } from "./host.js";
import type { WorkerThread } from "./thread.js";

/** A cluster in a worker thread. It responds even while the main thread is blocked, for example in `execSync`. */
export interface ThreadCluster extends Omit<Cluster, "client" | "informers" | "clock" | "etcd" | "fork"> {
  /** Like `Cluster.fork`. The fork runs in the same worker thread. */
  fork(): Promise<ThreadCluster>;
}

/**
 * Converts the argument of `apply` to values that can be sent to the worker thread. Any `toJSON` methods are called
 * here, because methods cannot be sent.
 */
function toCloneable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toCloneable);
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
  if ("href" in value && "protocol" in value)
    return value.protocol === "file:" ? fileURLToPath(value as URL) : String(value.href);
  return JSON.parse(jsonText(toPlainJson(value)).text);
}

/** Creates the main thread's proxy for a cluster. `kubeconfigPath` is the path given in the `kubeconfig` option. */
export function createThreadClusterProxy(
  thread: WorkerThread,
  description: ClusterDescription,
  onStopped = (): void => {},
  kubeconfigPath?: string,
): ThreadCluster {
  const { id, isTimed, ...fixedProperties } = description;
  thread.retain();

  /** Creates an error whose stack begins at the caller, not inside this module. */
  // biome-ignore lint/complexity/noBannedTypes: any function will do for V8
  const captureCallSite = (callee: Function): Error => {
    const caller = new Error();
    Error.captureStackTrace(caller, callee);
    return caller;
  };
  // biome-ignore lint/suspicious/noExplicitAny: the types are those of the cluster there
  const remoteMethod = (operation: string): any =>
    function call(...args: unknown[]): unknown {
      return thread.call(captureCallSite(call), id, operation, ...args);
    };
  const callSync = <T>(operation: string, ...args: unknown[]): T =>
    thread.callSync(captureCallSite(callSync), id, operation, ...args);
  const callAsync = <T>(operation: string, ...args: unknown[]): Promise<T> =>
    thread.call(captureCallSite(callAsync), id, operation, ...args);

  let stopping: Promise<void> | undefined;
  async function* followLogs(object: unknown, options: unknown): AsyncGenerator<string, undefined> {
    const logId = await callAsync<number>("follow", object, options);
    try {
      for (;;) {
        const { done, value } = await callAsync<IteratorResult<string>>("line", logId);
        if (done) return;
        yield value;
      }
    } finally {
      if (!stopping) await callAsync("unfollow", logId);
    }
  }
  const createFaultProxy = (faultId: string): Fault => {
    const end = async (): Promise<void> => {
      if (!stopping) await callAsync("endFault", faultId);
    };
    return {
      id: faultId,
      get hits() {
        return callSync<number>("hits", faultId);
      },
      end,
      [Symbol.asyncDispose]: end,
    };
  };
  function requests(selection?: RequestSelection): AuditEvent[] {
    return thread.callSync(captureCallSite(requests), id, "requests", selection);
  }
  const time: ManualTime = {
    now: () => callSync("time"),
    advance: remoteMethod("advance"),
    settle: remoteMethod("settleTime"),
  };
  const fetchThroughTunnel = createFetchCall(
    async (...target) => connect(await callAsync<number>("tunnel", ...target), "127.0.0.1"),
    fixedProperties.ca,
  );
  const snapshotIds = new WeakMap<Snapshot, number>();
  const getKubeconfigFile = kubeconfigFileGetter(
    { server: fixedProperties.url, kubeconfig: fixedProperties.kubeconfig },
    kubeconfigPath,
    fixedProperties.context,
  );
  const forks = new Set<Promise<ThreadCluster>>();
  const stopClusterAndForks = async (): Promise<void> => {
    // Stop all forks, including those that are still starting. Ignore errors, because the caller of `fork()` has
    // already received any startup error.
    await Promise.all([...forks].map((fork) => fork.then((cluster) => cluster.stop()).catch(() => {})));
    // if the thread has ended, its cluster has stopped
    if (!thread.hasEnded) await callAsync("stop");
    onStopped();
    await thread.release();
  };
  const stop = (): Promise<void> => (stopping ??= stopClusterAndForks());

  return {
    ...fixedProperties,
    get kubeconfigFile() {
      return getKubeconfigFile();
    },
    get dnsPort() {
      return callSync<Cluster>("names").dnsPort;
    },
    get dnsExtra() {
      return callSync<Cluster>("names").dnsExtra;
    },
    get grpcPort() {
      return callSync<Cluster>("names").grpcPort;
    },
    app: createRequestHandler({ server: fixedProperties.url, ca: fixedProperties.ca, token: fixedProperties.token }),
    time: (isTimed ? time : undefined) as ManualTime,
    apply: async function apply<T>(what: string | object, options?: NamespacedOptions): Promise<T[]> {
      return thread.call(captureCallSite(apply), id, "apply", toCloneable(what), options);
    },
    wait: remoteMethod("wait"),
    get: remoteMethod("get"),
    list: remoteMethod("list"),
    patch: function patch(object: unknown, body: unknown, options: unknown) {
      return thread.call(captureCallSite(patch), id, "patch", object, toPlainJson(body), options);
    } as Cluster["patch"],
    scale: remoteMethod("scale"),
    delete: remoteMethod("delete"),
    diagnose: remoteMethod("diagnose"),
    logs: ((object, options) =>
      options?.follow ? followLogs(object, options) : callAsync("logs", object, options)) as Cluster["logs"],
    exec: remoteMethod("exec"),
    fetch: (input, options) =>
      fetchThroughTunnel(input, options).catch((error) => Promise.reject(stopping ? clusterStoppedError() : error)),
    portForward: remoteMethod("portForward"),
    events: remoteMethod("events"),
    why: remoteMethod("why"),
    user: function user(options) {
      const credential = thread.callSync<User>(captureCallSite(user), id, "user", options);
      return createUserHandle(credential, credential.kubeconfig);
    },
    fault: function fault(options: FaultOptions | NodeFault) {
      const caller = captureCallSite(fault);
      return options?.node === undefined
        ? createFaultProxy(thread.callSync(caller, id, "fault", options))
        : thread.call<string>(caller, id, "nodeFault", options).then(createFaultProxy);
    } as Cluster["fault"],
    requests: Object.defineProperties(requests as RecordedRequests, {
      clear: { value: () => callSync("clearRequests") },
      dropped: { get: () => callSync("droppedRequests") },
    }),
    settle: remoteMethod("settle"),
    async fork(...args: unknown[]) {
      assertNoOptions("fork", args);
      if (stopping) throw clusterStoppedError();
      const fork = callAsync<ClusterDescription>("fork").then((forkDescription) =>
        createThreadClusterProxy(thread, forkDescription, () => forks.delete(fork)),
      );
      forks.add(fork);
      return fork;
    },
    async snapshot() {
      const { id: snapshotId, revision } = await callAsync<{ id: number; revision: number }>("snapshot");
      const snapshot: Snapshot = { revision };
      snapshotIds.set(snapshot, snapshotId);
      return snapshot;
    },
    async restore(snapshot) {
      const snapshotId = snapshotIds.get(snapshot);
      if (snapshotId === undefined) throw new TypeError("restore expects a snapshot taken from the same cluster");
      await callAsync("restore", snapshotId);
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
