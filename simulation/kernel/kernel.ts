/**
 * The kernel of one container. It starts processes and handles their exits; when the main process exits, the others are
 * killed. Its parts keep the list of processes, the sockets, the memory and the freeze.
 */

import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { RandomStream } from "../../api/machinery/random-stream.js";
import { countWork } from "../../api/machinery/work.js";
import type { ContainerName, NetworkStack, Signal } from "../../containers/contract/index.js";
import { ProcessEnded, SystemError } from "../errors.js";
import { DEFAULT_CAPABILITIES } from "../files/capabilities.js";
import type { FolderNode } from "../files/node.js";
import type { ProcessInfo } from "../files/process-info.js";
import { ContainerEffects, type SavedEffects } from "./checkpoint/container-effects.js";
import { ProcessCheckpoint } from "./checkpoint/process-checkpoint.js";
import { SaveHooks } from "./checkpoint/save-hooks.js";
import { describeLaunch, type ProgramLaunch } from "./checkpoint/saved-process.js";
import { findExecutableForStart } from "./find.js";
import { ContainerFreezer } from "./freezer.js";
import { waitUntilIdle } from "./idle.js";
import { MemoryAccount } from "./memory-account.js";
import type { KernelOptions, RootProcessState } from "./options.js";
import { PidAllocator } from "./pids.js";
import { ProcessTable } from "./process-table.js";
import type { ContainerMachine, ProcessStart } from "./program.js";
import type { ContainerWork } from "./scheduling/work.js";
import { STEP_COSTS } from "./scheduling/work-budget.js";
import { ContainerSockets } from "./sockets.js";
import type { Descriptor } from "./streams/descriptor.js";
import type { Supervisor } from "./supervision/supervisor.js";
import { Task, type TaskKernel } from "./task.js";
import { ContainerTimers } from "./timers.js";

/** The process limit per container, which stops fork bombs. */
const MAX_PROCESSES = 1000;

/** What a new process inherits from: its parent, or the state that the runtime gives to a process without one. */
type ProcessSource = Task | RootProcessState;

/** Who a process is, if it takes the place of another. */
interface ProcessIdentity {
  readonly pid?: number | undefined;
  readonly group?: number;
  readonly command?: readonly string[];
  readonly isOrphan?: boolean;
}

/** A new process inherits its supervisor by default, and `null` asks for none. */
function chooseSupervisor(start: ProcessStart, from: ProcessSource): Supervisor | undefined {
  if (start.supervisor === null) return undefined;
  return start.supervisor ?? (from instanceof Task ? from.trace?.supervisor : from.supervisor);
}

export class Kernel implements ContainerMachine, TaskKernel {
  readonly hostname: string;
  readonly name: ContainerName | undefined;
  readonly capabilities: bigint;
  readonly random: RandomStream;
  readonly work: ContainerWork;
  readonly network: NetworkStack;

  readonly tasks: ProcessTable;
  readonly sockets: ContainerSockets;
  readonly memory: MemoryAccount;
  readonly timers: ContainerTimers;
  readonly saveHooks: SaveHooks;
  readonly freezer = new ContainerFreezer();
  readonly effects = new ContainerEffects();

  private clusterState: "running" | "stopping" = "running";

  constructor(readonly options: KernelOptions) {
    const { hostname, pod, container } = options;
    this.hostname = hostname;
    this.name = pod && container ? { pod, container } : undefined;
    this.capabilities = options.capabilities ?? DEFAULT_CAPABILITIES;
    this.random = options.random ?? new RandomStream();
    this.work = options.work;
    this.tasks = new ProcessTable(options.pids ?? new PidAllocator());
    this.memory = new MemoryAccount(options, this);
    this.timers = new ContainerTimers(options);
    this.saveHooks = new SaveHooks(pod ?? hostname, options.dataSaves);
    this.sockets = new ContainerSockets(options, this);
    this.network = this.sockets.network;
  }

  get isOomKilled(): boolean {
    return this.memory.isOomKilled;
  }

  /** Whether a user's module or an external program runs here, whose work is measured in real time. */
  get isMetered(): boolean {
    return this.options.onBusyChange !== undefined;
  }

  get isClusterStopping(): boolean {
    return this.clusterState === "stopping";
  }

  onClusterStop(): void {
    this.clusterState = "stopping";
  }

  /** Starts a process, as a child if `from` is a task. Throws as `Process.run` does, or EAGAIN at the process limit. */
  start(start: ProcessStart, from: ProcessSource): Task {
    if (this.tasks.size >= MAX_PROCESSES) throw new SystemError("EAGAIN");
    // In a copy, a program that starts again gives its daemon the PID that it had in the origin.
    const pid = start.leads && from instanceof Task ? from.checkpoint?.children.takeDaemonPid() : undefined;
    return this.spawn(start, from, { pid });
  }

  /** Starts another program in place of the container's first process, without ending the container. */
  replaceMainProcess(start: ProcessStart, initialState: RootProcessState): Task {
    const replaced = this.tasks.main;
    const task = this.spawn(start, initialState, { pid: this.tasks.mainPid });
    replaced?.end(0);
    return task;
  }

  /** Prepares for the processes that ran in the origin of a fork or a snapshot. */
  continueFrom(effects: SavedEffects, lastPid: number): void {
    this.timers.onContinue();
    this.tasks.pids.skipTo(lastPid);
    this.effects.restore(effects);
  }

  /** Starts a process with a given identity, whatever the process limit. */
  spawn(start: ProcessStart, from: ProcessSource, identity: ProcessIdentity): Task {
    countWork(STEP_COSTS.process);
    const parent = from instanceof Task ? from : undefined;
    const env = start.env ?? from.env;
    const { program, args, files } = findExecutableForStart(start, start.files ?? from.files.fork(), env, this.options);
    const pid = identity.pid ?? this.tasks.pids.next();
    files.pid = pid;
    const checkpoint = start.isInternal
      ? undefined
      : this.beginCheckpoint(from, identity.command ?? start.args, describeLaunch(args, env, files), identity);

    const task = new Task(this, {
      pid,
      parent,
      group: identity.group ?? (start.leads || !parent ? pid : parent.group),
      program,
      args,
      env,
      files,
      descriptors: start.descriptors ?? from.descriptors,
      context: from,
      supervisor: chooseSupervisor(start, from),
      checkpoint,
    });
    this.tasks.add(task);
    this.memory.onProcessStart();
    return task;
  }

  /** Only a container's command, its hooks and their children have a checkpoint. */
  private beginCheckpoint(
    from: ProcessSource,
    command: readonly string[],
    launch: ProgramLaunch,
    { isOrphan }: ProcessIdentity,
  ): ProcessCheckpoint | undefined {
    if (from instanceof Task) return from.checkpoint?.onChildStart(command, launch, isOrphan);
    if (!from.role) return undefined;
    const hookStreams = from.role === "hook" ? from.descriptors : undefined;
    return new ProcessCheckpoint({ container: this.effects, hookStreams, command, startedBy: undefined }, launch);
  }

  /** If the main process has exited, all others are killed. Otherwise the main process adopts the children. */
  onExit(task: Task): void {
    const { tasks } = this;
    const { pid, checkpoint, exitCode, endedBy } = task;
    // `replaceMainProcess` may have given the PID to a new task.
    const isReplaced = tasks.get(pid) !== task;
    if (!isReplaced) tasks.remove(task);
    this.memory.onProcessExit(task);
    if (isReplaced) return;

    if (pid === this.tasks.mainPid) this.kill();
    else tasks.adoptChildrenOf(task);
    const parent = tasks.get(task.parent);
    if (checkpoint) parent?.checkpoint?.onChildExit(checkpoint, { pid, status: exitCode, endedBy });
    parent?.signal("CHLD");
  }

  /** Fails the main process. ProcessEnded is ignored, because it only means that the callback's own process has exited. */
  onCallbackError(error: unknown): void {
    if (!(error instanceof ProcessEnded)) void this.tasks.main?.fail(error);
  }

  /** Ends all processes of a supervisor's command with exit code 0. */
  endSupervised(supervisor: Supervisor): void {
    for (const task of this.tasks.list()) if (task.trace?.supervisor === supervisor) task.end(0);
  }

  /** Kills all processes. Ports are released synchronously, because the next container may bind them in the same turn. */
  kill(): void {
    for (const task of this.tasks.list()) task.end(SIGKILL_EXIT_CODE);
    this.sockets.closeAll();
    this.freezer.thaw();
  }

  /** Suspends the current processes. Their save hooks still run. */
  freeze(): void {
    this.freezer.freeze(this.tasks.list(), this.sockets.connections.list());
  }

  /** See `RunningContainer.whenIdle`. */
  whenIdle(patience?: "brief", outcome?: Promise<unknown>): Promise<void> {
    return waitUntilIdle(this.work, this.sockets.connections, patience, outcome);
  }

  /** Whether the main process can react to a signal. PID 1 ignores every signal for which it has no handler. */
  handlesSignal(signal: Signal): boolean {
    return this.tasks.mainPid !== 1 || this.tasks.main?.handlesSignal(signal) === true;
  }

  // `ContainerMachine` documents the rest, which is how programs see the other processes.

  get first(): number {
    return this.tasks.mainPid;
  }

  processes(): readonly ProcessInfo[] {
    return this.tasks.pids.processes();
  }

  signal(pid: number, signal: Signal): boolean {
    return this.tasks.pids.signal(pid, signal);
  }

  /** Only for the processes of other containers in the PID namespace. */
  rootOf(pid: number): FolderNode | undefined {
    return this.tasks.get(pid) ? undefined : this.tasks.pids.rootOf(pid);
  }

  descriptor(pid: number, fd: number): Descriptor | undefined {
    return this.tasks.get(pid)?.descriptors.get(fd);
  }
}
