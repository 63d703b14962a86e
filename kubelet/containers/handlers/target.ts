import type { Pod } from "../../../client/api.js";
import type { ActivityTracker, Clock } from "../../../client/component/types.js";
import type { Containers, OnAttempt, OnSkipped, RunningContainer } from "../../../containers/contract/index.js";
import type { SkippedCommands } from "../../logs/skipped.js";
import type { ContainerRecord, PodRecord } from "../../pod/records.js";

/** The container that a probe or hook runs against. */
export interface HandlerTarget {
  readonly running: RunningContainer;
  readonly clock: Clock;
  readonly onAttempt?: OnAttempt;
  readonly kubernetesVersion: string;
  readonly activity: Pick<ActivityTracker, "awaitHost">;
  readonly pod: Pod;
  readonly podRecord: PodRecord;
  readonly container: ContainerRecord;
  readonly containers: Containers;
  readonly skipped: Pick<SkippedCommands, "list">;
  /** Reports something that the probe or hook needed but that is not simulated. */
  readonly onSkipped: OnSkipped;
}
