import { posix } from "node:path";
import { BUDGETS, inSteps } from "../../api/machinery/budgets.js";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import {
  type ContainerCommand,
  type ContainerCommandStreams,
  type ContainerLoss,
  type ContainerMemory,
  type HeldTimers,
  type InitScripts,
  MAX_TERMINATION_MESSAGE_BYTES,
  type OnAttempt,
  type OnSkipped,
  type ProcessSession,
  type ProcessStreams,
  type RunEvidence,
  type RunningContainer,
  type ServerUnknowns,
  type Signal,
  type SimulatedContainer,
  type WindowSize,
} from "../../containers/contract/index.js";
import { SystemError } from "../errors.js";
import type { ProcessFiles } from "../files/files.js";
import type { FileQuota } from "../files/quota.js";
import type { CarriedChanges } from "../files/saved/carried.js";
import type { ClientChanges } from "../files/saved/client-changes.js";
import type { ServerSettings } from "../kernel/checkpoint/server-settings.js";
import type { Kernel } from "../kernel/kernel.js";
import type { RootProcessState } from "../kernel/options.js";
import type { OpenTerminal } from "../kernel/streams/terminal.js";
import type { Task } from "../kernel/task.js";
import type { ContainerClock } from "./clock.js";
import type { Continuation } from "./continuation/index.js";
import { ProcessRestorer } from "./continuation/restore.js";
import type { ContainerInput } from "./input.js";
import type { MainProcess } from "./main-process.js";
import type { ContainerOutput } from "./output.js";
import { commandStdio, setForeground } from "./stdio.js";
import { startSupervised } from "./supervised-exec.js";

/** A wait for init scripts can be interrupted after this many steps. */
const INIT_WAIT_STEPS = inSteps(BUDGETS.slice);

interface ContainerParts {
  readonly kernel: Kernel;
  readonly rootQuota: FileQuota | undefined;
  readonly clock: ContainerClock;
  readonly main: MainProcess;
  /** The environment, files and streams that the main process started with. */
  readonly initialState: RootProcessState;
  /** The container's file system, as seen by root. */
  readonly root: ProcessFiles;
  readonly settings: ServerSettings | undefined;
  readonly carried: CarriedChanges | undefined;
  readonly continuation: Continuation | undefined;
  /** Whether the container has created or written files outside its volumes. */
  hasWritten(): boolean;
  readonly stdout: ContainerOutput;
  readonly stderr: ContainerOutput;
  readonly input: ContainerInput | undefined;
  /** Stdin closes when the first attached client disconnects (`stdinOnce`). */
  readonly isOnce: boolean;
  readonly terminal: OpenTerminal | undefined;
  readonly terminationMessagePath: string;
}

/** A started container. Its files stay readable after it exits. */
export class KernelContainer implements RunningContainer, SimulatedContainer {
  readonly simulation: SimulatedContainer = this;
  private hasExited = false;
  /** The processes that ran when a client first attached to the standard input. */
  private pidsBeforeAttach: ReadonlySet<number> | undefined;

  constructor(private readonly parts: ContainerParts) {
    void this.exited.then(() => {
      this.hasExited = true;
    });
  }

  get exited(): Promise<number> {
    return this.parts.main.exited;
  }

  get isOomKilled(): boolean {
    return this.parts.kernel.isOomKilled;
  }

  get evidence(): RunEvidence {
    const { kernel, main } = this.parts;
    const { inputs, servers } = main.supervisor.options.knowledge;
    const { variables, missingPaths } = inputs;
    return {
      variables,
      missingPaths,
      memoryLimit: kernel.memory.exceededLimit,
      hasFilledRoot: this.parts.rootQuota?.hasRefused,
      wasEndless: kernel.work.wasEndless,
      declaredUsage: kernel.memory.declaredUsage,
      isReplicaWithoutSource: servers.isReplicaWithoutSource,
    };
  }

  get servers(): ServerUnknowns {
    return this.parts.main.supervisor.options.knowledge.servers;
  }

  get initScripts(): InitScripts | undefined {
    const { kernel, clock, main } = this.parts;
    const { servers } = main.supervisor.options.knowledge;
    if (!servers.isInFirstStart) return undefined;
    return {
      areRunning: () => servers.isInFirstStart,
      countSteps: () => kernel.work.totalSteps,
      awaitWork: () => kernel.work.whenIdle(INIT_WAIT_STEPS),
      mayWakeWithin: (ms) => clock.hasTimerBy(clock.now() + ms) || kernel.sockets.connections.list().length > 0,
    };
  }

  get hasSkippedProgram(): boolean {
    return this.parts.main.supervisor.hasGap("program");
  }

  get hasWrittenToRootFs(): boolean {
    return this.parts.hasWritten();
  }

  get isBusy(): boolean {
    return this.parts.kernel.work.isBusy;
  }

  whenIdle(patience?: "brief", outcome?: Promise<unknown>): Promise<void> {
    return this.parts.kernel.whenIdle(patience, outcome);
  }

  handlesSignal(signal: Signal): boolean {
    return this.parts.kernel.handlesSignal(this.parts.main.mapStopSignal(signal));
  }

  signal(signal: Signal): void {
    this.parts.main.signal(signal);
  }

  kill(): void {
    this.changes?.close();
    this.parts.kernel.kill();
  }

  async setFrozen(isFrozen: boolean): Promise<void> {
    if (isFrozen) this.parts.kernel.freeze();
    else this.parts.kernel.freezer.thaw();
  }

  private get changes(): ClientChanges | undefined {
    return this.parts.initialState.files.saving?.changes;
  }

  restoreChanges(): void {
    this.changes?.restoreIfDue();
  }

  captureMemory(): ContainerMemory | undefined {
    const processes = this.parts.continuation?.decide().processes;
    const files = this.parts.carried?.capture(processes !== undefined).files;
    const settings = this.parts.settings?.capture();
    let isChanged = files !== undefined || processes !== undefined;
    for (const { isChange } of settings?.values() ?? []) isChanged ||= isChange;
    return isChanged || settings ? { processes, files, settings, isChanged } : undefined;
  }

  listLosses(): readonly ContainerLoss[] {
    const { kernel, carried, continuation } = this.parts;
    const { pidsBeforeAttach } = this;
    const decision = continuation?.decide();
    const losses = [...(decision?.losses ?? [])];
    // What an attached client starts is a child of the container's own shell.
    const process =
      kernel.tasks.findClientProcess() ??
      (pidsBeforeAttach && kernel.tasks.describe().find(({ pid, parent }) => parent > 0 && !pidsBeforeAttach.has(pid)));
    if (process) losses.push({ kind: "process", name: posix.basename(process.args[0] ?? "") });
    const omittedPath = decision?.processes ? undefined : carried?.capture(false).omittedPath;
    if (omittedPath) losses.push({ kind: "files", path: omittedPath });
    if (carried?.kernelChange) losses.push({ kind: "kernel", path: carried.kernelChange });
    return losses;
  }

  private filesForCommand(isClient: boolean): ProcessFiles {
    const { changes } = this;
    const { files } = this.parts.initialState;
    if (!changes) return files;
    if (isClient) changes.admitClient();
    return Object.assign(files.fork(), { saving: { changes, isClient: () => isClient } });
  }

  exec(
    args: readonly string[],
    { onUnavailable, onShellCommand, isHook, ...streams }: ContainerCommandStreams,
    size?: WindowSize,
    onSkipped?: OnSkipped,
    onAttempt?: OnAttempt,
  ): ContainerCommand {
    const { kernel, initialState: boot, main, root, continuation } = this.parts;
    if (this.hasExited) throw new SystemError("ESRCH");
    const stdio = commandStdio(kernel, streams, size);
    const env = size ? new Map([["TERM", "xterm"], ...boot.env]) : boot.env;
    // Only probes and hooks pass `onSkipped`.
    const files = this.filesForCommand(onSkipped === undefined);
    const role = isHook && continuation ? ("hook" as const) : undefined;
    const initialState = { env, files, descriptors: stdio.descriptors, onAttempt, onUnavailable, onShellCommand, role };
    const hook = role && continuation?.takeHook(args);
    const continueHook =
      hook &&
      ((state: RootProcessState): Task => {
        if (hook.supervisor) state.supervisor?.restore(hook.supervisor);
        return new ProcessRestorer(kernel, state, root, boot.descriptors).restore(hook.process);
      });
    const task = onSkipped
      ? startSupervised(kernel, main, args, initialState, { onSkipped, continueHook })
      : kernel.start({ args }, initialState);
    setForeground(stdio, task.pid);

    // A negative PID sends a signal to the whole process group.
    const signalGroup = (signal: Signal): void => void kernel.signal(-task.pid, signal);
    return {
      exited: task.exited,
      resize: (newSize) => stdio.terminal?.resize(newSize),
      disconnect() {
        // Without a terminal, the command gets no signal. Its input ends, and its output is dropped. Source:
        // containerd, execInContainer.
        if (!stdio.terminal) return;
        stdio.terminal.hangUp();
        signalGroup("HUP");
      },
      kill() {
        task.trace?.supervisor.finish(SIGKILL_EXIT_CODE);
        signalGroup("KILL");
      },
    };
  }

  attach({ stdin, stdout, stderr }: ProcessStreams): ProcessSession {
    const { kernel, main, input, isOnce, terminal } = this.parts;
    if (stdin) this.changes?.admitClient();
    if (stdin && input) this.pidsBeforeAttach ??= new Set(kernel.tasks.describe().map(({ pid }) => pid));
    if (stdin && input && this.parts.continuation) this.parts.continuation.wasAttached = true;
    let detach = (): void => {};
    const detached = new Promise<number>((resolve) => {
      detach = () => resolve(0);
    });
    // When a client closes its stdin, detach it as soon as the programs are idle. With `stdinOnce`, it stays attached
    // and keeps receiving output.
    const onStdinEnd = (): void => {
      if (!isOnce) void kernel.whenIdle().then(detach);
    };

    const cleanups = [
      stdin && input?.attach(stdin, onStdinEnd),
      stdout && this.parts.stdout.attach(stdout),
      stderr && this.parts.stderr.attach(stderr),
    ];
    const disconnect = (): void => {
      for (const cleanup of cleanups) cleanup?.();
    };
    return {
      exited: Promise.race([main.exited, detached.finally(disconnect)]),
      resize: (size) => terminal?.resize(size),
      disconnect,
    };
  }

  backdate(time: number | undefined): void {
    this.parts.clock.backdate(time);
  }

  get wakeUps(): SimulatedContainer["wakeUps"] {
    const { work, timers, isMetered } = this.parts.kernel;
    return isMetered || work.isEndless ? undefined : { count: work.wakeUpCount, sleepEndedAt: timers.sleepEndedAt };
  }

  wakesUpBy(time: number): boolean {
    return this.parts.clock.hasTimerBy(time);
  }

  nextSleepMs(): number {
    return this.parts.clock.nextDelayMs();
  }

  skipSleep(ms: number): void {
    this.parts.clock.shorten(ms);
  }

  countPorts(): number {
    const { kernel, main } = this.parts;
    // A database's temporary server is not there at a later start.
    return main.supervisor.options.knowledge.servers.isInFirstStart ? 0 : kernel.sockets.countOwnPorts();
  }

  holdTimers(): HeldTimers {
    const { kernel, clock } = this.parts;
    kernel.onClusterStop();
    clock.hold();
    return {
      nextDelayMs: () => clock.nextDelayMs(),
      skip: (ms) => clock.skip(ms),
      hasNewConnections: () => kernel.sockets.hasConnectionsSinceStop,
    };
  }

  markLogRead(): void {
    this.parts.stdout.markLogRead();
    this.parts.stderr.markLogRead();
  }

  readTerminationMessage(): string {
    const { root, terminationMessagePath: path } = this.parts;
    try {
      const file = root.open(path, { read: true });
      try {
        file.seek(Math.max(0, file.stat().size - MAX_TERMINATION_MESSAGE_BYTES));
        return Buffer.from(file.read(MAX_TERMINATION_MESSAGE_BYTES)).toString();
      } finally {
        file.close();
      }
    } catch (error) {
      if (error instanceof SystemError) return "";
      throw error;
    }
  }

  /** Returns the number of bytes used in the container's writable layer. */
  rootFsUsedBytes(): number {
    const [writableLayer] = this.parts.root.mounts();
    return writableLayer.used;
  }
}
