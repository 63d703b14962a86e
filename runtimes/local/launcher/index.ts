/**
 * Starts, signals and connects to local processes, as the cluster's messages request (`../messages.ts`). It runs in
 * `mockube run`, and in the cluster's process for the `run` option.
 */
import type { Socket } from "node:net";
import { createLimiter } from "../../../client/helpers/limiter.js";
import { hasVolumeIn } from "../../common/copy-pauses.js";
import { type ProcessRoots, suspendProcesses } from "../../common/process-tree.js";
import type { LauncherTransport } from "../link.js";
import type { CommandRequest, ExecEvent, RunContainer, ToProcess } from "../messages.js";
import type { RunSettings } from "./description.js";
import { ExecProcess } from "./exec-process.js";
import { Launch } from "./launch.js";
import type { ClusterNetworkAccess } from "./pod-network.js";
import { prepareRunSurroundings } from "./surroundings.js";

/** Lets `mockube run` report on the processes. */
export interface LaunchObserver {
  onStart(container: RunContainer): void;
  onOutput(container: RunContainer, stream: "stdout" | "stderr", bytes: Buffer): void;
  /** `outcome` is the exit code, or why the process did not start. Returns whether `mockube run` exits with it. */
  onExit(launch: Launch, outcome: number | Error): boolean;
}

interface LauncherPause {
  count: number;
  covers(container: RunContainer): boolean;
  /** Resolves to the function that continues the processes. */
  readonly suspended: Promise<() => void>;
  readonly ended: PromiseWithResolvers<void>;
}

export class ProcessLauncher {
  readonly launches = new Map<number, Launch>();
  private readonly pendingDnsQueries = new Map<number, (response: Buffer | undefined) => void>();
  private readonly commands = new Map<number, ExecProcess>();
  private readonly warnings = new Set<string>();
  /** Keeps processes from starting while others are being suspended or continued. */
  private readonly exclusively = createLimiter();
  private pause: LauncherPause | undefined;
  private clusterPorts: readonly number[] = [];
  private lastDnsQueryId = 0;

  constructor(
    private readonly settings: RunSettings,
    private readonly transport: LauncherTransport,
    private readonly observer?: LaunchObserver,
  ) {}

  receive(message: ToProcess): void {
    const launch = "start" in message ? this.launches.get(message.start) : undefined;
    switch (message.type) {
      case "start":
        this.start(message.start, message.container);
        break;
      case "signal":
        launch?.signal(message.signal);
        break;
      case "crash":
        launch?.crash();
        break;
      case "freeze":
        void this.reply(message.id, launch?.setFrozen(message.isFrozen));
        break;
      case "exec":
        void this.exec(launch, message.id, message);
        break;
      case "command":
        this.commands.get(message.id)?.receive(message.action);
        break;
      case "input":
        launch?.writeInput(message.bytes === undefined ? undefined : Buffer.from(message.bytes, "base64"));
        break;
      case "files":
        launch?.update((surroundings) => surroundings.updateFiles(message.mount, message.files));
        break;
      case "siblings":
        launch?.update((surroundings) => surroundings.network?.setSiblingPorts(message.ports));
        break;
      case "ports":
        this.clusterPorts = message.ports;
        for (const each of this.launches.values()) each.update((surroundings) => surroundings.network?.updatePorts());
        break;
      case "connect":
        void this.accept(message.id, launch?.connect(message));
        break;
      case "sample":
        void Promise.resolve(launch?.sample()).then((sample) =>
          this.transport.send({ type: "sampled", start: message.start, sample }),
        );
        break;
      case "answer":
        this.pendingDnsQueries.get(message.id)?.(message.message ? Buffer.from(message.message, "base64") : undefined);
        this.pendingDnsQueries.delete(message.id);
        break;
      case "save":
        void Promise.resolve(launch?.saveData(message)).then((unsaved) =>
          this.transport.send({ type: "done", id: message.id, unsaved }),
        );
        break;
      case "grace":
        void this.reply(message.id, launch?.beginGracePeriod());
        break;
      case "suspend":
      case "stopServer":
      case "wake":
        void this.reply(message.id, launch?.[message.type]());
        break;
      case "ping":
        void this.reply(message.id, undefined);
        break;
      case "pause":
        this.beginPause(message.id, message.folder);
        break;
      case "resume":
        if (this.pause && --this.pause.count === 0) this.endPause();
        break;
      case "notice":
        this.warnOnce(message.text);
    }
  }

  /** Kills all processes, and waits until they have exited. */
  async killAll(): Promise<void> {
    this.endPause();
    for (const launch of this.launches.values()) launch.signal("SIGKILL");
    await this.whenExited();
  }

  async whenExited(): Promise<void> {
    await Promise.all([...this.launches.values()].map(({ ended }) => ended));
  }

  private warnOnce(text: string): void {
    if (!this.warnings.has(text)) this.settings.warn(text);
    this.warnings.add(text);
  }

  private start(start: number, container: RunContainer): void {
    const { transport, observer } = this;
    // A process that is being killed may still hold ports and volumes that the new one needs.
    const predecessors = [...this.launches.values()].filter(({ isKilled }) => isKilled).map(({ ended }) => ended);
    const cluster: ClusterNetworkAccess = {
      ports: () => this.clusterPorts,
      connect: (address, port) => transport.connect(start, address, port),
      queryDns: (query) => this.queryDns(start, query),
    };
    const warn = (text: string): void => this.warnOnce(text);
    const launch: Launch = new Launch(container, {
      after: Promise.all(predecessors),
      outsidePause: (task) => this.outsidePause(container, task),
      prepare: () => prepareRunSurroundings(container, { ...this.settings, warn }, cluster),
      warn,
      onStart(shown) {
        observer?.onStart(container);
        // Only the container of a mapped image waits for its process to start.
        if (container.image) void transport.send({ type: "started", start, shown });
      },
      onListening: (ports) => void transport.send({ type: "listening", start, ports }),
      onUnfinishedSetup: (mark) => void transport.send({ type: "setup", start, mark }),
      onOutsideSignal: () => void transport.send({ type: "signalled", start }),
      listRedisCopies: () => [...this.launches.values()].flatMap(({ redis }) => redis ?? []),
      onOutput(stream, bytes) {
        observer?.onOutput(container, stream, bytes);
        return transport.send({ type: "output", start, stream, bytes: bytes.toString("base64") });
      },
      onExit: (exit, error) => {
        this.launches.delete(start);
        const isLast = observer?.onExit(launch, error ?? exit.code) ?? false;
        void transport.send({ type: "exit", start, ...exit, isLast });
      },
    });
    this.launches.set(start, launch);
  }

  private async reply(id: number, work: Promise<unknown> | undefined): Promise<void> {
    const problem = await work?.then(
      () => undefined,
      (error: Error) => error.message,
    );
    await this.transport.send({ type: "done", id, problem });
  }

  private async exec(launch: Launch | undefined, id: number, request: CommandRequest): Promise<void> {
    const report = (event: ExecEvent): void => void this.transport.send({ type: "command", id, event });
    if (!launch) return report({ kind: "failed", error: "the container has exited" });
    const command = new ExecProcess(report);
    this.commands.set(id, command);
    await launch.exec(command, request);
    this.commands.delete(id);
  }

  private queryDns(start: number, query: Buffer): Promise<Buffer | undefined> {
    const id = ++this.lastDnsQueryId;
    return new Promise((resolve) => {
      this.pendingDnsQueries.set(id, resolve);
      void this.transport.send({ type: "ask", start, id, message: query.toString("base64") });
    });
  }

  /** Completes an incoming connection to the pod, or reports it as refused. */
  private async accept(id: number, connecting: Promise<Socket | undefined> | undefined): Promise<void> {
    const socket = await connecting;
    const refuse = (): void => {
      socket?.destroy();
      void this.transport.send({ type: "refused", id });
    };
    if (!socket) return refuse();
    await this.transport.accept(id, socket).catch(refuse);
  }

  private async outsidePause<T>(container: RunContainer, task: () => Promise<T>): Promise<T> {
    while (this.pause?.covers(container)) await this.pause.ended.promise;
    return this.exclusively(task);
  }

  private beginPause(id: number, folder: string): void {
    const problem = process.platform === "win32" ? "cannot be paused on Windows" : undefined;
    const covers = ({ mounts }: RunContainer): boolean => hasVolumeIn(mounts, folder);
    const listRoots = (): ProcessRoots[] =>
      [...this.launches.values()].flatMap(({ container, roots }) => (covers(container) ? roots : []));
    this.pause ??= {
      count: 0,
      covers,
      suspended: this.exclusively(() => suspendProcesses(problem ? [] : listRoots())),
      ended: Promise.withResolvers<void>(),
    };
    this.pause.count++;
    this.pause.suspended.then(
      () => this.transport.send({ type: "done", id, problem }),
      (error: Error) => this.settings.warn(error.message),
    );
  }

  private endPause(): void {
    const { pause } = this;
    if (!pause) return;
    this.pause = undefined;
    for (const { redis } of this.launches.values()) redis?.discardCapture();
    // A failed suspension has already been reported, and has left no process stopped.
    this.exclusively(async () => (await pause.suspended)()).catch(() => {});
    pause.ended.resolve();
  }
}
