import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { countWork } from "../../api/machinery/work.js";
import {
  type Attempt,
  type ByteSink,
  type CommandEvent,
  type DeclaredUsage,
  type OnAttempt,
  SIGNALS,
  type Signal,
} from "../../containers/contract/index.js";
import { OutOfMemory, ProcessEnded, SystemError, WriteError } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import { callCatching, markHandled } from "./catch-errors.js";
import { ProcessCauses } from "./causes.js";
import type { ProcessCheckpoint } from "./checkpoint/process-checkpoint.js";
import type { SaveHooks } from "./checkpoint/save-hooks.js";
import { describeLaunch } from "./checkpoint/saved-process.js";
import type { DescribeSetting } from "./checkpoint/server-settings.js";
import type { Child } from "./child.js";
import { findExecutableOrStub } from "./find.js";
import type { MemoryAccount } from "./memory-account.js";
import { type Backlog, deliverThrough } from "./network/backlog.js";
import type { InheritedContext, KernelOptions, TaskOwner } from "./options.js";
import type { ContainerMachine, Process, ProcessStart, Program, ProgramInput, ProgramOutput } from "./program.js";
import { SpinDetector } from "./scheduling/spinning.js";
import { isFatalSignal } from "./signals.js";
import type { Descriptor } from "./streams/descriptor.js";
import type { Supervisor } from "./supervision/supervisor.js";
import { ProcessTrace } from "./supervision/trace.js";
import type { ContainerTimers } from "./timers.js";
import { isNotSimulatedError } from "./unsimulated.js";

/** What a process needs of its container's kernel. */
export interface TaskKernel extends ContainerMachine {
  readonly options: KernelOptions;
  readonly memory: MemoryAccount;
  readonly timers: ContainerTimers;
  readonly saveHooks: SaveHooks;
  start(start: ProcessStart, parent: Task): Child;
  onExit(task: Task): void;
}

interface TaskStart {
  readonly pid: number;
  readonly parent: Task | undefined;
  readonly group: number;
  readonly program: Program;
  readonly args: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly files: ProcessFiles;
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  readonly context: InheritedContext;
  readonly supervisor: Supervisor | undefined;
  readonly checkpoint: ProcessCheckpoint | undefined;
}

const MAX_NESTED_EXECS = 100;

const refuseToSkip = (): boolean => false;

/** Converts a thrown value to text. A user's program may throw a value that has no `toString`. */
function describeValue(value: unknown): string {
  return unlessThrows(() => String(value)) ?? Object.prototype.toString.call(value);
}

/** The kubelet keeps this event, so it must not refer to the whole process. */
const startEventOf = (causes: ProcessCauses): CommandEvent => ({
  kind: "start",
  findAwaited: () => causes.awaited?.attempt,
});

/**
 * A simulated process: it runs a program, and implements the system calls that `Process` documents. It reports those
 * calls to four observers: `causes` (why it failed), `trace` (whether its result is unknown), `checkpoint` (how a copy
 * continues it) and `spin` (whether it only spins).
 */
export class Task implements Process, Child {
  readonly pid: number;
  parent: number;
  readonly group: number;
  readonly owner: TaskOwner;
  args: readonly string[];
  title?: string;
  limits: Process["limits"];
  readonly env: Map<string, string>;
  readonly files: ProcessFiles;
  readonly descriptors: Map<number, Descriptor>;
  readonly stdin: ProgramInput;
  readonly stdout: ProgramOutput;
  readonly stderr: ProgramOutput;
  readonly startedAt: number;
  readonly skip: Process["skip"];
  readonly onAttempt: OnAttempt | undefined;
  readonly onUnavailable: Process["onUnavailable"];
  readonly onShellCommand: Process["onShellCommand"];
  readonly causes = new ProcessCauses();
  readonly trace: ProcessTrace | undefined;
  readonly checkpoint: ProcessCheckpoint | undefined;
  readonly spin: SpinDetector;
  readonly exited: Promise<number>;
  exitCode: number | undefined;
  endedBy: Signal | undefined;
  /** The bytes that the program has reported with `allocate`. */
  allocatedBytes = 0;
  /** Holds the wake-ups, timers and signals of the process while it is frozen. */
  private backlog: Backlog | undefined;
  private resolveExited!: (code: number) => void;
  private hasExited = false;
  /** False while the process is blocked in `wait`. Only a metered container is told, through `onBusyChange`. */
  private isBusy = true;
  /** All loops of the process share one pause, so that none of them overtakes another. */
  private pause: Promise<void> | undefined;
  private execCount = 0;
  /** Whether the runtime started the process, as it does a container's command, a probe, a hook or an `exec`. */
  readonly isCommand: boolean;
  /** Run at exit, to cancel pending waits, timers and save hooks. */
  private readonly exitCleanups = new Set<() => void>();
  private readonly signalActions = new Map<Signal, (() => void) | "ignore">();

  constructor(
    private readonly kernel: TaskKernel,
    { pid, parent, group, program, args, env, files, descriptors, context, supervisor, checkpoint }: TaskStart,
  ) {
    this.pid = pid;
    this.parent = parent?.pid ?? 0;
    this.group = group;
    this.backlog = parent?.backlog;
    // The child ignores what its parent ignores, until it sets a handler.
    for (const signal of parent?.ignoredSignals() ?? []) this.signalActions.set(signal, "ignore");
    this.limits = parent?.limits ?? {};
    this.args = args;
    this.owner = context.owner ?? "client";
    this.skip = context.skip ?? refuseToSkip;
    this.onAttempt = context.onAttempt;
    this.onUnavailable = context.onUnavailable;
    this.onShellCommand = context.onShellCommand;
    this.isCommand = !parent;
    if (this.isCommand) this.onAttempt?.(startEventOf(this.causes));
    this.env = new Map(env);
    this.files = files;
    this.trace = supervisor?.isActive ? new ProcessTrace(supervisor, this) : undefined;
    if (parent?.trace) this.trace?.inheritFrom(parent.trace);
    files.observer = this.trace;
    this.checkpoint = checkpoint;
    files.checkpoint = checkpoint;

    this.descriptors = new Map(descriptors);
    for (const descriptor of descriptors.values()) descriptor.retain();
    this.spin = new SpinDetector(kernel.options.work, this.descriptors);
    this.spin.onProgramStart(args);
    if (parent) this.spin.inheritFrom(parent.spin);
    this.stdin = {
      read: () => markHandled(this.read(0)),
      unread: (bytes) => {
        const source = this.descriptors.get(0)?.source;
        source?.unread(bytes);
        checkpoint?.transfer?.onUnread(source, bytes.length);
      },
    };
    this.stdout = { write: (data) => markHandled(this.write(1, data)) };
    this.stderr = { write: (data) => markHandled(this.write(2, data)) };

    this.startedAt = kernel.options.clock.now();
    this.exited = new Promise((resolve) => (this.resolveExited = resolve));
    kernel.options.onBusyChange?.(true);
    void this.runProgram(program);
  }

  get random(): Process["random"] {
    return this.kernel.random;
  }

  get machine(): ContainerMachine {
    return this.kernel;
  }

  // Time and turns

  now(): number {
    return this.kernel.options.clock.now();
  }

  dateNow(): number {
    return this.now() - (this.kernel.options.dateLagMs?.() ?? 0);
  }

  sleep(ms: number): Promise<void> {
    this.checkpoint?.onSleep();
    return this.wait((done) => {
      const wake = (): void => {
        this.kernel.timers.onSleepEnd();
        done();
      };
      return this.kernel.timers.schedule(wake, ms, this.checkpoint?.keepsProgress);
    });
  }

  after(ms: number, run: () => void): () => void {
    if (this.hasExited) return () => {};
    const cancel = (): void => {
      this.exitCleanups.delete(cancel);
      cancelTimer();
    };
    const fire = (): void => {
      if (this.exitCleanups.delete(cancel)) this.runCallback(run);
    };
    const cancelTimer = this.kernel.timers.schedule(() => deliverThrough(this.backlog, fire), ms);
    this.exitCleanups.add(cancel);
    return cancel;
  }

  turn(): Promise<void> | undefined {
    if (this.hasExited) throw new ProcessEnded();
    if (this.backlog?.isHeld) return this.wait((done) => done());
    this.pause ??= this.yieldIfDue();
    return this.pause && markHandled(this.pause);
  }

  /** A paused process goes on by itself, so the pause counts as the container's pending work until it ends. */
  private yieldIfDue(): Promise<void> | undefined {
    const { work, turns: timeSlicer } = this.kernel.options;
    const { isSpinning } = this.spin;
    work.spinningSince = isSpinning ? (work.spinningSince ?? work.totalSteps) : undefined;
    const resumed = timeSlicer.yieldIfDue(work);
    if (!resumed) return undefined;
    const endPause = (): void => work.end(isSpinning);
    work.begin(isSpinning);
    this.exitCleanups.add(endPause);
    return resumed.then(() => {
      if (this.exitCleanups.delete(endPause)) endPause();
      this.pause = undefined;
      this.assertRunning();
      return this.backlog?.isHeld ? this.turn() : undefined;
    });
  }

  // Memory

  allocate(bytes: number): void {
    if (!this.hasExited) {
      this.allocatedBytes += bytes;
      this.kernel.memory.allocate(bytes);
    }
    if (bytes > 0) this.assertRunning();
  }

  declareUsage(usage: DeclaredUsage): void {
    if (!this.hasExited) this.kernel.memory.declareUsage(this, usage);
    this.assertRunning();
  }

  // The settings and data of servers

  /** No copy of the container has a client's process, so none needs its settings. */
  private get settings(): KernelOptions["settings"] {
    return this.owner === "client" ? undefined : this.kernel.options.settings;
  }

  keepSetting(key: string, describe: DescribeSetting): void {
    this.assertRunning();
    this.checkpoint?.onServe();
    const release = this.settings?.keep(key, describe);
    if (release) this.exitCleanups.add(release);
  }

  takeSetting(key: string): unknown {
    return this.settings?.take(key);
  }

  addSaveHook(save: () => SystemError | undefined): void {
    this.assertRunning();
    const saveCatching = (): SystemError | undefined => {
      try {
        return save();
      } catch (error) {
        void this.fail(error);
        return new SystemError("EIO", "the program ended while it was saving");
      }
    };
    this.exitCleanups.add(this.kernel.saveHooks.add(saveCatching));
  }

  saveBeforeExit(save: () => SystemError | undefined): SystemError | undefined {
    return this.kernel.saveHooks.saveBeforeExit(save, this.kernel.isClusterStopping === true);
  }

  // Starting programs

  run(start: ProcessStart): Child {
    this.assertRunning();
    const restored = this.checkpoint?.children.takeRestored(start.args);
    if (restored) return restored;
    return this.withLookupReported(start.args, () => this.kernel.start(start, this));
  }

  private withLookupReported<T>([name]: readonly string[], start: () => T): T {
    try {
      return start();
    } catch (error) {
      if (error instanceof SystemError && error.code === "ENOENT") this.onUnavailable?.(`${name}: command not found`);
      throw error;
    }
  }

  async become(args: readonly string[], env: ReadonlyMap<string, string> = this.env): Promise<number> {
    this.assertRunning();
    const executable = this.withLookupReported(args, () => findExecutableOrStub(this.files, env, args));
    // Copy first, because `env` may be `this.env`.
    const variables = [...env];
    this.env.clear();
    for (const [name, value] of variables) this.env.set(name, value);
    this.args = executable.args;
    if (this.checkpoint?.kind === "script")
      this.checkpoint.relaunch(describeLaunch(this.args, new Map(this.env), this.files), "command");
    this.spin.onProgramStart(this.args);
    this.title = undefined;
    this.causes.current = undefined;
    // Ignored signals stay ignored, as POSIX requires.
    for (const [signal, action] of this.signalActions) {
      if (action !== "ignore") this.signalActions.delete(signal);
    }
    if (++this.execCount <= MAX_NESTED_EXECS) return executable.program(this);
    // Abandon the caller. A script that keeps executing itself would otherwise build an endless chain of promises.
    await this.turn();
    void this.runProgram(executable.program);
    return new Promise(() => {});
  }

  onAdopted(parent: number): void {
    this.parent = parent;
  }

  // Signals and freezing

  on(signal: Signal, action: (() => void) | "ignore" | "default"): void {
    if (action === "default") this.signalActions.delete(signal);
    else this.signalActions.set(signal, action);
  }

  ignoredSignals(): Signal[] {
    return [...this.signalActions].flatMap(([signal, action]) => (action === "ignore" ? [signal] : []));
  }

  handlesSignal(signal: Signal): boolean {
    return this.signalActions.has(signal);
  }

  signal(signal: Signal): void {
    if (this.backlog?.isHeld && signal !== "KILL") {
      this.backlog.add(() => this.signal(signal));
      return;
    }
    // KILL and STOP cannot be handled or ignored. PID 1 is not terminated by a signal that it does not handle.
    const action = signal === "KILL" || signal === "STOP" ? undefined : this.signalActions.get(signal);
    if (this.hasExited || action === "ignore") return;
    if (action) {
      this.spin.reset();
      this.runCallback(action);
    } else if (isFatalSignal(signal) && this.pid !== 1) {
      this.endedBy = signal;
      this.end(128 + SIGNALS[signal]);
    }
  }

  /** Unlike a signal, this also ends process 1. */
  oomKill(): void {
    this.endedBy = "KILL";
    this.end(SIGKILL_EXIT_CODE);
  }

  freeze(backlog: Backlog): void {
    this.backlog = backlog;
  }

  // Exits and failures

  end(code: number, wasKilled = true): void {
    if (this.hasExited) return;
    this.hasExited = true;
    this.exitCode = code;
    this.causes.onExit(wasKilled);
    if (this.isCommand) this.reportExit(code);
    for (const cleanup of this.exitCleanups) cleanup();
    this.exitCleanups.clear();
    this.files.close();
    for (const descriptor of this.descriptors.values()) descriptor.release();
    if (this.isBusy) this.kernel.options.onBusyChange?.(false);
    this.kernel.onExit(this);
    this.resolveExited(code);
  }

  onExit(cleanup: () => void): () => void {
    if (this.hasExited) cleanup();
    else this.exitCleanups.add(cleanup);
    return () => void this.exitCleanups.delete(cleanup);
  }

  reportAttempt(attempt: Attempt): void {
    this.causes.onAttempt(attempt);
    const isOpenedConnection = !attempt.kind && attempt.port !== undefined && !attempt.refusal;
    if (isOpenedConnection) this.checkpoint?.onConnect();
    this.onAttempt?.(attempt);
  }

  private reportExit(code: number): void {
    const { current } = this.causes;
    const isCaused = code !== 0 && !current?.isIndirect;
    this.onAttempt?.({ kind: "exit", cause: isCaused ? current?.attempt : undefined });
  }

  private async runProgram(program: Program): Promise<void> {
    // Yield once, so that the parent continues before the child starts.
    await undefined;
    try {
      this.finish(await program(this));
    } catch (error) {
      await this.fail(error);
    }
  }

  /** Handles a normal exit. The command's supervisor can still override the result. */
  private finish(code: number): void {
    if (this.hasExited) return;
    this.trace?.onCommandEnd(code);
    const isRootProcess = this.parent === 0;
    if (isRootProcess) this.trace?.supervisor.finish(code);
    this.end(code, false);
  }

  background(work: Promise<unknown>): void {
    this.runCallback(() => work);
  }

  /** Runs one of the program's callbacks, and fails the process if it throws. */
  private runCallback(run: () => unknown): void {
    callCatching(run, (error) => void this.fail(error));
  }

  /** Ends the process after an uncaught error. */
  async fail(error: unknown): Promise<void> {
    if (this.hasExited) return;
    if (error instanceof OutOfMemory) return this.kernel.memory.oomKill("value", this);
    const text = error instanceof Error ? error.message : describeValue(error);
    const report = this.kernel.options.printsStackTraces
      ? `${(error as Error | undefined)?.stack ?? `Uncaught ${text}`}\n`
      : `${this.args[0]}: ${text}\n`;
    await this.stderr.write(report).catch(() => {});
    this.finish(1);
  }

  private assertRunning(): void {
    if (this.hasExited) throw new ProcessEnded();
  }

  // Descriptors

  assign(fd: number, descriptor: Descriptor | undefined): void {
    if (this.hasExited) return;
    descriptor?.retain();
    this.descriptors.get(fd)?.release();
    if (descriptor) this.descriptors.set(fd, descriptor);
    else this.descriptors.delete(fd);
  }

  private async read(fd: number): Promise<Uint8Array | undefined> {
    await this.turn();
    const source = this.descriptors.get(fd)?.source;
    if (!source) throw new SystemError("EBADF");
    const bytes = await this.wait<Uint8Array | undefined>((done) => source.read(done));
    countWork(bytes?.length ?? 0);
    this.checkpoint?.onRead(this.descriptors, source, bytes);
    return bytes;
  }

  private async write(fd: number, data: string | Uint8Array): Promise<void> {
    await this.turn();
    if (fd === 2 && this.onUnavailable) {
      const refusal = Buffer.from(data).toString().split("\n").find(isNotSimulatedError);
      if (refusal) this.onUnavailable(refusal);
    }
    const sink = this.descriptors.get(fd)?.sink;
    if (!sink) throw new SystemError("EBADF");
    if (typeof data === "string") this.trace?.onOutput(data, fd === 2);
    const all = typeof data === "string" ? Buffer.from(data) : data;
    countWork(all.length);
    // A program that starts again in a copy drops the output that its origin has already delivered.
    const unwritten = this.checkpoint?.transfer?.onWrite(fd, all) ?? all;
    if (unwritten.length === 0 && all.length > 0) return;
    const isReaderOpen = await this.wait<boolean>((done) => this.writeTo(sink, unwritten, done));
    if (isReaderOpen) return;
    this.signal("PIPE");
    this.assertRunning();
    throw new SystemError("EPIPE");
  }

  /** The file may have been opened by another process, as for a redirection, so the writer knows no path. */
  private writeTo(sink: ByteSink, bytes: Uint8Array, done: (isOpen: boolean) => void): () => void {
    try {
      return sink.write(bytes, done);
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
      this.trace?.onWriteRefused(error.file);
      throw new WriteError(error.file);
    }
  }

  // Waiting

  /**
   * Blocks the process until `startWait` calls back, which it may do synchronously. `startWait` can return a function
   * that cancels the wait. A result is held back while the process is frozen, and an exit rejects with ProcessEnded.
   */
  private wait<T>(
    // biome-ignore lint/suspicious/noConfusingVoidType: a wait that cannot be cancelled returns nothing
    startWait: (done: (value: T) => void, fail: (error: unknown) => void) => (() => void) | void,
  ): Promise<T> {
    if (this.hasExited) return markHandled(Promise.reject(new ProcessEnded()));
    const waiting = new Promise<T>((resolve, reject) => {
      let isSettled = false;
      const cancelOnExit = (): void => {
        isSettled = true;
        cancel?.();
        void markHandled(waiting);
        reject(new ProcessEnded());
      };
      const onceThawed =
        <V>(settle: (value: V) => void) =>
        (value: V): void => {
          if (isSettled) return;
          if (this.backlog?.isHeld) {
            this.backlog.add(() => onceThawed(settle)(value));
            return;
          }
          isSettled = true;
          // After a synchronous result, the process has not blocked, and `cancelOnExit` was never registered.
          if (this.exitCleanups.delete(cancelOnExit)) this.setBusy(true);
          settle(value);
        };
      const cancel = startWait(onceThawed(resolve), onceThawed(reject));
      if (isSettled) return;
      this.exitCleanups.add(cancelOnExit);
      this.setBusy(false);
    });
    return waiting;
  }

  until<T>(promise: Promise<T>): Promise<T> {
    // After exit, `wait` never subscribes to the promise, so a rejection would be reported as unhandled.
    if (this.hasExited) void markHandled(promise);
    return this.wait((done, fail) => void promise.then(done, fail));
  }

  awaitHost<T>(operation: Promise<T>): Promise<T> {
    return this.kernel.options.work.awaitHost(operation);
  }

  private setBusy(isBusy: boolean): void {
    if (this.hasExited || this.isBusy === isBusy) return;
    this.isBusy = isBusy;
    this.kernel.options.onBusyChange?.(isBusy);
  }
}
