/** Tells the cluster where a local process listens, and whether its server's first start was left unfinished. */
import type { RunSurroundings } from "./surroundings.js";

/** The process's ports are polled at growing intervals, because a server opens them soon after its start. */
const PORT_POLL_MS = { first: 20, last: 1000, factor: 1.3 };

export interface PortListeners {
  onListening(ports: readonly number[]): void;
  onUnfinishedSetup(mark: string | undefined): void;
}

/** Runs a task on the process's surroundings, unless they have been removed. */
type WithSurroundings = (task: (surroundings: RunSurroundings) => Promise<void>) => void;

export class PortReporter {
  private ports: readonly number[] = [];
  private setupMark: string | undefined;
  /** The ports that have accepted a connection. */
  private readonly reachedPorts = new Set<number>();

  constructor(
    private readonly declaredPorts: readonly number[],
    private readonly listeners: PortListeners,
  ) {}

  async report(surroundings: RunSurroundings): Promise<void> {
    const ports = await surroundings.listeningPorts();
    // This comes first, so that it is known when the pod becomes ready.
    const mark = surroundings.findUnfinishedSetup();
    if (mark !== this.setupMark) this.listeners.onUnfinishedSetup(mark);
    this.setupMark = mark;
    if (ports.join() !== this.ports.join()) this.listeners.onListening(ports);
    this.ports = ports;
  }

  /** The client may fork the cluster before the next poll, and the fork must know that this process serves. */
  async reportConnection(surroundings: RunSurroundings, port: number): Promise<void> {
    if (this.reachedPorts.has(port)) return;
    await this.report(surroundings).catch(() => {});
    this.reachedPorts.add(port);
  }

  poll(withSurroundings: WithSurroundings, delayMs = PORT_POLL_MS.first): void {
    const { last, factor } = PORT_POLL_MS;
    const report = async (surroundings: RunSurroundings): Promise<void> => {
      await this.report(surroundings);
      const isUp = this.declaredPorts.length > 0 && this.declaredPorts.every((port) => this.ports.includes(port));
      this.poll(withSurroundings, isUp ? last : Math.min(delayMs * factor, last));
    };
    setTimeout(() => withSurroundings(report), delayMs).unref();
  }
}
