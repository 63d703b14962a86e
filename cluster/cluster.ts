import type { Clock } from "../client/component/types.js";
import type { ShutdownStack } from "../client/helpers/shutdown-stack.js";
import {
  type AdminConnection,
  type ContextChange,
  renderKubeconfig,
  renderUserKubeconfig,
} from "../client/kubeconfig/index.js";
import type { PodsMode } from "../dns/plugins/kubernetes/zone.js";
import type { WriteInterceptor } from "../server/faults/writes.js";
import type { RecordedRequests } from "./audit/request-recorder.js";
import { restore } from "./copies/snapshots/restore.js";
import { snapshotCluster } from "./copies/snapshots/take.js";
import type { RestoreOptions, Snapshot } from "./copies/snapshots/types.js";
import { ASSUMPTION_REPORT } from "./evidence/assumption-report.js";
import type { Why } from "./evidence/why.js";
import type { AddFault, ClusterFaults, Fault, FaultOptions } from "./faults/index.js";
import { isMachineFault, type MachineFault } from "./faults/machines/options.js";
import { createHostAccess, type DialCluster } from "./host-access/index.js";
import { registerNodeNetwork } from "./host-access/node-network.js";
import { urlHost } from "./identity/certificate-names.js";
import { kubeconfigFileGetter, lazyKubeconfigFile } from "./identity/kubeconfig-file.js";
import { type UserCredential, type UserOptions, validateUserOptions } from "./identity/users.js";
import { clusterStoppedError } from "./lifecycle/lifecycle.js";
import {
  abortedByStop,
  assertRunning,
  type Callable,
  guardCall,
  guardMethods,
  type Stoppable,
} from "./lifecycle/stopped.js";
import { createInspectCall, type Inspect } from "./methods/check.js";
import { type App, createRequestHandler } from "./methods/clients/app.js";
import { type ClusterClient, createPublicClient, type PublicInformers } from "./methods/clients/public-client.js";
import { type ClusterMethods, createClusterMethods } from "./methods/index.js";
import { HELD_PORTS } from "./network/held-ports.js";
import { type ForkOptions, readForkOptions } from "./options/fork.js";
import type { IngressPorts } from "./options/index.js";
import type { SharedClusterConfig } from "./plane/config.js";
import type { ClusterTime, ControlPlane, EtcdPort, PlaneWith } from "./plane/types.js";
import type { ManualTime } from "./time/settle.js";
import { trackCalls } from "./time/skipping/track-calls.js";
import { delayingClient } from "./waiting/pod-requests.js";

/** A user created by `cluster.user`, with a client certificate and a kubeconfig. */
export interface User extends UserCredential {
  /** The user's kubeconfig, as YAML text. */
  readonly kubeconfig: string;
  /** The path of a file that contains the user's kubeconfig. */
  readonly kubeconfigFile: string;
}

/** A running cluster, returned by `startCluster` and `cluster.fork`. */
export interface Cluster extends ClusterMethods {
  /** The URL of the API server, such as `https://127.0.0.1:6443`. */
  readonly url: string;
  /** The port of the API server. */
  readonly port: number;
  /**
   * True if this start created the cluster. False if the state folder already held one, which keeps its nodes and
   * StorageClasses.
   */
  readonly isNew: boolean;
  /** The DNS domain of Services and pods, such as `cluster.local`. */
  readonly clusterDomain: string;
  /** The port of the DNS server, unless DNS is disabled. */
  readonly dnsPort: number | undefined;
  /** The ports of the DNS servers in the `dns.extra` option. */
  readonly dnsExtra: Readonly<Partial<Record<PodsMode, number>>>;
  /** The port of DNS over gRPC, if the `dns.grpc` option is set. */
  readonly grpcPort: number | undefined;
  /** The gRPC port of the control API, if the `control` option is set. */
  readonly controlPort: number | undefined;
  /** The port and client certificates of the etcd API, if the `etcd` option is set. */
  readonly etcd: EtcdPort | undefined;
  /** The local ports that serve Ingresses, if the `publishIngress` option is set. */
  readonly ingress: IngressPorts | undefined;
  /** The administrator's bearer token. */
  readonly token: string;
  /** The cluster's CA certificate, in PEM. */
  readonly ca: string;
  /** The administrator's kubeconfig, as YAML text. */
  readonly kubeconfig: string;
  /**
   * The path of a kubeconfig that points to this cluster, for use as `KUBECONFIG`. This is the file in the `kubeconfig`
   * option while this cluster is its current context. Otherwise a temporary file is written on first access and kept
   * until the process exits, so that programs cannot fall back to another cluster. When a fork stops, its file is
   * replaced with a link to one shared kubeconfig that selects no cluster.
   */
  readonly kubeconfigFile: string;
  /** The context that was added to the file in the `kubeconfig` option, and the one that was current before. */
  readonly context: ContextChange | undefined;
  /** The folder that holds the contents of volumes. */
  readonly volumesDir: string;
  /**
   * An in-process API client, for operations that have no method of their own, such as update and eviction.
   *
   * @example
   * const pods = cluster.client.resource({ group: "", version: "v1", resource: "pods" });
   * await pods.createSubresource("default", "web-1", "eviction", { metadata: { name: "web-1" } });
   */
  readonly client: ClusterClient;
  /** Shared in-process caches of the cluster's objects, with change handlers. */
  readonly informers: PublicInformers;
  /** The cluster's clock. `clock.now()` returns the time in the cluster. */
  readonly clock: Clock;
  /**
   * Advances the cluster's time. It is available only if the `clock` option is `"manual"`, `"skipping"` or a
   * `ManualClock`. Otherwise it is `undefined`, which the type omits to keep tests short.
   *
   * @example
   * const start = cluster.time.now();
   * await cluster.time.advance(60 * 60_000);
   * expect(cluster.time.now() - start).toBe(60 * 60_000);
   */
  readonly time: ManualTime;
  /**
   * Creates a user who authenticates with a client certificate. Grant the user permissions with RBAC.
   *
   * @example
   * const jane = cluster.user({ name: "jane", groups: ["developers"] });
   * const env = { ...process.env, KUBECONFIG: jane.kubeconfigFile };
   */
  user(options: UserOptions): User;
  /**
   * Explains what an object is waiting for, like `mockube why`. The explanation is empty if no controllers run.
   *
   * @example
   * const { text, reasons } = await cluster.why("statefulset/web");
   * if (reasons.length > 0) console.log(text);
   */
  readonly why: Why;
  /**
   * Injects a fault. It can make API requests fail, respond slowly or return stale data, break DNS lookups or volume
   * provisioning, power off a node, kill or freeze a container, or partition the network. Request faults affect the
   * cluster's own methods, such as `cluster.get`, only if you start it with `requests: true`.
   *
   * @example
   * // The next two updates of a ConfigMap fail with 409 Conflict.
   * const conflict = cluster.fault({ verb: "update", resource: "configmaps", error: 409, times: 2 });
   * // Run the code under test here, then check conflict.hits.
   * await conflict.end();
   */
  readonly fault: AddFault;
  /**
   * Calls a function just before each write that changes an object, including those of built-in controllers. Unlike
   * `fault`, it can select a write by what it changes. Returns a function that removes the interceptor.
   *
   * @example
   * // Nobody can scale a workload to zero.
   * const remove = cluster.interceptWrites(({ after }) => (after?.spec?.replicas === 0 ? "fail" : undefined));
   * remove();
   */
  interceptWrites(interceptor: WriteInterceptor): () => void;
  /**
   * Returns the API requests that clients have made, oldest first, as audit events. A request is recorded before its
   * client gets the response, and a watch when it starts. By default, requests from built-in controllers and from the
   * cluster's own methods are left out.
   *
   * @example
   * cluster.requests.clear();
   * // Run the code under test here.
   * expect(cluster.requests({ verb: "delete", resource: "pods" })).toHaveLength(0);
   */
  readonly requests: RecordedRequests;
  /**
   * Resolves when no controller has queued or running work. It does not wait for future timers.
   *
   * @example
   * await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } });
   * await cluster.settle();
   * await cluster.get("serviceaccount/default", { namespace: "shop" });
   */
  settle(): Promise<void>;
  /**
   * Creates an isolated copy of the cluster: changes to one do not affect the other. The fork has its own port and
   * kubeconfig, and the same users and tokens. Its controllers, kubelets and DNS start when first needed. Stopping a
   * cluster also stops its forks.
   *
   * @example
   * const fork = await cluster.fork();
   * await fork.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "password" } });
   * expect(await cluster.list("secrets")).toHaveLength(0);
   * await fork.stop();
   */
  fork(options?: ForkOptions): Promise<Cluster>;
  /**
   * Saves the cluster's current state for `restore`. The snapshot is valid until the cluster stops.
   *
   * @example
   * const snapshot = await cluster.snapshot();
   */
  snapshot(): Promise<Snapshot>;
  /**
   * Resets the cluster's objects and volume contents to a snapshot. Time and resource versions keep advancing, and open
   * watches receive the changes. To give each test a clean cluster, `fork` is faster.
   *
   * @example
   * const clean = await cluster.snapshot();
   * await cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "password" } });
   * await cluster.restore(clean);
   * expect(await cluster.list("secrets")).toHaveLength(0);
   */
  restore(snapshot: Snapshot, options?: RestoreOptions): Promise<void>;
  /**
   * Stops the cluster and its forks. No acknowledged write is lost, and an in-memory cluster leaves no files behind.
   * Pending and later calls of its methods fail with "this cluster has stopped".
   *
   * @example
   * await cluster.stop();
   */
  stop(): Promise<void>;
  /**
   * With `graceful`, servers can finish their first start, and containers get time to save their data.
   *
   * @example
   * await cluster.stop({ graceful: true });
   */
  stop(options: StopOptions): Promise<void>;
  /**
   * Stops the cluster at the end of the block in which it was declared with `await using`.
   *
   * @example
   * await using fork = await cluster.fork();
   */
  [Symbol.asyncDispose](): Promise<void>;
  /**
   * The API server as a Node request handler, for supertest. Local requests without credentials run as the
   * administrator.
   *
   * @example
   * import request from "supertest";
   *
   * await request(cluster.app).get("/api/v1/nodes").expect(200);
   */
  readonly app: App;
}

export function createUserHandle(credential: UserCredential, kubeconfig: string, forkShutdown?: ShutdownStack): User {
  const getKubeconfigFile = lazyKubeconfigFile(kubeconfig, forkShutdown);
  return {
    ...credential,
    kubeconfig,
    get kubeconfigFile() {
      return getKubeconfigFile();
    },
  };
}

/** Returns the server URL, the CA and the administrator's credentials for a cluster. */
export const adminConnection = (
  { host, credentials, adminCertificate }: SharedClusterConfig,
  port: number,
): AdminConnection => ({
  server: `https://${urlHost(host)}:${port}`,
  ca: credentials.certificates.ca.cert,
  token: credentials.token,
  certificate: adminCertificate,
});

/** The options of `cluster.stop`. */
export interface StopOptions {
  /**
   * Whether containers get their preStop hooks and grace periods, for at most `shutdownSeconds`. A simulated container or a
   * local program gets them only if it can write to a volume in a state folder. Default: real containers and local programs
   * are killed two seconds after their stop signal, and simulated containers at once.
   */
  readonly graceful?: boolean;
  /** @internal The caller deletes the state folder afterwards, so no loss of data is reported. */
  readonly discardsData?: boolean;
}

interface ClusterHandleOptions extends Pick<Cluster, "port" | "isNew" | "context" | "stop"> {
  /** The path given in the `kubeconfig` option. */
  readonly kubeconfigPath?: string;
  /** The DNS port of a fork, which is open before its DNS starts. */
  readonly dnsPort?: number | undefined;
  /** Injected to avoid an import cycle: the fork module imports this file. */
  forkCluster(origin: ControlPlane, options: ForkOptions): Promise<Cluster>;
}

/**
 * Injects a machine fault. Its `end` does nothing once the cluster has stopped, because a test's cleanup may stop the
 * cluster first.
 */
function addMachineFault(callable: Callable, faults: ClusterFaults, options: MachineFault): Promise<Fault> {
  const { lifecycle, callOrder } = callable;
  if (lifecycle.isStopping) return Promise.reject(clusterStoppedError());
  // Call this outside `guardCall`, so that invalid options throw synchronously, as they do for other faults.
  const adding = faults.add(options);
  return guardCall(callable, async () => {
    const fault = await adding;
    const end = async (): Promise<void> => {
      if (!lifecycle.isStopping) await guardCall(callable, () => callOrder.run(fault.end));
    };
    return { ...fault, end, [Symbol.asyncDispose]: end };
  });
}

/** Wraps a synchronous method so that it throws once the cluster has stopped. */
function guardSync<Args extends unknown[], Result>(
  cluster: Stoppable,
  method: (...args: Args) => Result,
): (...args: Args) => Result {
  return (...args) => {
    assertRunning(cluster);
    return method(...args);
  };
}

/** Returns undefined if the cluster's clock cannot be advanced. */
function createTimeHandle(callable: Callable, { controls }: ClusterTime): ManualTime | undefined {
  if (!controls) return undefined;
  return {
    now: guardSync(callable, controls.now),
    ...abortedByStop(callable, {
      advance: (ms: number) => controls.advance(ms),
      settle: (withinMs?: number) => controls.settle(withinMs),
    }),
  };
}

/** Creates `cluster.requests`, which is a function with properties. */
const createRequestsHandle = (plane: PlaneWith<"api" | "lifecycle">): RecordedRequests =>
  Object.defineProperties(guardSync(plane, plane.api.requestRecorder) as RecordedRequests, {
    clear: { value: guardSync(plane, plane.api.requestRecorder.clear) },
    dropped: { get: () => plane.api.requestRecorder.dropped },
  });

/**
 * The function that opens connections into each cluster. Clusters in worker threads need it for `fetch`, because a
 * `Response` cannot be passed between threads.
 */
export const clusterDialers = new WeakMap<Cluster, DialCluster>();

/** Lets `mockube check PATH` call the diagnosis of each cluster, and get findings as data instead of text. */
export const clusterInspectors = new WeakMap<Cluster, Inspect>();

/** Creates the public `Cluster` for a control plane whose API server listens on `port`. */
export function createClusterHandle(
  plane: ControlPlane,
  { port, dnsPort, kubeconfigPath, forkCluster, ...rest }: ClusterHandleOptions,
): Cluster {
  const { config } = plane;
  const { volumesDir } = plane.storage;
  const { client, informers } = plane.api;
  const { clock, activity } = plane.time;
  const { why } = plane.evidence;
  const passive: Callable = { lifecycle: plane.lifecycle, callOrder: plane.time.callOrder };
  const callable: Callable = { ...passive, wake: plane.components.pods?.launchers.wake };
  const connection = adminConnection(config, port);
  const kubeconfig = renderKubeconfig(connection);
  const forkShutdown = plane.start.kind === "fork" ? plane.lifecycle.shutdown : undefined;
  const getKubeconfigFile = kubeconfigFileGetter(
    { server: connection.server, kubeconfig },
    kubeconfigPath,
    rest.context,
    forkShutdown,
  );
  // The file of the option may be the user's own, where another context becomes current as soon as this cluster stops.
  plane.evidence.useKubeconfig(
    config.options.kubeconfig ? lazyKubeconfigFile(kubeconfig, forkShutdown) : getKubeconfigFile,
  );
  const hostAccess = createHostAccess(plane);

  const cluster: Cluster = {
    ...rest,
    [Symbol.asyncDispose]: () => rest.stop(),
    app: createRequestHandler(connection),
    url: connection.server,
    port,
    clusterDomain: plane.config.clusterDomain,
    get dnsPort() {
      return dnsPort ?? plane.listeners.dns?.port;
    },
    get dnsExtra() {
      return plane.listeners.dns?.extraPorts ?? {};
    },
    get grpcPort() {
      return plane.listeners.dns?.grpcPort;
    },
    controlPort: plane.listeners.controlPort,
    etcd: plane.listeners.etcd,
    ingress: plane.listeners.ingress,
    ...(plane.listeners.servicePorts && { [HELD_PORTS]: plane.listeners.servicePorts }),
    ...{ [ASSUMPTION_REPORT]: config.assumedSuccesses },
    token: connection.token,
    ca: connection.ca,
    kubeconfig,
    get kubeconfigFile() {
      return getKubeconfigFile();
    },
    volumesDir,
    client: trackCalls(clock, createPublicClient(delayingClient(plane, client), callable)),
    informers,
    clock,
    time: createTimeHandle(callable, plane.time) as ManualTime,
    user(userOptions) {
      assertRunning(plane);
      const credential = plane.api.issueUserCredential(validateUserOptions(userOptions));
      return createUserHandle(credential, renderUserKubeconfig(connection, credential), forkShutdown);
    },
    ...trackCalls(clock, createClusterMethods(plane, hostAccess)),
    fault: ((options: FaultOptions | MachineFault) => {
      if (isMachineFault(options)) return addMachineFault(callable, plane.api.faults, options);
      assertRunning(plane);
      return plane.api.faults.add(options);
    }) as AddFault,
    interceptWrites: guardSync(plane, (interceptor: WriteInterceptor) => {
      if (typeof interceptor !== "function") throw new TypeError("interceptWrites: the argument must be a function");
      const { writeInterceptors } = plane.api.server.services;
      writeInterceptors?.add(interceptor);
      return () => void writeInterceptors?.delete(interceptor);
    }),
    requests: createRequestsHandle(plane),
    fork: (options) => forkCluster(plane, readForkOptions(options)),
    ...abortedByStop(passive, { settle: () => activity.whenIdle() }),
    ...guardMethods(callable, {
      why,
      snapshot: () => snapshotCluster(plane).finally(() => plane.time.callOrder.catchUp()),
      restore: (snapshot: Snapshot, options?: RestoreOptions) => restore(plane, snapshot, options),
    }),
  };
  clusterDialers.set(cluster, hostAccess.dial);
  clusterInspectors.set(cluster, createInspectCall(plane));
  registerNodeNetwork(cluster, plane);
  return cluster;
}
