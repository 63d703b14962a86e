/**
 * The main thread's proxy for a cluster in a worker thread. Each method sends a named operation, which host.ts
 * implements.
 */

import { connect } from "node:net";
import { fileURLToPath } from "node:url";
import { serializeJson } from "../../api/machinery/exact.js";
import { createShutdownStack, type ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { AuditEvent } from "../../server/audit/policy.js";
import type { RequestSelection } from "../../server/faults/selection.js";
import { withModelKind } from "../arguments/client-models.js";
import type { NamespacedOptions } from "../arguments/object-types.js";
import { toPlainJson } from "../arguments/plain-json.js";
import type { RecordedRequests } from "../audit/request-recorder.js";
import { type Cluster, createUserHandle, type StopOptions, type User } from "../cluster.js";
import type { Snapshot } from "../copies/snapshots/types.js";
import { ASSUMPTION_REPORT, type AssumptionReport } from "../evidence/assumption-report.js";
import type { Fault, FaultOptions } from "../faults/index.js";
import { isMachineFault, type MachineFault } from "../faults/machines/options.js";
import { kubeconfigFileGetter } from "../identity/kubeconfig-file.js";
import { clusterStoppedError } from "../lifecycle/lifecycle.js";
import { createRequestHandler } from "../methods/clients/app.js";
import { createFetchCall } from "../methods/containers/fetch.js";
import { type ForkOptions, readForkOptions } from "../options/fork.js";
import type { ManualTime } from "../time/settle.js";
import type { ClusterDescription } from "./host.js";
import type { WorkerThread } from "./thread.js";

/** A cluster in a worker thread. It responds even while the main thread is blocked, for example in `execSync`. */
export interface ThreadCluster
  extends Omit<Cluster, "client" | "informers" | "clock" | "etcd" | "fork" | "interceptWrites"> {
  /** Like `Cluster.fork`. The fork runs in the same worker thread. */
  fork(options?: ForkOptions): Promise<ThreadCluster>;
}

/**
 * Converts the argument of `apply` to values that can be sent to the worker thread. Any `toJSON` methods are called
 * here, because methods cannot be sent.
 */
function toCloneable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toCloneable);
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
  // A URL becomes a file path or a string.
  if ("href" in value && "protocol" in value)
    return value.protocol === "file:" ? fileURLToPath(value as URL) : String(value.href);
  return JSON.parse(serializeJson(toPlainJson(withModelKind(value))).text);
}

/** Creates an error whose stack begins at the caller of `callee`, not inside this module. */
// biome-ignore lint/complexity/noBannedTypes: V8 accepts any function
function captureCallSite(callee: Function): Error {
  const caller = new Error();
  Error.captureStackTrace(caller, callee);
  return caller;
}

/** Sends operations to one cluster in the worker thread, and manages the lifetime of that cluster and its forks. */
class ThreadClusterChannel {
  private readonly forks = new Set<Promise<ThreadCluster>>();
  private stopping: Promise<void> | undefined;

  constructor(
    private readonly thread: WorkerThread,
    private readonly id: number,
    private readonly onStopped: () => void,
  ) {
    thread.retain();
  }

  /** Whether `stop` has been called. */
  get isStopping(): boolean {
    return this.stopping !== undefined;
  }

  callSync<T>(operation: string, ...args: unknown[]): T {
    return this.thread.callSync(captureCallSite(this.callSync), this.id, operation, ...args);
  }

  callAsync<T>(operation: string, ...args: unknown[]): Promise<T> {
    return this.thread.call(captureCallSite(this.callAsync), this.id, operation, ...args);
  }

  /** Creates an asynchronous method that passes its arguments to the operation. */
  // biome-ignore lint/suspicious/noExplicitAny: the result has the type of the cluster's method in the worker
  remoteMethod(operation: string): any {
    const { thread, id } = this;
    return function call(...args: unknown[]): unknown {
      // A model loses its class on the way to the thread.
      return thread.call(captureCallSite(call), id, operation, ...args.map(withModelKind));
    };
  }

  fork(options: ForkOptions): Promise<ThreadCluster> {
    if (this.isStopping) throw clusterStoppedError();
    const shutdown = createShutdownStack();
    const onStopped = (): void => {
      this.forks.delete(fork);
      void shutdown.unwind();
    };
    const fork = this.callAsync<ClusterDescription>("fork", options).then((description) =>
      createThreadClusterProxy(this.thread, description, onStopped, undefined, shutdown),
    );
    this.forks.add(fork);
    return fork;
  }

  stop(options: StopOptions): Promise<void> {
    this.stopping ??= this.stopClusterAndForks(options);
    return this.stopping;
  }

  private async stopClusterAndForks(options: StopOptions): Promise<void> {
    // Stop all forks, including those that are still starting. Ignore errors, because the caller of `fork()` has
    // already received any startup error.
    await Promise.all([...this.forks].map((fork) => fork.then((cluster) => cluster.stop()).catch(() => {})));
    // If the thread has ended, its cluster has already stopped.
    if (!this.thread.hasEnded) await this.callAsync("stop", options);
    this.onStopped();
    await this.thread.release();
  }
}

async function* followLogs(
  channel: ThreadClusterChannel,
  object: unknown,
  options: unknown,
): AsyncGenerator<string, undefined> {
  const logId = await channel.callAsync<number>("follow", withModelKind(object), options);
  try {
    for (;;) {
      const { done, value } = await channel.callAsync<IteratorResult<string>>("line", logId);
      if (done) return;
      yield value;
    }
  } finally {
    if (!channel.isStopping) await channel.callAsync("unfollow", logId);
  }
}

function createFaultProxy(channel: ThreadClusterChannel, faultId: string): Fault {
  const end = async (): Promise<void> => {
    if (!channel.isStopping) await channel.callAsync("endFault", faultId);
  };
  return {
    id: faultId,
    get hits() {
      return channel.callSync<number>("hits", faultId);
    },
    waitForHits: (count, options) => channel.callAsync("waitForHits", faultId, count, options),
    end,
    [Symbol.asyncDispose]: end,
  };
}

const createTimeProxy = (channel: ThreadClusterChannel): ManualTime => ({
  now: () => channel.callSync("time"),
  advance: channel.remoteMethod("advance"),
  settle: channel.remoteMethod("settleTime"),
});

/** Creates `fetch`. For each connection, the worker opens a local port that leads to the target in the cluster. */
function createFetchProxy(channel: ThreadClusterChannel, ca: string): Cluster["fetch"] {
  const fetchThroughTunnel = createFetchCall(
    async (...target) => connect(await channel.callAsync<number>("tunnel", ...target), "127.0.0.1"),
    ca,
  );
  return (input, options) =>
    fetchThroughTunnel(input, options).catch((error) =>
      Promise.reject(channel.isStopping ? clusterStoppedError() : error),
    );
}

/** Creates `snapshot` and `restore`. The snapshots stay in the worker, and the main thread refers to them by ID. */
function createSnapshotMethods(channel: ThreadClusterChannel): Pick<Cluster, "snapshot" | "restore"> {
  const snapshotIds = new WeakMap<Snapshot, number>();
  return {
    async snapshot() {
      const { id: snapshotId, revision } = await channel.callAsync<{ id: number; revision: number }>("snapshot");
      const snapshot: Snapshot = { revision };
      snapshotIds.set(snapshot, snapshotId);
      return snapshot;
    },
    async restore(snapshot) {
      const snapshotId = snapshotIds.get(snapshot);
      if (snapshotId === undefined) throw new TypeError("restore expects a snapshot taken from the same cluster");
      await channel.callAsync("restore", snapshotId);
    },
  };
}

/** Creates the main thread's proxy for a cluster. `kubeconfigPath` is the path given in the `kubeconfig` option. */
export function createThreadClusterProxy(
  thread: WorkerThread,
  description: ClusterDescription,
  onStopped = (): void => {},
  kubeconfigPath?: string,
  forkShutdown?: ShutdownStack,
): ThreadCluster {
  const { id, isTimed, ...fixedProperties } = description;
  const channel = new ThreadClusterChannel(thread, id, onStopped);
  const getKubeconfigFile = kubeconfigFileGetter(
    { server: fixedProperties.url, kubeconfig: fixedProperties.kubeconfig },
    kubeconfigPath,
    fixedProperties.context,
    forkShutdown,
  );
  const stop = (options: StopOptions = {}): Promise<void> => channel.stop({ graceful: options?.graceful });
  function requests(selection?: RequestSelection): AuditEvent[] {
    return thread.callSync(captureCallSite(requests), id, "requests", selection);
  }

  const assumptions: Pick<AssumptionReport, "takeNew"> = {
    takeNew: (reader) =>
      channel.isStopping || thread.hasEnded ? undefined : channel.callSync("takeAssumptions", reader),
  };

  return {
    ...fixedProperties,
    ...{ [ASSUMPTION_REPORT]: assumptions },
    get kubeconfigFile() {
      return getKubeconfigFile();
    },
    get dnsPort() {
      return channel.callSync<Cluster>("names").dnsPort;
    },
    get dnsExtra() {
      return channel.callSync<Cluster>("names").dnsExtra;
    },
    get grpcPort() {
      return channel.callSync<Cluster>("names").grpcPort;
    },
    app: createRequestHandler({ server: fixedProperties.url, ca: fixedProperties.ca, token: fixedProperties.token }),
    time: (isTimed ? createTimeProxy(channel) : undefined) as ManualTime,
    apply: async function apply<T>(what: string | object, options?: NamespacedOptions): Promise<T[]> {
      return thread.call(captureCallSite(apply), id, "apply", toCloneable(what), options);
    },
    wait: channel.remoteMethod("wait"),
    get: channel.remoteMethod("get"),
    list: channel.remoteMethod("list"),
    patch: function patch(object: unknown, body: unknown, options: unknown) {
      return thread.call(captureCallSite(patch), id, "patch", withModelKind(object), toPlainJson(body), options);
    } as Cluster["patch"],
    scale: channel.remoteMethod("scale"),
    delete: channel.remoteMethod("delete"),
    diagnose: channel.remoteMethod("diagnose"),
    check: channel.remoteMethod("check"),
    logs: ((object, options) =>
      options?.follow
        ? followLogs(channel, object, options)
        : channel.callAsync("logs", withModelKind(object), options)) as Cluster["logs"],
    exec: channel.remoteMethod("exec"),
    fetch: createFetchProxy(channel, fixedProperties.ca),
    portForward: channel.remoteMethod("portForward"),
    events: channel.remoteMethod("events"),
    why: channel.remoteMethod("why"),
    user: function user(options) {
      const credential = thread.callSync<User>(captureCallSite(user), id, "user", options);
      return createUserHandle(credential, credential.kubeconfig, forkShutdown);
    },
    fault: function fault(options: FaultOptions | MachineFault) {
      const caller = captureCallSite(fault);
      if (!isMachineFault(options)) return createFaultProxy(channel, thread.callSync(caller, id, "fault", options));
      return thread
        .call<string>(caller, id, "machineFault", options)
        .then((faultId) => createFaultProxy(channel, faultId));
    } as Cluster["fault"],
    requests: Object.defineProperties(requests as RecordedRequests, {
      clear: { value: () => channel.callSync("clearRequests") },
      dropped: { get: () => channel.callSync("droppedRequests") },
    }),
    settle: channel.remoteMethod("settle"),
    fork: async (options) => channel.fork(readForkOptions(options)),
    ...createSnapshotMethods(channel),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
