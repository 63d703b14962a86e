/**
 * The states of a container's program. The kubelet may report the container as running in all of them but `exited`.
 *
 *     deferred ──► starting ──► running ──► released
 *                   │   ▲                      │
 *                   ▼   ├──────────────────────┘
 *                  failed
 *
 * `exited` can follow any state, and is final. A simulated program passes through `starting` within one call. A local
 * program or a real container stays there until its process runs.
 */
import type { ByteSink, RunningContainer } from "../../containers/contract/index.js";

/** One run of a container; each restart begins a new one. */
export interface ContainerAttempt {
  /** The UID of the pod. */
  readonly uid: string;
  readonly container: string;
  /** The container's restart count during this run. */
  readonly restartCount: number;
}

/** Writes the output of a container into its log. */
export interface LogWriter {
  readonly stdout: ByteSink;
  readonly stderr: ByteSink;
  /**
   * Sets the timestamp of the following output, or returns to the current time. A new log is backdated to its
   * container's start, because a program can start long after its container.
   */
  backdate(time: number | undefined): void;
  /** Closes the log when the container exits. */
  end(): void;
}

export interface ProgramExit {
  readonly exitCode: number;
  /** The termination reason, if it does not follow from the exit code. */
  readonly reason?: string;
  /** Replaces the termination message. */
  readonly message?: string;
  /** The time of the exit, in milliseconds. */
  readonly at: number;
}

/** What the container runtime has started for a program. */
interface ProgramRun {
  readonly container: RunningContainer;
  readonly log: LogWriter;
  /** Whether the program had no handler for the stop signal when it got it. Undefined until then. */
  hasIgnoredSignal?: boolean;
}

export type ProgramState<Run = ProgramRun> =
  /** Nothing has needed the program yet. */
  | { readonly name: "deferred"; readonly run?: undefined }
  /** A runtime can report a launch or an exit before it has returned the run, so the next states may lack it too. */
  | { readonly name: "starting"; readonly run?: Run | undefined }
  | { readonly name: "running"; readonly run?: Run | undefined }
  /** The runtime has refused to start it. The next client tries again. */
  | { readonly name: "failed"; readonly run?: undefined }
  /** Its idle process was killed to save memory, and runs again on demand. */
  | { readonly name: "released"; readonly run?: undefined }
  | {
      readonly name: "exited";
      readonly run?: Run | undefined;
      /** Undefined if the kubelet has ended the program. */
      readonly exit: ProgramExit | undefined;
      readonly hasLaunched: boolean;
    };

export type ProgramEvent<Run = ProgramRun> =
  | { readonly type: "start" | "refused" | "launched" | "release" }
  /** The runtime has returned the run. */
  | { readonly type: "created"; readonly run: Run }
  | { readonly type: "exit"; readonly exit?: ProgramExit };

export const DEFERRED = { name: "deferred" } as const;

/** Whether the program's process runs, or has run. */
export const hasLaunched = (state: ProgramState<unknown>): boolean =>
  state.name === "exited" ? state.hasLaunched : state.name === "running" || state.name === "released";

/** Returns the same state for an event that does not apply to it. */
export function nextState<Run>(state: ProgramState<Run>, event: ProgramEvent<Run>): ProgramState<Run> {
  const { name, run } = state;
  switch (event.type) {
    case "start":
      return name === "deferred" || name === "failed" || name === "released" ? { name: "starting" } : state;
    case "refused":
      return name === "starting" ? { name: "failed" } : state;
    case "created":
      return name === "starting" || name === "running" || name === "exited" ? { ...state, run: event.run } : state;
    case "launched":
      return name === "starting" ? { name: "running", run } : state;
    case "release":
      return name === "running" || name === "starting" ? { name: "released" } : state;
    case "exit":
      return name === "exited" ? state : { name: "exited", run, exit: event.exit, hasLaunched: hasLaunched(state) };
  }
}
