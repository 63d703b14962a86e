/**
 * The state of a running cluster, in groups by job. `assembly/control-plane.ts` creates it. A function takes the group
 * that it uses, or a `PlaneWith` several. Only code that starts, copies or serves a whole cluster takes the plane.
 */

import type { OutsideClients } from "../../client/component/outside-clients.js";
import type { ActivityTracker, Clock } from "../../client/component/types.js";
import type { ControllerContext } from "../../client/controller/types.js";
import type { AdviceReader } from "../../client/explanations/usage.js";
import type { Limiter } from "../../client/helpers/limiter.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { Client, Informers } from "../../client/index.js";
import type { UnsavedData } from "../../containers/contract/index.js";
import type { CheckContext } from "../../diagnosis/context.js";
import type { DnsResponder } from "../../dns/index.js";
import type { FirstStart } from "../../kubelet/pod/first-start.js";
import type { KilledContainer } from "../../runtimes/common/shutdown.js";
import type { ApiServer } from "../../server/apiserver.js";
import type { AuditBroadcaster } from "../../server/audit/broadcaster.js";
import type { AuditSink } from "../../server/audit/recorder.js";
import type { ServiceAccountTokens } from "../../server/auth/serviceaccounts/index.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import type { OpenedStore, Store } from "../../storage/index.js";
import type { RequestRecorder } from "../audit/request-recorder.js";
import type { IdentityLeaseRenewal } from "../built-in-objects/loops/identity-lease.js";
import type { SimulatedImages } from "../evidence/simulated-images.js";
import type { Why } from "../evidence/why.js";
import type { ClusterFaults } from "../faults/index.js";
import type { Gateways } from "../gateway/index.js";
import type { UserCredential, UserOptions } from "../identity/users.js";
import type { CallOrder } from "../lifecycle/call-order.js";
import type { LeasedFork } from "../lifecycle/fork-lease.js";
import type { ClusterLifecycle } from "../lifecycle/lifecycle.js";
import type { StartMode } from "../lifecycle/start-mode.js";
import type { StartupGate } from "../lifecycle/startup-gate.js";
import type { ServicePortPublisher } from "../network/node-ports.js";
import type { InProcessListener } from "../network/pod-network.js";
import type { IngressPorts } from "../options/index.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";
import type { Random } from "../randomness/random.js";
import type { Seeds } from "../randomness/seeds.js";
import type { TimeControls } from "../time/settle.js";
import type { SharedClusterConfig } from "./config.js";

/** What a cluster or fork has before its control plane is created. */
export interface PlaneBasis {
  readonly config: SharedClusterConfig;
  readonly start: StartMode;
  readonly storage: ClusterStorage;
  readonly seeds: Seeds;
}

/** A running cluster or fork, as the code in this folder sees it. Users of the library get a `Cluster`. */
export interface ControlPlane extends PlaneBasis {
  /** The generator of names, which follows from `seeds`. */
  readonly random: Random;
  readonly api: InProcessApi;
  readonly time: ClusterTime;
  readonly components: ClusterComponents;
  readonly evidence: ClusterEvidence;
  readonly listeners: ClusterListeners;
  readonly copies: ClusterCopies;
  readonly lifecycle: ClusterLifecycle;
}

/** The groups that a function uses, if they are several. */
export type PlaneWith<Group extends keyof ControlPlane> = Pick<ControlPlane, Group>;

interface StorageFolders {
  /** The folder for volumes, logs and the disks of nodes. */
  readonly folder: string;
  readonly volumesDir: string;
}

/** The objects, files and named snapshots outlive the cluster. */
export interface StateFolderStorage extends StorageFolders {
  readonly kind: "state-folder";
  readonly store: OpenedStore;
  /** Saves the time to which the clock was advanced. */
  saveTime(now: number): Promise<void>;
}

/** The objects are in memory, and the folder is temporary. Every fork has this kind. */
interface MemoryStorage extends StorageFolders {
  readonly kind: "memory";
  readonly store: Store;
}

export type ClusterStorage = StateFolderStorage | MemoryStorage;

/** The API server, and the ways to reach it from within the process. */
export interface InProcessApi {
  readonly server: ApiServer;
  readonly tokens: ServiceAccountTokens;
  /** The API server's own client, whose requests pass through auditing and fault injection. */
  readonly client: Client;
  /** The client used by library methods, such as `cluster.get`. */
  readonly libraryClient: Client;
  readonly informers: Informers;
  readonly faults: ClusterFaults;
  readonly identityLease: IdentityLeaseRenewal;
  /** The destination of the audit log, if there is one. */
  readonly auditLog: AuditSink | undefined;
  /** Receives all requests. */
  readonly auditBroadcaster: AuditBroadcaster;
  /** Receives client requests, excluding requests from built-in controllers. */
  readonly externalAudit: AuditBroadcaster;
  readonly requestRecorder: RequestRecorder;
  issueUserCredential(userOptions: UserOptions): UserCredential;
}

/** The clock, and the ways to wait for the cluster. README.md says which wait to use. */
export interface ClusterTime {
  readonly clock: Clock;
  /** Advances a manual or skipping clock. Undefined for any other. */
  readonly controls: TimeControls | undefined;
  readonly activity: ActivityTracker;
  readonly outsideClients: OutsideClients;
  readonly callOrder: CallOrder;
  /** Delays the requests that need controllers, kubelets or DNS until these have caught up. */
  readonly startupGate: StartupGate;
}

/** What acts on the objects. */
export interface ClusterComponents {
  /** The shared dependencies that each controller receives when it starts. */
  readonly controllerContext: ControllerContext;
  /** Undefined if nodes are not simulated. */
  readonly pods: SimulatedPods | undefined;
  /** Undefined without the `gatewayApi` option. */
  readonly gateways: Gateways | undefined;
  /** Undefined before the controllers and kubelets start. A restore replaces them. */
  running: RunningComponents | undefined;
}

/** What `why`, `check` and the report of a failed test can read. */
export interface ClusterEvidence {
  readonly checkContext: CheckContext;
  readonly simulatedImages: SimulatedImages;
  /** Explains what an object is waiting for, as `mockube why` does. */
  readonly why: Why;
  /** Explains for a client of the control API. */
  whyFor(reader: AdviceReader, withLogs: boolean): Why;
  /** Provides the kubeconfig that commands name for a reader who has named none. */
  useKubeconfig(getFile: () => string): void;
  /** One function for each `wait` call in progress. Each describes its call for the report of a failed test. */
  readonly pendingWaits: Set<() => string>;
  /** The errors of the latest failed connections of `fetch`, by target, for the same report. */
  readonly failedConnections: Map<string, string>;
}

/** What clients can connect to. Each optional member is set by the code that opens it, if the options ask for it. */
export interface ClusterListeners {
  /** The API server's port, and its listener for pods. */
  apiServer?: InProcessListener;
  dns?: DnsResponder;
  /** The port of the control API over gRPC. */
  controlPort?: number;
  etcd?: EtcdPort;
  ingress?: IngressPorts;
  /** The ports that Services have on this machine. */
  servicePorts?: ServicePortPublisher;
  /** The routes of the control API, shared by HTTP and gRPC. They are created on first use. */
  controlRoutes(): ControlEndpoints;
  /** Injected to avoid an import cycle: the control API creates forks, and forks serve the control API. */
  readonly createControlRoutes: (plane: ControlPlane) => ControlEndpoints;
}

/** The state of forks, snapshots and restores. */
export interface ClusterCopies {
  /** The forks that clients created over HTTP or gRPC, by id. */
  readonly leasedForks: Map<string, LeasedFork>;
  /** Serializes the restores of snapshots. */
  readonly restoreLock: Limiter;
  /** Set while a restore has replaced the files but not yet the objects. Forks and snapshots wait for it. */
  pendingRestore: Promise<void> | undefined;
  /** The latest copy that was saved for a failed test, and the line of the report that names it. */
  kept?: { readonly revision: number; readonly line: Promise<string> };
}

/** The controllers and kubelets. `stopPods` of `assembly/stop-components.ts` ends them. */
export interface RunningComponents {
  readonly shutdown: ShutdownStack;
  readonly cutShort: AbortController;
  stopping?: Promise<StoppedPods>;
}

export interface StoppedPods {
  readonly killed: readonly KilledContainer[];
  /** The first starts that the stop has cut. */
  readonly uninitialised: readonly FirstStart[];
  /** What simulated programs could not save. */
  readonly unsaved: readonly UnsavedData[];
  /** Describes the failed hooks of simulated containers, the processes out of reach, and the work that will run again. */
  readonly notices: readonly string[];
}

/** The port of the etcd API, and the files that etcdctl needs to connect. */
export interface EtcdPort {
  readonly port: number;
  /** A folder with `ca.crt`, `client.crt`, `client.key`, and an `env` script that sets etcdctl's variables. */
  readonly folder: string;
}
