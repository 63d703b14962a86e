/** A container that has started, and the sessions of its clients. */

import type { Readable, Writable } from "node:stream";
import type { OnAttempt } from "./attempts.js";
import type { ContainerLoss, ContainerMemory } from "./carryover.js";
import type { InitScripts, ObservedProcess, OnSkipped, RunEvidence, ServerUnknowns } from "./evidence.js";
import type { Signal } from "./signals.js";
import type { WindowSize } from "./streams.js";

export interface RunningContainer {
  /** Resolves to the exit code of the container's main process. */
  readonly exited: Promise<number>;
  readonly isOomKilled: boolean;
  /** Undefined for a real container. */
  readonly simulation?: SimulatedContainer;
  /**
   * Resolves once all the container's processes wait or have exited, or else when the budget is used up. A
   * "brief" wait has a small budget of its own. The wait also ends with `outcome`.
   */
  whenIdle(patience?: "brief", outcome?: Promise<unknown>): Promise<void>;
  /**
   * Whether the signal has an effect on the main process. PID 1 ignores signals that it has no handler for. TERM is
   * first mapped to the container's stop signal.
   */
  handlesSignal(signal: Signal): boolean;
  signal(signal: Signal): void;
  kill(): void;
  /** Suspends its current processes as SIGSTOP does, or continues them. Later commands run as usual. */
  setFrozen(isFrozen: boolean): Promise<void>;
  /**
   * Runs a command in the container, or throws SystemError if it cannot be started. Probes and hooks pass `skipped`.
   * Their command counts as successful if its result cannot be simulated, even if it is killed.
   */
  exec(
    command: readonly string[],
    streams: ContainerCommandStreams,
    tty?: WindowSize,
    skipped?: OnSkipped,
    onAttempt?: OnAttempt,
  ): ContainerCommand;
  /**
   * Connects a client to the container's program until the program ends, stdin ends, or `disconnect` is called.
   * `exited` resolves to the program's exit code, or to 0 if the client detaches first.
   */
  attach(streams: ProcessStreams): ProcessSession;
  /** Marks the log as read, so that it is not replayed to the first client that attaches. */
  markLogRead(): void;
  /** Returns the end of the file at `terminationMessagePath`, or "" if it cannot be read. */
  readTerminationMessage(): string;
}

/** Acts on a local process that serves only one container. */
export interface ProcessControl extends Pick<RunningContainer, "setFrozen"> {
  /** Runs this machine's program in the container. If the machine cannot, the command is the one that `simulate` starts. */
  exec(
    command: readonly string[],
    streams: ProcessStreams,
    terms: { readonly terminal: WindowSize | undefined; readonly isClient: boolean },
    simulate: () => ContainerCommand,
  ): ContainerCommand;
  /** Sends SIGKILL at once. The end of its container would first give it time to save its data. */
  crash(): void;
}

/** What is left to do for a container whose kubelet has stopped. */
export interface ShutdownTerms {
  /** In real time. */
  readonly graceMs: number;
  /** Among the containers of a pod, those with a lower number exit before this one gets its signal. */
  readonly order: number;
  /** The signal aborts when the hook is no longer awaited. */
  preStop(signal: AbortSignal): Promise<unknown>;
}

/** The process of a real container or a local program, as its kubelet sees it. */
export interface ContainerProcess extends ObservedProcess {
  readonly control?: ProcessControl | undefined;
  /** Whether a local process has a connection to another program, as a replica has to its primary. */
  isClient?(): boolean;
  /** Offers a local process to the cluster's stop. If that takes it, its container must last until the process exits. */
  offerToStop?(terms: ShutdownTerms): boolean;
}

/** What only a simulated container can do or tell. */
export interface SimulatedContainer {
  readonly evidence: RunEvidence;
  /** Whether the container's command skipped a program, which may have been a server. */
  readonly hasSkippedProgram: boolean;
  readonly servers: ServerUnknowns;
  /** Set while a simulated database is in its first start. */
  readonly initScripts: InitScripts | undefined;
  /** Whether the container has created or written files outside its volumes. */
  readonly hasWrittenToRootFs: boolean;
  /** Whether a program will go on by itself, and has not used up its budget of steps (simulation/kernel/scheduling/work.ts). */
  readonly isBusy: boolean;
  /**
   * Applies the changed files of `changesFolder` or `memory`. Call it when the command has started up, and again when it
   * has opened a port. A client's `exec` or `attach` applies them at the latest.
   */
  restoreChanges(): void;
  /** Returns what a copy of the container must keep, if there is anything. */
  captureMemory(): ContainerMemory | undefined;
  /** Lists what a copy of the container would lack. */
  listLosses(): readonly ContainerLoss[];
  /** How often timers and other containers have woken the programs. Undefined if they can act at any time. */
  readonly wakeUps: { readonly count: number; readonly sleepEndedAt: number | undefined } | undefined;
  /** Whether a timer of a program, such as a `sleep`, is due by this time. */
  wakesUpBy(time: number): boolean;
  /** The time until the next timer of a program is due. Infinite if there is none. */
  nextSleepMs(): number;
  /** Brings the timers of the programs forward, without moving any clock. */
  skipSleep(ms: number): void;
  /** How many ports its command and hooks have open, including UDP ports and Unix sockets. */
  countPorts(): number;
  /** Tells a simulated container that the cluster is stopping. This cannot be undone. */
  holdTimers(): HeldTimers;
  /** Stops the clock of the programs at an earlier time, or returns it to the current time. */
  backdate(time: number | undefined): void;
  /** Returns how many bytes the container has written outside its volumes. */
  rootFsUsedBytes(): number;
}

/** The timers of a simulated container, which no longer follow the cluster's clock. */
export interface HeldTimers {
  /** Infinite if there is no timer. */
  nextDelayMs(): number;
  /** Fires the timers that are due within this time. */
  skip(ms: number): void;
  /** Whether a connection that the container has requested since the hold is still open or pending. */
  hasNewConnections(): boolean;
}

/** A client's streams to and from a process. The client closes them after `exited`. */
export interface ProcessStreams {
  readonly stdin?: Readable;
  readonly stdout?: Writable;
  readonly stderr?: Writable;
}

export interface ContainerCommandStreams extends ProcessStreams {
  /** A fork or a snapshot continues a hook, but no probe. */
  readonly isHook?: boolean | undefined;
  /** Receives the errors about commands that are missing or not simulated, even if they do not reach `stderr`. */
  readonly onUnavailable?: ((message: string) => void) | undefined;
  /** Receives each command that a shell is about to run, with the name of its script. */
  readonly onShellCommand?: ((script: string, line: number, args: readonly string[]) => void) | undefined;
}

/** A client's session with a process, from `exec` or `attach`. */
export interface ProcessSession {
  /** The exit code. */
  readonly exited: Promise<number>;
  /** Resizes the process's terminal. */
  resize(size: WindowSize): void;
  /** Called when the client disconnects. */
  disconnect(): void;
}

/** A command that runs in a container. Without a terminal, it keeps running after its client disconnects. */
export interface ContainerCommand extends ProcessSession {
  /** Only for a real process: resolves when the command runs, or to the runtime's message if it cannot. */
  readonly startError?: Promise<string | undefined>;
  kill(): void;
}
