/**
 * Hands a local process over between the containers that it serves: a single one, or the replicas of a workload. Every
 * container forwards connections to the process, and has its log. The process runs as one of them, the owner.
 * When the owner stops, the newest remaining pod takes over. The first pod of a new template also takes over, so that
 * the old process cannot answer its probes and hide a broken rollout.
 */

import type { Duplex } from "node:stream";
import type {
  ContainerProcess,
  ProcessControl,
  ProcessSample,
  ShutdownTerms,
  Signal,
} from "../../containers/contract/index.js";
import { tryCall } from "../../simulation/errors.js";
import type { RunContainerState, StartedProgram } from "./container.js";
import { LocalProcess, type LocalProcessOptions, type ServedContainer, stopSignalOf } from "./local-process.js";
import type { ProcessExit } from "./messages.js";

interface SharedProcessOptions extends LocalProcessOptions {
  /** Set if the process never serves another container, so that commands and faults can apply to it. */
  readonly hasOneContainer?: boolean;
  /** Whether a port that neither the container nor a Service declares leads to the process of a mapped image. */
  forwardsUndeclared?(port: number): boolean;
  /** Called when `listeningPorts` has changed. */
  onListening?(): void;
}

/** The process that currently serves the containers. */
interface CurrentProcess {
  readonly process: LocalProcess;
  /** The beginning of the output, for the logs of replicas that start later. */
  readonly earlyOutput: ["stdout" | "stderr", Buffer][];
  outputBytes: number;
  /** The process is being stopped for a pod with a newer template. The owner's container keeps running. */
  isReplaced: boolean;
}

const MAX_EARLY_OUTPUT_BYTES = 1024 * 1024;
/** The signals that a command in the container of a mapped image can send to the process, as in `kill -HUP 1`. */
const FORWARDED_SIGNALS: readonly Signal[] = ["TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH"];

const templateHash = ({ pod }: ServedContainer): string | undefined =>
  pod.metadata.labels?.["pod-template-hash"] ?? pod.metadata.labels?.["controller-revision-hash"];
const createdAt = ({ pod }: ServedContainer): number => Date.parse(pod.metadata.creationTimestamp ?? "");

/** While the old process is being stopped, a pod of another template has nothing to do with it. */
const serves = ({ process, isReplaced }: CurrentProcess, member: ServedContainer): boolean =>
  !isReplaced || templateHash(member) === templateHash(process.owner);

const writeLog = ({ process }: ServedContainer, stream: "stdout" | "stderr", bytes: Buffer): void =>
  void process[stream].write(bytes).catch(() => {});

function reportLaunch(member: ServedContainer, started: StartedProgram): void {
  member.onStarted?.(started);
  member.config.onLaunched?.();
}

function writeTerminationMessage({ process, config }: ServedContainer, message: string): void {
  const { terminationMessagePath } = config;
  if (terminationMessagePath) tryCall(() => process.files.write(terminationMessagePath, message));
}

export class SharedProcess {
  readonly members = new Set<ServedContainer>();
  private current: CurrentProcess | undefined;

  constructor(private readonly options: SharedProcessOptions) {}

  /** The current process, unless it is being replaced. */
  get active(): LocalProcess | undefined {
    return this.current?.isReplaced ? undefined : this.current?.process;
  }

  get listeningPorts(): readonly number[] {
    return this.current?.process.listeningPorts ?? [];
  }

  /** The name of the pod that the process runs as. */
  get ownerName(): string | undefined {
    return this.current?.process.description.pod;
  }

  /** Tells the launcher where the process can connect to. */
  updatePorts(): void {
    this.current?.process.updatePorts();
  }

  /** Runs as the program of a container, and returns its exit code. */
  async serve(container: RunContainerState): Promise<number> {
    const { process, config } = container;
    if (this.options.link.isClosed) return 0;

    const { promise: ended, resolve: end } = Promise.withResolvers<number>();
    const member: ServedContainer = { ...container, end, ended };
    this.forwardSignals(member);
    const stopRelay = process.machine.network.relay((port, isLocal, from) =>
      this.requestTunnel(member, port, isLocal ? undefined : from),
    );

    this.members.add(member);
    config.onProcess?.(this.viewFor(member));
    this.stopOutdatedOwner(member);
    this.chooseOwner();
    if (this.active?.started) reportLaunch(member, this.active.started);
    if (this.active) for (const chunk of this.current?.earlyOutput ?? []) writeLog(member, ...chunk);
    try {
      return await process.until(ended);
    } finally {
      stopRelay();
      this.remove(member);
    }
  }

  async sample(): Promise<ProcessSample | undefined> {
    return this.active?.sample();
  }

  private viewFor(member: ServedContainer): ContainerProcess {
    const findControl = (): ProcessControl | undefined =>
      this.options.hasOneContainer ? this.current?.process.control : undefined;
    return {
      // Only Linux lists the ports of a process, so elsewhere nothing must wait for one.
      listensOn: (port) => process.platform !== "linux" || this.active?.listensOn(port) === true,
      sample: () => this.sample(),
      isClient: () => this.active?.isClient === true,
      get control() {
        return findControl();
      },
      offerToStop: (terms) => this.handOver(member, terms),
    };
  }

  /** Only the owner hands the process over. The other containers end with their kubelets. */
  private handOver(member: ServedContainer, terms: ShutdownTerms): boolean {
    const process = this.current?.process;
    const isRunning = async (): Promise<boolean> => (await this.sample()) !== undefined;
    return process?.owner === member && process.handOver(terms, isRunning);
  }

  private remove(member: ServedContainer): void {
    this.members.delete(member);
    const process = this.current?.process;
    // If this container is still the owner, the kubelet has killed it while the process was running.
    if (process?.owner === member) {
      process.signal("KILL");
      process.release();
      this.current = undefined;
    }
    // When the kubelets stop, the other members end in the same turn, and must not start the process again.
    if (this.members.size > 0) setImmediate(() => this.chooseOwner());
  }

  /** The owner passes signals on, and exits when the process does. Other containers exit at their stop signal. */
  private forwardSignals(member: ServedContainer): void {
    const stopSignal = stopSignalOf(member);
    for (const signal of [stopSignal, ...(member.image ? FORWARDED_SIGNALS : [])]) {
      member.process.on(signal, () => {
        if (this.active?.owner === member) this.active.signal(signal);
        else if (signal === stopSignal) member.end(0);
      });
    }
  }

  /** If there is no owner, makes the newest member the owner, and has the process started. */
  private chooseOwner(): void {
    const { link } = this.options;
    if (this.current) return;
    if (link.isClosed || link.isDetaching) {
      for (const member of this.members) member.end(0);
      return;
    }
    const owner = [...this.members].sort((a, b) => createdAt(a) - createdAt(b)).at(-1);
    if (!owner) return;
    const process = new LocalProcess(this.options, owner, {
      onStarted: (started) => {
        if (!current.isReplaced) for (const member of this.members) reportLaunch(member, started);
      },
      onListening: (hasNewPort) => {
        this.options.onListening?.();
        if (hasNewPort) for (const { config } of this.members) config.onListen?.();
      },
      onOutput: (stream, bytes) => this.shareOutput(current, stream, bytes),
      onExit: (exit) => this.handleExit(current, exit),
    });
    const current: CurrentProcess = { process, earlyOutput: [], outputBytes: 0, isReplaced: false };
    this.current = current;
  }

  private shareOutput(current: CurrentProcess, stream: "stdout" | "stderr", bytes: Buffer): void {
    current.outputBytes += bytes.length;
    if (!this.options.localPorts && current.outputBytes <= MAX_EARLY_OUTPUT_BYTES)
      current.earlyOutput.push([stream, bytes]);
    for (const member of this.members) if (serves(current, member)) writeLog(member, stream, bytes);
  }

  /** Stops the process gracefully if `member` comes from a newer pod template than the owner. */
  private stopOutdatedOwner(member: ServedContainer): void {
    const { current } = this;
    if (!current || current.isReplaced) return;
    const { process } = current;
    const { owner } = process;
    const hasSameTemplate = templateHash(member) === templateHash(owner);
    const isOlder = createdAt(member) < createdAt(owner);
    if (hasSameTemplate || isOlder) return;

    current.isReplaced = true;
    process.signal(stopSignalOf(owner));
    const { terminationGracePeriodSeconds: seconds = 30 } = owner.pod.spec;
    owner.process.after(Number(seconds) * 1000, () => {
      if (this.current === current && !process.isHandedOver) process.signal("KILL");
    });
  }

  private async requestTunnel(
    member: ServedContainer,
    port: number,
    from: string | undefined,
  ): Promise<((connection: Duplex) => void) | undefined> {
    const { current } = this;
    if (!current || !serves(current, member)) return undefined;
    const isUndeclared = from === undefined && !current.process.isNamed(port);
    if (isUndeclared && this.options.forwardsUndeclared?.(port) === false) this.reportUndeclared(member, port);
    return current.process.requestTunnel(port, from);
  }

  private reportUndeclared({ container, image }: ServedContainer, port: number): void {
    image?.reportUnservedPort(port);
    const text = `port ${port} of container ${container.name} is not forwarded to this machine, because it is not in the container's ports`;
    this.options.link.send({ type: "notice", text });
  }

  private handleExit({ process, isReplaced }: CurrentProcess, exit: ProcessExit): void {
    const { owner, isHandedOver } = process;
    this.current = undefined;
    // The container exits with the process, unless the process was only stopped to move it to a newer pod.
    if (!isReplaced || isHandedOver) {
      if (exit.startError) owner.config.onLaunched?.(exit.startError);
      if (exit.terminationMessage) writeTerminationMessage(owner, exit.terminationMessage);
      this.members.delete(owner);
      owner.end(exit.code);
    }
    this.options.onListening?.();
    if (!isHandedOver) this.chooseOwner();
  }
}
