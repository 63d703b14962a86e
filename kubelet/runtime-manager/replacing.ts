/** Restarts containers whose image has changed. Source: kuberuntime_manager.go containerChanged, computePodActions. */
import { killingEvent, type PodEvent } from "../events.js";
import { NO_DELAY, type Pace } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { shouldRestartContainer } from "./restart-policy.js";
import type { ContainerRuntime } from "./runtime.js";
import { isWaiting } from "./start-order.js";
import { startPodContainer } from "./starting.js";
import { endContainer, gracePeriodMs, needsStopSignal, stopDurationMs } from "./stopping.js";

/**
 * Whether the image in the spec differs from the one that the container runs. Source: kuberuntime_manager.go
 * containerChanged.
 */
const hasNewImage = (container: ContainerRuntime): boolean =>
  container.state.kind === "running" && container.role !== "init" && container.image?.name !== container.spec.image;

/**
 * Restarts a container with its new image, whatever the restart policy. Source: kuberuntime_manager.go
 * computePodActions.
 */
function replace(view: PodView, container: ContainerRuntime): PodEvent[] {
  const events = [killingEvent(container, `Container ${container.spec.name} definition changed, will be restarted`)];
  endContainer(view, container);
  if (container.state.kind !== "terminated") return events;

  const { lastExit: previousExit, state: terminatedState } = container;
  const { kind: _, ...exit } = terminatedState;
  container.lastExit = exit;
  events.push(...startPodContainer(view, container));

  // If the new image cannot start, and the restart policy forbids a retry, leave the container terminated.
  if (
    isWaiting(container) &&
    !shouldRestartContainer(container, view.pod.spec?.restartPolicy ?? "Always", exit.exitCode)
  ) {
    container.state = terminatedState;
    container.lastExit = previousExit;
    delete container.pullBackoff;
    delete container.configRetryAt;
  }
  return events;
}

const needsStopForNewImage = (container: ContainerRuntime): boolean =>
  hasNewImage(container) && (needsStopSignal(container) || container.program?.isDeferred === true);

export const REPLACING_STAGES: readonly PodStage[] = [
  {
    name: "changed, told to stop",
    match: ({ runtime }) => runtime.containers.some(needsStopForNewImage),
    duration: () => NO_DELAY,
    apply: ({ runtime, runner, pod }) => {
      runner?.stop(runtime, runtime.containers.filter(needsStopForNewImage), gracePeriodMs(pod));
      return [];
    },
    keepsStatus: true,
  },
  {
    name: "image changed",
    match: ({ runtime }) => runtime.containers.some(hasNewImage),
    duration: (view) => {
      const grace = gracePeriodMs(view.pod);
      const changed = view.runtime.containers.filter(hasNewImage);
      const slowestStopMs = (pace: Pace, ms: number): number =>
        changed.reduce((max, container) => Math.max(max, stopDurationMs(view, container, grace, pace, ms)), 0);
      // The time to stop the old containers, plus the time to start the new ones.
      return {
        instant: slowestStopMs("instant", 0),
        brisk: slowestStopMs("brisk", 300) + 400,
        real: slowestStopMs("real", 1500) + 1500,
      };
    },
    apply: (view) => view.runtime.containers.filter(hasNewImage).flatMap((container) => replace(view, container)),
  },
];
