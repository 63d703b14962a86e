/**
 * Runs probes against simulated programs, and applies probe failures requested by annotations. All other probes pass
 * without running. A "round" is one periodic run of a probe: round n is due n periods after the initial delay. Round -1
 * is an extra early attempt, which speeds up starts at paces other than `real`.
 */
import { secondsToMs } from "../api/machinery/int64.js";
import type { ProbeFailureWindow } from "./behaviour.js";
import { createProbeWarningEvent, killingEvent, type PodEvent, unhealthyEvent } from "./events.js";
import { atPace } from "./pace.js";
import type { Interrupt } from "./pod-workers/interrupts.js";
import type { PodView } from "./pod-workers/view.js";
import { connectionRefusedMessage } from "./ports.js";
import type { ProbeResult } from "./programs/run-probe.js";
import {
  type ContainerRuntime,
  PROBE_FIELDS,
  type Probe,
  type ProbeState,
  type ProbeType,
} from "./runtime-manager/runtime.js";
import { endContainer } from "./runtime-manager/stopping.js";

/** The parts of a pod's view that probes need. */
type ProbedPod = Pick<PodView, "pod" | "runtime" | "now" | "behaviour" | "pace" | "runner">;
/** The Events to record after a probe. `keepsStatus` is set if the container's state has not changed. */
type ProbeEffects = ReturnType<Interrupt["apply"]>;

const PROBE_NAME = { startup: "Startup", readiness: "Readiness", liveness: "Liveness" } as const;
const TYPES = Object.keys(PROBE_FIELDS) as ProbeType[];
const EARLY_ROUND = -1;

/** The time span in which an annotation or the image makes the probe fail, in seconds after the container's start. */
function failureWindowOf(
  { pod, behaviour }: ProbedPod,
  container: ContainerRuntime,
  type: ProbeType,
): ProbeFailureWindow | undefined {
  return container.spec[PROBE_FIELDS[type]] && container.role !== "init"
    ? behaviour.probeFailureWindow(pod, container, type)
    : undefined;
}

/** Whether the container's program handles the probe. Simulation annotations take precedence. */
const isHandledByProgram = ({ runtime, runner }: ProbedPod, container: ContainerRuntime, type: ProbeType): boolean => {
  const probe = container.spec[PROBE_FIELDS[type]];
  return probe !== undefined && container.role !== "init" && runner?.canProbe(runtime, container, probe) === true;
};

/** Whether the probe is run periodically. A probe that is not run is assumed to pass. */
export const isProbed = (view: ProbedPod, container: ContainerRuntime, type: ProbeType): boolean =>
  failureWindowOf(view, container, type) !== undefined || isHandledByProgram(view, container, type);

/**
 * Whether a probe is active. The startup probe runs until it succeeds, and then liveness and readiness probes take
 * over. Source: prober/worker.go doProbe.
 */
const isProbeActive = (container: ContainerRuntime, type: ProbeType): boolean =>
  container.state.kind === "running" &&
  container.postStart === undefined &&
  (type === "startup" ? !container.started : container.started);

/** The output of a failing probe. Sources: pkg/probe/http, tcp, grpc. Commands have no simulated output. */
function formatFailureOutput(
  { runtime }: ProbedPod,
  { spec }: ContainerRuntime,
  probe: Probe,
  type: ProbeType,
  isRefused = false,
): string {
  if (isRefused || probe.tcpSocket) return connectionRefusedMessage(spec, probe, runtime.ip);
  if (probe.httpGet) return `HTTP probe failed with statuscode: ${type === "liveness" ? 500 : 503}`;
  return probe.grpc ? 'service unhealthy (responded with "NOT_SERVING")' : "";
}

/**
 * The kubelet's message when a failed probe ends a container. Source: kuberuntime_manager.go computePodActions,
 * computeInitContainerActions.
 */
function killMessage(container: ContainerRuntime, type: ProbeType, willRestart: boolean): string {
  if (container.role === "sidecar") return `Init container ${container.spec.name} failed ${type} probe`;
  return `Container ${container.spec.name} failed ${type} probe${willRestart ? ", will be restarted" : ""}`;
}

/** The next probe of any container of the pod; undefined if none is due. */
export function nextProbe(view: ProbedPod, types = TYPES): Interrupt | undefined {
  let next: Interrupt | undefined;
  let isRoutine = true;
  for (const container of view.runtime.containers) {
    for (const type of types) {
      const round = isProbeActive(container, type) ? scheduleProbe(view, container, type) : undefined;
      if (!round) continue;
      if (!round.isRoutine) isRoutine = false;
      if (!next || round.dueAt < next.dueAt) next = round;
    }
  }
  return next && { ...next, isRoutine };
}

function scheduleProbe(view: ProbedPod, container: ContainerRuntime, type: ProbeType): Interrupt | undefined {
  const failureWindow = failureWindowOf(view, container, type);
  if (!failureWindow)
    return isHandledByProgram(view, container, type) ? scheduleProgramProbe(view, container, type) : undefined;
  // If the simulated readiness failure is over and the container is ready, the probe will keep passing, so stop
  // scheduling it.
  if (type === "readiness" && container.ready) return undefined;
  return scheduleSimulatedProbe(view, container, type, failureWindow);
}

interface ProbeSchedule {
  readonly probe: Probe;
  /** When the container started, in milliseconds. */
  readonly start: number;
  /** The time of the first round, which is the start time plus the initial delay. */
  readonly firstRoundAt: number;
  /** The time between rounds, in milliseconds. */
  readonly period: number;
}

function probeSchedule(container: ContainerRuntime, type: ProbeType): ProbeSchedule {
  const probe = container.spec[PROBE_FIELDS[type]] as Probe;
  const start = Date.parse((container.state as { startedAt: string }).startedAt);
  return {
    probe,
    start,
    firstRoundAt: start + (probe.initialDelaySeconds ?? 0) * 1000,
    period: (probe.periodSeconds ?? 10) * 1000,
  };
}

/**
 * Returns the index of the first round at or after `at`. Callers truncate the current time to seconds, to match
 * container start times.
 */
const nextRound = ({ firstRoundAt, period }: ProbeSchedule, at: number): number =>
  Math.max(0, Math.ceil((at - firstRoundAt) / period));
const wholeSeconds = (ms: number): number => Math.floor(ms / 1000) * 1000;

/** Schedules the next round of a probe with a simulated failure. Rounds before the failure window are skipped. */
function scheduleSimulatedProbe(
  view: ProbedPod,
  container: ContainerRuntime,
  type: ProbeType,
  failureWindow: ProbeFailureWindow,
): Interrupt {
  const schedule = probeSchedule(container, type);
  const { probe, start, firstRoundAt, period } = schedule;
  container.probes ??= {};
  container.probes[type] ??= {
    nextRunIndex: nextRound(schedule, Math.max(wholeSeconds(view.now), start + failureWindow.fromSeconds * 1000)),
    successes: 0,
    failures: 0,
  };
  const probeState = container.probes[type];
  const dueAt = firstRoundAt + probeState.nextRunIndex * period;
  const fails = dueAt >= start + failureWindow.fromSeconds * 1000 && dueAt < start + failureWindow.untilSeconds * 1000;
  return {
    dueAt,
    // A probe that always errors only repeats its Event, so `settle()` need not wait for it after the first round.
    ...(failureWindow.error && probeState.nextRunIndex > 0 ? { isRoutine: true } : {}),
    apply() {
      probeState.nextRunIndex++;
      if (failureWindow.error)
        return applyResult(view, container, type, { result: "errored", output: failureWindow.error });
      const answer: ProbeResult = fails
        ? { result: "failed", output: formatFailureOutput(view, container, probe, type, failureWindow.isRefused) }
        : { result: "passed", output: "" };
      return applyResult(view, container, type, answer);
    },
  };
}

/**
 * At paces faster than `real`, a probe's initial delay is skipped unless it exceeds this limit. A longer delay means
 * that the pod is meant to stay unready, as in Kubernetes' e2e tests, which use PodStartTimeout plus 30 seconds.
 */
const MAX_SKIPPED_DELAY_SECONDS = 300;

/** Whether the probe's initial delay is long enough to be honoured at every pace, not just `real`. */
export const hasLongInitialDelay = ({ initialDelaySeconds = 0 }: Probe): boolean =>
  initialDelaySeconds > MAX_SKIPPED_DELAY_SECONDS;

/** How soon after the start the first probe runs at faster paces. A failure of this early probe does not count. */
const EARLY_PROBE_DELAY = { brisk: 250, real: 0 };

/**
 * Schedules a probe against the container's program, in two steps: the first sends the probe, and the second applies
 * its result.
 */
function scheduleProgramProbe(view: ProbedPod, container: ContainerRuntime, type: ProbeType): Interrupt | undefined {
  const { runtime, runner, pace } = view;
  const schedule = probeSchedule(container, type);
  const { probe, start, firstRoundAt, period } = schedule;
  container.probes ??= {};
  const needsEarlyAttempt =
    type !== "liveness" && pace !== "real" && view.now < firstRoundAt && !hasLongInitialDelay(probe);
  // Start with the early attempt, or else with the latest round that is already due.
  container.probes[type] ??= {
    nextRunIndex: needsEarlyAttempt ? EARLY_ROUND : Math.max(0, Math.floor((view.now - firstRoundAt) / period)),
    successes: 0,
    failures: 0,
  };

  const probeState = container.probes[type];
  const { answer, nextRunIndex } = probeState;
  const isEarlyAttempt = nextRunIndex < 0;
  // "open" means that the probe was sent and its result is pending.
  if (answer === "open") return undefined;
  if (!answer) {
    return {
      dueAt: isEarlyAttempt ? start + atPace(EARLY_PROBE_DELAY, pace) : firstRoundAt + nextRunIndex * period,
      isRoutine: type === "liveness" || container.ready,
      apply() {
        probeState.answer = "open";
        runner?.probe(
          runtime,
          container,
          probe,
          (result) => {
            probeState.answer = result;
          },
          type,
        );
        return { events: [], keepsStatus: true };
      },
    };
  }
  return {
    dueAt: view.now,
    apply() {
      delete probeState.answer;
      probeState.nextRunIndex = Math.max(nextRunIndex + 1, nextRound(schedule, wholeSeconds(view.now)));
      return isEarlyAttempt && answer.result !== "passed"
        ? { events: [], keepsStatus: true }
        : applyResult(view, container, type, answer);
    },
  };
}

/** Applies the result of a probe to the container. Sources: prober/prober.go probe, prober/worker.go doProbe. */
function applyResult(
  view: ProbedPod,
  container: ContainerRuntime,
  type: ProbeType,
  { result, output }: ProbeResult,
): ProbeEffects {
  const probe = container.spec[PROBE_FIELDS[type]] as Probe;
  const probeState = container.probes?.[type] as ProbeState;
  if (result === "errored")
    return {
      events: [unhealthyEvent(container, `${PROBE_NAME[type]} probe errored and resulted in unknown state`, output)],
      keepsStatus: true,
    };

  if (result !== "failed") {
    const events = result === "warned" ? [createProbeWarningEvent(container, PROBE_NAME[type], output)] : [];
    probeState.failures = 0;
    probeState.successes++;
    if (probeState.successes < (probe.successThreshold ?? 1)) return { events, keepsStatus: true };
    return applySuccess(container, type, events);
  }

  probeState.successes = 0;
  const events: PodEvent[] = [unhealthyEvent(container, `${PROBE_NAME[type]} probe failed`, output)];
  probeState.failures++;
  if (probeState.failures < (probe.failureThreshold ?? 3)) return { events, keepsStatus: true };
  if (type === "readiness") {
    if (!container.ready) return { events, keepsStatus: true };
    container.ready = false;
    return { events };
  }
  return killUnhealthyContainer(view, container, type, probe, events);
}

/** Updates a container whose probe has reached its success threshold. */
function applySuccess(container: ContainerRuntime, type: ProbeType, events: PodEvent[]): ProbeEffects {
  const changesState = type === "startup" || (type === "readiness" && !container.ready);
  if (!changesState) return { events, keepsStatus: true };
  if (type === "startup") container.started = true;
  else container.ready = true;
  return { events };
}

/** Kills a container whose startup or liveness probe has reached its failure threshold, and adds to `events`. */
function killUnhealthyContainer(
  view: ProbedPod,
  container: ContainerRuntime,
  type: ProbeType,
  probe: Probe,
  events: PodEvent[],
): ProbeEffects {
  const willRestart = (view.pod.spec?.restartPolicy ?? "Always") !== "Never" || container.role === "sidecar";
  events.push(killingEvent(container, killMessage(container, type, willRestart)));
  if (willRestart) container.forceRestart = true;
  if (container.program?.runsCommand && container.program.isRunning) {
    const seconds = probe.terminationGracePeriodSeconds ?? view.pod.spec?.terminationGracePeriodSeconds ?? 30;
    view.runner?.stop(view.runtime, [container], secondsToMs(seconds));
    return { events, keepsStatus: true };
  }
  endContainer(view, container);
  return { events };
}
