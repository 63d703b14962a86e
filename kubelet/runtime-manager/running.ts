/**
 * The lifecycle stages of running containers: starting up, becoming ready and exiting. See `PodStage` for the fields of
 * a stage. Durations are in milliseconds for each simulation speed ("pace").
 */
import { formatTimestamp } from "../../client/helpers/time.js";
import { hookFailedEvent, killingEvent } from "../events.js";
import { longest, NO_DELAY, type PacedDuration } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { hasLongInitialDelay, isProbed } from "../prober.js";
import { allContainers, type ContainerRuntime, stopContainer } from "./runtime.js";
import { currentInitContainer, earliest } from "./start-order.js";
import { endContainer, expectedStopTime, gracePeriodMs } from "./stopping.js";

const NEVER = Number.POSITIVE_INFINITY;

/** Returns the delay until the first success of a probe that always passes. */
const probeDelay = (container: ContainerRuntime, probe: "startupProbe" | "readinessProbe"): PacedDuration => {
  const probeSpec = container.spec[probe];
  if (!probeSpec) return NO_DELAY;
  const real = (probeSpec.initialDelaySeconds ?? 0) * 1000 + 500;
  return hasLongInitialDelay(probeSpec) ? { instant: real, brisk: real, real } : { brisk: 250, real };
};

/**
 * Whether the container exits within the probe's initial delay. Faster paces skip that delay, but must not let such a
 * container pass the probe.
 */
function endsBeforeProbe(view: PodView, container: ContainerRuntime, type: "startupProbe" | "readinessProbe"): boolean {
  const probe = container.spec[type];
  if (!probe) return false;
  const run = view.behaviour.predictExit(view.pod, container);
  // An annotation can override the predicted run, and keep a container running after its program has ended.
  const isOverridden = run !== container.prediction?.run;
  const endsWithProgram = !isOverridden && !container.prediction?.outlivesProgram;
  if (container.program?.hasExited && endsWithProgram) return true;
  return run !== undefined && run.seconds <= (probe.initialDelaySeconds ?? 0);
}

/**
 * Whether the container is running, and only needs to be marked as started. False if it has a startup probe that
 * mockube really runs.
 */
const isStarting = (view: PodView, container: ContainerRuntime): boolean =>
  container.state.kind === "running" &&
  !container.started &&
  container.role !== "init" &&
  container.postStart === undefined &&
  !isProbed(view, container, "startup") &&
  !endsBeforeProbe(view, container, "startupProbe");

/**
 * Predicts how a running container exits. `at` is in milliseconds, or `NEVER`. Returns undefined if the exit is
 * unknown.
 */
function predictedExit(
  { pod, behaviour }: PodView,
  container: ContainerRuntime,
): { at: number; exitCode: number; reason?: string } | undefined {
  if (container.state.kind !== "running") return undefined;
  // The prediction is lost when the kubelet restarts.
  container.prediction ??= behaviour.predict(pod, container.spec, container.role);
  const run = behaviour.predictExit(pod, container);
  if (!run) return undefined;
  const at = Date.parse(container.state.startedAt) + Math.round(run.seconds * 1000);
  return { at, exitCode: run.exitCode, reason: run.reason };
}

/**
 * Returns the time at which to mark a container as ready, in milliseconds. Returns `NEVER` if it is already ready,
 * will never be ready, or has a readiness probe that mockube really runs.
 */
function readyAt(view: PodView, container: ContainerRuntime): number {
  if (container.role === "init" || container.state.kind !== "running") return NEVER;
  if (!container.started || container.ready) return NEVER;
  if (isProbed(view, container, "readiness") || endsBeforeProbe(view, container, "readinessProbe")) return NEVER;
  const { pod, behaviour } = view;
  return Date.parse(container.state.startedAt) + (behaviour.readyAfterSeconds?.(pod, container.spec) ?? 0) * 1000;
}

const nextReadyAt = (view: PodView): number =>
  earliest(view.runtime.containers, (container) => readyAt(view, container));

const nextExitAt = (view: PodView): number =>
  earliest(allContainers(view.runtime), (container) => predictedExit(view, container)?.at);

/**
 * Whether a container that is due to exit at `exitAt` has a program that has already exited. That exit must be reported
 * without delay; otherwise kubectl would see a running container and try to attach.
 */
const hasProgramExited = (view: PodView, exitAt: number): boolean =>
  allContainers(view.runtime).some(
    (container) => container.program?.hasExited && predictedExit(view, container)?.at === exitAt,
  );

/**
 * Whether the next exit will repeat forever. It will if the restart policy is Always, and the containers that exit next
 * do so on their own, not because of an annotation.
 */
function nextExitRepeatsForever(view: PodView): boolean {
  const { pod, runtime, behaviour } = view;
  const exitAt = nextExitAt(view);
  if ((pod.spec?.restartPolicy ?? "Always") !== "Always") return false;
  return allContainers(runtime)
    .filter((container) => predictedExit(view, container)?.at === exitAt)
    .every((container) => behaviour.predictExit(pod, container) === container.prediction?.run);
}

/** The pod lifecycle stages that apply while containers run, such as passing a probe, becoming ready and exiting. */
export const RUNNING_STAGES: readonly PodStage[] = [
  {
    name: "started",
    match: (view) => view.runtime.containers.some((container) => isStarting(view, container)),
    duration: (view) =>
      longest(
        view.runtime.containers
          .filter((container) => isStarting(view, container))
          .map((container) => probeDelay(container, "startupProbe")),
      ),
    apply: (view) => {
      for (const container of view.runtime.containers) if (isStarting(view, container)) container.started = true;
      return [];
    },
  },
  {
    name: "postStart hook failed",
    match: ({ runtime }) => runtime.containers.some((container) => container.postStart === "failed"),
    duration: () => NO_DELAY,
    apply: ({ runtime, runner, pod }) => {
      const failing = runtime.containers.filter((container) => container.postStart === "failed");
      for (const container of failing) delete container.postStart;
      runner?.stop(runtime, failing, gracePeriodMs(pod));
      return failing.flatMap((container) => [
        hookFailedEvent(container, "PostStart"),
        killingEvent(container, "FailedPostStartHook"),
      ]);
    },
  },
  {
    // A single container is being stopped, while the rest of its pod keeps running.
    name: "told to stop alone",
    isNonBlocking: true,
    match: (view) => view.runtime.containers.some((container) => expectedStopTime(view, container) !== undefined),
    duration: () => NO_DELAY,
    notBefore: (view) => earliest(view.runtime.containers, (container) => expectedStopTime(view, container)),
    apply: (view) => {
      for (const container of view.runtime.containers) {
        const stopTime = expectedStopTime(view, container) ?? NEVER;
        if (stopTime <= view.now) endContainer(view, container);
      }
      return [];
    },
  },
  {
    // An init container whose exit cannot be predicted succeeds after a short time.
    name: "init container done",
    match: (view) => {
      const init = currentInitContainer(view.runtime);
      return init?.role === "init" && init.state.kind === "running" && !predictedExit(view, init);
    },
    duration: () => ({ brisk: 300, real: 2000 }),
    apply: (view) => {
      stopContainer(currentInitContainer(view.runtime) as ContainerRuntime, 0, formatTimestamp(view.now));
      return [];
    },
  },
  {
    name: "ready",
    isNonBlocking: true,
    match: (view) => {
      const next = nextReadyAt(view);
      return next < NEVER && next <= nextExitAt(view);
    },
    duration: (view) => {
      const next = nextReadyAt(view);
      return longest(
        view.runtime.containers
          .filter((container) => readyAt(view, container) === next)
          .map((container) => probeDelay(container, "readinessProbe")),
      );
    },
    notBefore: nextReadyAt,
    apply: (view) => {
      for (const container of view.runtime.containers) if (readyAt(view, container) <= view.now) container.ready = true;
      return [];
    },
  },
  {
    name: "ended",
    isNonBlocking: true,
    match: (view) => nextExitAt(view) < NEVER,
    duration: (view) => (hasProgramExited(view, nextExitAt(view)) ? NO_DELAY : { brisk: 1000, real: 2500 }),
    notBefore: nextExitAt,
    // `settle()` must not wait for exits that repeat forever.
    isRoutine: nextExitRepeatsForever,
    apply: (view) => {
      const { runtime } = view;
      for (const container of allContainers(runtime)) {
        const end = predictedExit(view, container);
        if (end && end.at <= view.now) stopContainer(container, end.exitCode, formatTimestamp(view.now), end.reason);
      }
      return [];
    },
  },
];
