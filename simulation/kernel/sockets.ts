/** A container's use of its pod's network: which ports it may open, and what must be closed when it exits. */
import type { Duplex } from "node:stream";
import { countWork } from "../../api/machinery/work.js";
import type { ContainerName, Datagrams, NetworkStack } from "../../containers/contract/index.js";
import { SystemError } from "../errors.js";
import { callCatching, catchListenerErrors } from "./catch-errors.js";
import type { ContainerEffects } from "./checkpoint/container-effects.js";
import { ContainerConnections } from "./connections.js";
import type { ContainerFreezer } from "./freezer.js";
import { isLoopback } from "./loopback.js";
import { markServer, setOwner } from "./network/virtual-network.js";
import type { KernelOptions } from "./options.js";
import type { ProcessTable } from "./process-table.js";
import { BRIEF_STEPS, STEP_COSTS } from "./scheduling/work-budget.js";

interface SocketsKernel {
  readonly name: ContainerName | undefined;
  readonly tasks: ProcessTable;
  readonly freezer: ContainerFreezer;
  readonly effects: ContainerEffects;
  readonly isMetered: boolean;
  readonly isClusterStopping: boolean;
  onCallbackError(error: unknown): void;
}

/** A server's port may belong to a process of `kubectl exec` if one was running when the port was opened. */
type PortUse = "server" | "serverBesideClient" | "ephemeral";

export class ContainerSockets {
  /** What the container's programs use. */
  readonly network: NetworkStack;
  readonly connections = new ContainerConnections();
  private readonly podNetwork: NetworkStack;
  /** By the function that closes the port. */
  private readonly ports = new Map<() => void, PortUse>();
  private readonly stepsAtConnect = new WeakMap<Duplex, number>();
  private lowestPort = 0;
  private listenCount = 0;
  /** The outgoing connections that are open or pending, and were requested while the cluster was stopping. */
  private connectionsSinceStop = 0;

  constructor(
    private readonly options: Pick<KernelOptions, "network" | "work" | "turns">,
    private readonly kernel: SocketsKernel,
  ) {
    this.podNetwork = catchListenerErrors(options.network, (error) => kernel.onCallbackError(error));
    this.network = {
      ...this.podNetwork,
      listen: (...args) => this.listen(...args),
      bind: (...args) => this.bind(...args),
      connect: (address, port) => this.connect(address, port),
      ask: (...query) => {
        options.work.wakeUpCount++;
        return this.podNetwork.ask(...query);
      },
    };
  }

  get hasListened(): boolean {
    return this.listenCount > 0;
  }

  get hasConnectionsSinceStop(): boolean {
    return this.connectionsSinceStop > 0;
  }

  /** Whether the container has an incoming connection, or has worked long on an outgoing one. A loop of requests has neither. */
  get isInSession(): boolean {
    return this.connections.list().some((connection) => {
      const stepsBefore = this.stepsAtConnect.get(connection);
      const isIncoming = stepsBefore === undefined;
      return isIncoming || this.options.work.totalSteps - stepsBefore > BRIEF_STEPS;
    });
  }

  /** Counts the servers' ports, apart from those that `kubectl exec` may hold. No copy of the container has those. */
  countOwnPorts(): number {
    const isOwn = (use: PortUse): boolean =>
      use === "server" || (use === "serverBesideClient" && !this.kernel.tasks.findClientProcess());
    return [...this.ports.values()].filter(isOwn).length;
  }

  denyPortsBelow(lowestPort: number): void {
    this.lowestPort = lowestPort;
  }

  closeAll(): void {
    for (const close of this.ports.keys()) close();
    this.ports.clear();
    // Requests that a frozen server has not read must not reach its listeners now.
    if (this.kernel.freezer.isFrozen) for (const connection of this.connections.list()) connection.destroy();
    this.connections.closeAll();
  }

  private listen(...[port, accept, hosts]: Parameters<NetworkStack["listen"]>): () => void {
    const { work } = this.options;
    const { name, freezer, tasks } = this.kernel;
    if (port !== "others") this.assertMayBind(port);
    // An asynchronous `accept` returns a promise, whose rejection `catchListenerErrors` must get.
    const onConnection = (connection: Duplex): unknown => {
      this.connections.track(setOwner(markServer(connection, name), work));
      freezer.stallIfFrozen(connection);
      return accept(connection);
    };
    const close = this.trackPort(this.podNetwork.listen(port, onConnection, hosts), this.serverUse);
    this.listenCount++;
    work.stepsUntilListening ??= work.totalSteps;
    if (port !== "others") tasks.main?.trace?.supervisor.serverStarted();
    return close;
  }

  private bind(...[port, onMessage]: Parameters<NetworkStack["bind"]>): Datagrams {
    const { work } = this.options;
    const { kernel } = this;
    this.assertMayBind(port);
    work.wakeUpCount++;
    const socket = this.podNetwork.bind(port, (message, from) => {
      work.wakeUpCount++;
      if (!kernel.freezer.isFrozen) return onMessage(message, from);
      const deliver = () => (kernel.tasks.size > 0 ? onMessage(message, from) : undefined);
      kernel.freezer.holdDatagram(() => callCatching(deliver, (error) => kernel.onCallbackError(error)));
    });
    return { ...socket, close: this.trackPort(socket.close, port > 0 ? this.serverUse : "ephemeral") };
  }

  private async connect(address: string, port: number): Promise<Duplex> {
    const { work, turns } = this.options;
    const { kernel } = this;
    const wasRunning = kernel.tasks.size > 0;
    countWork(STEP_COSTS.connection);
    // A module can connect without reporting it.
    if (kernel.isMetered) kernel.effects.recordConnection();
    turns.chargeClient(work);
    if (!isLoopback(address) && address !== this.podNetwork.address) work.wakeUpCount++;
    const connecting = this.podNetwork.connect(address, port);
    if (kernel.isClusterStopping) this.countUntilClosed(connecting);
    const connection = this.connections.track(setOwner(await connecting, work));
    this.stepsAtConnect.set(connection, work.totalSteps);
    // The container exited while the connection was being opened.
    if (wasRunning && kernel.tasks.size === 0) connection.destroy();
    return connection;
  }

  private assertMayBind(port: number): void {
    if (port > 0 && port < this.lowestPort) throw new SystemError("EACCES");
  }

  private get serverUse(): PortUse {
    return this.kernel.tasks.findClientProcess() ? "serverBesideClient" : "server";
  }

  /** Returns the function with which the program closes the port. */
  private trackPort(close: () => void, use: PortUse): () => void {
    this.ports.set(close, use);
    return () => {
      this.ports.delete(close);
      close();
    };
  }

  private countUntilClosed(connecting: Promise<Duplex>): void {
    const onClosed = (): void => void this.connectionsSinceStop--;
    this.connectionsSinceStop++;
    void connecting.then(
      (connection) => (connection.destroyed ? onClosed() : connection.once("close", onClosed)),
      onClosed,
    );
  }
}
