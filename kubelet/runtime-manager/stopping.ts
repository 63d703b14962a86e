/**
 * Kills a container: first its preStop hook, then the stop signal, and SIGKILL when the grace period is over. Source:
 * kuberuntime_container.go killContainer, kuberuntime_termination_order.go.
 */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { secondsToMs } from "../../api/machinery/int64.js";
import type { Pod } from "../../client/api.js";
import { MIN_GRACE_MS } from "../../client/helpers/grace-period.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { stopSignalOf } from "../launch-config/stop-signal.js";
import { analyzeCommand } from "../placeholder/command.js";
import { killingEvent, type PodEvent } from "../pod/events.js";
import { atPace, type PacedDuration } from "../pod/pace.js";
import {
  allContainers,
  type ContainerRecord,
  type ContainerStop,
  clearBackOff,
  isAwaitingResume,
  isRunning,
  stopContainer,
} from "../pod/records.js";
import { updateRestore } from "../pod/restore-state.js";
import { NEVER, NO_EFFECTS, type PodStep } from "../pod/step.js";
import type { RuntimeView } from "./view.js";

/** The time that the containers of a pod have to stop, in milliseconds. */
export const gracePeriodMs = ({ spec }: Pod): number => secondsToMs(spec.terminationGracePeriodSeconds ?? 30);

/** The usual time from the signal until the kubelet sees the container's exit. */
const SHUTDOWN_MS: PacedDuration = { brisk: 300, real: 1500 };

/** Runs the preStop hook, and returns when it ends. `NEVER` means that the hook sets the time when it returns. */
function runPreStop({ podRecord, runner, now }: RuntimeView, container: ContainerRecord, stop: ContainerStop): number {
  const handler = stop.graceMs > 0 ? container.spec.lifecycle?.preStop : undefined;
  if (!handler || container.externalProgram?.hold) return now;
  const leftMs = container.restore?.run?.hooks?.preStopLeftMs;
  if (leftMs !== undefined && (handler.sleep || container.program?.isContinued)) return now + leftMs;
  if (handler.sleep) return now + secondsToMs(handler.sleep.seconds ?? 0);
  // A placeholder runs no hook, but waits as long as the hook would sleep.
  if (!runner || !container.program?.runsCommand)
    return now + 1000 * analyzeCommand(handler.exec?.command ?? []).seconds;
  runner.runHook(podRecord, container, "preStop", () => {
    stop.hookEndsAt = 0;
  });
  return NEVER;
}

/** Begins to kill a running container. The steps of this file and exits.ts do the rest. */
export function killContainer(
  view: RuntimeView,
  container: ContainerRecord,
  graceMs: number,
  message?: string,
): PodEvent[] {
  if (!isRunning(container) || container.stop) return [];
  if (isAwaitingResume(container)) {
    // Its process ended with the previous mockube, and a real server must not start only to be stopped.
    updateRestore(container, { type: "endAttempts" });
    clearBackOff(container);
    stopContainer(container, SIGKILL_EXIT_CODE, formatTimestamp(view.now), "ContainerStatusUnknown");
    view.podRecord.needsStatusWrite = true;
    return [killingEvent(container, message)];
  }
  const requestedAt = view.now - (container.restore?.run?.spentGraceMs ?? 0);
  const stop: ContainerStop = { requestedAt, graceMs, hookEndsAt: NEVER };
  container.stop = stop;
  container.postStart = undefined;
  stop.hookEndsAt = runPreStop(view, container, stop);
  return [killingEvent(container, message)];
}

function graceEndsAt({ podRecord: { termination } }: RuntimeView, { requestedAt, graceMs }: ContainerStop): number {
  return requestedAt + (termination?.hasBegun ? Math.min(graceMs, termination.graceMs) : graceMs);
}

/** How a container that got the stop signal ends. */
export interface StopOutcome {
  readonly exitCode: number;
  readonly reason?: string | undefined;
  /** When its process ends. */
  readonly endsAt: number;
  /** When the kubelet sees the exit. */
  readonly at: number;
}

/** "busy" means that a program is still handling the signal, and "ignored" that it has no handler for it. */
type SignalReaction =
  "busy" | "ignored" | { readonly exitCode: number; readonly reason?: string; readonly at?: number };

function reactionToSignal({ program, prediction, spec }: ContainerRecord): SignalReaction {
  if (program?.exit) return program.exit;
  if (stopSignalOf(spec) === "KILL") return { exitCode: SIGKILL_EXIT_CODE };
  if (program?.isFrozen) return "busy";
  if (program?.runsCommand && program.isRunning) return program.state.run?.hasIgnoredSignal ? "ignored" : "busy";
  // The program was never started, or the container has none.
  const { stopCode = SIGKILL_EXIT_CODE, ignoresSigterm } = (program?.runsCommand ? program.idle : prediction) ?? {};
  return ignoresSigterm ? "ignored" : { exitCode: stopCode };
}

/** Returns how a container ends because of the stop signal, or undefined if it has not been signalled. */
export function stopOutcome(view: RuntimeView, container: ContainerRecord): StopOutcome | undefined {
  const { stop } = container;
  if (stop?.signalledAt === undefined) return undefined;
  const killAt = Math.max(graceEndsAt(view, stop), stop.signalledAt + MIN_GRACE_MS);
  const seenAt = Math.min(killAt, stop.signalledAt + atPace(SHUTDOWN_MS, view.pace));
  const annotated = view.behaviour.annotatedStop?.(view.pod, container.spec);
  if (annotated === "ignored") return { exitCode: SIGKILL_EXIT_CODE, endsAt: killAt, at: killAt };

  const reaction = reactionToSignal(container);
  if (typeof reaction === "object") {
    const endsAt = reaction.at ?? stop.signalledAt;
    const { exitCode, reason } = annotated === undefined ? reaction : { exitCode: annotated, reason: undefined };
    return { exitCode, reason, endsAt, at: Math.max(endsAt, seenAt) };
  }
  // At the faster paces, a process that ignores the signal is killed without waiting for the grace period.
  const isShortened = reaction === "ignored" && (view.pace !== "real" || annotated !== undefined);
  const at = isShortened ? seenAt : killAt;
  return { exitCode: annotated ?? SIGKILL_EXIT_CODE, endsAt: isShortened ? stop.signalledAt : at, at };
}

/**
 * Returns when each container is due for its stop signal. When the whole pod is killed, a sidecar waits for the main
 * containers and for the sidecars that started after it, as long as its grace period lasts.
 */
function signalTimes(view: RuntimeView): [ContainerRecord, number][] {
  const { podRecord } = view;
  const times: [ContainerRecord, number][] = [];
  let turnAt = 0;
  for (const container of allContainers(podRecord).toReversed()) {
    const { stop, role, program } = container;
    if (!stop) continue;
    if (stop.signalledAt === undefined && !program?.waking) {
      const readyAt = Math.max(stop.hookEndsAt, role === "sidecar" && podRecord.termination?.hasBegun ? turnAt : 0);
      times.push([container, Math.max(view.now, Math.min(readyAt, graceEndsAt(view, stop)))]);
    }
    if (role === "main" || role === "sidecar") turnAt = Math.max(turnAt, stopOutcome(view, container)?.endsAt ?? NEVER);
  }
  return times;
}

/** Returns the step that sends the stop signal to the containers that are next. */
export function nextSignalStep(view: RuntimeView): PodStep | undefined {
  const { podRecord, runner, now } = view;
  if (!podRecord.sync && !podRecord.termination) return undefined;
  const times = signalTimes(view);
  return {
    dueAt: times.reduce((min, [, at]) => Math.min(min, at), NEVER),
    apply() {
      for (const [container, at] of times) {
        if (at > now || !container.stop) continue;
        container.stop.signalledAt = now;
        runner?.signal(podRecord, container);
      }
      return NO_EFFECTS;
    },
  };
}
