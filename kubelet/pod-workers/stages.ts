/** The stages in the life of a pod. Most are defined in the part of the kubelet that they belong to. */
import { formatTimestamp } from "../../client/helpers/time.js";
import { PREPARE_DEVICES_STAGE } from "../devices/preparing.js";
import type { PodEvent } from "../events.js";
import { NO_DELAY, type PacedDuration } from "../pace.js";
import { ENDING_STAGES } from "../runtime-manager/ending.js";
import { REPLACING_STAGES } from "../runtime-manager/replacing.js";
import { RESTART_ALL_STAGE } from "../runtime-manager/restart-all.js";
import { RETRYING_STAGES } from "../runtime-manager/retrying.js";
import { RUNNING_STAGES } from "../runtime-manager/running.js";
import { SANDBOX_STAGE } from "../runtime-manager/sandbox.js";
import { isBackingOff, startableContainers } from "../runtime-manager/start-order.js";
import { startPodContainer } from "../runtime-manager/starting.js";
import { STOPPING_STAGES } from "../runtime-manager/stopping.js";
import { MOUNTING_STAGES } from "../volume-manager/mounting.js";
import type { PodView } from "./view.js";

/**
 * A stage of the pod lifecycle. A pod is in the first stage whose `match` is true. After `duration`, `apply` updates
 * the runtime, from which the status is derived. Consecutive stages without a delay share one status write.
 */
export interface PodStage {
  readonly name: string;
  match(view: PodView): boolean;
  duration(view: PodView): PacedDuration;
  apply(view: PodView): PodEvent[];
  /**
   * The earliest time at which the stage may complete, in milliseconds. Unlike `duration`, it does not depend on the
   * simulation's pace.
   */
  notBefore?(view: PodView): number;
  /** Lets later stages, which may concern other containers, run while this stage waits for `notBefore`. */
  readonly isNonBlocking?: true;
  /** Whether the stage recurs indefinitely, so that `settle()` must not wait for it. */
  isRoutine?(view: PodView): boolean;
  /** The stage does not change the status. */
  readonly keepsStatus?: true;
}

/** The stages of a pod that is not being deleted, in order. */
const STARTING: readonly PodStage[] = [
  {
    name: "accepted",
    match: ({ runtime }) => !runtime.startTime,
    duration: () => NO_DELAY,
    apply: (view) => {
      view.runtime.startTime = formatTimestamp(view.now);
      return [];
    },
  },
  ...MOUNTING_STAGES,
  PREPARE_DEVICES_STAGE,
  SANDBOX_STAGE,
  RESTART_ALL_STAGE,
  {
    name: "containers started",
    match: ({ runtime }) => startableContainers(runtime).some((container) => !isBackingOff(container)),
    duration: () => ({ brisk: 400, real: 1500 }),
    apply: (view) =>
      startableContainers(view.runtime)
        .filter((container) => !isBackingOff(container))
        .flatMap((container) => startPodContainer(view, container)),
  },
  ...REPLACING_STAGES,
  ...RUNNING_STAGES,
  ...ENDING_STAGES,
  ...RETRYING_STAGES,
];

/**
 * Finds the first stage that matches the pod. A stage with `isNonBlocking` is passed over until its `notBefore` time.
 * If every matching stage is passed over, returns the one that is due soonest.
 */
export function findCurrentStage(view: PodView): PodStage | undefined {
  let soonestStage: PodStage | undefined;
  let soonestDueAt = Number.POSITIVE_INFINITY;
  for (const stage of view.pod.metadata.deletionTimestamp ? STOPPING_STAGES : STARTING) {
    if (!stage.match(view)) continue;
    const dueAt = stage.isNonBlocking ? (stage.notBefore?.(view) ?? 0) : 0;
    if (dueAt <= view.now) return stage;
    if (dueAt < soonestDueAt) {
      soonestStage = stage;
      soonestDueAt = dueAt;
    }
  }
  return soonestStage;
}
