/** Applies the result of a probe to its container. Sources: prober/prober.go probe, prober/worker.go doProbe. */

import { probeHost } from "../placeholder/ports.js";
import { createProbeWarningEvent, type PodEvent, unhealthyEvent } from "../pod/events.js";
import type { ProbeFailure } from "../pod/evidence.js";
import type { ProbeWorker } from "../pod/probe-worker.js";
import { countInjectedEnd, runBeganAt } from "../pod/records.js";
import { PROBE_FIELDS } from "../pod/spec.js";
import type { ProbeTask } from "./predict.js";
import type { ProbeResult } from "./probe-result.js";
import { nextRetryDelayMs, periodMs } from "./worker.js";

const PROBE_NAME = { startup: "Startup", readiness: "Readiness", liveness: "Liveness" } as const;

/**
 * How long a server may take to open its first port before a round fails for it. A real kubelet's first round comes at
 * some point of the first period, and not in the moment in which the container starts.
 */
const FIRST_ROUND_DELAY_MS = 3000;
const MAX_RECORDED_OUTPUT = 2048;

/** One run of a probe. */
export interface ProbeAttempt {
  readonly startedAt: number;
  readonly isEarly: boolean;
  /** The pod's `listenCount` when the attempt began. */
  readonly listenCount: number;
  /** Whether the container's program had opened a port when the attempt ended. */
  readonly wasListening?: boolean | undefined;
}

function applySuccess(task: ProbeTask, worker: ProbeWorker, { result }: ProbeResult, attempt: ProbeAttempt): void {
  const { container, type, probe } = task;
  worker.failures = 0;
  if (worker.lastFailure) worker.lastFailure = undefined;
  if (worker.successes === 0) worker.passingSince = attempt.startedAt;
  worker.successes++;
  // Repeating a probe adds nothing if its result is unknown, or if it only confirms the status.
  const isEnough = result === "unknown" || worker.needsRecheck || worker.successes >= (probe.successThreshold ?? 1);
  if (!isEnough) {
    // A command is not repeated early, because it may have side effects.
    if (!probe.exec && !worker.hasPassed && worker.earlyAttemptsLeft > 0) worker.earlyAt = attempt.startedAt;
    return;
  }
  worker.hasPassed = true;
  worker.earlyAttemptsLeft = 0;
  if (type === "startup") container.started = true;
  else if (type === "readiness") container.ready = true;
}

function recordFailure(
  { type, annotated }: ProbeTask,
  worker: ProbeWorker,
  { output, closed }: ProbeResult,
): ProbeFailure {
  worker.lastFailure = {
    probe: PROBE_FIELDS[type],
    // Copy the text, because a slice would keep the whole output in memory.
    output: Buffer.from(output.slice(0, MAX_RECORDED_OUTPUT)).toString(),
    isAnnotated: annotated !== undefined,
    closed,
  };
  return worker.lastFailure;
}

function applyFailure(task: ProbeTask, worker: ProbeWorker, result: ProbeResult, failedAt: number): void {
  const { container, type, probe } = task;
  if (worker.successes > 0 && !container.program?.isFrozen) {
    const count = (worker.relapses?.count ?? 0) + 1;
    worker.relapses = {
      probe: PROBE_FIELDS[type],
      count,
      failedAt,
      passedMs: failedAt - (worker.passingSince ?? failedAt),
    };
  } else if (worker.relapses) worker.relapses = { ...worker.relapses, failedAt };
  worker.successes = 0;
  worker.failures++;
  const failure = recordFailure(task, worker, result);
  if (worker.failures < (probe.failureThreshold ?? 3)) return;
  const isFrozen = container.program?.isFrozen;
  if (type === "readiness") {
    if (container.ready && !isFrozen) container.readinessLosses = (container.readinessLosses ?? 0) + 1;
    container.ready = false;
  } else {
    if (isFrozen && !container.failedProbe) countInjectedEnd(container);
    container.failedProbe = type;
    container.endCause = {
      containerID: container.id ?? "",
      by: "probe",
      failure,
      run: container.program?.simulation?.evidence,
    };
  }
}

/** Postpones a first round that came before the container could open any port. Returns whether it did. */
function postponeFirstRound(task: ProbeTask, worker: ProbeWorker, result: ProbeResult, attempt: ProbeAttempt): boolean {
  const { container, probe } = task;
  const postponedTo = runBeganAt(container) + Math.min(periodMs(probe), FIRST_ROUND_DELAY_MS);
  // A `hostPort` is forwarded only once the pod's status has its IP.
  const mayOpenPort = (!attempt.wasListening && container.prediction?.ports === undefined) || probeHost(probe);
  if (!result.isRefused || !mayOpenPort || attempt.startedAt >= postponedTo) return false;
  worker.roundAt = postponedTo;
  return true;
}

/** Updates the worker and its container, and returns the Events to record. */
export function applyResult(
  task: ProbeTask,
  worker: ProbeWorker,
  result: ProbeResult,
  attempt: ProbeAttempt,
): PodEvent[] {
  const { container, type } = task;
  const name = PROBE_NAME[type];
  const events: PodEvent[] = [];
  worker.refusedAt = result.isRefused ? attempt.listenCount : undefined;
  if (result.result === "skipped") return events;

  if (result.result === "success" || result.result === "unknown") {
    if (result.isWarning) events.push(createProbeWarningEvent(container, name, result.output));
    applySuccess(task, worker, result, attempt);
  } else if (attempt.isEarly) {
    recordFailure(task, worker, result);
    // The failure does not count, but the successes that make a container ready must be consecutive.
    if (result.result === "failure") worker.successes = 0;
    if (worker.needsRecheck && type === "readiness") container.ready = false;
  } else if (result.result === "error") {
    events.push(unhealthyEvent(container, `${name} probe errored and resulted in unknown state`, result.output));
    recordFailure(task, worker, result);
  } else if (!postponeFirstRound(task, worker, result, attempt)) {
    events.push(unhealthyEvent(container, `${name} probe failed`, result.output));
    applyFailure(task, worker, result, attempt.startedAt);
  }
  // A real server listens before it has recovered its data, and nothing announces the end of that.
  if (result.result === "failure" && attempt.wasListening && container.program?.hasRealProcess)
    worker.earlyAt = attempt.startedAt + nextRetryDelayMs(worker);
  worker.hasRun = true;
  worker.needsRecheck = false;
  return events;
}
