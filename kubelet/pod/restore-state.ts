/**
 * Where a container is on its way back after a fork, a restore or a restart of mockube. The events come in this order:
 *
 *     apply ──► wait ──► resume ──► stop ──► start (an ordinary restart)
 *                ▲          │
 *                └── fail ◄─┘  (only a real container, which is tried again after `retry`)
 *
 * A simulated server also catches up, from before its `resume` until it serves again.
 */

import type { ContainerMemory } from "../../containers/contract/index.js";
import type { ProbeType } from "./spec.js";
import type { StartInputs } from "./start-inputs.js";

export interface HookProgress {
  readonly isPostStartRunning: boolean;
  /** Set once the end of the preStop hook is known. It is 0 if the hook has ended. */
  readonly preStopLeftMs: number | undefined;
}

/** What a restored container needs of its checkpoint until it ends. */
export interface CheckpointedRun {
  readonly start: StartInputs;
  readonly memory: ContainerMemory | undefined;
  readonly hooks: HookProgress | undefined;
  /** The time of a round of each passing probe, in milliseconds. */
  readonly probeRounds: { readonly [T in ProbeType]?: number };
  /** How long the command had been starting up, if a probe was counting toward a kill. */
  readonly startUpMs: number;
  /** How much of its grace period it had used. */
  readonly spentGraceMs: number;
}

/** The attempts to resume a real container, until it has exited for a reason of its own. Times are from `performance.now()`. */
export interface ResumeAttempts {
  readonly wasReady: boolean;
  /** Its restart count at the restore. */
  readonly restartCount: number;
  /** When its first and its latest attempt began. */
  readonly firstStartedAt?: number;
  readonly startedAt?: number;
  /** How many attempts have failed without counting as an exit, and how the last did. */
  readonly failures: number;
  readonly failure?: string;
  readonly failedRunStartedAt?: number | undefined;
  readonly hasFailedToStart?: boolean;
  /** Set until its images have been found again, after it has failed to start. */
  readonly needsPull?: boolean;
  /** Set from a failure until the next attempt is due. */
  readonly isDelayed?: boolean;
}

export interface RestoreState {
  /** It is running in the status, but its turn to run its command again has not come. */
  readonly isWaiting?: boolean;
  /** It skips its sleeps until it serves again. Its probes then run on request, and no failure counts. */
  readonly isCatchingUp?: boolean;
  /** It listened at the checkpoint. It is unready until it does so again, even after a restart. */
  readonly awaitsPort?: boolean;
  /** It is a Job's container or an init container, and had to start over. */
  readonly wasInterrupted?: boolean;
  /** When its latest run began, in milliseconds, if that was before the checkpoint. */
  readonly runBeganAt?: number | undefined;
  readonly run?: CheckpointedRun | undefined;
  readonly attempts?: ResumeAttempts | undefined;
}

export type RestoreEvent =
  | { readonly type: "apply"; readonly runBeganAt: number; readonly run: CheckpointedRun | undefined }
  | { readonly type: "wait" | "interrupt" | "catchUp" | "caughtUp" | "expectPort" | "listen" | "start" | "stop" }
  /** Only for a real container. */
  | { readonly type: "beginAttempts"; readonly wasReady: boolean; readonly restartCount: number }
  | { readonly type: "resume"; readonly at: number }
  | { readonly type: "fail"; readonly failure: string; readonly hasStarted: boolean }
  | { readonly type: "retry" | "endAttempts" };

function nextRestoreState(state: RestoreState, event: RestoreEvent): RestoreState {
  const { attempts } = state;
  switch (event.type) {
    case "apply":
      return { runBeganAt: event.runBeganAt, run: event.run };
    case "wait":
      return { ...state, isWaiting: true };
    case "interrupt":
      return { ...state, wasInterrupted: true };
    case "catchUp":
    case "caughtUp":
      return { ...state, isCatchingUp: event.type === "catchUp" };
    case "expectPort":
    case "listen":
      return { ...state, awaitsPort: event.type === "expectPort" };
    case "start":
      return { ...state, runBeganAt: undefined, run: undefined };
    case "stop":
      return { ...state, isWaiting: false, run: undefined };
    case "beginAttempts":
      return { ...state, attempts: { wasReady: event.wasReady, restartCount: event.restartCount, failures: 0 } };
    case "resume": {
      const firstStartedAt = attempts?.firstStartedAt ?? event.at;
      const begun = attempts && { ...attempts, firstStartedAt, startedAt: event.at, needsPull: false };
      return { ...state, isWaiting: false, attempts: begun };
    }
    case "fail":
      return { ...state, isWaiting: true, attempts: attempts && afterFailure(attempts, event) };
    case "retry":
      return { ...state, attempts: attempts && { ...attempts, isDelayed: false } };
    case "endAttempts":
      return { ...state, attempts: undefined };
  }
}

const afterFailure = (
  attempts: ResumeAttempts,
  { failure, hasStarted }: RestoreEvent & { type: "fail" },
): ResumeAttempts => ({
  ...attempts,
  failures: attempts.failures + 1,
  failure,
  failedRunStartedAt: hasStarted ? attempts.startedAt : undefined,
  hasFailedToStart: !hasStarted,
  needsPull: !hasStarted,
  isDelayed: true,
});

/** The only way to change a container's restore state. */
export function updateRestore(container: { restore?: RestoreState }, event: RestoreEvent): void {
  container.restore = nextRestoreState(container.restore ?? {}, event);
}
