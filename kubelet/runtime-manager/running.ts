/**
 * The lifecycle stages of running containers: starting up, becoming ready and exiting. See `PodStage` for the fields of
 * a stage. Durations are in milliseconds for each simulation speed ("pace").
 */
import { timestamp } from "../../client/helpers/time.js";
import { hookFailedEvent, killingEvent } from "../events.js";
import { longest, NO_DELAY, type PacedDuration } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { hasLongInitialDelay, isProbed } from "../prober.js";
import { allContainers, type ContainerRuntime, stopContainer } from "./runtime.js";
import { currentInit, earliest } from "./start-order.js";
import { endContainer, gracePeriodMs, stoppedAt } from "./stopping.js";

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
  const run = view.behaviour.run(view.pod, container);
  // an annotation can keep a container running after its program has ended
  const hasEnded =
    container.program?.hasExited === true &&
    run === container.prediction?.run &&
    !container.prediction?.outlivesProgram;
  return hasEnded || (run !== undefined && run.seconds <= (probe.initialDelaySeconds ?? 0));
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

/** Predicts when a running container exits, in milliseconds. Returns Infinity for never, and undefined if unknown. */
function predictedExit(
  { pod, behaviour }: PodView,
  container: ContainerRuntime,
): { at: number; exitCode: number; reason?: string } | undefined {
  if (container.state.kind !== "running") return undefined;
  // The prediction is lost when the kubelet restarts.
  container.prediction ??= behaviour.predict(pod, container.spec, container.role);
  const run = behaviour.run(pod, container);
  return (
    run && {
      at: Date.parse(container.state.startedAt) + Math.round(run.seconds * 1000),
      exitCode: run.exitCode,
      reason: run.reason,
    }
  );
}

/**
 * Returns the time at which to mark a container as ready, in milliseconds. Returns Infinity if it is already ready,
 * will never be ready, or has a readiness probe that mockube really runs.
 */
function readyAt(view: PodView, container: ContainerRuntime): number {
  if (
    container.role === "init" ||
    container.state.kind !== "running" ||
    !container.started ||
    container.ready ||
    isProbed(view, container, "readiness")
  )
    return Number.POSITIVE_INFINITY;
  if (endsBeforeProbe(view, container, "readinessProbe")) return Number.POSITIVE_INFINITY;
  const { pod, behaviour } = view;
  return Date.parse(container.state.startedAt) + (behaviour.readyAfter?.(pod, container.spec) ?? 0) * 1000;
}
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
const nextReadyAt = (view: PodView): number =>
  earliest(view.runtime.containers, (container) => readyAt(view, container));

/** The pod lifecycle stages that apply while containers run, such as passing a probe, becoming ready and exiting. */
export const RUNNING: readonly PodStage[] = [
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
    name: "told to stop alone",
    yields: true,
    match: (view) => view.runtime.containers.some((container) => stoppedAt(view, container) !== undefined),
    duration: () => NO_DELAY,
    notBefore: (view) => earliest(view.runtime.containers, (container) => stoppedAt(view, container)),
    apply: (view) => {
      for (const container of view.runtime.containers)
        if ((stoppedAt(view, container) ?? Number.POSITIVE_INFINITY) <= view.now) endContainer(view, container);
      return [];
    },
  },
  {
    name: "init container done",
    match: (view) => {
      const init = currentInit(view.runtime);
      return init?.role === "init" && init.state.kind === "running" && !predictedExit(view, init);
    },
    duration: () => ({ brisk: 300, real: 2000 }),
    apply: (view) => {
      stopContainer(currentInit(view.runtime) as ContainerRuntime, 0, timestamp(view.now));
      return [];
    },
  },
  {
    name: "ready",
    yields: true,
    match: (view) => {
      const next = nextReadyAt(view);
      return next < Number.POSITIVE_INFINITY && next <= nextExitAt(view);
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
    yields: true,
    match: (view) => nextExitAt(view) < Number.POSITIVE_INFINITY,
    duration: (view) => (hasProgramExited(view, nextExitAt(view)) ? NO_DELAY : { brisk: 1000, real: 2500 }),
    notBefore: nextExitAt,
    isRoutine: (view) => {
      const next = nextExitAt(view);
      const restartsAlways = (view.pod.spec?.restartPolicy ?? "Always") === "Always";
      // `settle()` must not wait for exits that repeat forever. They do if the restart policy is Always, and the
      // containers that exit next do so on their own, not because of an annotation.
      return (
        restartsAlways &&
        allContainers(view.runtime).every(
          (container) =>
            predictedExit(view, container)?.at !== next ||
            view.behaviour.run(view.pod, container) === container.prediction?.run,
        )
      );
    },
    apply: (view) => {
      const { runtime } = view;
      for (const container of allContainers(runtime)) {
        const end = predictedExit(view, container);
        if (end && end.at <= view.now) stopContainer(container, end.exitCode, timestamp(view.now), end.reason);
      }
      return [];
    },
  },
];
