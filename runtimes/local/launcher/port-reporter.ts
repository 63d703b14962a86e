/** Tells the cluster where a local process listens, and whether its server's first start was left unfinished. */
import type { RunEnvironment } from "./environment.js";

/** The process's ports are polled at growing intervals, because a server opens them soon after its start. */
const PORT_POLL_MS = { first: 20, last: 1000, factor: 1.3 };

export interface PortListeners {
  onListening(ports: readonly number[]): void;
  onUnfinishedSetup(mark: string | undefined): void;
}

/** Runs a task on the process's environment, unless that has been removed. */
type WithEnvironment = (task: (environment: RunEnvironment) => Promise<void>) => void;

export class PortReporter {
  private ports: readonly number[] = [];
  private setupMark: string | undefined;
  /** The ports that have accepted a connection. */
  private readonly reachedPorts = new Set<number>();

  constructor(
    private readonly declaredPorts: readonly number[],
    private readonly listeners: PortListeners,
  ) {}

  async report(environment: RunEnvironment): Promise<void> {
    const ports = await environment.listeningPorts();
    // This comes first, so that it is known when the pod becomes ready.
    const mark = environment.findUnfinishedSetup();
    if (mark !== this.setupMark) this.listeners.onUnfinishedSetup(mark);
    this.setupMark = mark;
    if (ports.join() !== this.ports.join()) this.listeners.onListening(ports);
    this.ports = ports;
  }

  /** The client may fork the cluster before the next poll, and the fork must know that this process serves. */
  async reportConnection(environment: RunEnvironment, port: number): Promise<void> {
    if (this.reachedPorts.has(port)) return;
    await this.report(environment).catch(() => {});
    this.reachedPorts.add(port);
  }

  poll(withEnvironment: WithEnvironment, delayMs = PORT_POLL_MS.first): void {
    const { last, factor } = PORT_POLL_MS;
    const report = async (environment: RunEnvironment): Promise<void> => {
      await this.report(environment);
      const isUp = this.declaredPorts.length > 0 && this.declaredPorts.every((port) => this.ports.includes(port));
      this.poll(withEnvironment, isUp ? last : Math.min(delayMs * factor, last));
    };
    setTimeout(() => withEnvironment(report), delayMs).unref();
  }
}
