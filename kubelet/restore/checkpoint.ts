/**
 * What the kubelet knows of its containers beyond their status, and gives to the kubelet of a fork or a restored snapshot.
 * It is plain data that nothing modifies. It has the values of Secrets, and reaches the disk only in a saved snapshot.
 * `cluster/copies/snapshots/containers-format.ts` declares the stored fields.
 */
import type { ContainerMemory } from "../../containers/contract/index.js";
import type { ConfigChanges } from "../launch-config/config-history.js";
import type { IssuedTokens } from "../launch-config/tokens.js";
import type { ProbeWorker } from "../pod/probe-worker.js";
import type { ContainerRecord, PodRecord } from "../pod/records.js";
import type { HookProgress } from "../pod/restore-state.js";
import type { ProbeType } from "../pod/spec.js";
import type { StartInputs } from "../pod/start-inputs.js";
import type { ServingRecord } from "./simulated/serving.js";

export type ProbeCheckpoint = Pick<
  ProbeWorker,
  "roundAt" | "earlyAt" | "earlyAttemptsLeft" | "successes" | "failures" | "hasPassed" | "lastFailure"
> & {
  /** Whether its counts can still change the container. Otherwise it is passing, and only its rhythm matters. */
  readonly isCounting: boolean;
};

/** The part of a running container that only a simulated one keeps. */
export interface SimulationCheckpoint {
  readonly memory: ContainerMemory | undefined;
  readonly probes: { readonly [T in ProbeType]?: ProbeCheckpoint } | undefined;
  /** Set while the container is being killed for this probe. */
  readonly failedProbe: ContainerRecord["failedProbe"];
  /** When the kubelet began to kill it, in milliseconds. */
  readonly killedSince: number | undefined;
  readonly hooks?: HookProgress;
}

export type BackOffCheckpoint = Pick<
  ContainerRecord,
  "consecutiveCrashes" | "retryAt" | "pullBackoff" | "startFailure"
> & {
  /** The image that has failed. Another image has no back-off. */
  readonly image: string | undefined;
};

/** Why a container that waits in its back-off has failed. No new run tells the diagnosis before that ends. */
type EvidenceCheckpoint = Pick<ContainerRecord, "endCause" | "injectedEnds" | "refusals" | "failedRuns">;

export interface ContainerCheckpoint {
  readonly name: string;
  /** Identifies the run, because the status of the copy may be older than the kubelet's record. */
  readonly id: string | undefined;
  readonly restartCount: number;
  /** When that run began, in milliseconds. */
  readonly since: number;
  /** Set if the container runs. */
  readonly start: StartInputs | undefined;
  readonly simulation: SimulationCheckpoint | undefined;
  readonly backOff: BackOffCheckpoint | undefined;
  readonly evidence?: EvidenceCheckpoint | undefined;
}

export interface PodCheckpoint {
  /** The time of the copy. A restore does not turn the clock back, so the other times are moved by what has passed since. */
  readonly at: number;
  readonly containers: readonly ContainerCheckpoint[];
  readonly tokens: IssuedTokens | undefined;
  readonly lastMounted?: PodRecord["lastMounted"];
}

export interface ContainersCheckpoint {
  /** By UID. */
  readonly pods: ReadonlyMap<string, PodCheckpoint>;
  /** The changes of ConfigMaps and Secrets that volumes may not show yet. Only the pace `real` has any. */
  readonly config?: ConfigChanges | undefined;
}

export interface Checkpoint {
  /** What must be back before a client can see the pods. */
  readonly served: ServingRecord;
  /** Undefined in a lab, and in a snapshot of an earlier release. The containers then resume as after a restart. */
  readonly containers: ContainersCheckpoint | undefined;
}
