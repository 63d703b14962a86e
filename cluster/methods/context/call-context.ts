import type { KindCatalogue } from "../../../api/kinds/catalogue.js";
import type { Caller } from "../../../client/explanations/phrase.js";
import type { AdviceReader } from "../../../client/explanations/usage.js";
import type { Client, Informers } from "../../../client/index.js";
import type { CheckContext } from "../../../diagnosis/context.js";
import type { ExplainOptions, Explanation } from "../../../diagnosis/why/index.js";
import type { HeldPods } from "../../../runtimes/local/held-pods.js";
import type { AuditEvent } from "../../../server/audit/policy.js";
import type { StreamingRuntime } from "../../../server/transport/streaming-runtime.js";
import type { ObjectTarget } from "../../arguments/targets.js";
import type { StartupGate } from "../../lifecycle/startup-gate.js";
import type { Callable } from "../../lifecycle/stopped.js";
import type { ClusterTime } from "../../plane/types.js";
import type { TimeControls } from "../../time/settle.js";
import type { IdleResult } from "../../waiting/idle.js";

/** What differs between the callers of one cluster. */
export interface CallerSettings {
  readonly caller: Caller;
  /** The file that commands in advice name, or "" for none. Default: a kubeconfig that the cluster has written. */
  readonly kubeconfigFile?: string | undefined;
  /** The timeout of a wait that sets none. */
  defaultTimeoutMs(): number;
  /** Aborted when a client of the control API has left. */
  readonly signal?: AbortSignal;
  /** The caller never modifies a result, so a list may share its objects with the store. */
  readonly onlySerializes?: boolean;
}

export const readerOf = ({ caller, kubeconfigFile }: CallerSettings, cluster: AdviceReader): AdviceReader => ({
  caller,
  kubeconfig: kubeconfigFile === undefined ? cluster.kubeconfig : () => kubeconfigFile,
});

/** The dependencies of library methods such as `cluster.get`. */
export interface CallContext
  extends Callable,
    CallerSettings,
    Pick<ClusterTime, "clock" | "activity" | "outsideClients"> {
  readonly kinds: KindCatalogue;
  readonly client: Client;
  readonly informers: Informers;
  /** Undefined unless the cluster's clock is advanced manually. */
  readonly manualTime: TimeControls | undefined;
  /** Explains what an object is waiting for, like `mockube why`. */
  explain(target: ObjectTarget, options: ExplainOptions): Promise<Explanation>;
  /** What the rules of `mockube check` need to inspect objects. */
  readonly checkContext: CheckContext;
  /** Provides the logs, exec and port forwarding of pods. Undefined if no kubelet runs. */
  readonly streamingRuntime: StreamingRuntime | undefined;
  /** Whether a container of the pod with this UID is a process of `mockube run`. */
  runsLocalProcess(uid: string): boolean;
  /** Finds the containers whose local program cannot run. Undefined if no kubelet runs. */
  readonly heldPods: HeldPods | undefined;
  /** Whether the process of any mapped image runs. */
  hasMappedProcesses(): boolean;
  /** Whether a container may get further in real time, although the cluster is idle. */
  hasUncountedWork(): boolean;
  /** Functions that describe the waits in progress. */
  readonly pendingWaits: Set<() => string>;
  /** The errors of the latest failed connections of `fetch`, oldest first. */
  readonly failedConnections: ReadonlyMap<string, string>;
  /** Returns the recorded requests, or none if recording is off. */
  recordedRequests(): readonly AuditEvent[];
  /** Waits until no controller has work to do, but at most this long. */
  settle(withinMs: number): Promise<IdleResult>;
  readonly startupGate: Pick<StartupGate, "wait" | "hidesPods">;
}
