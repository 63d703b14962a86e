/** The state of a running cluster, which all parts of this folder work on. `control-plane.ts` creates it. */

import type { OutsideClients } from "../client/component/outside-clients.js";
import type { Clock, ControllerContext } from "../client/component/types.js";
import type { DeferredInitialSync } from "../client/deferred-initial-sync.js";
import type { ShutdownStack } from "../client/helpers/shutdown-stack.js";
import type { Client, Informers } from "../client/index.js";
import type { Limiter } from "../client/limiter.js";
import type { CheckContext } from "../diagnosis/context.js";
import type { DnsResponder } from "../dns/index.js";
import type { FirstStart } from "../kubelet/first-start/types.js";
import type { KilledContainer } from "../runtimes/oci/shutdown.js";
import type { ApiServer } from "../server/apiserver.js";
import type { AuditBroadcaster, AuditSink } from "../server/audit/index.js";
import type { ServiceAccountTokens } from "../server/auth/serviceaccounts/index.js";
import type { ControlEndpoints } from "../server/http/control.js";
import type { UnsavedData } from "../simulation/container.js";
import type { InheritedBudgets } from "../simulation/runtime/work-registry.js";
import type { Store } from "../storage/index.js";
import type { SimulatedPods } from "./assembly/simulated-pods.js";
import type { RequestRecorder } from "./audit/request-recorder.js";
import type { CallOrder } from "./calls/order.js";
import type { Why } from "./calls/why.js";
import type { ChildForks } from "./copies/fork/child-forks.js";
import type { ForkLease, LeasedFork } from "./copies/fork/types.js";
import type { SnapshotsFolder } from "./copies/snapshots/types.js";
import type { ClusterFaults } from "./faults/index.js";
import type { UserCredential, UserOptions } from "./identity/users.js";
import type { Gateways } from "./network/gateway/index.js";
import type { IngressPorts } from "./network/ingress/types.js";
import type { ServicePortPublisher } from "./network/node-ports.js";
import type { InProcessListener } from "./network/pod-network.js";
import type { Random } from "./random.js";
import type { Seeds } from "./seeds.js";
import type { SharedClusterConfig } from "./shared-config.js";
import type { TimeControls } from "./time/settle.js";
import type { StartupGate } from "./waiting/startup-gate.js";

/** The options for creating the control plane of a cluster or fork. */
export interface ControlPlaneOptions {
  readonly store: Store;
  readonly clock: Clock;
  /** Called with the new time when a manual clock was moved. */
  readonly onClockMoved?: (now: number) => Promise<void>;
  /** The folder for volumes, logs and the disks of nodes. */
  readonly folder: string;
  readonly seeds: Seeds;
  /** Set for a fork. */
  readonly inheritedBudgets?: InheritedBudgets | undefined;
  /**
   * Starts the controllers, kubelets and DNS if necessary, and resolves when they run. Absent if they start with the
   * cluster.
   */
  ensureStarted?(): Promise<void>;
  /** Only for a fork: writes its port into the `kubernetes` endpoints. Returns undefined once that is done. */
  updateApiEndpoints?(): Promise<void> | undefined;
  /** Only for a large cluster, whose components start after the API server. Such a cluster may never be idle. */
  readonly deferredStart?: Pick<DeferredStart, "initialSync" | "whenAcceptingWork"> | undefined;
  /** Resolves when the cluster is ready. Events are held back until then. */
  readonly whenReady?: Promise<void>;
  /** The destination of the audit log, if there is one. */
  readonly audit?: AuditSink;
  /** The folder of named snapshots; undefined if they live only as long as the cluster. */
  readonly snapshots?: SnapshotsFolder;
  /** The fork's lease, if a client created this cluster over HTTP or gRPC. */
  readonly forkLease?: ForkLease;
  /** Injected to avoid an import cycle: the control API creates forks, and forks serve the control API. */
  readonly createControlRoutes: (plane: ControlPlane) => ControlEndpoints;
}

/** A running cluster or fork, as the code in this folder sees it. Users of the library get a `Cluster`. */
export interface ControlPlane extends ControlPlaneOptions {
  readonly config: SharedClusterConfig;
  /** The DNS domain of Services and pods, such as `cluster.local`. */
  readonly clusterDomain: string;
  readonly random: Random;
  readonly server: ApiServer;
  readonly tokens: ServiceAccountTokens;
  /** Receives all requests. */
  readonly auditBroadcaster: AuditBroadcaster;
  /** Receives client requests, excluding requests from built-in controllers. */
  readonly externalAudit: AuditBroadcaster;
  readonly requestRecorder: RequestRecorder;
  /** One function for each `wait` call in progress. Each describes its call for the report of a failed test. */
  readonly pendingWaits: Set<() => string>;
  /** The errors of the latest failed connections of `fetch`, by target, for the same report. */
  readonly failedConnections: Map<string, string>;
  readonly faults: ClusterFaults;
  readonly client: Client;
  /** The client used by library methods, such as `cluster.get`. */
  readonly libraryClient: Client;
  readonly informers: Informers;
  /** The shared dependencies that each controller receives when it starts. */
  readonly controllerContext: ControllerContext;
  /** Undefined if the clock cannot be moved by hand. */
  readonly manualTime: TimeControls | undefined;
  readonly outsideClients: OutsideClients;
  readonly callOrder: CallOrder;
  /** Explains what an object is waiting for, as `mockube why` does. */
  readonly why: Why;
  readonly whyWithoutLogs: Why;
  /** What the rules of `mockube check` can read. */
  readonly checkContext: CheckContext;
  readonly volumesDir: string;
  /** Undefined if nodes are not simulated. */
  readonly pods: SimulatedPods | undefined;
  /** The API server's listener for pods, or undefined before it has started. */
  apiListener: InProcessListener | undefined;
  /** Undefined if DNS is off or has not started. */
  dns: DnsResponder | undefined;
  /** Delays the requests that need controllers, kubelets or DNS until these have caught up. */
  readonly startupGate: StartupGate;
  /** The running forks of this cluster. */
  readonly childForks: ChildForks;
  /** The forks that clients created over HTTP or gRPC, by id. */
  readonly leasedForks: Map<string, LeasedFork>;
  /** The routes of the control API, shared by HTTP and gRPC. They are created on first use. */
  controlRoutes(): ControlEndpoints;
  /** The port of the control API over gRPC, if it is on. */
  controlPort: number | undefined;
  /** The port of etcd's API, if it is on. */
  etcd: EtcdPort | undefined;
  /** The Ingress ports, if Ingress serving is enabled. */
  ingress: IngressPorts | undefined;
  /** Set if Services have ports on this machine. */
  servicePorts?: ServicePortPublisher;
  /** Undefined without the `gatewayApi` option. */
  readonly gateways: Gateways | undefined;
  /** Undefined before they start. A restore replaces them. */
  components: RunningComponents | undefined;
  /** Whether the data of pods outlives the cluster, so that its loss matters. */
  keepsData: boolean;
  /** Serializes the restores of snapshots. */
  readonly restoreLock: Limiter;
  /** Set while a restore has replaced the files but not yet the objects. Forks and snapshots wait for it. */
  pendingRestore?: Promise<void> | undefined;
  /** The error that permanently stopped the controllers and kubelets. If set, the cluster is not ready. */
  haltError?: Error;
  /** Stops everything. */
  readonly shutdown: ShutdownStack;
  /** Issues a credential for a user. */
  issueUserCredential(userOptions: UserOptions): UserCredential;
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
  /** Describes the failed hooks of simulated containers, and the work that will run again. */
  readonly notices: readonly string[];
}

/** Starts the components of a large cluster after its API server is ready. See `assembly/deferred-start.ts`. */
export interface DeferredStart {
  readonly initialSync: DeferredInitialSync;
  /** Starts the components, one after the other, in later turns of the event loop. */
  start(plane: ControlPlane): void;
  /** Resolves when the components accept new work, or when the cluster stops. */
  whenAcceptingWork(): Promise<void>;
  /** Resolves when all components run and have seen all existing objects, or when the cluster stops. */
  whenStarted(): Promise<void>;
}

/** The port of the etcd API, and the files that etcdctl needs to connect. */
export interface EtcdPort {
  readonly port: number;
  /** A folder with `ca.crt`, `client.crt`, `client.key`, and an `env` script that sets etcdctl's variables. */
  readonly folder: string;
}
