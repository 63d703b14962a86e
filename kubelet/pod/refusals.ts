/** What a container was recently refused. `containers/drivers/refusals.ts` records it. */

import type { NetworkAttempt, Operation } from "../../containers/contract/index.js";
import type { SkipSource } from "./skips.js";
import type { StartSnapshot } from "./start-inputs.js";

export interface RefusalHistory {
  /** The command, probe or hook that made the attempt. Those of `kubectl exec` are not recorded. */
  readonly source: SkipSource;
  /** The time of the latest attempt, in milliseconds. */
  readonly at: number;
  /** The time of the first of the attempts that have failed in a row. */
  readonly since: number;
  /** Whether the same attempt had succeeded before them, in the same run of the container. */
  readonly hasWorked: boolean;
  /** How often it has failed in a row, in the same run of the container. */
  readonly count: number;
  /** The time between the last two attempts, or 0. */
  readonly intervalMs: number;
  /** Set if another server has accepted the same database command, after all of these failures or between them. */
  readonly acceptedElsewhere?: "afterwards" | "between" | undefined;
  /** The objects that the container read at its start. The host may be part of a Secret that has since changed. */
  readonly config: StartSnapshot["objects"];
}

export type NetworkFailure = NetworkAttempt &
  RefusalHistory & { readonly refusal: NonNullable<NetworkAttempt["refusal"]> };
export type OperationFailure = Operation & RefusalHistory & { readonly error: string };
export type RefusalEntry = NetworkFailure | OperationFailure;

/** One run of a container's command, or the latest run of a probe or hook during it. */
export interface ObservedRun {
  readonly source: SkipSource;
  readonly containerID: string | undefined;
}

export interface CauseFinder {
  /** Returns the refusal that a run has failed on, or that the container's running command is waiting for. */
  findCause(run: ObservedRun): RefusalEntry | undefined;
}

export interface FailedRun extends ObservedRun {
  readonly cause: RefusalEntry;
}
