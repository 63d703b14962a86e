/** Retries containers that have failed. Sources: kuberuntime_manager.go doBackOff, images/image_manager.go. */
import { pullBackOffEvents } from "../events.js";
import { NO_DELAY } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { backOff, crashLoopsAt, findContainersToRestart, rememberExit, showCrashLoop } from "./restarts.js";
import type { ContainerRuntime } from "./runtime.js";
import { earliest, startableContainers } from "./start-order.js";
import { startPodContainer } from "./starting.js";

/**
 * Creates a stage that restarts waiting containers once their retry time is reached. `prepare` runs before each start.
 */
const retryStage = (
  name: string,
  retryTime: (c: ContainerRuntime) => number | undefined,
  prepare?: (c: ContainerRuntime, now: number) => void,
): PodStage => ({
  name,
  yields: true,
  match: ({ runtime }) => startableContainers(runtime).some((c) => retryTime(c) !== undefined),
  duration: () => NO_DELAY,
  notBefore: ({ runtime }) => earliest(startableContainers(runtime), retryTime),
  apply: (view) =>
    startableContainers(view.runtime)
      .filter((c) => (retryTime(c) ?? Number.POSITIVE_INFINITY) <= view.now)
      .flatMap((c) => {
        prepare?.(c, view.now);
        return startPodContainer(view, c);
      }),
});

const newlyEnded = (view: PodView): ContainerRuntime[] =>
  findContainersToRestart(view).filter((c) => c.retryAt === undefined);

export const RETRYING: readonly PodStage[] = [
  {
    name: "failed",
    match: (view) => newlyEnded(view).length > 0,
    duration: () => NO_DELAY,
    apply: (view) => newlyEnded(view).flatMap((c) => backOff(view, c)),
  },
  {
    name: "backs off",
    yields: true,
    match: (view) => view.runtime.containers.some((c) => crashLoopsAt(view, c) !== undefined),
    duration: () => NO_DELAY,
    notBefore: (view) => earliest(view.runtime.containers, (c) => crashLoopsAt(view, c)),
    apply: (view) => {
      for (const c of view.runtime.containers)
        if ((crashLoopsAt(view, c) ?? Number.POSITIVE_INFINITY) <= view.now) showCrashLoop(view, c);
      return [];
    },
  },
  retryStage(
    "started again",
    (c) => c.retryAt,
    (c, now) => {
      rememberExit(c);
      delete c.retryAt;
      delete c.forceRestart;
      c.restartedAt = now;
    },
  ),
  {
    name: "pull backs off",
    match: ({ runtime }) =>
      startableContainers(runtime).some((c) => c.state.kind === "waiting" && c.state.reason === "ErrImagePull"),
    duration: () => ({ brisk: 1000, real: 10_000 }),
    apply: ({ runtime }) =>
      startableContainers(runtime).flatMap((c) => {
        if (c.state.kind !== "waiting" || c.state.reason !== "ErrImagePull" || !c.pull) return [];
        const { needed, message } = c.pull;
        c.state = {
          kind: "waiting",
          reason: "ImagePullBackOff",
          message: `Back-off pulling image "${needed.image}": ErrImagePull: ${message}`,
        };
        return pullBackOffEvents(c, needed);
      }),
  },
  retryStage("pull again", (c) => c.pull?.retryAt),
  retryStage(
    "configured again",
    (c) => c.configRetryAt,
    (c) => void delete c.configRetryAt,
  ),
];
