/** Ends a pod when none of its containers will run again. Source: kuberuntime_termination_order.go. */
import { killing, type PodEvent } from "../events.js";
import { AT_ONCE } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { isOver, isStuck } from "./restarts.js";
import { allOf, inStopOrder } from "./runtime.js";
import { endPod, graceOf, stoppedAt, untold } from "./stopping.js";

/** Whether only sidecars are left to run. */
const isDone = (view: PodView): boolean => !view.runtime.terminated && (isOver(view) || isStuck(view));

/** Stops what still runs, with sidecars in the reverse order of their start. */
function finish(view: PodView): PodEvent[] {
  const told = inStopOrder(view.runtime).filter((c) => !c.program?.stopping);
  endPod(view);
  return told.map((c) => killing(c));
}

export const ENDING: readonly PodStage[] = [
  {
    name: "sidecars told to stop",
    match: (view) => isDone(view) && untold(view).length > 0,
    duration: () => AT_ONCE,
    apply: (view) => {
      const left = untold(view);
      view.runner?.stop(view.runtime, left, graceOf(view.pod));
      return left.map((c) => killing(c));
    },
    silent: true,
  },
  {
    name: "over",
    match: isDone,
    duration: () => AT_ONCE,
    notBefore: (view) => Math.max(0, ...allOf(view.runtime).map((c) => stoppedAt(view, c) ?? 0)),
    apply: finish,
  },
];
