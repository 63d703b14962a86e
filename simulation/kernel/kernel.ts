import type { Duplex } from "node:stream";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { RandomStream } from "../../api/machinery/random-stream.js";
import { countWork } from "../../api/machinery/work.js";
import { ProcessEnded, SystemError } from "../errors.js";
import { DEFAULT_CAPABILITIES } from "../files/capabilities.js";
import type { ProcessFiles } from "../files/files.js";
import type { FolderNode } from "../files/node.js";
import type { FileQuota } from "../files/quota.js";
import type { Supervisor } from "../supervision/supervisor.js";
import type { ContainerName, OnAttempt } from "./attempts.js";
import { Backlog } from "./backlog.js";
import type { CheckpointHandler, FinalSaves } from "./checkpoint.js";
import { ContainerConnections } from "./connections.js";
import type { Descriptor } from "./descriptor.js";
import { type Executable, findExecutableOrStub } from "./find.js";
import { callGuarded, guardNetwork } from "./guard.js";
import { beginRootHistory, type ContainerHistory, describeLaunch, type ProcessHistory } from "./history.js";
import { isLoopback } from "./loopback.js";
import type { DeclaredUsage, MemoryLimit, MemoryPool } from "./memory.js";
import { markServer, peerOf, serverWorkOf, setOwner } from "./network.js";
import { PidAllocator } from "./pids.js";
import type { ContainerMachine, NetworkStack, ProcessInfo, ProcessStart } from "./program.js";
import type { ServerSettings } from "./server-settings.js";
import type { Signal } from "./signals.js";
import { holdInput } from "./stalls.js";
import { Task } from "./task.js";
import type { TimeSlicer } from "./turns.js";
import type { ContainerWork } from "./work.js";
import { BRIEF_STEPS, STEP_COSTS } from "./work-budget.js";

/** The parts of the cluster's clock that programs need. */
export interface KernelClock {
  now(): number;
  /** A recurring timer does not count as pending work. Advancing the clock may jump over a `periodic` one. */
  setTimeout(run: () => void, ms: number, repeats?: "periodic" | "background"): unknown;
  /** Sets a timer that no catching up after a fork brings forward. */
  setFixedTimeout?(run: () => void, ms: number): unknown;
  clearTimeout(timer: unknown): void;
}

export interface KernelOptions {
  /** Default: an unpredictable stream. */
  readonly random?: RandomStream | undefined;
  readonly hostname: string;
  readonly network: NetworkStack;
  readonly clock: KernelClock;
  readonly turns: TimeSlicer;
  /** The memory pool shared by all containers. Defaults to unlimited. */
  readonly memory?: MemoryPool;
  /** Returns the container's memory limit in bytes. */
  memoryLimit?(): number | undefined;
  /** Whether the OOM killer kills only one process, as on an ordinary machine, instead of the whole container. */
  readonly killsSingleProcess?: boolean;
  /** A shared PID namespace. By default, the container gets its own. */
  readonly pids?: PidAllocator | undefined;
  /** Sets no_new_privs: a program cannot gain more privileges than its parent. */
  readonly noNewPrivileges?: boolean | undefined;
  readonly capabilities?: bigint;
  /** Prints uncaught errors with stack traces. Set for programs written by the user. */
  readonly printsStackTraces?: boolean | undefined;
  /** The callbacks of `Process.onCheckpoint`, shared by all containers. */
  readonly checkpointHandlers?: Set<CheckpointHandler>;
  readonly finalSaves?: FinalSaves;
  readonly settings?: ServerSettings | undefined;
  readonly dateLagMs?: (() => number) | undefined;
  /** The container's pod, as `namespace/name`. */
  readonly pod?: string | undefined;
  readonly container?: string | undefined;
  readonly work: ContainerWork;
  /** Called when a process starts or ends a wait in a system call. Only programs that count no steps need it. */
  readonly onBusyChange?: ((isBusy: boolean) => void) | undefined;
}

/** The initial state of a process that has no parent. */
export interface RootProcessState {
  readonly onUnavailable?: Task["onUnavailable"];
  readonly onShellCommand?: Task["onShellCommand"];
  readonly onAttempt?: OnAttempt | undefined;
  readonly env: ReadonlyMap<string, string>;
  readonly files: ProcessFiles;
  readonly descriptors: ReadonlyMap<number, Descriptor>;
  /**
   * The callback that reports a command as skipped because it is not simulated. Child processes inherit it. Without it,
   * such commands just fail.
   */
  readonly skip?: Task["skip"] | undefined;
  readonly supervisor?: Supervisor | undefined;
  /** Set if a fork or a snapshot can continue the process and its children. */
  readonly role?: "command" | "hook" | undefined;
}

/** Who a process is, if it takes the place of another. */
interface ProcessIdentity {
  readonly pid: number | undefined;
  readonly group?: number;
  readonly command?: readonly string[];
  readonly isOrphan?: boolean;
}

/** The process limit per container, which stops fork bombs. */
const MAX_PROCESSES = 1000;
/**
 * The estimated heap usage of one process. The first FREE_PROCESSES processes of a container are not counted, because
 * they are part of a pod's base cost.
 */
const PROCESS_BYTES = 32 * 1024;
const FREE_PROCESSES = 16;
/** Below this usage the memory limit is not checked. */
const NEGLIGIBLE_BYTES = 1024 * 1024;
/** Beyond this backlog, a frozen container loses datagrams, as with a full receive buffer. */
const MAX_FROZEN_BACKLOG = 1000;

const refuseToSkip = (): boolean => false;

/** Chooses a new process's supervisor. By default it is inherited, and `null` asks for none. */
function chooseSupervisor(start: ProcessStart, from: Task | RootProcessState): Supervisor | undefined {
  if (start.supervisor === null) return undefined;
  const inherited = from instanceof Task ? from.trace?.supervisor : from.supervisor;
  return start.supervisor ?? inherited;
}

/** The processes of one container. When the main process exits, the others are killed. */
export class Kernel implements ContainerMachine {
  private readonly tasks = new Map<number, Task>();
  readonly pids: PidAllocator;
  readonly random: RandomStream;
  /** The root of the container's file system, without mounts. */
  root: FolderNode | undefined;
  rootQuota: FileQuota | undefined;
  isOomKilled = false;
  exceededLimit: MemoryLimit | undefined;
  hasListened = false;
  readonly history: ContainerHistory = { hasRunScript: false, hasEffects: false, hasChangedFiles: false };
  /** Whether its processes come from the origin of a fork or a snapshot. */
  isContinued = false;
  /** When a process last returned from `sleep`. */
  sleepEndedAt: number | undefined;
  isClusterStopping = false;
  private hasReportedUnsavedData = false;
  /** The outgoing connections that are open or pending, and were requested while the cluster was stopping. */
  connectionsSinceStop = 0;
  /** The total bytes that the processes have reported with `allocate`. */
  private allocated = 0;
  private readonly stepsAtConnect = new WeakMap<Duplex, number>();
  private usageByTask: Map<Task, DeclaredUsage> | undefined;
  private mainPid: number | undefined;
  readonly network: NetworkStack;
  /** The lowest port that the container's processes may bind. */
  lowestPort = 0;
  /** Functions that close the ports on which programs listen. */
  private readonly portClosers = new Set<() => void>();
  /** For each port of a server, by its closer: whether a process of an `exec` client ran when it was opened. */
  private readonly serverPorts = new Map<() => void, boolean>();
  readonly connections = new ContainerConnections();
  /** Set while the container is frozen. */
  private frozen: Backlog | undefined;

  constructor(private readonly options: KernelOptions) {
    this.network = this.trackSockets(guardNetwork(options.network, (error) => this.fail(error)));
    this.pids = options.pids ?? new PidAllocator();
    this.random = options.random ?? new RandomStream();
  }

  /** Wraps a network stack to track ports and connections, so that `kill` can close them. */
  private trackSockets(network: NetworkStack): NetworkStack {
    const checkPermission = (port: number | "others"): void => {
      if (port !== "others" && port > 0 && port < this.lowestPort) throw new SystemError("EACCES");
    };
    const listen: NetworkStack["listen"] = (port, accept, hosts) => {
      checkPermission(port);
      const track = (connection: Duplex): Duplex =>
        this.connections.track(setOwner(markServer(connection, this.name), this.work));
      const stop = network.listen(port, (connection) => accept(this.stallIfFrozen(track(connection))), hosts);
      this.portClosers.add(stop);
      this.serverPorts.set(stop, this.hasClientProcess);
      this.hasListened = true;
      this.work.stepsUntilListening ??= this.work.totalSteps;
      if (port !== "others") this.tasks.get(this.first)?.trace?.supervisor.serverStarted();
      return () => {
        this.portClosers.delete(stop);
        this.serverPorts.delete(stop);
        stop();
      };
    };
    const bind: NetworkStack["bind"] = (port, onMessage) => {
      checkPermission(port);
      this.work.wakeUpCount++;
      const socket = network.bind(port, (message, from) => {
        this.work.wakeUpCount++;
        if (!this.frozen) return onMessage(message, from);
        if (this.frozen.size < MAX_FROZEN_BACKLOG) this.defer(() => onMessage(message, from));
      });
      this.portClosers.add(socket.close);
      if (port > 0) this.serverPorts.set(socket.close, this.hasClientProcess);
      const close = (): void => {
        this.portClosers.delete(socket.close);
        this.serverPorts.delete(socket.close);
        socket.close();
      };
      return { ...socket, close };
    };
    const connect: NetworkStack["connect"] = async (address, port) => {
      const wasRunning = this.tasks.size > 0;
      countWork(STEP_COSTS.connection);
      // A module can connect without reporting it.
      this.history.hasEffects ||= this.isMetered;
      this.timeSlicer.chargeClient(this.work);
      if (!isLoopback(address) && address !== network.address) this.work.wakeUpCount++;
      const connecting = network.connect(address, port);
      if (this.isClusterStopping) this.countUntilClosed(connecting);
      const connection = this.connections.track(setOwner(await connecting, this.work));
      this.stepsAtConnect.set(connection, this.work.totalSteps);
      // The container exited while the connection was being opened.
      if (wasRunning && this.tasks.size === 0) connection.destroy();
      return connection;
    };
    const ask: NetworkStack["ask"] = (...query) => {
      this.work.wakeUpCount++;
      return network.ask(...query);
    };
    return { ...network, listen, bind, connect, ask };
  }

  /** Finds a process that a client has started. Only the container's command, probes and hooks may skip programs. */
  findClientProcess(): Task | undefined {
    for (const task of this.tasks.values()) if (task.skip === refuseToSkip) return task;
    return undefined;
  }

  private get hasClientProcess(): boolean {
    return this.findClientProcess() !== undefined;
  }

  /** No copy of the container has a client's process, so none needs its settings. */
  settingsFor({ skip }: Task): ServerSettings | undefined {
    return skip === refuseToSkip ? undefined : this.options.settings;
  }

  get dateLagMs(): number {
    return this.options.dateLagMs?.() ?? 0;
  }

  /** Counts the open ports, apart from those that a client's process may hold. No copy of the container has those. */
  countOwnPorts(): number {
    let count = 0;
    for (const hadClient of this.serverPorts.values()) if (!hadClient || !this.hasClientProcess) count++;
    return count;
  }

  private countUntilClosed(connecting: Promise<Duplex>): void {
    const onClosed = (): void => void this.connectionsSinceStop--;
    this.connectionsSinceStop++;
    void connecting.then(
      (connection) => (connection.destroyed ? onClosed() : connection.once("close", onClosed)),
      onClosed,
    );
  }

  /** The handshake with a frozen server succeeds, because that is the kernel's work. Not even a greeting follows. */
  private stallIfFrozen(accepted: Duplex): Duplex {
    if (this.frozen) for (const end of [accepted, peerOf(accepted) ?? accepted]) this.frozen.add(holdInput(end));
    return accepted;
  }

  /** Runs a program's callback after the freeze, unless the container has been killed by then. */
  private defer(callback: () => unknown): void {
    this.frozen?.add(() => {
      if (this.tasks.size > 0) callGuarded(callback, (error) => this.fail(error));
    });
  }

  /** Suspends the current processes. Checkpoints still save their data. */
  freeze(): void {
    if (this.frozen) return;
    this.frozen = new Backlog();
    this.frozen.hold();
    for (const task of this.tasks.values()) task.frozen = this.frozen;
    for (const connection of this.connections.list()) this.frozen.add(holdInput(connection));
  }

  thaw(): void {
    const { frozen } = this;
    this.frozen = undefined;
    frozen?.release();
  }

  get name(): ContainerName | undefined {
    const { pod, container } = this.options;
    return pod && container ? { pod, container } : undefined;
  }

  get hostname(): string {
    return this.options.hostname;
  }

  get capabilities(): bigint {
    return this.options.capabilities ?? DEFAULT_CAPABILITIES;
  }

  /** The PID of the container's main process. */
  get first(): number {
    return this.mainPid ?? 1;
  }

  get printsStackTraces(): boolean {
    return this.options.printsStackTraces === true;
  }

  /**
   * Fails the container's main process after a network callback has thrown. ProcessEnded is ignored, because it only
   * means that the callback's own process has exited.
   */
  private fail(error: unknown): void {
    if (!(error instanceof ProcessEnded)) void this.tasks.get(this.first)?.fail(error);
  }

  /** Registers a callback for checkpoints. Returns a function that unregisters it. */
  onCheckpoint(save: () => SystemError | undefined): () => void {
    const { checkpointHandlers, pod = this.options.hostname } = this.options;
    const handler: CheckpointHandler = () => {
      const error = save();
      return error && { pod, error };
    };
    checkpointHandlers?.add(handler);
    return () => checkpointHandlers?.delete(handler);
  }

  /** Implements `Process.saveBeforeExit`. A stopping cluster reports the failures of its checkpoints instead. */
  saveBeforeExit(save: () => SystemError | undefined): SystemError | undefined {
    const { finalSaves, pod = this.options.hostname } = this.options;
    const error = finalSaves ? finalSaves.run(save) : save();
    if (error && !this.isClusterStopping && !this.hasReportedUnsavedData) {
      this.hasReportedUnsavedData = true;
      finalSaves?.onFailure({ pod, error });
    }
    return error;
  }

  get work(): ContainerWork {
    return this.options.work;
  }

  get timeSlicer(): TimeSlicer {
    return this.options.turns;
  }

  now(): number {
    return this.options.clock.now();
  }

  /** A program that has continued where it was has nothing to catch up on. */
  schedule(run: () => void, ms: number, history?: ProcessHistory): () => void {
    const { clock } = this.options;
    const wake = (): void => {
      this.work.wakeUpCount++;
      run();
    };
    const isFixed = this.isContinued && history?.describeProgress !== undefined;
    const timer = isFixed && clock.setFixedTimeout ? clock.setFixedTimeout(wake, ms) : clock.setTimeout(wake, ms);
    return () => clock.clearTimeout(timer);
  }

  /**
   * Starts a process, as a child if `from` is a task. Throws EAGAIN at the process limit, and otherwise the same errors
   * as `Process.run`.
   */
  start(start: ProcessStart, from: Task | RootProcessState): Task {
    if (this.tasks.size >= MAX_PROCESSES) throw new SystemError("EAGAIN");
    const history = from instanceof Task ? from.history : undefined;
    const pid = start.leads && history?.daemonPid;
    if (!pid) return this.spawn(start, from);
    history.daemonPid = undefined;
    return this.spawn(start, from, { pid });
  }

  /** Starts a process that ran in the origin of a fork or a snapshot. */
  resume(start: ProcessStart, from: Task | RootProcessState, identity: ProcessIdentity): Task {
    return this.spawn(start, from, identity);
  }

  listTasks(): Task[] {
    return [...this.tasks.values()];
  }

  /** Starts another program in place of the container's first process, without ending the container. */
  replaceMainProcess(start: ProcessStart, initialState: RootProcessState): Task {
    const oldMainTask = this.tasks.get(this.first);
    const task = this.spawn(start, initialState, { pid: this.first });
    oldMainTask?.end(0);
    return task;
  }

  /** Ends all processes of a supervisor's command with exit code 0. */
  endSupervised(supervisor: Supervisor): void {
    for (const task of [...this.tasks.values()]) if (task.trace?.supervisor === supervisor) task.end(0);
  }

  private spawn(start: ProcessStart, from: Task | RootProcessState, identity?: ProcessIdentity): Task {
    countWork(STEP_COSTS.process);
    const parent = from instanceof Task ? from : undefined;
    const env = start.env ?? from.env;
    const inheritedFiles = start.files ?? from.files.fork();
    const { program, args, setuidOwner }: Executable = start.program
      ? { program: start.program, args: start.args }
      : findExecutableOrStub(inheritedFiles, env, start.args);
    // A setuid program runs as its file's owner, unless no_new_privs is set.
    const files =
      setuidOwner === undefined || this.options.noNewPrivileges
        ? inheritedFiles
        : inheritedFiles.fork({ ...inheritedFiles.user, uid: setuidOwner });

    const pid = identity?.pid ?? this.pids.next();
    this.mainPid ??= pid;
    this.pids.kernels.add(this);
    files.pid = pid;

    const descriptors = start.descriptors ?? from.descriptors;
    const processGroup = identity?.group ?? (start.leads || !parent ? pid : parent.group);
    const command = identity?.command ?? start.args;
    const launch = describeLaunch(args, env, files);
    const history =
      from instanceof Task
        ? from.history?.beginChild(command, launch, identity?.isOrphan)
        : beginRootHistory(this.history, from, command, launch);
    const task = new Task(this, pid, parent?.pid ?? 0, processGroup, {
      program,
      args,
      env,
      files,
      descriptors,
      ignoredSignals: parent?.ignoredSignals(),
      skip: from.skip ?? refuseToSkip,
      onAttempt: from.onAttempt,
      onUnavailable: from.onUnavailable,
      onShellCommand: from.onShellCommand,
      supervisor: chooseSupervisor(start, from),
      history: start.isInternal ? undefined : history,
    });
    if (parent?.trace) task.trace?.inheritFrom(parent.trace);
    if (parent) task.spin.inheritFrom(parent.spin);
    task.frozen = parent?.frozen;
    this.tasks.set(pid, task);
    // Check the memory limits again, because the new process counts toward them.
    this.allocate(0);
    return task;
  }

  declareUsage(task: Task, usage: DeclaredUsage): void {
    this.usageByTask ??= new Map();
    this.usageByTask.set(task, usage);
    this.allocate(0);
  }

  /** The sum over the running processes, if any has declared its usage. */
  get declaredUsage(): DeclaredUsage | undefined {
    if (!this.usageByTask?.size) return undefined;
    return [...this.usageByTask.values()].reduce((sum, { cpus, memoryBytes }) => ({
      cpus: sum.cpus + cpus,
      memoryBytes: sum.memoryBytes + memoryBytes,
    }));
  }

  /** Adds to the container's memory, and enforces the limits. */
  allocate(bytes: number): void {
    const used = this.recordMemoryUsage(bytes) + (this.declaredUsage?.memoryBytes ?? 0);
    const needsCheck = bytes >= 0 && used > NEGLIGIBLE_BYTES;
    if (!needsCheck) return;
    const limit = this.options.memoryLimit?.() ?? Number.POSITIVE_INFINITY;
    if (used > limit) this.oomKill("container");
  }

  /** Adds `bytes` to the container's usage, reports the usage to the memory pool, and returns it. */
  private recordMemoryUsage(bytes: number): number {
    this.allocated += bytes;
    const used = this.allocated + Math.max(0, this.tasks.size - FREE_PROCESSES) * PROCESS_BYTES;
    this.options.memory?.update(this, used);
    return used;
  }

  /**
   * Handles running out of memory. By default, kills all processes, including those of `kubectl exec`, because the
   * kubelet sets `memory.oom.group`. With `killsSingleProcess`, kills only `culprit`, or else the largest process.
   */
  oomKill(limit: MemoryLimit, culprit?: Task): void {
    this.exceededLimit = limit;
    if (this.options.killsSingleProcess) {
      const task = culprit ?? [...this.tasks.values()].reduce((a, b) => (b.allocatedBytes >= a.allocatedBytes ? b : a));
      task.endedBy = "KILL";
      task.end(SIGKILL_EXIT_CODE);
    } else {
      this.isOomKilled = true;
      this.kill();
    }
  }

  processes(): readonly ProcessInfo[] {
    return this.pids.processes();
  }

  /** This container's processes, excluding those of other containers in its PID namespace. */
  containerProcesses(): readonly ProcessInfo[] {
    return [...this.tasks.values()].map(({ pid, parent, group, args, title, env, files, startedAt }) => ({
      pid,
      parent,
      group,
      args,
      title,
      env,
      uid: files.user.uid,
      user: files.user,
      folder: files.folder,
      startedAt,
    }));
  }

  /** Signals a process, or the process group `-pid` if `pid` is negative. Returns whether any process matched. */
  signal(pid: number, signal: Signal): boolean {
    const all = [...this.pids.kernels].flatMap(({ tasks }) => [...tasks.values()]);
    const targets = all.filter((task) => (pid < 0 ? task.group === -pid : task.pid === pid));
    for (const task of targets) task.signal(signal);
    return targets.length > 0;
  }

  /**
   * Returns the root folder of another container's process in this PID namespace. Returns undefined for this
   * container's own processes.
   */
  rootOf(pid: number): FolderNode | undefined {
    return this.tasks.has(pid) ? undefined : [...this.pids.kernels].find(({ tasks }) => tasks.has(pid))?.root;
  }

  descriptor(pid: number, fd: number): Descriptor | undefined {
    return this.tasks.get(pid)?.descriptors.get(fd);
  }

  /**
   * Whether the container's main process can react to a signal. PID 1 ignores every signal for which it has no handler.
   */
  handlesSignal(signal: Signal): boolean {
    return this.first !== 1 || this.tasks.get(1)?.handlesSignal(signal) === true;
  }

  /**
   * Kills all processes. Ports are released synchronously, because the next container may bind them in the same turn.
   */
  kill(): void {
    for (const task of [...this.tasks.values()]) task.end(SIGKILL_EXIT_CODE);
    for (const stop of this.portClosers) stop();
    this.portClosers.clear();
    this.serverPorts.clear();
    // Requests that a frozen server has not read must not reach its listeners now.
    if (this.frozen) for (const connection of this.connections.list()) connection.destroy();
    this.connections.closeAll();
    this.thaw();
  }

  /** See `RunningContainer.whenIdle`. */
  async whenIdle(patience?: "brief", outcome?: Promise<unknown>): Promise<void> {
    let stepsLeft = outcome ? BRIEF_STEPS : this.work.briefSteps;
    const giveUp = (): void => {
      stepsLeft = 0;
    };
    outcome?.then(giveUp, giveUp);
    for (let work: ContainerWork | undefined = this.work; work && stepsLeft > 0; work = this.findBusy()) {
      const { totalSteps } = work;
      const isLimited = patience === "brief" || work !== this.work;
      await work.whenIdle(isLimited ? stepsLeft : undefined, outcome);
      stepsLeft -= STEP_COSTS.turn + work.totalSteps - totalSteps;
    }
  }

  /** Whether the container has a client, or has done long work on its own connection. A loop of requests has neither. */
  get isInSession(): boolean {
    return this.connections.list().some((connection) => {
      const openedAt = this.stepsAtConnect.get(connection);
      return openedAt === undefined || this.work.totalSteps - openedAt > BRIEF_STEPS;
    });
  }

  /** Whether a command of `exec`, a probe or a hook is running. */
  get hasExtraCommand(): boolean {
    return [...this.tasks.values()].some(({ isCommand, pid }) => isCommand && pid !== this.first);
  }

  isRunning(program: string): boolean {
    return [...this.tasks.values()].some(({ args }) => args[0]?.split("/").at(-1) === program);
  }

  /** A server that has yielded may not have replied to this container yet. */
  private findBusy(): ContainerWork | undefined {
    return [this.work, ...this.connections.list().map(serverWorkOf)].find((work) => work?.isBusy);
  }

  /** Whether a user's module or a stand-in runs here, whose work is measured in real time. */
  get isMetered(): boolean {
    return this.options.onBusyChange !== undefined;
  }

  setBusy(isBusy: boolean): void {
    this.options.onBusyChange?.(isBusy);
  }

  /**
   * Removes a process that has exited. If it was the main process, all others are killed. Otherwise, the main process
   * adopts its children.
   */
  removeTask(task: Task): void {
    // `replaceMainProcess` may have given the PID to a new task.
    const isReplaced = this.tasks.get(task.pid) !== task;
    if (!isReplaced) this.tasks.delete(task.pid);
    this.usageByTask?.delete(task);
    this.recordMemoryUsage(-task.allocatedBytes);
    if (isReplaced) return;
    if (task.pid === this.first) this.kill();
    else this.adoptChildrenOf(task);
    if (this.tasks.size === 0) this.pids.kernels.delete(this);
    const parent = this.tasks.get(task.parent);
    if (task.history)
      parent?.history?.onChildExit(task.history, { pid: task.pid, status: task.exitCode, endedBy: task.endedBy });
    parent?.signal("CHLD");
  }

  private adoptChildrenOf({ pid }: Task): void {
    for (const task of this.tasks.values()) {
      if (task.parent === pid) task.parent = this.first;
    }
  }
}
