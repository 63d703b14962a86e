/**
 * Stops containers, and computes how long stopping takes. Durations depend on the "pace", the simulation's speed
 * setting. Source: kuberuntime_container.go killContainer.
 */

import { secondsToMs } from "../../api/machinery/int64.js";
import type { Pod } from "../../client/api.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { analyzeCommand } from "../command.js";
import { killingEvent } from "../events.js";
import { atPace, NO_DELAY, type Pace, type PacedDuration } from "../pace.js";
import type { PodStage } from "../pod-workers/stages.js";
import type { PodView } from "../pod-workers/view.js";
import { SIGKILL_EXIT_CODE } from "../prediction.js";
import { allContainers, type ContainerRuntime, inStopOrder, stopContainer } from "./runtime.js";

/**
 * Whether the container's program still needs a stop signal. An idle process that only stands in for the container's
 * command is never signalled.
 */
export const needsStopSignal = ({ program }: ContainerRuntime): boolean =>
  program?.runsCommand === true && program.isRunning && !program.stopping;
export const containersToSignal = ({ runtime }: PodView): ContainerRuntime[] =>
  inStopOrder(runtime).filter(needsStopSignal);

/** The time that the containers of a pod have to stop, in milliseconds. */
export const gracePeriodMs = ({ spec }: Pod): number => secondsToMs(spec.terminationGracePeriodSeconds ?? 30);

const deletionGracePeriodMs = ({ metadata }: Pod): number => Number(metadata.deletionGracePeriodSeconds ?? 0) * 1000;

/** The usual time from SIGTERM to a container's exit. */
const SHUTDOWN_MS = { brisk: 300, real: 1500 };

/** Ends a running container as SIGTERM does. */
export const endContainer = (
  { pod, behaviour, now }: Pick<PodView, "pod" | "behaviour" | "now">,
  container: ContainerRuntime,
): void =>
  stopContainer(container, behaviour.sigtermExitCode(pod, container) ?? SIGKILL_EXIT_CODE, formatTimestamp(now));

/** Ends all containers of a pod permanently. */
export function endPod(view: PodView): void {
  const { runtime } = view;
  for (const container of inStopOrder(runtime)) endContainer(view, container);
  if (runtime.sandbox) runtime.sandbox.running = false;
  runtime.isStopRequested = true;
  runtime.terminated = true;
}

/** How long a container's preStop hook takes, in milliseconds. */
function preStopHookMs({ spec: { lifecycle } }: ContainerRuntime): number {
  const { exec, sleep } = lifecycle?.preStop ?? {};
  if (sleep) return secondsToMs(sleep.seconds ?? 0);
  if (exec) return 1000 * analyzeCommand([...(exec.command ?? [])]).seconds;
  return 0;
}

/**
 * A container has at least this time after SIGTERM, even if its preStop hook has used up the grace period. Source:
 * minimumGracePeriodInSeconds.
 */
const MIN_GRACE_MS = 2000;

/**
 * Computes how long a container takes to stop, in milliseconds. `shutdownMs` is the usual time from SIGTERM to exit. At
 * pace `real`, a container that ignores SIGTERM uses its entire grace period.
 */
export function stopDurationMs(
  view: PodView,
  container: ContainerRuntime,
  graceMs: number,
  pace: Pace,
  shutdownMs: number,
): number {
  if (container.state.kind !== "running") return 0;
  const exitCode = view.behaviour.sigtermExitCode(view.pod, container);
  const stopping = container.program?.stopping;
  // SIGTERM follows the preStop hook. Until a stopping program gets SIGTERM, assume that its hook takes the whole grace
  // period.
  const untilSigtermMs = stopping ? (stopping.sigtermAfterMs ?? graceMs) : Math.min(graceMs, preStopHookMs(container));
  const untilSigkillMs = Math.max(graceMs, untilSigtermMs + MIN_GRACE_MS);

  const ignoresSigterm = pace === "real" && container.prediction?.ignoresSigterm && exitCode === SIGKILL_EXIT_CODE;
  const needsSigkill = exitCode === undefined || stopping?.isBusy || ignoresSigterm;
  return needsSigkill ? untilSigkillMs : Math.min(untilSigkillMs, untilSigtermMs + shutdownMs);
}

/** The time (ms) at which a container that is being stopped individually will have exited. */
export function expectedStopTime(view: PodView, container: ContainerRuntime): number | undefined {
  const stopping = container.state.kind === "running" ? container.program?.stopping : undefined;
  if (!stopping) return undefined;
  return (
    stopping.requestedAt + stopDurationMs(view, container, stopping.graceMs, view.pace, atPace(SHUTDOWN_MS, view.pace))
  );
}

/**
 * Stop times are rounded up to a multiple of this, so that pods that are deleted together disappear together. kubectl
 * waits for deleted pods one by one, and would miss the deletion of a pod that has already been recreated.
 */
const STOP_ALIGNMENT_MS = 100;

const podStopDuration = (view: PodView): PacedDuration => {
  const graceMs = deletionGracePeriodMs(view.pod);
  const slowestStopMs = (pace: Pace, shutdownMs: number): number =>
    allContainers(view.runtime).reduce(
      (max, container) => Math.max(max, stopDurationMs(view, container, graceMs, pace, shutdownMs)),
      0,
    );
  return {
    instant: slowestStopMs("instant", view.shortestStopMs),
    brisk: slowestStopMs("brisk", SHUTDOWN_MS.brisk),
    real: slowestStopMs("real", SHUTDOWN_MS.real),
  };
};

/** The stages of a pod that is being deleted. */
export const STOPPING_STAGES: readonly PodStage[] = [
  {
    name: "told to stop",
    match: ({ runtime }) => !runtime.isStopRequested,
    duration: () => NO_DELAY,
    apply: ({ runtime, runner, pod }) => {
      runtime.isStopRequested = true;
      const running = inStopOrder(runtime);
      runner?.stop(runtime, running, deletionGracePeriodMs(pod));
      return running.map((container) => killingEvent(container));
    },
    keepsStatus: true,
  },
  {
    name: "stopped",
    match: ({ runtime }) => !runtime.terminated,
    duration: podStopDuration,
    // Align the stop time only if stopping takes time. A pod without running containers must stop immediately, even on
    // a manual clock.
    notBefore: (view) => {
      const duration = view.shortestStopMs > 0 ? atPace(podStopDuration(view), view.pace) : 0;
      return duration > 0
        ? Math.ceil((view.runtime.stageStartedAt + duration) / STOP_ALIGNMENT_MS) * STOP_ALIGNMENT_MS
        : 0;
    },
    apply: (view) => {
      endPod(view);
      return [];
    },
  },
];
