/** The stages of running containers: how they become ready, and how they end by themselves. */
import { timestamp } from "../../client/helpers/time.js";
import { hookFailedEvent, killingEvent } from "../events.js";
import { longest, NO_DELAY, type PacedDuration } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { hasLongInitialDelay, isProbed } from "../prober.js";
import { allContainers, type ContainerRuntime, stopContainer } from "./runtime.js";
import { currentInit, earliest } from "./start-order.js";
import { endContainer, gracePeriodMs, stoppedAt } from "./stopping.js";

/** How long it takes until a probe that always passes has passed. */
const probeDelay = (c: ContainerRuntime, probe: "startupProbe" | "readinessProbe"): PacedDuration => {
  const p = c.spec[probe];
  if (!p) return NO_DELAY;
  const real = (p.initialDelaySeconds ?? 0) * 1000 + 500;
  return hasLongInitialDelay(p) ? { instant: real, brisk: real, real } : { brisk: 250, real };
};

/** Whether the container ends before the probe's first round, which faster paces would otherwise bring forward. */
function endsBeforeProbe(view: PodView, c: ContainerRuntime, type: "startupProbe" | "readinessProbe"): boolean {
  const probe = c.spec[type];
  if (!probe) return false;
  const run = view.behaviour.run(view.pod, c);
  // an annotation can keep a container running after its program has ended
  const hasEnded = c.program?.hasExited === true && run === c.prediction?.run && !c.prediction?.outlivesProgram;
  return hasEnded || (run !== undefined && run.seconds <= (probe.initialDelaySeconds ?? 0));
}

const isStarting = (view: PodView, c: ContainerRuntime): boolean =>
  c.state.kind === "running" &&
  !c.started &&
  c.role !== "init" &&
  c.postStart === undefined &&
  !isProbed(view, c, "startup") &&
  !endsBeforeProbe(view, c, "startupProbe");

/** Predicts when a running container exits, in milliseconds. Returns Infinity for never, and undefined if unknown. */
function predictedExit(
  { pod, behaviour }: PodView,
  c: ContainerRuntime,
): { at: number; exitCode: number; reason?: string } | undefined {
  if (c.state.kind !== "running") return undefined;
  // The prediction is lost when the kubelet restarts.
  c.prediction ??= behaviour.predict(pod, c.spec, c.role);
  const run = behaviour.run(pod, c);
  return (
    run && {
      at: Date.parse(c.state.startedAt) + Math.round(run.seconds * 1000),
      exitCode: run.exitCode,
      reason: run.reason,
    }
  );
}

/**
 * When a container becomes ready, in milliseconds; infinite if it is ready already, never will be, or its readiness
 * probe decides.
 */
function readyAt(view: PodView, c: ContainerRuntime): number {
  if (c.role === "init" || c.state.kind !== "running" || !c.started || c.ready || isProbed(view, c, "readiness"))
    return Number.POSITIVE_INFINITY;
  if (endsBeforeProbe(view, c, "readinessProbe")) return Number.POSITIVE_INFINITY;
  const { pod, behaviour } = view;
  return Date.parse(c.state.startedAt) + (behaviour.readyAfter?.(pod, c.spec) ?? 0) * 1000;
}
const nextEnd = (view: PodView): number => earliest(allContainers(view.runtime), (c) => predictedExit(view, c)?.at);

/**
 * Whether a program has already exited. Its exit is then reported without delay, or kubectl would see a running
 * container and try to attach.
 */
const hasProgramExited = (view: PodView, end: number): boolean =>
  allContainers(view.runtime).some((c) => c.program?.hasExited && predictedExit(view, c)?.at === end);
const nextReady = (view: PodView): number => earliest(view.runtime.containers, (c) => readyAt(view, c));

/** The stages from the start of containers to their end. */
export const RUNNING: readonly PodStage[] = [
  {
    name: "started",
    match: (view) => view.runtime.containers.some((c) => isStarting(view, c)),
    duration: (view) =>
      longest(view.runtime.containers.filter((c) => isStarting(view, c)).map((c) => probeDelay(c, "startupProbe"))),
    apply: (view) => {
      for (const c of view.runtime.containers) if (isStarting(view, c)) c.started = true;
      return [];
    },
  },
  {
    name: "postStart hook failed",
    match: ({ runtime }) => runtime.containers.some((c) => c.postStart === "failed"),
    duration: () => NO_DELAY,
    apply: ({ runtime, runner, pod }) => {
      const failing = runtime.containers.filter((c) => c.postStart === "failed");
      for (const c of failing) delete c.postStart;
      runner?.stop(runtime, failing, gracePeriodMs(pod));
      return failing.flatMap((c) => [hookFailedEvent(c, "PostStart"), killingEvent(c, "FailedPostStartHook")]);
    },
  },
  {
    name: "told to stop alone",
    yields: true,
    match: (view) => view.runtime.containers.some((c) => stoppedAt(view, c) !== undefined),
    duration: () => NO_DELAY,
    notBefore: (view) => earliest(view.runtime.containers, (c) => stoppedAt(view, c)),
    apply: (view) => {
      for (const c of view.runtime.containers)
        if ((stoppedAt(view, c) ?? Number.POSITIVE_INFINITY) <= view.now) endContainer(view, c);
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
      const next = nextReady(view);
      return next < Number.POSITIVE_INFINITY && next <= nextEnd(view);
    },
    duration: (view) => {
      const next = nextReady(view);
      return longest(
        view.runtime.containers.filter((c) => readyAt(view, c) === next).map((c) => probeDelay(c, "readinessProbe")),
      );
    },
    notBefore: nextReady,
    apply: (view) => {
      for (const c of view.runtime.containers) if (readyAt(view, c) <= view.now) c.ready = true;
      return [];
    },
  },
  {
    name: "ended",
    yields: true,
    match: (view) => nextEnd(view) < Number.POSITIVE_INFINITY,
    duration: (view) => (hasProgramExited(view, nextEnd(view)) ? NO_DELAY : { brisk: 1000, real: 2500 }),
    notBefore: nextEnd,
    isRoutine: (view) => {
      const next = nextEnd(view);
      const restartsAlways = (view.pod.spec?.restartPolicy ?? "Always") === "Always";
      return (
        restartsAlways &&
        allContainers(view.runtime).every(
          (c) => predictedExit(view, c)?.at !== next || view.behaviour.run(view.pod, c) === c.prediction?.run,
        )
      );
    },
    apply: (view) => {
      const { runtime } = view;
      for (const c of allContainers(runtime)) {
        const end = predictedExit(view, c);
        if (end && end.at <= view.now) stopContainer(c, end.exitCode, timestamp(view.now), end.reason);
      }
      return [];
    },
  },
];
