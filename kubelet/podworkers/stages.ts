/** The stages in the life of a pod. Most are defined in the part of the kubelet that they belong to. */
import { timestamp } from "../../controllers/runtime/time.js";
import { PREPARING } from "../devices/preparing.js";
import type { PodEvent } from "../events.js";
import { AT_ONCE, type PacedDuration } from "../pace.js";
import { ANEW } from "../runtimemanager/anew.js";
import { ENDING } from "../runtimemanager/ending.js";
import { REPLACING } from "../runtimemanager/replacing.js";
import { RETRYING } from "../runtimemanager/retrying.js";
import { RUNNING } from "../runtimemanager/running.js";
import { SANDBOX } from "../runtimemanager/sandbox.js";
import { startPodContainer } from "../runtimemanager/starting.js";
import { STOPPING } from "../runtimemanager/stopping.js";
import { backedOff, startable } from "../runtimemanager/turns.js";
import { MOUNTING } from "../volumemanager/mounting.js";
import type { PodView } from "./view.js";

/**
 * A stage in a pod's life. The pod is in the first stage of the table that matches. After its duration the stage changes the runtime, from which the status
 * follows. Stages without a duration share one status write.
 */
export interface PodStage {
  readonly name: string;
  match(view: PodView): boolean;
  duration(view: PodView): PacedDuration;
  apply(view: PodView): PodEvent[];
  /** The earliest time of the stage in milliseconds, at any pace. */
  notBefore?(view: PodView): number;
  /** Until `notBefore`, the stage does not delay later stages of the table, which can be about other containers. */
  readonly yields?: true;
  /** No client waits for it, as it repeats for as long as the pod lives. */
  isRoutine?(view: PodView): boolean;
  /** The stage does not change the status. */
  readonly silent?: true;
}

/** The stages of a pod that is not being deleted, in order. */
const STARTING: readonly PodStage[] = [
  {
    name: "accepted",
    match: ({ runtime }) => !runtime.startTime,
    duration: () => AT_ONCE,
    apply: (view) => {
      view.runtime.startTime = timestamp(view.now);
      return [];
    },
  },
  ...MOUNTING,
  PREPARING,
  SANDBOX,
  ANEW,
  {
    name: "containers started",
    match: ({ runtime }) => startable(runtime).some((c) => !backedOff(c)),
    duration: () => ({ brisk: 400, real: 1500 }),
    apply: (view) =>
      startable(view.runtime)
        .filter((c) => !backedOff(c))
        .flatMap((c) => startPodContainer(view, c)),
  },
  ...REPLACING,
  ...RUNNING,
  ...ENDING,
  ...RETRYING,
];

/** The pod's present stage: the first one that matches and does not yield, or else the one that comes next. */
export function stageOf(view: PodView): PodStage | undefined {
  let next: PodStage | undefined;
  let soonest = Number.POSITIVE_INFINITY;
  for (const stage of view.pod.metadata.deletionTimestamp ? STOPPING : STARTING) {
    if (!stage.match(view)) continue;
    const at = stage.yields ? (stage.notBefore?.(view) ?? 0) : 0;
    if (at <= view.now) return stage;
    if (at < soonest) {
      next = stage;
      soonest = at;
    }
  }
  return next;
}
