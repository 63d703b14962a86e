/**
 * Restarts containers that have ended, with a back-off. Source: kuberuntime_manager.go computePodActions, doBackOff.
 */
import { type PodEvent, restartBackOffEvent } from "../events.js";
import { atPace, type PacedDuration } from "../pace.js";
import type { PodView } from "../pod-workers/view.js";
import { shouldRestartContainer } from "./restart-policy.js";
import type { ContainerRuntime } from "./runtime.js";

/**
 * After this time without a failure the back-off starts again from the beginning. Source: client-go
 * flowcontrol.Backoff, twice the longest wait.
 */
const BACKOFF_RESET_MS = 600_000;
const MAX_BACKOFF_SECONDS = 300;

export function findContainersToRestart({ pod, runtime }: PodView): ContainerRuntime[] {
  if (runtime.terminated) return [];
  const policy = pod.spec?.restartPolicy ?? "Always";
  return runtime.containers.filter(
    (c) => c.state.kind === "terminated" && (c.forceRestart || shouldRestartContainer(c, policy, c.state.exitCode)),
  );
}

/** Whether all main containers have ended permanently. */
export const hasFinished = (view: PodView): boolean =>
  view.runtime.containers.every((c) => c.role !== "main" || c.state.kind === "terminated") &&
  !findContainersToRestart(view).some((c) => c.role === "main");

/** Whether an init container has failed permanently. */
export const hasInitFailed = (view: PodView): boolean => {
  const ended = view.runtime.containers.filter(
    (c) => c.role === "init" && c.state.kind === "terminated" && c.state.exitCode !== 0,
  );
  return ended.length > 0 && ended.some((c) => !findContainersToRestart(view).includes(c));
};

/**
 * How long a container is seen as ended before its first restart: the kubelet checks once a second which containers run
 * (PLEG).
 */
const PLEG_DELAY: PacedDuration = { brisk: 400, real: 1000 };

/**
 * Returns the restart backoff in milliseconds. The first restart is immediate. Later delays start at 10 s and double up
 * to 5 min.
 */
const backOffMs = ({ crashes = 1 }: ContainerRuntime): number =>
  crashes === 1 ? 0 : 1000 * Math.min(10 * 2 ** (crashes - 2), MAX_BACKOFF_SECONDS);

const podName = ({ pod: { metadata }, runtime }: PodView): string =>
  `${metadata.name}_${metadata.namespace}(${runtime.uid})`;

/** Decides when a container that has ended starts again. */
export function backOff(view: PodView, c: ContainerRuntime): PodEvent[] {
  c.ready = false;
  if (c.restartedAt !== undefined && view.now - c.restartedAt > BACKOFF_RESET_MS) c.crashes = 0;
  c.crashes = (c.crashes ?? 0) + 1;
  // If the kubelet stopped the container, it restarts it in the same sync, without the PLEG delay.
  c.retryAt = view.now + (backOffMs(c) || (c.forceRestart ? 0 : atPace(PLEG_DELAY, view.pace)));
  return c.crashes === 1 ? [] : [restartBackOffEvent(c, podName(view))];
}

/**
 * When the status of a container that has ended becomes CrashLoopBackOff, in milliseconds. At pace `real` that is the
 * pod's next sync: when the back-off ends, or after a minute. Source: pod_workers.go completeWork.
 */
export function crashLoopsAt({ pace }: Pick<PodView, "pace">, c: ContainerRuntime): number | undefined {
  const wait = backOffMs(c);
  if (c.state.kind !== "terminated" || c.retryAt === undefined || wait === 0) return undefined;
  return c.retryAt - wait + atPace({ brisk: 1000, real: Math.min(wait - 1000, 60_000) }, pace);
}

/** Keeps how the container has ended, for `lastState`. */
export function rememberExit(c: ContainerRuntime): void {
  if (c.state.kind !== "terminated") return;
  const { kind: _, ...exit } = c.state;
  c.last = exit;
}

export function showCrashLoop(view: PodView, c: ContainerRuntime): void {
  rememberExit(c);
  const seconds = backOffMs(c) / 1000;
  const shown = seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
  c.state = {
    kind: "waiting",
    reason: "CrashLoopBackOff",
    message: `back-off ${shown} restarting failed container=${c.spec.name} pod=${podName(view)}`,
  };
}
