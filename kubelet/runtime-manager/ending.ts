/** Ends a pod when none of its containers will run again. Source: kuberuntime_termination_order.go. */
import { killingEvent, type PodEvent } from "../events.js";
import { NO_DELAY } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { hasFinished, hasInitFailed } from "./restarts.js";
import { allContainers, inStopOrder } from "./runtime.js";
import { containersToSignal, endPod, expectedStopTime, gracePeriodMs } from "./stopping.js";

/**
 * Whether the pod must now be ended, because its main containers have finished or an init container has failed for
 * good. Sidecars may still be running.
 */
const shouldEndPod = (view: PodView): boolean => !view.runtime.terminated && (hasFinished(view) || hasInitFailed(view));

/** Ends the pod and stops its remaining containers. Sidecars stop in the reverse order of their start. */
function finish(view: PodView): PodEvent[] {
  const toKill = inStopOrder(view.runtime).filter((container) => !container.program?.stopping);
  endPod(view);
  return toKill.map((container) => killingEvent(container));
}

export const ENDING_STAGES: readonly PodStage[] = [
  {
    name: "sidecars told to stop",
    match: (view) => shouldEndPod(view) && containersToSignal(view).length > 0,
    duration: () => NO_DELAY,
    apply: (view) => {
      const sidecars = containersToSignal(view);
      view.runner?.stop(view.runtime, sidecars, gracePeriodMs(view.pod));
      return sidecars.map((container) => killingEvent(container));
    },
    keepsStatus: true,
  },
  {
    name: "over",
    match: shouldEndPod,
    duration: () => NO_DELAY,
    notBefore: (view) =>
      Math.max(0, ...allContainers(view.runtime).map((container) => expectedStopTime(view, container) ?? 0)),
    apply: finish,
  },
];
