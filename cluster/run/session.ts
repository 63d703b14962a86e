/**
 * The cluster side of a `mockube run` session. Every pod of the workload forwards connections to the user's process.
 * One pod, the owner, also supplies the process's environment, files, log and signals. When the owner stops, the newest
 * remaining pod takes over. The first pod of a new template also takes over, so that the old process cannot answer its
 * probes and hide a broken rollout.
 */
import type { Duplex } from "node:stream";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { ContainerConfig, StandIn } from "../../containers/container.js";
import type { NetworkStack, Process } from "../../containers/program.js";
import { toRunContainer, toRunFiles } from "./container.js";
import { exchangeMessages, type FromProcess, pipeBothWays, type RunContainer, type ToProcess } from "./messages.js";

export interface SessionOptions {
  readonly id: string;
  /** The target ports of the Services that select the pod. */
  targetPorts(pod: Pod): readonly number[];
  /**
   * Returns all Service and endpoint ports, as the same array until they change. Absent if the process uses the host
   * network.
   */
  clusterPorts?(): readonly number[];
  onEnd(): void;
}

/** A running container of the workload. */
interface RunMember {
  readonly pod: Pod;
  readonly container: Container;
  readonly config: ContainerConfig;
  readonly process: Process;
  /** Exits the container's program with this code. */
  end(code: number): void;
}

/** The container whose environment, files and log the user's process currently uses. */
interface ProcessOwner {
  readonly member: RunMember;
  /** An ID that changes whenever the process is started. Messages about the process carry this ID. */
  readonly start: number;
  readonly description: RunContainer;
  /** The files of each mount as they were last sent. */
  readonly sentFiles: unknown[];
  /** The process is being stopped for a pod with a newer template. The owner's container keeps running. */
  isReplaced?: boolean;
}

/** How often to poll for changed files and ports, in real time. */
const POLL_INTERVAL_MS = 1000;
const SIGKILL_EXIT_CODE = 128 + 9;

const mountedFiles = ({ mounts }: ContainerConfig) =>
  mounts.map(({ source }) => (source.kind === "files" ? source.files() : undefined));

const templateHash = ({ pod }: RunMember): string | undefined =>
  pod.metadata.labels?.["pod-template-hash"] ?? pod.metadata.labels?.["controller-revision-hash"];
const createdAt = ({ pod }: RunMember): number => Date.parse(pod.metadata.creationTimestamp ?? "");

export class RunSession {
  private readonly send: (message: ToProcess) => void;
  private readonly members = new Set<RunMember>();
  /**
   * A callback for each client that is waiting to connect to the process, by connection ID. Passing undefined refuses
   * the client.
   */
  private readonly pendingConnections = new Map<number, (tunnel: Duplex | undefined) => void>();
  private readonly timer = setInterval(() => this.poll(), POLL_INTERVAL_MS).unref();
  private owner: ProcessOwner | undefined;
  private lastId = 0;
  private sentPorts: readonly number[] | undefined;
  private isEnded = false;

  constructor(
    connection: Duplex,
    private readonly options: SessionOptions,
  ) {
    this.send = exchangeMessages<FromProcess, ToProcess>(connection, (message) => this.handleMessage(message));
    connection.on("close", () => this.end(SIGKILL_EXIT_CODE));
    this.send({ type: "hello", run: options.id });
  }

  /** The network of the pod that owns the process. */
  get network(): NetworkStack | undefined {
    return this.owner?.member.process.machine.network;
  }

  /** Creates the program that runs in place of a container. */
  createStandIn(pod: Pod, container: Container): StandIn {
    return (config) => async (process) => {
      if (this.isEnded) return 0;

      let end = (_: number): void => {};
      const ended = new Promise<number>((resolve) => {
        end = resolve;
      });
      const member: RunMember = { pod, container, config, process, end };
      const isOwner = (): boolean => this.owner?.member === member;
      process.on("TERM", () => {
        // The owner passes the signal on, and exits when the process does. Other containers exit immediately.
        if (isOwner() && !this.owner?.isReplaced) this.signal("SIGTERM");
        else end(0);
      });
      const stopRelay = process.machine.network.relay((port, isLocal) => this.requestTunnel(member, port, isLocal));

      this.members.add(member);
      this.stopOutdatedOwner(member);
      this.chooseOwner();
      try {
        return await process.until(ended);
      } finally {
        stopRelay();
        this.members.delete(member);
        // If this container is still the owner, the kubelet has killed it while the process was running.
        if (isOwner()) {
          this.signal("SIGKILL");
          this.owner = undefined;
        }
        this.chooseOwner();
      }
    };
  }

  /**
   * Removes a client from the pending connections, and returns the callback that gives the client its tunnel. Returns
   * undefined for an unknown ID.
   */
  takeTunnelCallback(id: number): ((tunnel: Duplex) => void) | undefined {
    const callback = this.pendingConnections.get(id);
    this.pendingConnections.delete(id);
    return callback;
  }

  /** If there is no owner, makes the newest member the owner, and tells `mockube run` to start the process. */
  private chooseOwner(): void {
    const newest = [...this.members].sort((a, b) => createdAt(a) - createdAt(b)).at(-1);
    if (this.owner || this.isEnded || !newest) return;
    const description = toRunContainer(newest.pod, newest.container, newest.config);
    this.owner = { member: newest, start: ++this.lastId, description, sentFiles: mountedFiles(newest.config) };
    this.sendPorts();
    this.send({ type: "start", start: this.owner.start, container: description });
  }

  /** Stops the process gracefully if `member` comes from a newer pod template than the owner. */
  private stopOutdatedOwner(member: RunMember): void {
    const { owner } = this;
    if (!owner || owner.isReplaced) return;
    const hasSameTemplate = templateHash(member) === templateHash(owner.member);
    const isOlder = createdAt(member) < createdAt(owner.member);
    if (hasSameTemplate || isOlder) return;

    owner.isReplaced = true;
    this.signal("SIGTERM");
    const { terminationGracePeriodSeconds: seconds = 30 } = owner.member.pod.spec;
    owner.member.process.after(Number(seconds) * 1000, () => {
      if (this.owner === owner) this.signal("SIGKILL");
    });
  }

  private signal(signal: "SIGTERM" | "SIGKILL"): void {
    if (this.owner) this.send({ type: "signal", start: this.owner.start, signal });
  }

  /**
   * Asks `mockube run` to connect to a port of the process. Returns a handler for the client's connection, or undefined
   * if refused.
   */
  private async requestTunnel(
    member: RunMember,
    port: number,
    isLocal: boolean,
  ): Promise<((connection: Duplex) => void) | undefined> {
    const { owner } = this;
    // While the old process is being stopped, pods of another template must not reach it.
    if (!owner || (owner.isReplaced && templateHash(member) !== templateHash(owner.member))) return undefined;
    const id = ++this.lastId;
    this.send({
      type: "connect",
      id,
      port,
      isLocal,
      isNamed: owner.description.ports.includes(port) || this.options.targetPorts(owner.member.pod).includes(port),
    });
    const tunnel = await new Promise<Duplex | undefined>((resolve) => this.pendingConnections.set(id, resolve));
    return tunnel && ((connection) => pipeBothWays(connection, tunnel));
  }

  /**
   * Handles a message from `mockube run`. Ignores output and exit messages that belong to an earlier start of the
   * process.
   */
  private handleMessage(message: FromProcess): void {
    if (message.type === "refused") {
      this.pendingConnections.get(message.id)?.(undefined);
      this.pendingConnections.delete(message.id);
      return;
    }
    if (message.type === "ask") {
      void this.answerDnsQuery(message.id, Buffer.from(message.message, "base64"));
      return;
    }

    const { owner } = this;
    if (owner?.start !== message.start) return;
    if (message.type === "output") {
      owner.member.process[message.stream].write(Buffer.from(message.bytes, "base64")).catch(() => {});
      return;
    }

    // Messages are not validated, so force the code to be an integer.
    const exitCode = message.code | 0;
    if (message.isLast) this.end(exitCode);
    else this.handleExit(owner, exitCode);
  }

  private handleExit(owner: ProcessOwner, code: number): void {
    this.owner = undefined;
    // The container exits with the process, unless the process was only stopped to move it to a newer pod.
    if (!owner.isReplaced) {
      this.members.delete(owner.member);
      owner.member.end(code);
    }
    this.chooseOwner();
  }

  private async answerDnsQuery(id: number, query: Buffer): Promise<void> {
    const response = await this.network?.ask(query).catch(() => undefined);
    // Send the ports first, because the process connects as soon as it receives the DNS answer.
    this.sendPorts();
    this.send({ type: "answer", id, message: response && Buffer.from(response).toString("base64") });
  }

  private sendPorts(): void {
    const ports = this.options.clusterPorts?.();
    if (ports && ports !== this.sentPorts) this.send({ type: "ports", ports });
    this.sentPorts = ports;
  }

  private poll(): void {
    const { owner } = this;
    if (!owner) return;
    this.sendPorts();
    for (const [mount, files] of mountedFiles(owner.member.config).entries()) {
      if (files && files !== owner.sentFiles[mount]) this.send({ type: "files", mount, files: toRunFiles(files) });
      owner.sentFiles[mount] = files;
    }
  }

  /** Ends all containers, which the kubelet then restarts as simulated ones. `code` is the process's exit code. */
  private end(code: number): void {
    if (this.isEnded) return;
    this.isEnded = true;
    clearInterval(this.timer);
    this.options.onEnd();
    for (const refuse of this.pendingConnections.values()) refuse(undefined);
    for (const member of this.members) member.end(member === this.owner?.member ? code : 0);
    this.owner = undefined;
  }
}
