/**
 * What the kubelet saw of a container and the API does not show. It is only for the diagnosis, and is lost after a restart. A
 * fork keeps only why a container with a back-off has failed.
 */
import type { NetworkAddress, RunEvidence, StalePassword } from "../../containers/contract/index.js";
import type { RefusalEntry } from "./refusals.js";

type ProbeField = "startupProbe" | "readinessProbe" | "livenessProbe";

/** The last error of a probe. A success clears it. */
export interface ProbeFailure {
  readonly probe: ProbeField;
  readonly output: string;
  /** Set if an annotation failed the probe. */
  readonly isAnnotated: boolean;
  /** The port that refused the probe. For a startup or liveness probe, also where the pod listened then, if certain. */
  readonly closed?: { readonly port: number; readonly open: readonly NetworkAddress[] | undefined } | undefined;
}

/** How often a probe has failed again after a success. */
export interface ProbeRelapses {
  readonly probe: ProbeField;
  readonly count: number;
  /** For how long it had passed before the latest of them. */
  readonly passedMs: number;
  /** The time of its last failure. */
  readonly failedAt: number;
}

export type FaultCause = "kill" | "powerOff" | "detach";

/** What ended a run of a container, or is ending it. An OOM kill counts as the program's own exit. */
export type ContainerEndCause = { readonly containerID: string; readonly run?: RunEvidence | undefined } & (
  | { readonly by: "program" | "annotation" | "kubelet" | FaultCause }
  | { readonly by: "probe"; readonly failure: ProbeFailure }
  | { readonly by: "postStart"; readonly error: string }
);

export interface ContainerEvidence {
  /** Of the latest run that has ended or is being killed. */
  readonly endCause: ContainerEndCause | undefined;
  /** The record of refusals as it was when the last run ended. */
  readonly refusalsAtExit?: readonly RefusalEntry[] | undefined;
  /** How many runs an injected fault has ended, by itself or by freezing the container until a probe killed it. */
  readonly injectedEnds?: number | undefined;
  /** How often its readiness probe has made it unready after it had been ready, unless it was frozen. */
  readonly readinessLosses?: number | undefined;
  /** Whether the clock has jumped past a time at which any run should have woken up. */
  readonly hasOverslept?: boolean | undefined;
  /** Set if this is a Job's container or an init container, and a copy or a stop of the cluster made it start over. */
  readonly wasInterrupted?: boolean | undefined;
  /** Of the current run. */
  readonly probeFailures: readonly ProbeFailure[];
  /** Of the current run. */
  readonly probeRelapses?: readonly ProbeRelapses[];
  /** Of the current run. */
  readonly run?: RunEvidence | undefined;
  /** Asks the kernel where the pod listens, if this is a real container that runs. */
  readonly listRealSockets?: () => readonly NetworkAddress[] | undefined;
  /** As the database server of the latest run has reported them. */
  readonly stalePasswords?: readonly StalePassword[] | undefined;
  /** The data directory of a simulated database whose init scripts have never finished. */
  readonly unfinishedFolder?: string | undefined;
}
