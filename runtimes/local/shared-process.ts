/**
 * A local process, and the containers that it serves: a single one, or the replicas of a workload. Every container
 * forwards connections to the process, and has its log. One of them, the owner, supplies its environment, files and signals.
 * When the owner stops, the newest remaining pod takes over. The first pod of a new template also takes over, so that
 * the old process cannot answer its probes and hide a broken rollout.
 */

import type { Duplex } from "node:stream";
import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import type { Pod } from "../../client/api.js";
import type {
  ContainerConfig,
  ContainerProcess,
  ProcessControl,
  ProcessSample,
  ShutdownTerms,
  Signal,
} from "../../containers/contract/index.js";
import { tryCall } from "../../simulation/errors.js";
import { pipeBothWays } from "../common/pipe.js";
import { recordConnection, recordDriver } from "../common/record-connection.js";
import { type RunContainerState, type StartedProgram, toRunContainer, toRunFiles } from "./container.js";
import { controlProcess } from "./control.js";
import { retryWhileDropped } from "./dropped-connections.js";
import type { LauncherLink, ProcessHandlers } from "./link.js";
import type { ProcessExit, RunContainer } from "./messages.js";

interface SharedProcessOptions {
  readonly link: LauncherLink;
  /** The target ports of the Services that select the pod. */
  targetPorts(pod: Pod): readonly number[];
  /**
   * The ports on which the local processes of a pod listen. If this function is given, the pod's containers share
   * `localhost`.
   */
  localPorts?: ((pod: Pod) => readonly number[]) | undefined;
  /** Set if the process never serves another container, so that commands and faults can apply to it. */
  readonly hasOneContainer?: boolean;
  /** Whether a port that neither the container nor a Service declares leads to the process of a mapped image. */
  forwardsUndeclared?(port: number): boolean;
  /** Called when `listeningPorts` has changed. */
  onListening?(): void;
}

interface RunMember extends RunContainerState {
  /** Exits the container's program with this code. */
  end(code: number): void;
  readonly ended: Promise<number>;
}

/** The container whose environment and files the user's process currently uses. */
interface ProcessOwner {
  readonly member: RunMember;
  /** The ID that messages about the process carry. */
  readonly start: number;
  readonly description: RunContainer;
  /** The files of each mount as they were last sent. */
  readonly sentFiles: unknown[];
  /** The beginning of the output, for the logs of replicas that start later. */
  readonly earlyOutput: ["stdout" | "stderr", Buffer][];
  earlyOutputBytes: number;
  sentSiblingPorts?: string;
  /** Set once the process has started. */
  started?: StartedProgram;
  listeningPorts?: readonly number[];
  /** The ports that have accepted a connection, which may be before the launcher reports them. */
  readonly reachedPorts: Set<number>;
  readonly sampleWaiters: ((sample: ProcessSample | undefined) => void)[];
  /** The process is being stopped for a pod with a newer template. The owner's container keeps running. */
  isReplaced?: boolean;
  hasOutsideSignal?: boolean;
  /** Set once the cluster's stop has taken the process over. */
  isHandedOver?: boolean;
}

/** How often to poll for changed files and ports, in real time. */
const POLL_INTERVAL_MS = 1000;
const MAX_EARLY_OUTPUT_BYTES = 1024 * 1024;
/** The signals that a command in the container of a mapped image can send to the process, as in `kill -HUP 1`. */
const FORWARDED_SIGNALS: readonly Signal[] = ["TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH"];

const mountedFiles = ({ mounts }: ContainerConfig) =>
  mounts.map(({ source }) => (source.kind === "files" ? source.files() : undefined));

const templateHash = ({ pod }: RunMember): string | undefined =>
  pod.metadata.labels?.["pod-template-hash"] ?? pod.metadata.labels?.["controller-revision-hash"];
const createdAt = ({ pod }: RunMember): number => Date.parse(pod.metadata.creationTimestamp ?? "");
const stopSignalOf = ({ image }: RunMember): Signal => image?.stopSignal ?? "TERM";

const writeLog = ({ process }: RunMember, stream: "stdout" | "stderr", bytes: Buffer): void =>
  void process[stream].write(bytes).catch(() => {});

function reportLaunch(member: RunMember, started: StartedProgram): void {
  member.onStarted?.(started);
  member.config.onLaunched?.();
}

function writeTerminationMessage({ process, config }: RunMember, message: string): void {
  const { terminationMessagePath } = config;
  if (terminationMessagePath) tryCall(() => process.files.write(terminationMessagePath, message));
}

export class SharedProcess {
  readonly members = new Set<RunMember>();
  private owner: ProcessOwner | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: SharedProcessOptions) {}

  get listeningPorts(): readonly number[] {
    return this.owner?.listeningPorts ?? [];
  }

  /** Only Linux lists the ports of a process, so elsewhere nothing must wait for one. */
  listensOn(port: number): boolean {
    if (process.platform !== "linux") return true;
    const { owner } = this;
    return (
      owner !== undefined && !owner.isReplaced && (this.listeningPorts.includes(port) || owner.reachedPorts.has(port))
    );
  }

  async sample(): Promise<ProcessSample | undefined> {
    const { owner } = this;
    if (!owner || owner.isReplaced) return undefined;
    return new Promise((resolve) => {
      owner.sampleWaiters.push(resolve);
      this.options.link.send({ type: "sample", start: owner.start });
    });
  }

  private get control(): ProcessControl | undefined {
    const { link, hasOneContainer } = this.options;
    return this.owner && hasOneContainer
      ? controlProcess({ link, start: this.owner.start, process: this.owner.member.process })
      : undefined;
  }

  /** The name of the pod that the process runs as. */
  get ownerName(): string | undefined {
    return this.owner?.description.pod;
  }

  /** Runs as the program of a container, and returns its exit code. */
  async serve(container: RunContainerState): Promise<number> {
    const { process, config } = container;
    if (this.options.link.isClosed) return 0;

    const { promise: ended, resolve: end } = Promise.withResolvers<number>();
    const member: RunMember = { ...container, end, ended };
    this.forwardSignals(member);
    const stopRelay = process.machine.network.relay((port, isLocal, from) =>
      this.requestTunnel(member, port, isLocal ? undefined : from),
    );

    this.members.add(member);
    config.onProcess?.(this.viewFor(member));
    this.timer ??= setInterval(() => this.poll(), POLL_INTERVAL_MS).unref();
    this.stopOutdatedOwner(member);
    this.chooseOwner();
    if (this.owner?.started && !this.owner.isReplaced) reportLaunch(member, this.owner.started);
    if (this.owner && !this.owner.isReplaced) for (const chunk of this.owner.earlyOutput) writeLog(member, ...chunk);
    try {
      return await process.until(ended);
    } finally {
      stopRelay();
      this.remove(member);
    }
  }

  private viewFor(member: RunMember): ContainerProcess {
    const findControl = (): ProcessControl | undefined => this.control;
    return {
      listensOn: (port) => this.listensOn(port),
      sample: () => this.sample(),
      get control() {
        return findControl();
      },
      offerToStop: (terms) => this.handOver(member, terms),
    };
  }

  /** Only the owner hands the process over. The other containers end with their kubelets. */
  private handOver(member: RunMember, terms: ShutdownTerms): boolean {
    const { owner } = this;
    if (owner?.member !== member) return false;
    owner.isHandedOver = this.options.link.takeOver?.(owner.description, {
      start: owner.start,
      terms,
      stopSignal: `SIG${stopSignalOf(member)}`,
      exited: member.ended,
      hasOutsideSignal: () => owner.hasOutsideSignal === true,
      isRunning: async () => (await this.sample()) !== undefined,
      abandon: () => member.end(SIGKILL_EXIT_CODE),
    });
    // The files of its volumes came from the kubelet.
    if (owner.isHandedOver) clearInterval(this.timer);
    return owner.isHandedOver === true;
  }

  private remove(member: RunMember): void {
    this.members.delete(member);
    // If this container is still the owner, the kubelet has killed it while the process was running.
    if (this.owner?.member === member) {
      this.signal("KILL");
      this.owner = undefined;
    }
    // When the kubelets stop, the other members end in the same turn, and must not start the process again.
    if (this.members.size > 0) return void setImmediate(() => this.chooseOwner());
    clearInterval(this.timer);
    this.timer = undefined;
  }

  /** The owner passes signals on, and exits when the process does. Other containers exit at their stop signal. */
  private forwardSignals(member: RunMember): void {
    const stopSignal = stopSignalOf(member);
    for (const signal of [stopSignal, ...(member.image ? FORWARDED_SIGNALS : [])]) {
      member.process.on(signal, () => {
        if (this.owner?.member === member && !this.owner.isReplaced) this.signal(signal);
        else if (signal === stopSignal) member.end(0);
      });
    }
  }

  /** If there is no owner, makes the newest member the owner, and has the process started. */
  private chooseOwner(): void {
    const { link } = this.options;
    if (this.owner) return;
    if (link.isClosed || link.isDetaching) {
      for (const member of this.members) member.end(0);
      return;
    }
    const member = [...this.members].sort((a, b) => createdAt(a) - createdAt(b)).at(-1);
    if (!member) return;
    const description = toRunContainer(member);
    const handlers = this.createHandlers(member, () => (this.owner?.start === start ? this.owner : undefined));
    const start: number = link.start(description, handlers);
    this.owner = {
      member,
      start,
      description,
      sentFiles: mountedFiles(member.config),
      earlyOutput: [],
      earlyOutputBytes: 0,
      reachedPorts: new Set(),
      sampleWaiters: [],
    };
    if (description.image?.hasStdin) member.process.background(this.forwardInput(this.owner));
    // The pod's later containers start in the same turn.
    setImmediate(() => this.updatePorts());
  }

  /** `currentOwner` returns undefined once the container has given up this process. */
  private createHandlers(member: RunMember, currentOwner: () => ProcessOwner | undefined): ProcessHandlers {
    const whileOwned =
      <Args extends unknown[]>(handle: (owner: ProcessOwner, ...args: Args) => void) =>
      (...args: Args): void => {
        const owner = currentOwner();
        if (owner) handle(owner, ...args);
      };
    return {
      onStarted: whileOwned((owner, shown) => {
        const { command = [], args = [] } = member.container;
        const words = [...command, ...args];
        const commandLine = shown ? [...shown.start, ...words.slice(words.length - shown.containerWords)] : [];
        owner.started = { commandLine, otherRelease: shown?.otherRelease, hasPrivateView: shown?.hasPrivateView };
        if (!owner.isReplaced) for (const each of this.members) reportLaunch(each, owner.started);
      }),
      onListening: whileOwned((owner, ports) => {
        const hasNewPort = ports.some((port) => !owner.listeningPorts?.includes(port));
        owner.listeningPorts = ports;
        this.options.onListening?.();
        if (hasNewPort) for (const { config } of this.members) config.onListen?.();
      }),
      onSampled: whileOwned((owner, sample) => owner.sampleWaiters.shift()?.(sample)),
      onOutput: whileOwned((owner, stream, bytes) => {
        owner.earlyOutputBytes += bytes.length;
        if (!this.options.localPorts && owner.earlyOutputBytes <= MAX_EARLY_OUTPUT_BYTES)
          owner.earlyOutput.push([stream, bytes]);
        // A pod that waits for its own template's process does not get the end of the old process's log.
        for (const each of this.members)
          if (!owner.isReplaced || templateHash(each) === templateHash(member)) writeLog(each, stream, bytes);
      }),
      onUnfinishedSetup: whileOwned((_, unfinishedSetupMark) => member.onStarted?.({ unfinishedSetupMark })),
      onOutsideSignal: whileOwned((owner) => (owner.hasOutsideSignal = true)),
      onExit: whileOwned((owner, exit) => this.handleExit(owner, exit)),
      async connect(address, port) {
        const { onAttempt } = member.config;
        const connection = await retryWhileDropped(
          () => recordConnection(onAttempt, address, port, member.process.machine.network.connect(address, port)),
          () => currentOwner() !== undefined,
        );
        recordDriver(onAttempt, address, port, connection);
        return connection;
      },
      queryDns: (query) => member.process.machine.network.ask(query),
    };
  }

  private async forwardInput({ member: { process }, start }: ProcessOwner): Promise<void> {
    const { link } = this.options;
    for (let bytes = await process.stdin.read(); bytes; bytes = await process.stdin.read())
      link.send({ type: "input", start, bytes: Buffer.from(bytes).toString("base64") });
    link.send({ type: "input", start });
  }

  /** Stops the process gracefully if `member` comes from a newer pod template than the owner. */
  private stopOutdatedOwner(member: RunMember): void {
    const { owner } = this;
    if (!owner || owner.isReplaced) return;
    const hasSameTemplate = templateHash(member) === templateHash(owner.member);
    const isOlder = createdAt(member) < createdAt(owner.member);
    if (hasSameTemplate || isOlder) return;

    owner.isReplaced = true;
    this.signal(stopSignalOf(owner.member));
    const { terminationGracePeriodSeconds: seconds = 30 } = owner.member.pod.spec;
    owner.member.process.after(Number(seconds) * 1000, () => {
      if (this.owner === owner && !owner.isHandedOver) this.signal("KILL");
    });
  }

  private signal(signal: Signal): void {
    if (this.owner) this.options.link.send({ type: "signal", start: this.owner.start, signal: `SIG${signal}` });
  }

  /** Connects to a port of the process. Returns a handler for the client's connection, or undefined if refused. */
  private async requestTunnel(
    member: RunMember,
    port: number,
    from: string | undefined,
  ): Promise<((connection: Duplex) => void) | undefined> {
    const { owner } = this;
    // While the old process is being stopped, pods of another template must not reach it.
    if (!owner || (owner.isReplaced && templateHash(member) !== templateHash(owner.member))) return undefined;
    const isNamed = owner.description.ports.includes(port) || this.options.targetPorts(owner.member.pod).includes(port);
    if (!isNamed && from === undefined && this.options.forwardsUndeclared?.(port) === false)
      this.reportUndeclared(member, port);
    const tunnel = await this.options.link.connectTo(owner.start, {
      port,
      from,
      isLocal: from === undefined,
      isNamed,
    });
    if (tunnel) owner.reachedPorts.add(port);
    return tunnel && ((connection) => pipeBothWays(connection, tunnel));
  }

  private reportUndeclared({ container, image }: RunMember, port: number): void {
    image?.reportUnservedPort(port);
    const text = `port ${port} of container ${container.name} is not forwarded to this machine, because it is not in the container's ports`;
    this.options.link.send({ type: "notice", text });
  }

  private handleExit(
    { member, isReplaced, isHandedOver }: ProcessOwner,
    { code, startError, terminationMessage }: ProcessExit,
  ): void {
    this.owner = undefined;
    // The container exits with the process, unless the process was only stopped to move it to a newer pod.
    if (!isReplaced || isHandedOver) {
      if (startError) member.config.onLaunched?.(startError);
      if (terminationMessage) writeTerminationMessage(member, terminationMessage);
      this.members.delete(member);
      member.end(code);
    }
    this.options.onListening?.();
    if (!isHandedOver) this.chooseOwner();
  }

  /** Tells the launcher where the process can connect to. */
  updatePorts(): void {
    const { owner } = this;
    if (!owner) return;
    this.options.link.sendPorts();
    const { spec } = owner.member.pod;
    const hasSiblings = spec.containers.length + (spec.initContainers?.length ?? 0) > 1;
    if (hasSiblings && this.options.localPorts) owner.member.process.background(this.sendSiblingPorts(owner));
  }

  private async sendSiblingPorts(owner: ProcessOwner): Promise<void> {
    const { pod, process } = owner.member;
    const { tcp: simulated } = await process.machine.network.ports();
    const podPorts = [...simulated.map(({ port }) => port), ...(this.options.localPorts?.(pod) ?? [])];
    const ports = podPorts.filter((port) => !owner.listeningPorts?.includes(port));
    if (ports.join() !== (owner.sentSiblingPorts ?? ""))
      this.options.link.send({ type: "siblings", start: owner.start, ports });
    owner.sentSiblingPorts = ports.join();
  }

  private poll(): void {
    const { owner } = this;
    if (!owner) return;
    this.updatePorts();
    for (const [mount, files] of mountedFiles(owner.member.config).entries()) {
      if (files && files !== owner.sentFiles[mount])
        this.options.link.send({ type: "files", start: owner.start, mount, files: toRunFiles(files) });
      owner.sentFiles[mount] = files;
    }
  }
}
