/** Runs clusters in the worker thread, and performs the operations that the main thread asks for. */

import { type Cluster, clusterDialers } from "../cluster.js";
import type { Snapshot } from "../copies/snapshots/types.js";
import type { Fault } from "../faults/index.js";
import type { UserOptions } from "../identity/users.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../launcher-settings.js";
import type { ClusterOptions } from "../options/index.js";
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
    "url" | "port" | "made" | "controlPort" | "ingress" | "token" | "ca" | "kubeconfig" | "context" | "volumesDir"
  > {
  readonly id: number;
  /** Whether the cluster has `time`, which means that its clock can be advanced. */
  readonly isTimed: boolean;
}

interface HostedCluster {
  readonly id: number;
  readonly cluster: Cluster;
  readonly faults: Map<string, Fault>;
  readonly snapshots: Snapshot[];
  readonly logs: Map<number, AsyncIterator<string>>;
}

// biome-ignore lint/suspicious/noExplicitAny: the types of the other side are those of the cluster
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
  "logs",
  "exec",
  "portForward",
  "events",
  "why",
  "settle",
  "requests",
] as const;

export function serveClusters({ port, now: syncPort, signal }: ThreadPorts): void {
  const clusters = new Map<number, HostedCluster>();
  const pendingCallbacks = new Map<number, (result: CallbackResult) => void>();
  let lastId = 0;

  const registerCluster = (cluster: Cluster): ClusterDescription => {
    const id = ++lastId;
    clusters.set(id, { id, cluster, faults: new Map(), snapshots: [], logs: new Map() });
    const { url, port, made, controlPort, ingress, token, ca, kubeconfig, context, volumesDir, time } = cluster;
    return {
      id,
      url,
      port,
      made,
      controlPort,
      ingress,
      token,
      ca,
      kubeconfig,
      context,
      volumesDir,
      isTimed: time !== undefined,
    };
  };
  const registerFault = ({ faults }: HostedCluster, fault: Fault): string => {
    faults.set(fault.id, fault);
    return fault.id;
  };
  const operations: Readonly<Record<string, ThreadOperation>> = {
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
    names: ({ cluster: { dnsPort, dnsExtra, grpcPort } }) => ({ dnsPort, dnsExtra, grpcPort }),
    fork: async ({ cluster }) => registerCluster(await cluster.fork()),
    async snapshot({ cluster, snapshots }) {
      const snapshot = await cluster.snapshot();
      return { id: snapshots.push(snapshot) - 1, revision: snapshot.revision };
    },
    restore: ({ cluster, snapshots }, id: number) => cluster.restore(snapshots[id]),
    fault: (hosted, options) => registerFault(hosted, hosted.cluster.fault(options)),
    nodeFault: async (hosted, options) => registerFault(hosted, await hosted.cluster.fault(options)),
    hits: ({ faults }, id: string) => faults.get(id)?.hits,
    endFault: ({ faults }, id: string) => faults.get(id)?.end(),
    clearRequests: ({ cluster }) => cluster.requests.clear(),
    droppedRequests: ({ cluster }) => cluster.requests.dropped,
    time: ({ cluster }) => cluster.time?.now(),
    advance: ({ cluster }, ms: number) => cluster.time?.advance(ms),
    settleTime: ({ cluster }, withinMs?: number) => cluster.time?.settle(withinMs),
    follow({ cluster, logs }, object: string, options) {
      const id = ++lastId;
      logs.set(id, cluster.logs(object, options)[Symbol.asyncIterator]());
      return id;
    },
    line: ({ logs }, id: number) => logs.get(id)?.next(),
    async unfollow({ logs }, id: number) {
      await logs.get(id)?.return?.();
      logs.delete(id);
    },
    async stop({ id, cluster }) {
      await cluster.stop();
      clusters.delete(id);
    },
  };

  /** Creates a proxy for a function in the main thread, because functions cannot be sent here. */
  const createCallbackProxy = (callbackId: number) => (object: unknown) =>
    new Promise<boolean>((resolve, reject) => {
      const id = ++lastId;
      pendingCallbacks.set(id, ({ satisfied = false, threw }) =>
        threw ? reject(new Error("the function threw")) : resolve(satisfied),
      );
      port.postMessage({ callbackId, invocationId: id, object: JSON.stringify(object) } satisfies CallbackRequest);
    });
  const runOperation = ({ cluster, operation, args }: ThreadCall): unknown => {
    if (operation === "start") {
      const options: LauncherOptions = {
        ...(args[0] as ClusterOptions),
        [LAUNCHER_SETTINGS]: { writesKubeconfig: true },
      };
      return startCluster(options).then(registerCluster);
    }
    const hosted = clusters.get(cluster);
    if (!hosted) throw new Error("this cluster has stopped");
    return operations[operation](
      hosted,
      ...args.map((arg) => (isCallbackHandle(arg) ? createCallbackProxy(arg.callbackId) : arg)),
    );
  };
  const toReply = (id: number, value: unknown): ThreadReply => ({ id, value: JSON.stringify(value) });

  port.on("message", (message: ThreadCall | CallbackResult) => {
    if (!("operation" in message)) {
      pendingCallbacks.get(message.invocationId)?.(message);
      pendingCallbacks.delete(message.invocationId);
      return;
    }
    const { id } = message;
    // A synchronous call: the main thread is blocked in `Atomics.wait`, so post the reply and then wake it.
    if (message.now) {
      try {
        syncPort.postMessage(toReply(id, runOperation(message)));
      } catch (error) {
        syncPort.postMessage({ id, error: serializeError(error) } satisfies ThreadReply);
      }
      Atomics.store(signal, REPLY_READY, 1);
      Atomics.notify(signal, REPLY_READY);
      return;
    }
    // Run the operation inside a promise, so that a synchronous throw also produces an error reply.
    new Promise((resolve) => resolve(runOperation(message))).then(
      (value) => port.postMessage(toReply(id, value)),
      (error) => port.postMessage({ id, error: serializeError(error) } satisfies ThreadReply),
    );
  });
  // Wake the main thread if it is blocked in a synchronous call.
  process.once("exit", () => {
    Atomics.store(signal, ENDED, 1);
    Atomics.store(signal, REPLY_READY, 1);
    Atomics.notify(signal, REPLY_READY);
  });
}
