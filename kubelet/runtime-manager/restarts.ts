/**
 * Restarts containers that have ended, with a back-off. Source: kuberuntime_manager.go computePodActions, doBackOff.
 */
import { type PodEvent, restartBackOffEvent } from "../events.js";
import { atPace, type PacedDuration } from "../pace.js";
import type { PodView } from "../pod-workers/view.js";
import { shouldRestartContainer } from "./restart-policy.js";
import type { ContainerRuntime } from "./runtime.js";

/**
 * A container's back-off is reset if it runs this long without failing. Source: client-go flowcontrol.Backoff, twice
 * the longest wait.
 */
const BACKOFF_RESET_MS = 600_000;
const INITIAL_BACKOFF_SECONDS = 10;
const MAX_BACKOFF_SECONDS = 300;

export function findContainersToRestart({ pod, runtime }: PodView): ContainerRuntime[] {
  if (runtime.terminated) return [];
  const policy = pod.spec?.restartPolicy ?? "Always";
  return runtime.containers.filter(
    (container) =>
      container.state.kind === "terminated" &&
      (container.forceRestart || shouldRestartContainer(container, policy, container.state.exitCode)),
  );
}

/** Whether all main containers have ended permanently. */
export const hasFinished = (view: PodView): boolean =>
  view.runtime.containers.every((container) => container.role !== "main" || container.state.kind === "terminated") &&
  !findContainersToRestart(view).some((container) => container.role === "main");

/** Whether an init container has failed permanently. */
export const hasInitFailed = (view: PodView): boolean => {
  const failedInitContainers = view.runtime.containers.filter(
    (container) => container.role === "init" && container.state.kind === "terminated" && container.state.exitCode !== 0,
  );
  return failedInitContainers.some((container) => !findContainersToRestart(view).includes(container));
};

/**
 * The delay before a container's first restart, in milliseconds for each simulation speed ("pace"). A real kubelet
 * notices an exit only at the next check of its pod lifecycle event generator (PLEG), which runs once a second.
 */
const PLEG_DELAY: PacedDuration = { brisk: 400, real: 1000 };

/**
 * Returns the restart backoff in milliseconds. The first restart is immediate. Later delays start at 10 s and double up
 * to 5 min.
 */
function backOffMs({ consecutiveCrashes = 1 }: ContainerRuntime): number {
  if (consecutiveCrashes === 1) return 0;
  const doublings = consecutiveCrashes - 2;
  return 1000 * Math.min(INITIAL_BACKOFF_SECONDS * 2 ** doublings, MAX_BACKOFF_SECONDS);
}

const podName = ({ pod: { metadata }, runtime }: PodView): string =>
  `${metadata.name}_${metadata.namespace}(${runtime.uid})`;

/** Counts a container's exit as a crash and schedules its restart. Returns a BackOff Event from the second crash on. */
export function scheduleRestart(view: PodView, container: ContainerRuntime): PodEvent[] {
  container.ready = false;
  if (container.restartedAt !== undefined && view.now - container.restartedAt > BACKOFF_RESET_MS)
    container.consecutiveCrashes = 0;
  container.consecutiveCrashes = (container.consecutiveCrashes ?? 0) + 1;

  if (container.consecutiveCrashes === 1) {
    // A container that the kubelet stopped itself is restarted in the same sync, without the PLEG delay.
    container.retryAt = view.now + (container.forceRestart ? 0 : atPace(PLEG_DELAY, view.pace));
    return [];
  }
  container.retryAt = view.now + backOffMs(container);
  return [restartBackOffEvent(container, podName(view))];
}

/**
 * Returns the time at which an exited container's status changes to CrashLoopBackOff, in milliseconds. At pace `real`,
 * this is the pod's next sync: just before the back-off ends, or after a minute if that is sooner. Source:
 * pod_workers.go completeWork.
 */
export function crashLoopsAt({ pace }: Pick<PodView, "pace">, container: ContainerRuntime): number | undefined {
  const delayMs = backOffMs(container);
  if (container.state.kind !== "terminated" || container.retryAt === undefined || delayMs === 0) return undefined;
  const backOffStart = container.retryAt - delayMs;
  return backOffStart + atPace({ brisk: 1000, real: Math.min(delayMs - 1000, 60_000) }, pace);
}

/** Saves a terminated container's exit as its `lastState`. */
export function rememberExit(container: ContainerRuntime): void {
  if (container.state.kind !== "terminated") return;
  const { kind: _, ...exit } = container.state;
  container.lastExit = exit;
}

export function enterCrashLoopBackOff(view: PodView, container: ContainerRuntime): void {
  rememberExit(container);
  const seconds = backOffMs(container) / 1000;
  const delayText = seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
  container.state = {
    kind: "waiting",
    reason: "CrashLoopBackOff",
    message: `back-off ${delayText} restarting failed container=${container.spec.name} pod=${podName(view)}`,
  };
}
