/**
 * The cluster's end of one local process. It runs as one container, which supplies its environment, files, input and
 * network. `shared-process.ts` decides which container that is.
 */

import type { Duplex } from "node:stream";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import type { Pod } from "../../client/api.js";
import type {
  ContainerConfig,
  ProcessControl,
  ProcessSample,
  ShutdownTerms,
  Signal,
} from "../../containers/contract/index.js";
import { pipeSeparably } from "../common/pipe.js";
import { recordConnection, recordDriver } from "../common/record-connection.js";
import { type RunContainerState, type StartedProgram, toRunContainer, toRunFiles } from "./container.js";
import { controlProcess } from "./control.js";
import { retryWhileDropped } from "./dropped-connections.js";
import type { LauncherLink, LinkedProcess, ProcessHandlers } from "./link.js";
import type { ProcessExit, RunContainer, ShownCommand } from "./messages.js";

export interface LocalProcessOptions {
  readonly link: LauncherLink;
  /** The target ports of the Services that select the pod. */
  targetPorts(pod: Pod): readonly number[];
  /**
   * The ports on which the local processes of a pod listen. If this function is given, the pod's containers share
   * `localhost`.
   */
  localPorts?: ((pod: Pod) => readonly number[]) | undefined;
}

/** None of these is called after `release`. */
interface LocalProcessEvents {
  onStarted(started: StartedProgram): void;
  onListening(hasNewPort: boolean): void;
  onOutput(stream: "stdout" | "stderr", bytes: Buffer): void;
  onExit(exit: ProcessExit): void;
}

/** A running container that a local process serves. */
export interface ServedContainer extends RunContainerState {
  /** Exits the container's program with this code. */
  end(code: number): void;
  readonly ended: Promise<number>;
}

/** How often to poll for changed files and ports, in real time. */
const POLL_INTERVAL_MS = 1000;

export const stopSignalOf = ({ image }: RunContainerState): Signal => image?.stopSignal ?? "TERM";

const mountedFiles = ({ mounts }: ContainerConfig) =>
  mounts.map(({ source }) => (source.kind === "files" ? source.files() : undefined));

interface JoinedClient {
  /** The client's address, unless it is inside the pod or has a forwarded port. */
  readonly from: string | undefined;
  /** Closes the process's side, and the client's side only when the client next uses it. */
  closeQuietly(): void;
}

export class LocalProcess implements LinkedProcess {
  readonly description: RunContainer;
  /** Set once the process has started. */
  started: StartedProgram | undefined;
  hasStartScript = false;
  listeningPorts: readonly number[] = [];
  /** Set once the cluster's stop has taken the process over. */
  isHandedOver = false;
  readonly start: number;
  stoppedServer: LinkedProcess["stoppedServer"];
  private readonly timer = setInterval(() => this.poll(), POLL_INTERVAL_MS).unref();
  /** The files of each mount as they were last sent. */
  private readonly sentFiles: unknown[];
  private sentSiblingPorts = "";
  /** The ports that have accepted a connection, which may be before the launcher reports them. */
  private readonly reachedPorts = new Set<number>();
  private readonly sampleWaiters: ((sample: ProcessSample | undefined) => void)[] = [];
  private readonly clients = new Set<JoinedClient>();
  private openConnections = 0;
  private hasOutsideSignal = false;
  private isReleased = false;

  constructor(
    private readonly options: LocalProcessOptions,
    readonly owner: ServedContainer,
    private readonly events: LocalProcessEvents,
  ) {
    this.description = toRunContainer(owner);
    this.sentFiles = mountedFiles(owner.config);
    this.start = options.link.start(this.description, this.createHandlers());
    options.link.linkedProcesses.add(this);
    if (this.description.image?.hasStdin) owner.process.background(this.forwardInput());
    // The pod's later containers start in the same turn.
    setImmediate(() => this.updatePorts());
  }

  listensOn(port: number): boolean {
    return this.listeningPorts.includes(port) || this.reachedPorts.has(port);
  }

  sample(): Promise<ProcessSample | undefined> {
    return new Promise((resolve) => {
      this.sampleWaiters.push(resolve);
      this.options.link.send({ type: "sample", start: this.start });
    });
  }

  get control(): ProcessControl {
    return controlProcess({ link: this.options.link, start: this.start, process: this.owner.process });
  }

  signal(signal: Signal): void {
    this.options.link.send({ type: "signal", start: this.start, signal: `SIG${signal}` });
  }

  /** Ends the container's part in the process, whether that has exited or not. */
  release(): void {
    this.isReleased = true;
    this.options.link.linkedProcesses.delete(this);
    clearInterval(this.timer);
  }

  /** Offers the process to the cluster's graceful stop, and returns whether that has taken it. */
  handOver(terms: ShutdownTerms, isRunning: () => Promise<boolean>): boolean {
    const { owner } = this;
    const isTaken = this.options.link.takeOver?.(this.description, {
      start: this.start,
      terms,
      stopSignal: `SIG${stopSignalOf(owner)}`,
      exited: owner.ended,
      hasOutsideSignal: () => this.hasOutsideSignal,
      isRunning,
      abandon: () => owner.end(SIGKILL_EXIT_CODE),
    });
    this.isHandedOver = isTaken === true;
    // The files of its volumes came from the kubelet.
    if (this.isHandedOver) clearInterval(this.timer);
    return this.isHandedOver;
  }

  /** Whether the container or a Service declares the port. */
  isNamed(port: number): boolean {
    return this.description.ports.includes(port) || this.options.targetPorts(this.owner.pod).includes(port);
  }

  /** Connects to a port of the process. Returns a handler for the client's connection, or undefined if refused. */
  async requestTunnel(port: number, from: string | undefined): Promise<((connection: Duplex) => void) | undefined> {
    const requested = { port, from, isLocal: from === undefined, isNamed: this.isNamed(port) };
    const tunnel = await this.options.link.connectTo(this.start, requested);
    if (tunnel) this.reachedPorts.add(port);
    return tunnel && ((connection) => this.joinClient(connection, tunnel, from));
  }

  private joinClient(connection: Duplex, tunnel: Duplex, from: string | undefined): void {
    const separate = pipeSeparably(connection, tunnel);
    const onTraffic = (): void => this.options.link.interceptor?.onTraffic(from);
    const close = (): void => void connection.destroy();
    const client: JoinedClient = {
      from,
      closeQuietly() {
        separate();
        tunnel.destroy();
        connection.off("data", onTraffic).once("data", close).once("end", close).resume();
      },
    };
    this.clients.add(client);
    tunnel.once("close", () => this.clients.delete(client));
    connection.on("data", onTraffic);
  }

  get hasSiblings(): boolean {
    const { spec } = this.owner.pod;
    return spec.containers.length + (spec.initContainers?.length ?? 0) > 1;
  }

  get isClient(): boolean {
    return this.stoppedServer?.wasClient ?? this.openConnections > 0;
  }

  closeQuietly(isSelected: (from: string | undefined) => boolean): void {
    for (const client of this.clients) if (isSelected(client.from)) client.closeQuietly();
  }

  describeAgain(): RunContainer {
    const { image, ...container } = toRunContainer(this.owner);
    this.sentSiblingPorts = "";
    setImmediate(() => this.updatePorts());
    return { ...container, image: image && { ...image, isResumed: true } };
  }

  /** Tells the launcher where the process can connect to. */
  updatePorts(): void {
    if (this.isReleased) return;
    this.options.link.sendPorts();
    if (this.hasSiblings && this.options.localPorts) this.owner.process.background(this.sendSiblingPorts());
  }

  private async sendSiblingPorts(): Promise<void> {
    const { pod, process } = this.owner;
    const { tcp: simulated } = await process.machine.network.ports();
    const podPorts = [...simulated.map(({ port }) => port), ...(this.options.localPorts?.(pod) ?? [])];
    const ports = podPorts.filter((port) => !this.listeningPorts.includes(port));
    if (ports.join() !== this.sentSiblingPorts) this.options.link.send({ type: "siblings", start: this.start, ports });
    this.sentSiblingPorts = ports.join();
  }

  private poll(): void {
    this.updatePorts();
    for (const [mount, files] of mountedFiles(this.owner.config).entries()) {
      if (files && files !== this.sentFiles[mount])
        this.options.link.send({ type: "files", start: this.start, mount, files: toRunFiles(files) });
      this.sentFiles[mount] = files;
    }
  }

  private async forwardInput(): Promise<void> {
    const { start } = this;
    const { link } = this.options;
    const { stdin } = this.owner.process;
    for (let bytes = await stdin.read(); bytes; bytes = await stdin.read())
      link.send({ type: "input", start, bytes: Buffer.from(bytes).toString("base64") });
    link.send({ type: "input", start });
  }

  private describeStart(shown: ShownCommand | undefined): StartedProgram {
    const { command = [], args = [] } = this.owner.container;
    const words = [...command, ...args];
    const commandLine = shown ? [...shown.start, ...words.slice(words.length - shown.containerWords)] : [];
    return { commandLine, otherRelease: shown?.otherRelease, hasPrivateView: shown?.hasPrivateView };
  }

  private async connect(address: string, port: number): Promise<Duplex> {
    const { config, process } = this.owner;
    const connection = await retryWhileDropped(
      () => recordConnection(config.onAttempt, address, port, process.machine.network.connect(address, port)),
      () => !this.isReleased,
    );
    recordDriver(config.onAttempt, address, port, connection);
    this.openConnections++;
    connection.once("close", () => this.openConnections--);
    return connection;
  }

  private createHandlers(): ProcessHandlers {
    const { owner, events } = this;
    const unlessReleased =
      <Args extends unknown[]>(handle: (...args: Args) => void) =>
      (...args: Args): void => {
        if (!this.isReleased) handle(...args);
      };
    return {
      onStarted: unlessReleased((shown) => {
        this.started = this.describeStart(shown);
        this.hasStartScript = shown?.hasStartScript === true;
        events.onStarted(this.started);
      }),
      onListening: unlessReleased((ports) => {
        const hasNewPort = ports.some((port) => !this.listeningPorts.includes(port));
        this.listeningPorts = ports;
        events.onListening(hasNewPort);
      }),
      onSampled: unlessReleased((sample) => this.sampleWaiters.shift()?.(sample)),
      onOutput: unlessReleased(events.onOutput),
      onUnfinishedSetup: unlessReleased((unfinishedSetupMark) => owner.onStarted?.({ unfinishedSetupMark })),
      onOutsideSignal: unlessReleased(() => (this.hasOutsideSignal = true)),
      onExit: unlessReleased((exit) => {
        this.release();
        events.onExit(exit);
      }),
      connect: (address, port) => this.connect(address, port),
      queryDns: (query) => owner.process.machine.network.ask(query),
    };
  }
}
