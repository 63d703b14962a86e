import type {
  ContainerMemory,
  ContainerProcess,
  IdleProgram,
  OnSkipped,
  RunningContainer,
  ShutdownTerms,
  SimulatedContainer,
} from "../../containers/contract/index.js";
import type { FirstStart } from "./first-start.js";
import type { ProgramExit, ProgramState } from "./program-state.js";
import type { RealContainer } from "./real-runtime.js";
import type { SkippedCommand, SkipSource } from "./skips.js";
import type { StartInputs } from "./start-inputs.js";

/**
 * What runs in a container, as the rest of the kubelet sees it. `containers/drivers` implements it for each kind of
 * container, and `program-state.ts` has its states.
 */
export interface ContainerProgram {
  // What it is. This is fixed when it is created.
  readonly inputs: StartInputs;
  /** False for a local program or a real image, whose ports and requests are not known. */
  readonly isSimulated: boolean;
  /** Whether the kubelet starts a process on this machine, for a real or a mapped image. `mockube run` starts its own. */
  readonly hasRealProcess: boolean;
  /** Set once a real container or a local program has been started. */
  readonly process?: ContainerProcess | undefined;
  /** Whether its pod is expected to run to completion. */
  readonly isInBatchPod: boolean;
  /** Whether the container restarts or runs forever, so that no client waits for it to exit. */
  readonly isBackgroundWork: boolean;
  /** Set if a placeholder runs from the start, instead of its command. Describes what was not simulated. */
  readonly placeholder?: SkippedCommand | undefined;
  /** Set if it only waits, and says what is certain about it. */
  readonly idle?: IdleProgram | undefined;
  /** Whether it need not start until something needs it. Thousands of idle containers then need little memory. */
  readonly isDeferrable?: boolean;
  /** Set if it is a user's module, whose work cannot be counted. `tookMs` is the real time until its first port. */
  readonly moduleStart?: { readonly tookMs?: number } | undefined;
  /** Whether it goes on where it was in the origin of a fork or a snapshot, instead of running its command again. */
  readonly isContinued?: boolean;

  // Its state.
  readonly state: ProgramState;
  /** Whether it has not started yet, because no client has needed it. */
  readonly isDeferred: boolean;
  /** Set while a deferred program starts and catches up. */
  waking: Promise<void> | undefined;
  /** True until a real process has started. The container is neither probed nor ready before. */
  readonly isLaunching: boolean;
  /** It has started, and has not ended. */
  readonly isRunning: boolean;
  readonly isFrozen: boolean;
  readonly hasExited: boolean;
  /** Undefined if the kubelet has killed it. */
  readonly exit: ProgramExit | undefined;
  /** False if a placeholder has replaced the command. Probes and hooks then do not run. */
  readonly runsCommand: boolean;
  /** Whether it does work when it starts, which may depend on the containers before it. */
  readonly mustStartInOrder: boolean;

  // What it has done.
  /** Its position among the kubelet's starts and first ports. A resumed program gets a new one at its turn. */
  startOrder: number;
  readonly firstListen: { readonly order: number; readonly at: number } | undefined;
  /** Whether a client, probe or hook has asked for the running container. */
  hasClients: boolean;
  /** Whether clients had changed the container before it was restored. */
  readonly hasSavedChanges: boolean;
  /** What its copies need, while it is a placeholder that has been released to save memory. */
  readonly releasedMemory?: ContainerMemory | undefined;
  /** Whether disk usage was measured after it exited, so that it cannot grow any more. */
  isUsageFinal?: boolean;
  /** The sleep that it has skipped, and how long the same work took before the checkpoint (`restore/simulated/skipped-time.ts`). */
  skippedTime?: { readonly totalMs: number; readonly originMs: number | undefined };

  // What only one kind can do. Each is set once the program has started.
  /** A local program has this too, because it runs inside a simulated container. */
  readonly simulation: SimulatedContainer | undefined;
  readonly realContainer?: RealContainer | undefined;

  /** Throws SystemError on failure. */
  start(): RunningContainer;
  /** Starts it if needed. Returns undefined if it has ended or cannot start. */
  ensureStarted(): RunningContainer | undefined;
  /** Restores what exec and attach had changed, once neither the command's start-up nor the postStart hook can overwrite it. */
  restoreChanges(hasHookEnded?: boolean): Promise<void> | undefined;
  /** Returns a callback that records each unsimulated program that a command, probe or hook tries to run. */
  createSkipRecorder(source: SkipSource): OnSkipped;
  countPorts(): number;
  hasWritableVolume(): boolean;
  /** Returns undefined unless a copy or a stop could leave the container's volumes partly initialised. */
  findFirstStart(): FirstStart | undefined;
  /** Resolves once all its processes wait. A `brief` wait gives up on a busy program sooner. */
  whenIdle(patience?: "brief"): Promise<void>;
  /** Resolves when a real process has opened a port or exited, or some time after the first call. */
  whenListening?(): Promise<void>;
  whenExited(): Promise<void>;
  /** Each call with true needs one with false. */
  setFrozen(isFrozen: boolean): Promise<void>;
  /** Sends the stop signal, once. A placeholder is not signalled, because the kubelet decides how it ends. */
  terminate(): void;
  /** Sends SIGKILL behind the kubelet's back, which sees the exit like any other. */
  kill(): void;
  /** Keeps a real process from reacting to the `end` that follows. */
  powerOff?(): void;
  /** Kills the container's remaining processes, and returns its termination message. */
  end(exitCode: number): string | undefined;
  /** Ends it because the kubelet stops. Only a real container outlives the kubelet, and so needs the terms. */
  shutDown(describeTerms: (running: RunningContainer) => ShutdownTerms): void;
}
