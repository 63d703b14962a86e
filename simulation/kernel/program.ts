/**
 * The interface of the simulated programs that containers run. A program sees only what its Process gives it, and
 * nothing of the host. Only `files/` touches the host's disk, and no file in `simulation` opens a socket or starts a
 * process.
 */

import type { RandomStream } from "../../api/machinery/random-stream.js";
import type { Attempt, ContainerName, DeclaredUsage, NetworkStack, Signal } from "../../containers/contract/index.js";
import type { SystemError } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import type { FolderNode } from "../files/node.js";
import type { ProcessInfo } from "../files/process-info.js";
import type { ProcessCauses } from "./causes.js";
import type { ProcessCheckpoint } from "./checkpoint/process-checkpoint.js";
import type { DescribeSetting } from "./checkpoint/server-settings.js";
import type { Child } from "./child.js";
import type { SpinDetector } from "./scheduling/spinning.js";
import type { Descriptor } from "./streams/descriptor.js";
import type { Supervisor } from "./supervision/supervisor.js";
import type { ProcessTrace } from "./supervision/trace.js";

/**
 * A simulated program, which returns its exit code. If it throws a SystemError, the message is printed and the exit
 * code is 1.
 */
export type Program = (process: Process) => number | Promise<number>;

/** A process's input stream. */
export interface ProgramInput {
  /** Resolves to the next non-empty chunk, or to `undefined` at the end of the stream. */
  read(): Promise<Uint8Array | undefined>;
  /** Pushes bytes back for the next read. */
  unread(bytes: Uint8Array): void;
}

/** A process's output stream. */
export interface ProgramOutput {
  /**
   * Writes data, and resolves when there is room for more. If the reader has closed the stream, SIGPIPE ends the
   * program.
   */
  write(data: string | Uint8Array): Promise<void>;
}

/**
 * A simulated process in a container. A program must do all its waiting through this object. When the process ends,
 * pending waits throw `ProcessEnded`, which the program must not swallow.
 */
export interface Process {
  /** The process ID. */
  readonly pid: number;
  /** The parent's process ID. */
  readonly parent: number;
  /** The command line, starting with the name that the program was called by. */
  readonly args: readonly string[];
  /** What `ps` and `/proc` show instead of the command line, if the program sets it. */
  title?: string;
  /** The process's own copy of the environment variables. */
  readonly env: Map<string, string>;
  /** The container's file system, as seen by the process's user and working directory. */
  readonly files: ProcessFiles;
  readonly stdin: ProgramInput;
  readonly stdout: ProgramOutput;
  readonly stderr: ProgramOutput;
  /** All open file descriptors, by number. 0 to 2 are the standard streams. */
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  /** The state that the container's processes share, such as the host name and network. */
  readonly machine: ContainerMachine;
  /** Returns the cluster's time in milliseconds since the epoch. */
  now(): number;
  /** @internal The container's random values, which follow from the cluster's seed. */
  readonly random: RandomStream;
  /** Sleeps on the cluster's clock. */
  sleep(ms: number): Promise<void>;
  /**
   * Calls `run` after `ms`, unless the process ends first, and returns a function that cancels the call. If `run`
   * throws, the process ends.
   */
  after(ms: number, run: () => void): () => void;
  /** Yields to other work. Await it in any long loop that does not read, write or sleep. */
  turn(): Promise<void> | undefined;
  /** @internal Told of loops that have no way out. */
  readonly spin: SpinDetector;
  /**
   * Reports that the process holds this many more bytes, or fewer if negative. Call it for all data that grows with the
   * input. Exceeding the container's limit or `programMemory` triggers the OOM killer, and the call may throw
   * `ProcessEnded`.
   */
  allocate(bytes: number): void;
  /**
   * Sets what the process pretends to use until it ends. That counts toward metrics and the container's memory limit,
   * but not toward `programMemory`. Throws `ProcessEnded` if the process is OOMKilled.
   */
  declareUsage(usage: DeclaredUsage): void;
  /**
   * Waits for an external promise, meaning one that no method of this `Process` returned. The process counts as blocked
   * meanwhile. Rejects with `ProcessEnded` if the process ends first.
   */
  until<T>(promise: Promise<T>): Promise<T>;
  /**
   * Waits for an operation that Node does in the background, such as compression. The container counts as working.
   * @internal
   */
  awaitHost<T>(operation: Promise<T>): Promise<T>;
  /** Monitors a promise that the program does not await. A rejection ends the process like an uncaught error. */
  background(work: Promise<unknown>): void;
  /**
   * Sets a signal handler. By default a signal ends the process, except that a container's first process ignores it.
   */
  on(signal: Signal, action: (() => void) | "ignore" | "default"): void;
  /** @internal */
  ignoredSignals(): Signal[];
  /** @internal The values that `ulimit` has set, by options such as `Sn`. Children inherit them, and nothing enforces them. */
  limits: Readonly<Record<string, string>>;
  /**
   * Starts a child process. Throws a `SystemError` if the program does not exist (ENOENT) or cannot be run (EACCES,
   * ENOEXEC).
   */
  run(start: ProcessStart): Child;
  /**
   * Replaces the process with another program, like a shell's `exec`. The caller must return the resulting exit code.
   * If the program cannot start, this fails with the same errors as `run`, and leaves the process unchanged.
   */
  become(args: readonly string[], env?: ReadonlyMap<string, string>): Promise<number>;
  /**
   * Records for `mockube why` that the command `name` was skipped. `name` defaults to the container's command. Returns
   * false if the program must fail instead, which is the case under `kubectl exec` and with the `strict` option.
   */
  skip(name?: string): boolean;
  /**
   * @internal Calls `save` before the cluster is stopped, forked or snapshotted. No signal announces these events, and
   * only files outlive them. `save` returns the error that kept it from saving.
   */
  addSaveHook(save: () => SystemError | undefined): void;
  /**
   * @internal Runs a server's final save, which may use part of the host disk's headroom. The user is told of the error
   * that `save` returns, because the container's log may be dropped or deleted.
   */
  saveBeforeExit(save: () => SystemError | undefined): SystemError | undefined;
  /** @internal The signal that has ended the process. */
  readonly endedBy: Signal | undefined;
  /** @internal Calls `cleanup` when the process ends, unless the returned function has been called before. */
  onExit(cleanup: () => void): () => void;
  /** @internal Makes a setting part of forks and snapshots while this process runs. See `servers/kept-settings.ts`. */
  keepSetting(key: string, describe: DescribeSetting): void;
  /** @internal Returns, once, the value that the setting had in the origin of a fork or a snapshot. */
  takeSetting(key: string): unknown;
  /** @internal Lets the program continue in a fork or a snapshot. Only the processes of a command or a hook have it. */
  readonly checkpoint?: ProcessCheckpoint | undefined;
  /** @internal The time that `date` and the shell's variables show. See `ContainerConfig.dateLagMs`. */
  dateNow(): number;
  /** @internal Absent unless the process belongs to a container's command, a probe or a hook. */
  readonly trace?: ProcessTrace | undefined;
  /**
   * @internal Reports the outcome of an attempt that can be refused. If the program then fails without another attempt,
   * a refusal is the cause of its exit status.
   */
  reportAttempt(attempt: Attempt): void;
  /**
   * @internal Told when a command is missing or not simulated, even if the script hides the error. Children inherit it.
   */
  readonly onUnavailable?: ((message: string) => void) | undefined;
  /** @internal Told of each command that a shell is about to run. Children inherit it. */
  readonly onShellCommand?: ((script: string, line: number, args: readonly string[]) => void) | undefined;
  /** @internal */
  readonly causes: ProcessCauses;
  /** Sets a file descriptor, like dup2. Pass `undefined` to close it. */
  assign(number: number, descriptor: Descriptor | undefined): void;
}

export interface ProcessStart {
  readonly args: readonly string[];
  /** Runs this program instead of the one that `args[0]` names. */
  readonly program?: Program;
  /** Default: the parent's environment. */
  readonly env?: ReadonlyMap<string, string>;
  readonly descriptors?: ReadonlyMap<number, Descriptor>;
  readonly files?: ProcessFiles;
  /** Starts the process in a new process group, so that a terminal can signal it together with its children. */
  readonly leads?: true;
  /**
   * @internal Defaults to the parent's supervisor. Pass `null` for a job that a server starts, because its result does
   * not affect the container's.
   */
  readonly supervisor?: Supervisor | null;
  /** @internal A part of its parent, such as a timer, which the parent starts again in a fork or a snapshot. */
  readonly isInternal?: true;
}

/** The parts of a container that all its processes share. */
export interface ContainerMachine {
  /** @internal */
  readonly isClusterStopping?: boolean;
  /** @internal */
  readonly name?: ContainerName | undefined;
  /** @internal */
  readonly random: RandomStream;
  readonly hostname: string;
  /** The PID of the container's main process. It is 1 unless containers share a process namespace. */
  readonly first: number;
  readonly network: NetworkStack;
  /** The Linux capabilities of root in the container, as a bit mask. */
  readonly capabilities: bigint;
  processes(): readonly ProcessInfo[];
  /**
   * Sends a signal to a process, or to a process group if `pid` is negative. Returns false if there is no such process.
   */
  signal(pid: number, signal: Signal): boolean;
  /** Returns the root folder, without mounts, of a process in another container. Used for `/proc/<pid>/root`. */
  rootOf(pid: number): FolderNode | undefined;
  /** Returns a process's open file descriptor. Used for `/proc/<pid>/fd/<number>`. */
  descriptor(pid: number, number: number): Descriptor | undefined;
}
