/** Restarts containers whose image has changed. Source: kuberuntime_manager.go containerChanged, computePodActions. */
import { killingEvent, type PodEvent } from "../events.js";
import { NO_DELAY, type Pace } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { shouldRestartContainer } from "./restart-policy.js";
import type { ContainerRuntime } from "./runtime.js";
import { isWaiting } from "./start-order.js";
import { startPodContainer } from "./starting.js";
import { endContainer, gracePeriodMs, needsStopSignal, stopMs } from "./stopping.js";

/** Whether the spec has another image than the running container. Source: kuberuntime_manager.go containerChanged. */
const hasNewImage = (c: ContainerRuntime): boolean =>
  c.state.kind === "running" && c.role !== "init" && c.image?.name !== c.spec.image;

/**
 * Restarts a container with its new image, whatever the restart policy. Source: kuberuntime_manager.go
 * computePodActions.
 */
function replace(view: PodView, c: ContainerRuntime): PodEvent[] {
  const events = [killingEvent(c, `Container ${c.spec.name} definition changed, will be restarted`)];
  endContainer(view, c);
  if (c.state.kind !== "terminated") return events;
  const { last, state } = c;
  const { kind: _, ...exit } = state;
  c.last = exit;
  events.push(...startPodContainer(view, c));
  // if the new image cannot start, the restart policy applies again
  if (isWaiting(c) && !shouldRestartContainer(c, view.pod.spec?.restartPolicy ?? "Always", exit.exitCode)) {
    c.state = state;
    c.last = last;
    delete c.pull;
    delete c.configRetryAt;
  }
  return events;
}

const needsStopForNewImage = (c: ContainerRuntime): boolean =>
  hasNewImage(c) && (needsStopSignal(c) || c.program?.isDeferred === true);

export const REPLACING: readonly PodStage[] = [
  {
    name: "changed, told to stop",
    match: ({ runtime }) => runtime.containers.some(needsStopForNewImage),
    duration: () => NO_DELAY,
    apply: ({ runtime, runner, pod }) => {
      runner?.stop(runtime, runtime.containers.filter(needsStopForNewImage), gracePeriodMs(pod));
      return [];
    },
    silent: true,
  },
  {
    name: "image changed",
    match: ({ runtime }) => runtime.containers.some(hasNewImage),
    duration: (view) => {
      const grace = gracePeriodMs(view.pod);
      const changed = view.runtime.containers.filter(hasNewImage);
      const slowestStopMs = (pace: Pace, ms: number): number =>
        changed.reduce((max, c) => Math.max(max, stopMs(view, c, grace, pace, ms)), 0);
      return {
        instant: slowestStopMs("instant", 0),
        brisk: slowestStopMs("brisk", 300) + 400,
        real: slowestStopMs("real", 1500) + 1500,
      };
    },
    apply: (view) => view.runtime.containers.filter(hasNewImage).flatMap((c) => replace(view, c)),
  },
];
