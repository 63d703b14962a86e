/**
 * Finds a pod's next step: the completion of its current lifecycle stage (stages.ts), or an interrupt such as a probe
 * (interrupts.ts), whichever is due first.
 */
import type { PodEvent } from "../events.js";
import { atPace } from "../pace.js";
import type { Interrupt } from "./interrupts.js";
import { findCurrentStage, type PodStage } from "./stages.js";
import type { PodView } from "./view.js";

export interface PodStep {
  /** When the step is due, in milliseconds. Infinite if the pod waits for a change in the API. */
  readonly dueAt: number;
  /** Whether the step recurs indefinitely, so that `settle()` must not wait for it. */
  isRoutine(): boolean;
  /** Changes the pod's runtime. */
  apply(): readonly PodEvent[];
}

/**
 * Returns the earlier of two interrupts, or `a` on a tie. `settle()` does not wait for routine interrupts, so the
 * result is routine only if both are. Otherwise, a routine interrupt could hide a later one that must be waited for.
 */
export function earlierInterrupt(a: Interrupt | undefined, b: Interrupt | undefined): Interrupt | undefined {
  if (!a || !b) return a ?? b;
  return { ...(b.dueAt < a.dueAt ? b : a), isRoutine: a.isRoutine && b.isRoutine };
}

const stageDueTime = (stage: PodStage, view: PodView): number =>
  Math.max(view.runtime.stageStartedAt + atPace(stage.duration(view), view.pace), stage.notBefore?.(view) ?? 0);

/** When the pod's current stage ends; undefined if it is in none. */
export function endOfStage(view: PodView): number | undefined {
  const stage = findCurrentStage(view);
  return stage && stage.name === view.runtime.stageName ? stageDueTime(stage, view) : undefined;
}

/**
 * Returns the pod's next step. `recurringEvents` is the interrupt that repeats Events for as long as their cause lasts.
 */
export function nextStep(
  view: PodView,
  interrupt: Interrupt | undefined,
  recurringEvents: Interrupt | undefined,
): PodStep | undefined {
  const { pod, runtime, now } = view;
  const stage = findCurrentStage(view);
  const earliestInterrupt = earlierInterrupt(interrupt, recurringEvents);
  if (!stage && !earliestInterrupt) return undefined;

  // The pod has entered a new stage, so start timing it.
  if (stage && runtime.stageName !== stage.name) {
    runtime.stageName = stage.name;
    runtime.stageStartedAt = now;
  }

  const stageEnd = stage ? stageDueTime(stage, view) : Number.POSITIVE_INFINITY;
  // If both are due at the same time, the stage completes first.
  const interruptBeforeStageEnd =
    earliestInterrupt && earliestInterrupt.dueAt < stageEnd ? earliestInterrupt : undefined;
  return {
    dueAt: interruptBeforeStageEnd?.dueAt ?? stageEnd,
    isRoutine() {
      if (interrupt && !interrupt.isRoutine) return false;
      return stageEnd === Number.POSITIVE_INFINITY || stage?.isRoutine?.(view) === true;
    },
    apply() {
      const { events, keepsStatus } = interruptBeforeStageEnd
        ? interruptBeforeStageEnd.apply()
        : { events: stage?.apply(view) ?? [], keepsStatus: stage?.keepsStatus };
      // Clearing `stageName` restarts the stage's timer. Do not restart it when a probe interrupts a terminating pod,
      // because that would delay the termination.
      const interruptsTermination = interruptBeforeStageEnd && pod.metadata.deletionTimestamp;
      if (!interruptsTermination) runtime.stageName = undefined;
      if (!keepsStatus) runtime.needsStatusWrite = true;
      return events;
    },
  };
}
