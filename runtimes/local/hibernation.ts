/**
 * Holds a test's base cluster still, so that its forks get the data of servers that have stopped cleanly.
 *
 *     awake ──► programs are suspended ──► SQL servers and MongoDB stop ──► asleep
 *       ▲                                                                     │ anything uses the cluster
 *       └────────── programs continue ◄── servers start again ◄───────────────┘
 *
 * The cluster stays asleep between forks, so its data cannot change, and they all copy the same files. The kubelet sees
 * none of it: exits and closed ports are hidden, and whatever is meant for a process waits until that is back.
 */
import type { Limiter } from "../../client/helpers/limiter.js";
import { DATABASES } from "../../containers/databases/index.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../../kubelet/pod/real-time.js";
import type { LauncherLink, LinkedProcess } from "./link.js";
import type { FromProcess, ToProcess } from "./messages.js";

/** The messages that need a running process. */
const WAKING_MESSAGES = new Set<ToProcess["type"]>(["start", "signal", "crash", "freeze", "exec", "connect", "input"]);

export interface HibernationTerms {
  /** Keeps the servers from starting during a copy. */
  readonly copyLock: Limiter;
  notify(notice: string): void;
  /** Called once, when the processes run again or the cluster stops. */
  onEnd(): void;
}

interface Sleeper {
  readonly link: LauncherLink;
  readonly process: LinkedProcess;
  readonly heldMessages: ToProcess[];
  hasExited: boolean;
  /** Set while it is being started again. */
  onBack?: (() => void) | undefined;
}

const databaseOf = ({ description }: LinkedProcess) =>
  DATABASES.find(({ image }) => image === description.image?.database);

/** A container of the same image may be a client, such as a Job with migrations. */
export function hasStoppableServer(process: LinkedProcess): boolean {
  const database = databaseOf(process);
  return database !== undefined && !database.isInMemory && process.listeningPorts.length > 0;
}

export class Hibernation {
  private readonly sleepers = new Set<Sleeper>();
  /** The addresses of the local processes. Those that still run, which are Redis and Valkey, keep talking to each other. */
  private readonly addresses = new Set<string>();
  private stage: "asleep" | "waking" | "over" = "asleep";

  constructor(
    private readonly links: readonly LauncherLink[],
    private readonly terms: HibernationTerms,
  ) {
    for (const link of links) {
      for (const process of link.linkedProcesses) {
        this.addresses.add(process.description.address);
        if (!databaseOf(process)?.isInMemory) this.sleepers.add({ link, process, heldMessages: [], hasExited: false });
      }
      link.interceptor = {
        maySend: (message) => this.maySend(link, message),
        mayReceive: (message) => this.mayReceive(link, message),
        onTraffic: (from) => {
          if (!this.isLocalProcess(from)) this.wake();
        },
      };
    }
  }

  /** The caller must hold `copyLock`. */
  async begin(): Promise<void> {
    const sleepers = [...this.sleepers];
    await Promise.all(sleepers.map(({ link, process }) => link.takeStep(process.start, "suspend")));
    const servers = sleepers.filter(({ process }) => hasStoppableServer(process));
    // A primary sends its last changes to its replicas as it stops.
    const replicas = servers.filter(({ process }) => process.isClient);
    const primaries = servers.filter((server) => !replicas.includes(server));
    await Promise.all(primaries.map((server) => this.stopServer(server, { wasClient: false })));
    await Promise.all(replicas.map((server) => this.stopServer(server, { wasClient: true })));
  }

  private async stopServer(sleeper: Sleeper, facts: LinkedProcess["stoppedServer"]): Promise<void> {
    const { link, process } = sleeper;
    // A driver that a test's hook has left connected would throw where nothing catches it. A program must see the loss.
    process.closeQuietly((from) => (from === undefined ? !process.hasSiblings : !this.isLocalProcess(from)));
    const problem = await link.takeStep(process.start, "stopServer");
    if (problem)
      this.terms.notify(`the server of pod ${process.description.pod} was killed for a fork, because ${problem}`);
    else if (sleeper.hasExited) process.stoppedServer = facts;
  }

  private isLocalProcess(address: string | undefined): boolean {
    return address !== undefined && this.addresses.has(address);
  }

  private find(link: LauncherLink, isWanted: (sleeper: Sleeper) => boolean): Sleeper | undefined {
    return this.sleepers.values().find((sleeper) => sleeper.link === link && isWanted(sleeper));
  }

  private maySend(link: LauncherLink, message: ToProcess): boolean {
    if (message.type === "command") {
      const isItsCommand = (held: ToProcess): boolean => held.type === "exec" && held.id === message.id;
      const sleeper = this.find(link, ({ heldMessages }) => heldMessages.some(isItsCommand));
      sleeper?.heldMessages.push(message);
      return sleeper === undefined;
    }
    if (!WAKING_MESSAGES.has(message.type) || !("start" in message)) return true;
    const sleeper = this.find(link, ({ process }) => process.start === message.start);
    const isBetweenServers = !sleeper && message.type === "connect" && this.isLocalProcess(message.from);
    if (!isBetweenServers) this.wake();
    sleeper?.heldMessages.push(message);
    return sleeper === undefined;
  }

  private mayReceive(link: LauncherLink, message: FromProcess): boolean {
    const sleeper = "start" in message && this.find(link, ({ process }) => process.start === message.start);
    if (!sleeper) return true;
    if (message.type === "exit" && message.isFromHibernation) {
      sleeper.hasExited = true;
      return false;
    }
    const portCount = sleeper.process.listeningPorts.length;
    const hasItsPorts = message.type === "listening" && message.ports.length >= portCount;
    if (message.type === "exit" || hasItsPorts || (message.type === "started" && portCount === 0)) sleeper.onBack?.();
    return message.type !== "listening" || hasItsPorts;
  }

  /** Returns at once. What is meant for a process waits for it. */
  wake(): void {
    if (this.stage !== "asleep") return;
    this.stage = "waking";
    void this.terms.copyLock(async () => {
      const servers = [...this.sleepers].filter(({ hasExited }) => hasExited);
      await Promise.all(servers.map((server) => this.bringBack(server)));
      await Promise.all([...this.sleepers].map((program) => this.bringBack(program)));
      this.end();
    });
  }

  private async bringBack(sleeper: Sleeper): Promise<void> {
    const { link, process } = sleeper;
    if (!sleeper.hasExited) await link.takeStep(process.start, "wake");
    if (sleeper.hasExited && this.sleepers.has(sleeper)) {
      sleeper.hasExited = false;
      const back = new Promise<void>((resolve) => (sleeper.onBack = resolve));
      link.restart(process);
      await waitAtMost(back, REAL_PROCESS_WAIT_MS.resume);
    }
    this.release(sleeper);
  }

  private release(sleeper: Sleeper): void {
    if (!this.sleepers.delete(sleeper)) return;
    const { link, process } = sleeper;
    process.stoppedServer = undefined;
    sleeper.onBack?.();
    for (const message of sleeper.heldMessages) link.send(message);
  }

  /** Call this as the kubelets stop. No server starts again, and the signals of the stop continue the programs. */
  abandon(): void {
    const stopped = [...this.sleepers].filter(({ hasExited }) => hasExited);
    this.end();
    for (const sleeper of this.sleepers) this.release(sleeper);
    for (const { link, process } of stopped)
      link.receive({ type: "exit", start: process.start, code: 0, isLast: false });
  }

  private end(): void {
    if (this.stage === "over") return;
    this.stage = "over";
    for (const link of this.links) link.interceptor = undefined;
    this.terms.onEnd();
  }
}
