/** Runs clusters in the worker thread, and performs the operations that the main thread asks for. */

import { type Cluster, clusterDialers, type StopOptions } from "../cluster.js";
import type { Snapshot } from "../copies/snapshots/types.js";
import { assumptionReportOf } from "../evidence/assumption-report.js";
import type { Fault } from "../faults/index.js";
import type { UserOptions } from "../identity/users.js";
import type { ForkOptions } from "../options/fork.js";
import type { ClusterOptions } from "../options/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../options/launcher-settings.js";
import { startCluster } from "../start.js";
import {
  type CallbackRequest,
  type CallbackResult,
  ENDED,
  isCallbackHandle,
  REPLY_READY,
  serializeError,
  type ThreadCall,
  type ThreadPorts,
  type ThreadReply,
} from "./messages.js";
import { openTunnel } from "./tunnel.js";

/** The properties of a cluster that never change. */
export interface ClusterDescription
  extends Pick<
    Cluster,
    | "url"
    | "port"
    | "isNew"
    | "clusterDomain"
    | "controlPort"
    | "ingress"
    | "token"
    | "ca"
    | "kubeconfig"
    | "context"
    | "volumesDir"
  > {
  readonly id: number;
  /** Whether the cluster has `time`, which means that its clock can be advanced. */
  readonly isTimed: boolean;
}

/** A cluster, with the objects that cannot be sent to the main thread, which refers to them by ID instead. */
interface HostedCluster {
  readonly id: number;
  readonly cluster: Cluster;
  readonly faults: Map<string, Fault>;
  readonly snapshots: Snapshot[];
  readonly logs: Map<number, AsyncIterator<string>>;
}

// biome-ignore lint/suspicious/noExplicitAny: the proxy in the main thread checks the arguments' types
type ThreadOperation = (hosted: HostedCluster, ...args: any[]) => unknown;

const FORWARDED_METHODS = [
  "apply",
  "wait",
  "get",
  "list",
  "patch",
  "scale",
  "delete",
  "diagnose",
  "check",
  "logs",
  "exec",
  "portForward",
  "events",
  "why",
  "settle",
  "requests",
] as const;

/** The running clusters of this thread. */
class HostedClusterRegistry {
  readonly clusters = new Map<number, HostedCluster>();
  private lastId = 0;

  /** Returns a new ID for a cluster, a log stream or a callback invocation. */
  nextId(): number {
    return ++this.lastId;
  }

  register(cluster: Cluster): ClusterDescription {
    const id = this.nextId();
    this.clusters.set(id, { id, cluster, faults: new Map(), snapshots: [], logs: new Map() });
    const { url, port, isNew, controlPort, ingress, token, ca, kubeconfig, context, volumesDir, time } = cluster;
    return {
      id,
      url,
      port,
      isNew,
      clusterDomain: cluster.clusterDomain,
      controlPort,
      ingress,
      token,
      ca,
      kubeconfig,
      context,
      volumesDir,
      isTimed: time !== undefined,
    };
  }
}

function registerFault({ faults }: HostedCluster, fault: Fault): string {
  faults.set(fault.id, fault);
  return fault.id;
}

/** Creates the operations on a cluster, by the names that the main thread sends. */
function createOperations(registry: HostedClusterRegistry): Readonly<Record<string, ThreadOperation>> {
  return {
    ...Object.fromEntries(
      FORWARDED_METHODS.map((name): [string, ThreadOperation] => [
        name,
        ({ cluster }, ...args) => Reflect.apply(cluster[name], undefined, args),
      ]),
    ),
    // Leave out `kubeconfigFile`. The main thread writes that file, because the worker's temporary files are removed
    // when the worker exits.
    user({ cluster }, options: UserOptions) {
      const { name, groups, expires, cert, key, kubeconfig } = cluster.user(options);
      return { name, groups, expires, cert, key, kubeconfig };
    },
    tunnel: ({ cluster }, host: string, targetPort: number, namespace: string) =>
      clusterDialers.get(cluster)?.(host, targetPort, namespace).then(openTunnel),
    takeAssumptions: ({ cluster }, reader) => assumptionReportOf(cluster)?.takeNew(reader),
    names: ({ cluster: { dnsPort, dnsExtra, grpcPort } }) => ({ dnsPort, dnsExtra, grpcPort }),

    fork: async ({ cluster }, options: ForkOptions) => registry.register(await cluster.fork(options)),
    async snapshot({ cluster, snapshots }) {
      const snapshot = await cluster.snapshot();
      const id = snapshots.length;
      snapshots.push(snapshot);
      return { id, revision: snapshot.revision };
    },
    restore: ({ cluster, snapshots }, id: number) => cluster.restore(snapshots[id]),

    fault: (hosted, options) => registerFault(hosted, hosted.cluster.fault(options)),
    machineFault: async (hosted, options) => registerFault(hosted, await hosted.cluster.fault(options)),
    hits: ({ faults }, id: string) => faults.get(id)?.hits,
    waitForHits: ({ faults }, id: string, count, options) => faults.get(id)?.waitForHits(count, options),
    endFault: ({ faults }, id: string) => faults.get(id)?.end(),
    clearRequests: ({ cluster }) => cluster.requests.clear(),
    droppedRequests: ({ cluster }) => cluster.requests.dropped,

    time: ({ cluster }) => cluster.time?.now(),
    advance: ({ cluster }, ms: number) => cluster.time?.advance(ms),
    settleTime: ({ cluster }, withinMs?: number) => cluster.time?.settle(withinMs),

    // Following logs: `follow` opens a stream, `line` reads its next line, and `unfollow` closes it.
    follow({ cluster, logs }, object: string, options) {
      const id = registry.nextId();
      logs.set(id, cluster.logs(object, options)[Symbol.asyncIterator]());
      return id;
    },
    line: ({ logs }, id: number) => logs.get(id)?.next(),
    async unfollow({ logs }, id: number) {
      await logs.get(id)?.return?.();
      logs.delete(id);
    },

    async stop({ id, cluster }, options: StopOptions) {
      await cluster.stop(options);
      registry.clusters.delete(id);
    },
  };
}

const toReply = (id: number, value: unknown): ThreadReply => ({ id, value: JSON.stringify(value) });
const toErrorReply = (id: number, error: unknown): ThreadReply => ({ id, error: serializeError(error) });

/** Wakes the main thread if it is blocked in `Atomics.wait` during a synchronous call. */
function wakeMainThread({ signal }: ThreadPorts): void {
  Atomics.store(signal, REPLY_READY, 1);
  Atomics.notify(signal, REPLY_READY);
}

/** Answers the messages of the main thread. */
class ThreadCallDispatcher {
  private readonly registry = new HostedClusterRegistry();
  private readonly operations = createOperations(this.registry);
  private readonly pendingCallbacks = new Map<number, (result: CallbackResult) => void>();

  constructor(private readonly ports: ThreadPorts) {}

  onMessage(message: ThreadCall | CallbackResult): void {
    if (!("operation" in message)) this.completeCallback(message);
    else if (message.now) this.answerSyncCall(message);
    else this.answerAsyncCall(message);
  }

  private answerSyncCall(call: ThreadCall): void {
    const { now: syncPort } = this.ports;
    try {
      syncPort.postMessage(toReply(call.id, this.runOperation(call)));
    } catch (error) {
      syncPort.postMessage(toErrorReply(call.id, error));
    }
    wakeMainThread(this.ports);
  }

  private answerAsyncCall(call: ThreadCall): void {
    const { port } = this.ports;
    // Run the operation inside a promise, so that a synchronous throw also produces an error reply.
    new Promise((resolve) => resolve(this.runOperation(call))).then(
      (value) => port.postMessage(toReply(call.id, value)),
      (error) => port.postMessage(toErrorReply(call.id, error)),
    );
  }

  private runOperation({ cluster: clusterId, operation, args }: ThreadCall): unknown {
    if (operation === "start") {
      const options: LauncherOptions = {
        ...(args[0] as ClusterOptions),
        [LAUNCHER_SETTINGS]: { writesKubeconfig: true },
      };
      return startCluster(options).then((cluster) => this.registry.register(cluster));
    }

    const hosted = this.registry.clusters.get(clusterId);
    if (!hosted) throw new Error("this cluster has stopped");
    const localArgs = args.map((arg) => (isCallbackHandle(arg) ? this.createCallbackProxy(arg.callbackId) : arg));
    return this.operations[operation](hosted, ...localArgs);
  }

  /** Creates a proxy for a function in the main thread, because functions cannot be sent between threads. */
  private createCallbackProxy(callbackId: number): (object: unknown) => Promise<boolean> {
    return (object) =>
      new Promise((resolve, reject) => {
        const invocationId = this.registry.nextId();
        this.pendingCallbacks.set(invocationId, ({ satisfied = false, threw }) =>
          threw ? reject(new Error("the function threw")) : resolve(satisfied),
        );
        const request: CallbackRequest = { callbackId, invocationId, object: JSON.stringify(object) };
        this.ports.port.postMessage(request);
      });
  }

  private completeCallback(result: CallbackResult): void {
    this.pendingCallbacks.get(result.invocationId)?.(result);
    this.pendingCallbacks.delete(result.invocationId);
  }
}

export function serveClusters(ports: ThreadPorts): void {
  const dispatcher = new ThreadCallDispatcher(ports);
  ports.port.on("message", (message: ThreadCall | CallbackResult) => dispatcher.onMessage(message));
  process.once("exit", () => {
    Atomics.store(ports.signal, ENDED, 1);
    wakeMainThread(ports);
  });
}
