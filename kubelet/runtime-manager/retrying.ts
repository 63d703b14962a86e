/** Retries containers that have failed. Sources: kuberuntime_manager.go doBackOff, images/image_manager.go. */
import { type PodEvent, pullBackOffEvents } from "../events.js";
import { NO_DELAY } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import {
  crashLoopsAt,
  enterCrashLoopBackOff,
  findContainersToRestart,
  rememberExit,
  scheduleRestart,
} from "./restarts.js";
import type { ContainerRuntime } from "./runtime.js";
import { earliest, startableContainers } from "./start-order.js";
import { startPodContainer } from "./starting.js";

const isDue = (time: number | undefined, now: number): boolean => time !== undefined && time <= now;

/**
 * Creates a stage that restarts waiting containers once their retry time is reached. `prepare` runs before each start.
 */
const retryStage = (
  name: string,
  retryTime: (container: ContainerRuntime) => number | undefined,
  prepare?: (container: ContainerRuntime, now: number) => void,
): PodStage => ({
  name,
  isNonBlocking: true,
  match: ({ runtime }) => startableContainers(runtime).some((container) => retryTime(container) !== undefined),
  duration: () => NO_DELAY,
  notBefore: ({ runtime }) => earliest(startableContainers(runtime), retryTime),
  apply: (view) =>
    startableContainers(view.runtime)
      .filter((container) => isDue(retryTime(container), view.now))
      .flatMap((container) => {
        prepare?.(container, view.now);
        return startPodContainer(view, container);
      }),
});

/** Returns the exited containers whose restart has not been scheduled yet. */
const newlyEnded = (view: PodView): ContainerRuntime[] =>
  findContainersToRestart(view).filter((container) => container.retryAt === undefined);

const showsPullError = ({ state }: ContainerRuntime): boolean =>
  state.kind === "waiting" && state.reason === "ErrImagePull";

/** Changes a container's waiting reason to ImagePullBackOff, and returns the events for that change. */
function showPullBackOff(container: ContainerRuntime): readonly PodEvent[] {
  if (!container.pullBackoff) return [];
  const { needed, message } = container.pullBackoff;
  container.state = {
    kind: "waiting",
    reason: "ImagePullBackOff",
    message: `Back-off pulling image "${needed.image}": ErrImagePull: ${message}`,
  };
  return pullBackOffEvents(container, needed);
}

export const RETRYING_STAGES: readonly PodStage[] = [
  {
    name: "failed",
    match: (view) => newlyEnded(view).length > 0,
    duration: () => NO_DELAY,
    apply: (view) => newlyEnded(view).flatMap((container) => scheduleRestart(view, container)),
  },
  {
    name: "backs off",
    isNonBlocking: true,
    match: (view) => view.runtime.containers.some((container) => crashLoopsAt(view, container) !== undefined),
    duration: () => NO_DELAY,
    notBefore: (view) => earliest(view.runtime.containers, (container) => crashLoopsAt(view, container)),
    apply: (view) => {
      for (const container of view.runtime.containers) {
        if (isDue(crashLoopsAt(view, container), view.now)) enterCrashLoopBackOff(view, container);
      }
      return [];
    },
  },
  retryStage(
    "started again",
    (container) => container.retryAt,
    (container, now) => {
      rememberExit(container);
      delete container.retryAt;
      delete container.forceRestart;
      container.restartedAt = now;
    },
  ),
  {
    name: "pull backs off",
    match: ({ runtime }) => startableContainers(runtime).some(showsPullError),
    duration: () => ({ brisk: 1000, real: 10_000 }),
    apply: ({ runtime }) => startableContainers(runtime).filter(showsPullError).flatMap(showPullBackOff),
  },
  retryStage("pull again", (container) => container.pullBackoff?.retryAt),
  retryStage(
    "configured again",
    (container) => container.configRetryAt,
    (container) => void delete container.configRetryAt,
  ),
];
