import type { HeldPort } from "../../cluster/network/held-ports.js";
import type { StartSettings } from "../../cluster/state/up-options.js";
import type { MappingSummary } from "../../containers/contract/index.js";

/** The output of `mockube up --json` and `mockube status --json`. Paths are absolute. */
export interface ClusterStatus {
  readonly status: "running" | "starting" | "unresponsive" | "stopped" | "absent";
  /** Why clients cannot connect to a cluster that has not stopped. */
  readonly error?: string;
  readonly name?: string;
  /** The state folder. Absent for an in-memory cluster. */
  readonly state?: string;
  readonly pid?: number;
  readonly kubernetesVersion?: string;
  readonly url?: string;
  /** The URL of the web UI. */
  readonly page?: string;
  readonly dns?: string;
  /** The port of DNS over gRPC. */
  readonly grpcPort?: number;
  readonly controlPort?: number;
  readonly etcdPort?: number;
  readonly ingressPort?: number;
  readonly ingressTlsPort?: number;
  /** The ports of this machine that lead to Services. */
  readonly servicePorts?: readonly HeldPort[];
  readonly kubeconfig?: string;
  readonly context?: string;
  /** The log file. Set only for a cluster that runs in the background. */
  readonly log?: string;
  readonly realImages?: readonly string[];
  /** The images that run local programs. */
  readonly mappings?: readonly MappingSummary[];
  /** The endless containers that mockube slows down, as `namespace/pod/container`. */
  readonly throttled?: readonly string[];
  /** Options that the previous start used but this one does not, formatted as command-line flags. */
  readonly droppedOptions?: string;
}

/** The response of the control API's `status` route. */
export interface StatusResponse extends ClusterStatus {
  readonly settings?: StartSettings;
  /** Lets `down` see when the process has exited. */
  readonly process?: string | undefined;
}

/** The report that `mockube up` prints when the cluster is ready. */
export interface StartReport {
  readonly status: ClusterStatus;
  readonly summary: readonly string[];
  /** Set if --if-not-running found the cluster running. */
  readonly wasRunning?: boolean;
}
