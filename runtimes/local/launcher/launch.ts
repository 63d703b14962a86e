/** One start of a local process, from preparing its surroundings to removing them. `launch-state.ts` has its states. */

import type { Socket } from "node:net";
import { SIGKILL_EXIT_CODE } from "../../../api/machinery/exit-codes.js";
import { MIN_GRACE_MS } from "../../../client/helpers/grace-period.js";
import { createLimiter, type Limiter } from "../../../client/helpers/limiter.js";
import type { ProcessSample } from "../../../containers/contract/index.js";
import {
  continueProcesses,
  hasBegunToExit,
  listProcessIds,
  type ProcessRoots,
  sampleProcesses,
  suspendProcesses,
  watchWork,
  whenProcessesIdle,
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
import type { ExecProcess } from "./exec-process.js";
import {
  hasRun,
  isFromHibernation,
  isServing,
  type LaunchEvent,
  type LaunchState,
  mustBeFrozen,
  nextLaunchState,
  PREPARING,
} from "./launch-state.js";
import { type PortListeners, PortReporter } from "./port-reporter.js";
import { type OutputHandler, type UserProcess, withoutGuards } from "./process.js";
import { createRedisClient } from "./redis/client.js";
import type { RedisCopy } from "./redis/copy.js";
import { NoAnswerError, saveRedis } from "./redis/save.js";
import { continueServers, findServerProcesses, stopServers } from "./server-process.js";
import type { RunSurroundings } from "./surroundings.js";

/** A save for a copy ends after this time. A final one ends only if the server has done nothing for that long. */
const SAVE_TIMEOUT_MS = 10_000;
/** How long a program that is never idle gets to handle the end of a hibernation. */
const WAKE_MS = 2000;

interface LaunchContext extends PortListeners {
  /** The process starts once this has resolved. */
  readonly after: Promise<unknown>;
  /** Runs a task when the launcher's processes are not paused. */
  readonly outsidePause: Limiter;
  prepare(): Promise<RunSurroundings>;
  warn(line: string): void;
  readonly onOutput: OutputHandler;
  onStart(shown: ShownCommand | undefined): void;
  onOutsideSignal(): void;
  /** Lists the launcher's servers that have been resumed in a copy of the cluster. */
  listRedisCopies(): RedisCopy[];
  /** `error` is what kept the process from starting, or made mockube stop it. */
  onExit(exit: ProcessExit, error: Error | undefined): void;
}

export class Launch {
  /** Resolves when the process has exited and its surroundings are removed. */
  readonly ended: Promise<void>;
  private state: LaunchState<RunSurroundings, UserProcess> = PREPARING;
  /** Keeps the steps of the start and the cluster's requests in order. */
  private readonly serialize = createLimiter();
  private readonly spawned: Promise<unknown>;
  private readonly commands = new Set<ExecProcess>();
  /** Undefined if the cluster has no use for the ports. */
  private readonly ports: PortReporter | undefined;
  /** Continues the processes that a fault has frozen. */
  private thaw: (() => void) | undefined;

  constructor(
    readonly container: RunContainer,
    private readonly context: LaunchContext,
  ) {
    if (container.image || container.watchesPorts) this.ports = new PortReporter(container.ports, context);
    const spawning = this.spawn();
    this.spawned = spawning.catch(() => {});
    this.ended = this.awaitExit(spawning);
  }

  private apply(event: LaunchEvent<RunSurroundings, UserProcess>): void {
    this.state = nextLaunchState(this.state, event);
  }

  /** Whether the process has been asked to stop. */
  get isStopped(): boolean {
    return this.state.stop !== "none";
  }

  get isKilled(): boolean {
    return this.state.stop === "killed";
  }

  get stopSignal(): NodeJS.Signals {
    return this.container.image?.stopSignal ?? "SIGTERM";
  }

  get roots(): readonly ProcessRoots[] {
    const [main] = this.state.process?.roots() ?? [];
    const leaders = [...this.commands].flatMap(({ pid }) => pid ?? []);
    return main ? [main, ...leaders.map((leader) => ({ leader, init: main.init }))] : [];
  }

  /** Resolves when the command has ended. */
  async exec(command: ExecProcess, request: CommandRequest): Promise<void> {
    this.commands.add(command);
    await command.run(async (onSpawn) => {
      await this.spawned;
      // The surroundings are removed in the same queue, so nothing is opened after that.
      const prepared = await this.serialize(async () => this.state.surroundings?.prepareCommand(request));
      if (!this.state.process) throw new Error("the container has exited");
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
    if (!isServing(this.state) || (this.state.isFrozen && !isFinal)) return undefined;
    if (isFinal) this.apply({ type: "finalSaveBegun" });
    const failure = await this.applyFreeze()
      .then(() => this.askToSave(isFinal))
      .catch(({ message }: Error) => ({ reason: message }));
    if (isFinal) this.apply({ type: "finalSaveEnded" });
    await this.applyFreeze().catch(({ message }: Error) => this.context.warn(message));
    return isServing(this.state) ? failure : undefined;
  }

  get redis(): RedisCopy | undefined {
    return this.state.surroundings?.redis;
  }

  private async askToSave(isFinal: boolean): Promise<SaveFailure | undefined> {
    const copy = isFinal ? undefined : this.redis;
    // Its folder still has the state that it is about to get.
    if (copy?.isResuming) return undefined;
    const settings = await this.state.surroundings?.findRedisSettings();
    // A server that does not listen has taken no writes.
    if (!settings) return undefined;
    const { port } = settings;
    const socket =
      port > 0 ? await this.state.surroundings?.connect({ port, isNamed: true, isLocal: true }) : undefined;
    if (!socket && settings.takesSnapshots === false && !copy) return undefined;
    if (!socket) return { reason: "the server has no plain TCP port on 127.0.0.1", wasNotAsked: true };
    // Probes would make a hanging server look busy, so the commands do not count.
    const isWorking = watchWork(() => listProcessIds(this.state.process?.roots() ?? []));
    const timer = setInterval(() => {
      if (!(isFinal && isWorking()))
        socket.destroy(new NoAnswerError(`no answer in ${SAVE_TIMEOUT_MS / 1000} seconds`));
    }, SAVE_TIMEOUT_MS);
    try {
      const call = createRedisClient(socket);
      const failure = await saveRedis(call, settings, this.container);
      return failure ?? (await copy?.capture(call, settings));
    } finally {
      clearInterval(timer);
      socket.destroy();
    }
  }

  /** Prepares for a graceful stop of the cluster. Rejects if the process has not started. */
  async beginGracePeriod(): Promise<void> {
    if (!hasRun(this.state)) throw new Error("the process has not started");
    this.state.process?.awaitGroup();
    // A frozen server must be able to run its hook and save its data, whoever has stopped it.
    this.apply({ type: "freeze", isFrozen: false });
    this.apply({ type: "hibernation", stage: "none" });
    void this.context.outsidePause(async () => {
      this.endFreeze();
      continueProcesses(this.roots);
    });
  }

  async setFrozen(isFrozen: boolean): Promise<void> {
    this.apply({ type: "freeze", isFrozen });
    await this.spawned;
    await this.applyFreeze();
  }

  private listServers(): number[] {
    const { surroundings, process, isFrozen } = this.state;
    const program = isFrozen ? undefined : surroundings?.serverProgram;
    return program && process ? findServerProcesses(listProcessIds(process.roots()), program) : [];
  }

  /** The server keeps running until its turn, because a primary sends its last changes to its replicas as it stops. */
  async suspend(): Promise<void> {
    await this.spawned;
    this.apply({ type: "hibernation", stage: "suspended" });
    await this.applyFreeze();
    continueServers(this.listServers());
  }

  /** Rejects if the server had to be killed. */
  async stopServer(): Promise<void> {
    const servers = this.listServers();
    const program = this.state.surroundings?.serverProgram;
    if (!program || servers.length === 0) return;
    this.apply({ type: "hibernation", stage: "serverStopped" });
    try {
      await stopServers(servers, program);
    } finally {
      this.deliver("SIGKILL");
      await this.ended;
    }
  }

  async wake(): Promise<void> {
    this.apply({ type: "hibernation", stage: "waking" });
    await this.applyFreeze();
    const roots = this.state.process?.roots() ?? [];
    await whenProcessesIdle(() => listProcessIds(roots), WAKE_MS);
    if (roots.every(({ leader }) => leader === undefined || hasBegunToExit(leader))) await this.ended;
    this.apply({ type: "hibernation", stage: "none" });
  }

  /** A pause continues only the processes that it has stopped, so a freeze outlasts it. */
  private async applyFreeze(): Promise<void> {
    await this.context.outsidePause(async () => {
      if (mustBeFrozen(this.state)) this.thaw ??= await suspendProcesses(this.roots);
      // A kill may have arrived meanwhile.
      if (!mustBeFrozen(this.state)) this.endFreeze();
    });
  }

  private endFreeze(): void {
    this.thaw?.();
    this.thaw = undefined;
  }

  private async spawn(): Promise<void> {
    const { context } = this;
    await this.serialize(async () => {
      await context.after;
      if (!this.isKilled) this.apply({ type: "prepared", surroundings: await context.prepare() });
    });
    // Apply the updates that have arrived meanwhile first, so that the process finds its pod's other containers.
    await this.serialize(async () => {});
    await context.outsidePause(async () => {
      const { surroundings } = this.state;
      if (!surroundings || this.isKilled) return;
      const process = await surroundings.start(context.onOutput);
      this.apply({ type: "started", process });
      void process.outsideSignal.then((signal) => {
        if (signal === (surroundings.stopSignal ?? this.stopSignal)) context.onOutsideSignal();
      });
      context.onStart(surroundings.shown);
      this.ports?.poll((task) => this.update(task));
      void surroundings.redis?.resume(context).then(() => this.update((current) => this.ports?.report(current)));
    });
  }

  private async awaitExit(spawning: Promise<void>): Promise<void> {
    let exit: ProcessExit;
    try {
      await spawning;
      const code = (await this.state.process?.exited) ?? SIGKILL_EXIT_CODE;
      const { failure, surroundings } = this.state;
      exit = { code, terminationMessage: failure?.message ?? surroundings?.readTerminationMessage() };
      if (isFromHibernation(this.state, code)) exit = { code: 0, isFromHibernation: true };
    } catch (error) {
      this.apply({ type: "failed", error: error as Error });
      exit = { code: SIGKILL_EXIT_CODE, startError: (error as Error).message };
    }
    const { surroundings } = this.state;
    this.apply({ type: "exited" });
    // The container's PID namespace cannot end while a frozen nsenter has a child in it.
    this.endFreeze();
    await this.serialize(async () => surroundings?.close()).catch((error: Error) => this.context.warn(error.message));
    this.context.onExit(exit, this.state.failure);
  }

  /** Also reports new ports, so that a copy need not wait for the next poll. */
  async sample(): Promise<ProcessSample | undefined> {
    if (this.state.name !== "running") return undefined;
    await this.ports?.report(this.state.surroundings);
    return sampleProcesses(listProcessIds(this.roots));
  }

  /** Runs a task on the surroundings, once they exist. A failure stops the process. */
  update(task: (surroundings: RunSurroundings) => unknown): void {
    this.serialize(async () => this.state.surroundings && task(this.state.surroundings)).catch((error: Error) => {
      this.apply({ type: "failed", error });
      this.kill();
    });
  }

  async connect(requested: RequestedPort): Promise<Socket | undefined> {
    await this.spawned;
    const { surroundings } = this.state;
    const socket = await surroundings?.connect(requested);
    if (!socket || !surroundings) return undefined;
    // A server may close its side before the client is joined.
    socket.allowHalfOpen = true;
    socket.setNoDelay().on("error", () => {});
    await this.ports?.reportConnection(surroundings, requested.port);
    return socket.destroyed ? undefined : socket;
  }

  writeInput(bytes: Buffer | undefined): void {
    void this.spawned.then(() => {
      const stdin = this.state.process?.stdin;
      if (bytes) stdin?.write(bytes);
      else stdin?.end();
    });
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
      this.state.process?.signal(signal);
      // nsenter is frozen too, and must report the exit.
      if (signal === "SIGKILL") this.endFreeze();
    });
  }

  /** Kills the process without a chance to save its data. */
  crash(): void {
    this.apply({ type: "killed" });
    this.deliver("SIGKILL");
  }

  private stop(): void {
    if (!this.isStopped) this.deliver(this.state.surroundings?.stopSignal ?? this.stopSignal);
    this.apply({ type: "signalled" });
  }

  /**
   * Kills the process. If it has had no grace period, as in a quick stop of the cluster, it first gets a short time to save its
   * data.
   */
  private kill(): void {
    if (this.isKilled) return;
    const graceMs = this.container.image && this.isStopped ? 0 : MIN_GRACE_MS;
    if (graceMs > 0) this.endFreeze();
    this.stop();
    this.apply({ type: "killed" });
    setTimeout(() => this.deliver("SIGKILL"), graceMs).unref();
  }
}
