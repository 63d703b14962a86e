/** One start of a local process, from preparing its environment to removing it. */
import type { Socket } from "node:net";
import { SIGKILL_EXIT_CODE } from "../../../api/machinery/exit-codes.js";
import { MIN_GRACE_MS } from "../../../client/helpers/grace-period.js";
import { createLimiter, type Limiter } from "../../../client/helpers/limiter.js";
import type { ProcessSample } from "../../../containers/contract/index.js";
import {
  continueProcesses,
  hasBusyThread,
  listProcessIds,
  type ProcessRoots,
  sampleProcesses,
  suspendProcesses,
} from "../../common/process-tree.js";
import { loadSpawner } from "../../common/spawn.js";
import type {
  CommandRequest,
  ProcessExit,
  RequestedPort,
  RunContainer,
  SaveFailure,
  ShownCommand,
} from "../messages.js";
import type { RunEnvironment } from "./environment.js";
import type { ExecProcess } from "./exec-process.js";
import { type OutputHandler, type UserProcess, withoutGuards } from "./process.js";
import { NoAnswerError, saveRedis } from "./redis-save.js";

/** The process's ports are polled at growing intervals, because a server opens them soon after its start. */
const PORT_POLL_MS = { first: 20, last: 1000, factor: 1.3 };

/** A save for a copy ends after this time. A final one ends only if the server has done nothing for that long. */
const SAVE_TIMEOUT_MS = 10_000;

interface LaunchContext {
  /** The process starts once this has resolved. */
  readonly after: Promise<unknown>;
  /** Runs a task when the launcher's processes are not paused. */
  readonly outsidePause: Limiter;
  prepare(): Promise<RunEnvironment>;
  warn(line: string): void;
  readonly onOutput: OutputHandler;
  onStart(shown: ShownCommand | undefined): void;
  onListening(ports: readonly number[]): void;
  onUnfinishedSetup(mark: string | undefined): void;
  onOutsideSignal(): void;
  /** `error` is what kept the process from starting, or made mockube stop it. */
  onExit(exit: ProcessExit, error: Error | undefined): void;
}

export class Launch {
  /** Resolves when the process has exited and its environment is removed. */
  readonly ended: Promise<void>;
  /** Whether the process has been asked to stop. */
  isStopped = false;
  isKilled = false;
  /** Keeps the steps of the start and the cluster's requests in order. */
  private readonly serialize = createLimiter();
  private readonly spawned: Promise<unknown>;
  private environment: RunEnvironment | undefined;
  private process: UserProcess | undefined;
  private hasStarted = false;
  private failure: Error | undefined;
  private readonly commands = new Set<ExecProcess>();
  /** Continues the processes that a fault has frozen. */
  private thaw: (() => void) | undefined;
  private isFrozen = false;
  /** How many final saves are in progress. Each suspends a freeze. */
  private finalSaves = 0;
  private reportedPorts = "";
  private reportedSetupMark: string | undefined;
  /** The ports that have accepted a connection. */
  private readonly reachedPorts = new Set<number>();

  constructor(
    readonly container: RunContainer,
    private readonly context: LaunchContext,
  ) {
    const spawning = this.spawn();
    this.spawned = spawning.catch(() => {});
    this.ended = this.awaitExit(spawning);
  }

  get stopSignal(): NodeJS.Signals {
    return this.container.image?.stopSignal ?? "SIGTERM";
  }

  get roots(): readonly ProcessRoots[] {
    const [main] = this.process?.roots() ?? [];
    const leaders = [...this.commands].flatMap(({ pid }) => pid ?? []);
    return main ? [main, ...leaders.map((leader) => ({ leader, init: main.init }))] : [];
  }

  /** Resolves when the command has ended. */
  async exec(command: ExecProcess, request: CommandRequest): Promise<void> {
    this.commands.add(command);
    await command.run(async (onSpawn) => {
      await this.spawned;
      // The environment is removed in the same queue, so nothing is opened after that.
      const prepared = await this.serialize(async () => this.environment?.prepareCommand(request));
      if (!this.process) throw new Error("the container has exited");
      if (typeof prepared !== "object") return prepared;
      const spawn = await loadSpawner(request.terminal);
      await this.context.outsidePause(async () => onSpawn(withoutGuards(() => spawn(prepared.argv, prepared.env))));
      return undefined;
    });
    this.commands.delete(command);
  }

  /** Has a Redis or Valkey write what it has only in memory. Never rejects. */
  async saveData({ isFinal }: { readonly isFinal: boolean }): Promise<SaveFailure | undefined> {
    // A server that is frozen or stopping would not answer.
    if (!this.process || this.isStopped || (this.isFrozen && !isFinal)) return undefined;
    if (isFinal) this.finalSaves++;
    const failure = await this.applyFreeze()
      .then(() => this.askToSave(isFinal))
      .catch(({ message }: Error) => ({ reason: message }));
    if (isFinal) this.finalSaves--;
    await this.applyFreeze().catch(({ message }: Error) => this.context.warn(message));
    return this.process && !this.isStopped ? failure : undefined;
  }

  private async askToSave(isFinal: boolean): Promise<SaveFailure | undefined> {
    const settings = await this.environment?.findRedisSettings();
    // A server that does not listen has taken no writes.
    if (!settings) return undefined;
    const { port } = settings;
    const socket = port > 0 ? await this.environment?.connect({ port, isNamed: true, isLocal: true }) : undefined;
    if (!socket && settings.takesSnapshots === false) return undefined;
    if (!socket) return { reason: "the server has no plain TCP port on 127.0.0.1", wasNotAsked: true };
    const isWorking = this.watchWork();
    const timer = setInterval(() => {
      if (!(isFinal && isWorking()))
        socket.destroy(new NoAnswerError(`no answer in ${SAVE_TIMEOUT_MS / 1000} seconds`));
    }, SAVE_TIMEOUT_MS);
    try {
      return await saveRedis(socket, settings, this.container);
    } finally {
      clearInterval(timer);
      socket.destroy();
    }
  }

  /** Returns a function that tells whether the processes have worked since its last call. Only Linux can deny that. */
  private watchWork(): () => boolean {
    if (process.platform !== "linux") return () => true;
    // Probes would make a hanging server look busy.
    const listIds = (): number[] => listProcessIds(this.process?.roots() ?? []);
    let { usage } = sampleProcesses(listIds());
    return () => {
      const earlier = usage;
      ({ usage } = sampleProcesses(listIds()));
      return usage !== earlier || hasBusyThread(listIds());
    };
  }

  /** Prepares for a graceful stop of the cluster. Rejects if the process has not started. */
  async beginGracePeriod(): Promise<void> {
    if (!this.hasStarted) throw new Error("the process has not started");
    this.process?.awaitGroup();
    // A frozen server must be able to run its hook and save its data, whoever has stopped it.
    this.isFrozen = false;
    void this.context.outsidePause(async () => {
      this.endFreeze();
      continueProcesses(this.roots);
    });
  }

  async setFrozen(isFrozen: boolean): Promise<void> {
    this.isFrozen = isFrozen;
    await this.spawned;
    await this.applyFreeze();
  }

  /** A pause continues only the processes that it has stopped, so a freeze outlasts it. */
  private async applyFreeze(): Promise<void> {
    await this.context.outsidePause(async () => {
      const mustFreeze = this.isFrozen && this.finalSaves === 0;
      if (mustFreeze) this.thaw ??= await suspendProcesses(this.roots);
      // A kill may have arrived meanwhile.
      if (!mustFreeze || this.isKilled) this.endFreeze();
    });
  }

  private endFreeze(): void {
    this.thaw?.();
    this.thaw = undefined;
  }

  private async spawn(): Promise<void> {
    const { context } = this;
    const environment = await this.serialize(async () => {
      await context.after;
      if (!this.isKilled) this.environment = await context.prepare();
      return this.environment;
    });
    // Apply the updates that have arrived meanwhile first, so that the process finds its pod's other containers.
    await this.serialize(async () => {});
    await context.outsidePause(async () => {
      if (!environment || this.isKilled) return;
      this.process = await environment.start(context.onOutput);
      this.hasStarted = true;
      void this.process.outsideSignal.then((signal) => {
        if (signal === (environment.stopSignal ?? this.stopSignal)) context.onOutsideSignal();
      });
      context.onStart(environment.shown);
      if (this.reportsPorts) this.pollPorts(PORT_POLL_MS.first);
    });
  }

  private async awaitExit(spawning: Promise<void>): Promise<void> {
    let exit: ProcessExit;
    try {
      await spawning;
      const code = (await this.process?.exited) ?? SIGKILL_EXIT_CODE;
      exit = { code, terminationMessage: this.failure?.message ?? this.environment?.readTerminationMessage() };
    } catch (error) {
      this.failure = error as Error;
      exit = { code: SIGKILL_EXIT_CODE, startError: this.failure.message };
    }
    const { environment } = this;
    this.process = undefined;
    this.environment = undefined;
    // The container's PID namespace cannot end while a frozen nsenter has a child in it.
    this.endFreeze();
    await this.serialize(async () => environment?.close()).catch((error: Error) => this.context.warn(error.message));
    this.context.onExit(exit, this.failure);
  }

  /** Also reports new ports, so that a copy need not wait for the next poll. */
  async sample(): Promise<ProcessSample | undefined> {
    if (!this.process || !this.environment) return undefined;
    await this.reportPorts(this.environment);
    return sampleProcesses(listProcessIds(this.roots));
  }

  private get reportsPorts(): boolean {
    return Boolean(this.container.image || this.container.watchesPorts);
  }

  private async reportPorts(environment: RunEnvironment): Promise<void> {
    const ports = await environment.listeningPorts();
    // This comes first, so that it is known when the pod becomes ready.
    this.reportSetup(environment);
    if (ports.join() !== this.reportedPorts) this.context.onListening(ports);
    this.reportedPorts = ports.join();
  }

  private reportSetup(environment: RunEnvironment): void {
    const mark = environment.findUnfinishedSetup();
    if (mark !== this.reportedSetupMark) this.context.onUnfinishedSetup(mark);
    this.reportedSetupMark = mark;
  }

  private pollPorts(delayMs: number): void {
    const { last, factor } = PORT_POLL_MS;
    const poll = async (environment: RunEnvironment): Promise<void> => {
      await this.reportPorts(environment);
      const { ports } = this.container;
      const isUp = ports.length > 0 && ports.every((port) => this.reportedPorts.split(",").includes(String(port)));
      this.pollPorts(isUp ? last : Math.min(delayMs * factor, last));
    };
    setTimeout(() => this.update(poll), delayMs).unref();
  }

  /** Runs a task on the environment, once it exists. A failure stops the process. */
  update(task: (environment: RunEnvironment) => unknown): void {
    this.serialize(async () => this.environment && task(this.environment)).catch((error: Error) => {
      this.failure ??= error;
      this.kill();
    });
  }

  async connect(requested: RequestedPort): Promise<Socket | undefined> {
    await this.spawned;
    const { environment } = this;
    const socket = await environment?.connect(requested);
    if (!socket || !environment) return undefined;
    // A server may close its side before the client is joined.
    socket.allowHalfOpen = true;
    socket.setNoDelay().on("error", () => {});
    if (!this.reportsPorts || this.reachedPorts.has(requested.port)) return socket;
    // The client may fork the cluster before the next poll, and the fork must know that this process serves.
    await this.reportPorts(environment).catch(() => {});
    this.reachedPorts.add(requested.port);
    return socket.destroyed ? undefined : socket;
  }

  writeInput(bytes: Buffer | undefined): void {
    void this.spawned.then(() => (bytes ? this.process?.stdin?.write(bytes) : this.process?.stdin?.end()));
  }

  /**
   * Handles a signal of the container. The stop signal is sent once, because a second signal often aborts a shutdown.
   */
  signal(signal: NodeJS.Signals): void {
    if (signal === "SIGKILL") this.kill();
    else if (signal === this.stopSignal) this.stop();
    else this.deliver(signal);
  }

  /** Sends a signal to the process unchanged, without the rules of `signal`. */
  deliver(signal: NodeJS.Signals): void {
    void this.spawned.then(() => {
      this.process?.signal(signal);
      // nsenter is frozen too, and must report the exit.
      if (signal === "SIGKILL") this.endFreeze();
    });
  }

  /** Kills the process without a chance to save its data. */
  crash(): void {
    this.isKilled = true;
    this.deliver("SIGKILL");
  }

  private stop(): void {
    if (!this.isStopped) this.deliver(this.environment?.stopSignal ?? this.stopSignal);
    this.isStopped = true;
  }

  /**
   * Kills the process. If it has had no grace period, as in a quick stop of the cluster, it first gets a short time to save its
   * data.
   */
  private kill(): void {
    if (this.isKilled) return;
    this.isKilled = true;
    const graceMs = this.container.image && this.isStopped ? 0 : MIN_GRACE_MS;
    if (graceMs > 0) this.endFreeze();
    this.stop();
    setTimeout(() => this.deliver("SIGKILL"), graceMs).unref();
  }
}
