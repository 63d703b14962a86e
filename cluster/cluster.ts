import type { Clock } from "../client/component/types.js";
import { bindClient, type Client, type Informers } from "../client/index.js";
import {
  type AdminConnection,
  type ContextChange,
  renderKubeconfig,
  renderUserKubeconfig,
} from "../client/kubeconfig/index.js";
import type { PodsMode } from "../dns/plugins/kubernetes/answer.js";
import type { RecordedRequests } from "./audit/request-recorder.js";
import { type App, createRequestHandler } from "./calls/app.js";
import { type ClusterMethods, createClusterMethods } from "./calls/index.js";
import type { Why } from "./calls/why.js";
import { restore } from "./copies/snapshots/restore.js";
import { snapshotCluster } from "./copies/snapshots/take.js";
import type { Snapshot } from "./copies/snapshots/types.js";
import type { AddFault } from "./faults/index.js";
import { urlHost } from "./identity/certificate-names.js";
import { kubeconfigFileGetter, lazyKubeconfigFile } from "./identity/kubeconfig-file.js";
import { type UserCredential, type UserOptions, validateUserOptions } from "./identity/users.js";
import type { IngressPorts } from "./network/ingress/types.js";
import { assertNoOptions } from "./options/rules.js";
import type { SharedClusterConfig } from "./shared-config.js";
import type { ManualTime } from "./time/settle.js";
import { trackCalls } from "./time/skipping/track-calls.js";
import type { ControlPlane, EtcdPort } from "./types.js";

/** A user's certificate and key in PEM, and a kubeconfig with them. */
export interface User extends UserCredential {
  readonly kubeconfig: string;
  /** The path of a file with the user's kubeconfig. */
  readonly kubeconfigFile: string;
}

/** A running cluster. */
export interface Cluster extends ClusterMethods {
  /** `https://127.0.0.1:PORT` */
  readonly url: string;
  readonly port: number;
  /**
   * True if this start created the cluster. False if the state folder already had one, which keeps its nodes and
   * classes.
   */
  readonly made: boolean;
  /** Undefined when DNS is off. */
  readonly dnsPort: number | undefined;
  /** Ports of the additional DNS servers. */
  readonly dnsExtra: Readonly<Partial<Record<PodsMode, number>>>;
  /** The port for DNS over gRPC, if it is on. */
  readonly grpcPort: number | undefined;
  /** The port of the control API over gRPC, if it is on. */
  readonly controlPort: number | undefined;
  /** The port of etcd's API and the folder with its certificates, if it is on. */
  readonly etcd: EtcdPort | undefined;
  /** The ports for Ingresses on this machine, if they are on (`publishIngress`). */
  readonly ingress: IngressPorts | undefined;
  readonly token: string;
  /** The cluster's certificate authority, in PEM. */
  readonly ca: string;
  /** The text of a kubeconfig for this cluster. */
  readonly kubeconfig: string;
  /**
   * The path of a kubeconfig for this cluster and no other: `{ ...process.env, KUBECONFIG: cluster.kubeconfigFile
   * }`. It is the file of the option `kubeconfig` while this is the current cluster there. Otherwise a new file is
   * written when this property is first read. That file stays until the process ends, so that programs do not fall back
   * to another cluster.
   */
  readonly kubeconfigFile: string;
  /**
   * The context of this cluster in the file of the option `kubeconfig`, and the context that was current there before.
   */
  readonly context: ContextChange | undefined;
  readonly volumesDir: string;
  readonly client: Client;
  readonly informers: Informers;
  readonly clock: Clock;
  /**
   * Moves the time of a cluster whose `clock` is "manual", "skipping" or a manual clock. With any other clock it is
   * undefined; the type leaves that out to keep tests short.
   */
  readonly time: ManualTime;
  /**
   * Creates a user who authenticates with a client certificate: `user({ name: "jane", groups: ["developers"] })`. RBAC
   * decides what the user may do.
   */
  user(options: UserOptions): User;
  /**
   * Explains what an object is waiting for: `why("pod/web-0", { namespace })`. Without controllers the explanation is
   * empty.
   */
  readonly why: Why;
  /**
   * Injects a fault that makes client requests fail, wait or return stale data: `fault({ verb: "update", resource:
   * "pods", error: 409, times: 3 })`.
   */
  readonly fault: AddFault;
  /**
   * The requests of clients so far: `requests({ verb: "patch", resource: "pods" })`. Those of the cluster's own
   * controllers are left out.
   */
  readonly requests: RecordedRequests;
  /** Resolves when no controller has queued or running work. Future timers do not count. */
  settle(): Promise<void>;
  /**
   * Creates an isolated copy: changes in one cluster do not appear in the other. The copy has its own port and
   * kubeconfig, and the same users and tokens. Its controllers, kubelets and DNS start with the first change. It stops
   * when this cluster stops, or before.
   */
  fork(): Promise<Cluster>;
  /** Saves the current state of the cluster, until the cluster stops. */
  snapshot(): Promise<Snapshot>;
  /**
   * Restores a snapshot: its objects and the content of its volumes. Time and revisions keep advancing, and watchers
   * receive the changes. For a test that needs its own cluster, `fork` is faster.
   */
  restore(snapshot: Snapshot): Promise<void>;
  /**
   * Stops the forks, then the cluster: streams, server, controllers, DNS and store, in this order, so that no
   * acknowledged write is lost. A cluster in memory leaves nothing behind.
   */
  stop(): Promise<void>;
  /** `await using cluster = await startCluster()` stops it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void>;
  /** For supertest: `request(cluster.app).get("/api/v1/nodes")`. */
  readonly app: App;
}

export function createUserHandle(credential: UserCredential, kubeconfig: string): User {
  const getKubeconfigFile = lazyKubeconfigFile(kubeconfig);
  return {
    ...credential,
    kubeconfig,
    get kubeconfigFile() {
      return getKubeconfigFile();
    },
  };
}

/** The address and the credentials for clients of a cluster. */
export const adminConnection = ({ host, credentials }: SharedClusterConfig, port: number): AdminConnection => ({
  server: `https://${urlHost(host)}:${port}`,
  ca: credentials.certificates.ca.cert,
  token: credentials.token,
});

interface ClusterHandleOptions extends Pick<Cluster, "port" | "made" | "context" | "stop"> {
  /** The file of the option `kubeconfig`. */
  readonly kubeconfigPath?: string;
  /** The DNS port of a fork, which is open before its DNS starts. */
  readonly dnsPort?: number | undefined;
  /** Passed in, because a fork gets its own `Cluster` from this file. */
  forkCluster(origin: ControlPlane): Promise<Cluster>;
}

/** Creates the public `Cluster` for a control plane whose API server listens on `port`. */
export function createClusterHandle(
  plane: ControlPlane,
  { port, dnsPort, kubeconfigPath, forkCluster, ...rest }: ClusterHandleOptions,
): Cluster {
  const { config, volumesDir, client, informers, clock, time, why, context } = plane;
  const connection = adminConnection(config, port);
  const kubeconfig = renderKubeconfig(connection);
  const getKubeconfigFile = kubeconfigFileGetter(
    { server: connection.server, kubeconfig },
    kubeconfigPath,
    rest.context,
  );
  return {
    ...rest,
    [Symbol.asyncDispose]: () => rest.stop(),
    app: createRequestHandler(connection),
    url: connection.server,
    port,
    get dnsPort() {
      return dnsPort ?? plane.dns?.port;
    },
    get dnsExtra() {
      return plane.dns?.extra ?? {};
    },
    get grpcPort() {
      return plane.dns?.grpcPort;
    },
    controlPort: plane.controlPort,
    etcd: plane.etcd,
    ingress: plane.ingress,
    token: connection.token,
    ca: connection.ca,
    kubeconfig,
    get kubeconfigFile() {
      return getKubeconfigFile();
    },
    volumesDir,
    client: trackCalls(clock, bindClient(client)),
    informers,
    clock,
    time: time as ManualTime,
    user(userOptions) {
      const credential = plane.user(validateUserOptions(userOptions));
      return createUserHandle(credential, renderUserKubeconfig(connection, credential));
    },
    why,
    ...trackCalls(clock, createClusterMethods(plane)),
    fault: plane.faults.add,
    requests: plane.requests,
    settle: () => context.activity.idle(),
    fork(...args: unknown[]) {
      assertNoOptions("fork", args);
      return forkCluster(plane);
    },
    snapshot: () => snapshotCluster(plane),
    restore: (snapshot) => restore(plane, snapshot),
  };
}
