/**
 * The cluster's end of the exchange with a launcher (`launcher/index.ts`), which runs either in `mockube run` or in this
 * process.
 */

import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import type { ProcessSample, ShutdownTerms } from "../../containers/contract/index.js";
import { hasVolumeIn } from "../common/copy-pauses.js";
import type {
  CommandAction,
  CommandRequest,
  ExecEvent,
  FromProcess,
  HibernationStep,
  ProcessExit,
  RequestedPort,
  RequestOutcome,
  RunContainer,
  SaveFailure,
  ShownCommand,
  ToProcess,
} from "./messages.js";

/** How long the cluster waits for a launcher, which its user may have suspended with Ctrl-Z. */
export const LAUNCHER_TIMEOUT_MS = 10_000;

const NO_ANSWER = "the process that started the program does not answer";

/** Resolves to whether `work` has finished in time. */
export async function waitForLauncher(work: Promise<unknown>): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<boolean>((resolve) => (timer = setTimeout(resolve, LAUNCHER_TIMEOUT_MS, false)));
  return Promise.race([work.then(() => true), timeout]).finally(() => clearTimeout(timer));
}

/** The callbacks with which a container serves its local process. */
export interface ProcessHandlers {
  onStarted(shown: ShownCommand | undefined): void;
  onListening(ports: readonly number[]): void;
  onSampled(sample: ProcessSample | undefined): void;
  onOutput(stream: "stdout" | "stderr", bytes: Buffer): void;
  onUnfinishedSetup(mark: string | undefined): void;
  onOutsideSignal(): void;
  onExit(exit: ProcessExit): void;
  connect(address: string, port: number): Promise<Duplex>;
  queryDns(query: Buffer): Promise<Uint8Array | undefined>;
}

/** A process that has not exited, as a hibernation sees it. */
export interface LinkedProcess {
  /** The ID that messages about it carry. */
  readonly start: number;
  readonly description: RunContainer;
  readonly listeningPorts: readonly number[];
  readonly hasSiblings: boolean;
  /** Whether it has a connection to another program, as a replica has to its primary. */
  readonly isClient: boolean;
  /** Set while its server has been stopped cleanly. */
  stoppedServer: { readonly wasClient: boolean } | undefined;
  /** Ends the selected clients' connections, which each client notices only when it next uses its own. */
  closeQuietly(isSelected: (from: string | undefined) => boolean): void;
  /** Describes the container as it is now, for another start of the same run. */
  describeAgain(): RunContainer;
}

/** Sees everything that passes between the cluster and a launcher. */
export interface LinkInterceptor {
  /** Returns whether the message may be sent now. */
  maySend(message: ToProcess): boolean;
  /** Returns whether the cluster may see the message. */
  mayReceive(message: FromProcess): boolean;
  /** A client has sent something on an open connection. */
  onTraffic(from: string | undefined): void;
}

/** What the container of a local process hands over to a graceful stop. */
export interface HandedProcess {
  /** The ID that messages about it carry. */
  readonly start: number;
  readonly terms: ShutdownTerms;
  readonly stopSignal: NodeJS.Signals;
  readonly exited: Promise<unknown>;
  hasOutsideSignal(): boolean;
  isRunning(): Promise<boolean>;
  /** Ends its container, after which the process has two seconds, as in a quick stop. */
  abandon(): void;
}

/** The launcher's connection to the cluster. */
export interface LauncherTransport {
  /** Returns a promise if the sender should wait before it sends more output. */
  send(message: FromProcess): Promise<void> | undefined;
  /** Connects a process to an address in the cluster. Resolves to undefined if that is refused. */
  connect(start: number, address: string, port: number): Promise<Duplex | undefined>;
  /** Joins a socket that is connected to a process with the client that has asked for that connection. */
  accept(id: number, socket: Socket): Promise<void>;
}

interface LauncherLinkOptions {
  send(message: ToProcess): void;
  /** Returns the ports to which a process may connect, as the same array until they change. Absent on the host's network. */
  clusterPorts?(): readonly number[];
  onClose(): void;
}

interface StartedProcess {
  readonly container: RunContainer;
  readonly handlers: ProcessHandlers;
  readonly exited: PromiseWithResolvers<number>;
}

interface UnsavedProcess extends SaveFailure {
  readonly container: RunContainer;
}

export class LauncherLink {
  /** The processes that have not exited, by their `start` ID. */
  private readonly processes = new Map<number, StartedProcess>();
  /** A callback for each client that waits to connect to a process. Passing undefined refuses the client. */
  private readonly pendingConnections = new Map<number, (tunnel: Duplex | undefined) => void>();
  /** A callback for each request that the launcher answers with `done`. */
  private readonly pendingRequests = new Map<number, (outcome: RequestOutcome) => void>();
  private readonly commands = new Map<number, (event: ExecEvent) => void>();
  private lastId = 0;
  private sentPorts: readonly number[] | undefined;
  isClosed = false;
  /** Set when the launcher is about to exit, and starts no further process. */
  isDetaching = false;
  /** Called before the launcher is asked for a process with a stored volume. */
  onStartWithVolumes: (() => void) | undefined;
  /** Called when the link closes, with the containers whose process may outlive the launcher. */
  onAbandoned: ((containers: readonly RunContainer[]) => void) | undefined;
  /** While this is set, it gets each exit, and decides when to report it. */
  holdExit: ((container: RunContainer, report: () => void) => void) | undefined;
  /** Set during a graceful stop. Returns whether that takes the process. */
  takeOver: ((container: RunContainer, process: HandedProcess) => boolean) | undefined;

  /** Set during a hibernation. */
  interceptor: LinkInterceptor | undefined;
  /** Each process adds itself, for as long as it serves its container. */
  readonly linkedProcesses = new Set<LinkedProcess>();

  constructor(private readonly options: LauncherLinkOptions) {}

  send(message: ToProcess): void {
    if (this.interceptor?.maySend(message) !== false) this.options.send(message);
  }

  /** Resolves to the problem, if there is one. */
  async takeStep(start: number, type: HibernationStep): Promise<string | undefined> {
    return (await this.request((id) => ({ type, start, id }))).problem;
  }

  /** Starts a process again whose exit the cluster has not seen. */
  restart(process: LinkedProcess): void {
    this.options.send({ type: "start", start: process.start, container: process.describeAgain() });
  }

  /** The transport of a launcher in this process. */
  directTransport(): LauncherTransport {
    return {
      send: (message) => void this.receive(message),
      connect: (start, address, port) => this.connectFrom(start, address, port),
      accept: async (id, socket) => this.takeTunnelCallback(id)?.(socket),
    };
  }

  get processCount(): number {
    return this.processes.size;
  }

  /** The containers whose process has not exited. */
  get containers(): RunContainer[] {
    return [...this.processes.values()].map(({ container }) => container);
  }

  /** Asks for a process, and returns the ID that messages about it carry. */
  start(container: RunContainer, handlers: ProcessHandlers): number {
    const start = ++this.lastId;
    if (container.mounts.some(({ kind }) => kind === "folder")) this.onStartWithVolumes?.();
    this.processes.set(start, { container, handlers, exited: Promise.withResolvers<number>() });
    this.sendPorts();
    this.send({ type: "start", start, container });
    return start;
  }

  /** Connects to a port of a process. Resolves to undefined if it is refused. */
  connectTo(start: number, requested: RequestedPort): Promise<Duplex | undefined> {
    const id = ++this.lastId;
    return new Promise((resolve) => {
      this.pendingConnections.set(id, resolve);
      this.send({ type: "connect", start, id, ...requested });
    });
  }

  /** Connects a process to an address in the cluster. */
  async connectFrom(start: number, address: string, port: number): Promise<Duplex | undefined> {
    const handlers = this.processes.get(start)?.handlers;
    return handlers?.connect(address, port).catch(() => undefined);
  }

  /** Returns the callback that completes `connectTo`, once. Returns undefined for an unknown ID. */
  takeTunnelCallback(id: number): ((tunnel: Duplex | undefined) => void) | undefined {
    const callback = this.pendingConnections.get(id);
    this.pendingConnections.delete(id);
    return callback;
  }

  /** Whether one of the launcher's processes has a volume in the folder. */
  usesFolder(folder: string): boolean {
    return [...this.processes.values()].some(({ container }) => hasVolumeIn(container.mounts, folder));
  }

  /**
   * Suspends the processes with a volume in `folder`, and delays new ones, until `resume` is called. `paused` resolves to
   * the reason if the launcher's platform cannot do that.
   */
  pause(folder: string): { readonly paused: Promise<string | undefined>; resume(): void } {
    return {
      paused: this.request((id) => ({ type: "pause", id, folder })).then(({ problem }) => problem),
      resume: () => this.send({ type: "resume" }),
    };
  }

  /** Asks the servers in these containers to save, and resolves to those that have not. */
  async saveData(
    isSelected: (container: RunContainer) => boolean,
    { isFinal }: { readonly isFinal: boolean },
  ): Promise<UnsavedProcess[]> {
    const selected = [...this.processes].filter(([, { container }]) => isSelected(container));
    if (selected.length === 0) return [];
    // A save has no time limit here, so a suspended launcher must be found first.
    if (!(await waitForLauncher(this.request((id) => ({ type: "ping", id })))))
      return selected.map(([, { container }]) => ({ container, reason: NO_ANSWER }));
    const saves = selected.map(async ([start, { container }]) => {
      const { unsaved } = await this.request((id) => ({ type: "save", start, id, isFinal }));
      return unsaved ? [{ ...unsaved, container }] : [];
    });
    return (await Promise.all(saves)).flat();
  }

  /** Resolves to false if the process has not started yet. */
  async beginGracePeriod(start: number): Promise<boolean> {
    const { problem } = await this.request((id) => ({ type: "grace", start, id }));
    return problem === undefined;
  }

  async setFrozen(start: number, isFrozen: boolean): Promise<void> {
    const reply = this.request((id) => ({ type: "freeze", start, id, isFrozen }));
    const problem = (await waitForLauncher(reply)) ? (await reply).problem : NO_ANSWER;
    if (problem) throw new Error(problem);
  }

  private request(describe: (id: number) => ToProcess): Promise<RequestOutcome> {
    if (this.isClosed) return Promise.resolve({});
    const id = ++this.lastId;
    const reply = new Promise<RequestOutcome>((resolve) => this.pendingRequests.set(id, resolve));
    this.send(describe(id));
    return reply.finally(() => this.pendingRequests.delete(id));
  }

  /** Asks for a command in a process's container, and returns the function that controls it. */
  exec(start: number, request: CommandRequest, onEvent: (event: ExecEvent) => void): (action: CommandAction) => void {
    const id = ++this.lastId;
    this.commands.set(id, (event) => {
      if (["declined", "failed", "exit"].includes(event.kind)) this.commands.delete(id);
      onEvent(event);
    });
    this.send({ type: "exec", start, id, ...request });
    return (action) => {
      if (this.commands.has(id)) this.send({ type: "command", id, action });
    };
  }

  /** Lists the current processes, each with the promise of its exit code. */
  listExits(): { readonly container: RunContainer; readonly exited: Promise<number> }[] {
    return [...this.processes.values()].map(({ container, exited }) => ({ container, exited: exited.promise }));
  }

  sendPorts(): void {
    const ports = this.options.clusterPorts?.();
    if (ports && ports !== this.sentPorts) this.send({ type: "ports", ports });
    this.sentPorts = ports;
  }

  /** Handles a message from the launcher. Messages about a process that has exited are ignored. */
  receive(message: FromProcess): void {
    if (this.interceptor?.mayReceive(message) === false) return;
    const handlers = "start" in message ? this.processes.get(Number(message.start))?.handlers : undefined;
    switch (message.type) {
      case "refused":
        this.takeTunnelCallback(message.id)?.(undefined);
        break;
      case "done":
        this.pendingRequests.get(message.id)?.(message);
        break;
      case "command":
        this.commands.get(message.id)?.(message.event);
        break;
      case "detach":
        this.isDetaching = true;
        break;
      case "ask":
        void this.answerDnsQuery(message.start, message.id, Buffer.from(message.message, "base64"));
        break;
      case "started":
        handlers?.onStarted(message.shown);
        break;
      case "listening":
        handlers?.onListening(message.ports);
        break;
      case "sampled":
        handlers?.onSampled(message.sample);
        break;
      case "setup":
        handlers?.onUnfinishedSetup(message.mark);
        break;
      case "signalled":
        handlers?.onOutsideSignal();
        break;
      case "output":
        handlers?.onOutput(message.stream, Buffer.from(message.bytes, "base64"));
        break;
      case "exit":
        // Messages are not validated, so force the code to be an integer.
        if (message.isLast) this.close(message.code | 0);
        else this.reportExit(message.start, { ...message, code: message.code | 0 });
    }
  }

  private reportExit(start: number, exit: ProcessExit): void {
    const started = this.processes.get(start);
    if (!started) return;
    if (this.holdExit) {
      this.holdExit(started.container, () => this.reportExit(start, exit));
      return;
    }
    this.processes.delete(start);
    started.handlers.onExit(exit);
    started.exited.resolve(exit.code);
  }

  private async answerDnsQuery(start: number, id: number, query: Buffer): Promise<void> {
    const handlers = this.processes.get(start)?.handlers;
    const response = await handlers?.queryDns(query).catch(() => undefined);
    // Send the ports first, because the process connects as soon as it receives the DNS answer.
    this.sendPorts();
    this.send({ type: "answer", id, message: response && Buffer.from(response).toString("base64") });
  }

  /** Ends the containers of all processes with this code. The kubelet restarts them as simulated containers. */
  close(code = SIGKILL_EXIT_CODE): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.options.onClose();
    this.onAbandoned?.(this.containers);
    for (const refuse of this.pendingConnections.values()) refuse(undefined);
    for (const resolve of this.pendingRequests.values()) resolve({});
    for (const onEvent of this.commands.values()) onEvent({ kind: "exit", code: SIGKILL_EXIT_CODE });
    for (const start of this.processes.keys()) this.reportExit(start, { code });
  }
}
