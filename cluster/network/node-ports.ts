/**
 * Opens the node ports of services on this machine: a request to 127.0.0.1:30080 is answered as if it had reached a
 * node of the cluster. In the environment `local`, a load balancer also gets its own port.
 */

import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Pod, Service, ServicePort } from "../../api/kinds/schema/api/core.v1.js";
import { compareValues } from "../../api/machinery/compare.js";
import { keyOf, NODES, type Node, SERVICES } from "../../client/api.js";
import type { Informer, Informers } from "../../client/client.js";
import type { Datagrams } from "../../containers/contract/index.js";
import { explainListenCode, LOOPBACK } from "../../host/ports/host-ports.js";
import { internalAddress } from "../../kubelet/network/address-owners.js";
import { pipeBothWays } from "../../runtimes/common/pipe.js";
import type { StreamingRuntime } from "../../server/transport/streaming-runtime.js";
import { ConnectError } from "../../simulation/kernel/network/connect-error.js";
import type { PortClaims } from "../state/port-claims.js";
import type { HeldPort, HeldPorts } from "./held-ports.js";
import { type ListeningPort, listenTcp } from "./tcp-listener.js";
import { type DatagramFlow, listenUdp } from "./udp-listener.js";

const BY_HOST_PORT = "published/port";

interface PublishOptions {
  readonly informers: Informers;
  readonly claims: PortClaims;
  readonly includesLoadBalancers: boolean;
  readonly connect: StreamingRuntime["connect"];
  /** Opens a UDP port in the cluster's network, for a client outside of it. */
  bindUdp(onMessage: (message: Uint8Array) => void): Datagrams;
  /** Called for each port that cannot be opened. */
  warn(line: string): void;
}

/** A port of this machine, and the port of a Service that asks for it. */
interface PublishedPort {
  /** The protocol and the number, because TCP and UDP can share a number. */
  readonly key: string;
  readonly port: number;
  readonly service: Service;
  readonly servicePort: ServicePort;
}

/** Lists a load balancer's own port before its node port. */
function listWantedPorts(service: Service, includesLoadBalancers: boolean): PublishedPort[] {
  const { type, loadBalancerClass, ports = [] } = service.spec ?? {};
  const hasOwnPorts = includesLoadBalancers && type === "LoadBalancer" && loadBalancerClass === undefined;
  return ports.flatMap((servicePort) => {
    const { protocol = "TCP" } = servicePort;
    const numbers = protocol === "SCTP" ? [] : [hasOwnPorts && servicePort.port, servicePort.nodePort];
    return numbers.flatMap((port) => (port ? { key: `${protocol} ${port}`, port, service, servicePort } : []));
  });
}

const isSamePort = (a: PublishedPort, b: PublishedPort | undefined): boolean =>
  a.service.metadata.uid === b?.service.metadata.uid && a.servicePort.name === b?.servicePort.name;

/**
 * Tries the node port on each node until one accepts, or an endpoint refuses. With externalTrafficPolicy Local, some
 * nodes drop the connection.
 */
async function dialNodePort(nodes: Informer<Node>, connect: PublishOptions["connect"], port: number): Promise<Duplex> {
  let lastError: unknown = new Error("there is no node");
  for (const node of nodes.list()) {
    try {
      return await connect(internalAddress(node) ?? "", port);
    } catch (error) {
      if (error instanceof ConnectError && error.isFinal) throw error;
      lastError = error;
    }
  }
  throw lastError;
}

/**
 * Picks the destination for datagrams, which is normally the first node. With externalTrafficPolicy Local, that node
 * might drop them, so the Service's cluster IP is used instead.
 */
function udpTarget(nodes: Informer<Node>, { service, servicePort }: PublishedPort): { address: string; port: number } {
  const { externalTrafficPolicy, clusterIP = "" } = service.spec ?? {};
  return externalTrafficPolicy !== "Local" && servicePort.nodePort
    ? { address: internalAddress(nodes.list()[0]) ?? "", port: servicePort.nodePort }
    : { address: clusterIP, port: servicePort.port };
}

const isNodePort = ({ port, servicePort }: PublishedPort): boolean => port === servicePort.nodePort;
const claimOf = ({ service, key }: PublishedPort): string => `${service.metadata.uid} ${key}`;

function describeClosedPort({ service, servicePort: { nodePort }, port }: PublishedPort, reason: string): string {
  const closed = `${port} of service ${keyOf(service)} is not open on ${LOOPBACK}: ${reason}`;
  if (port === nodePort) return `the node port ${closed}`;
  return `port ${closed}${nodePort ? `. Use its node port, ${nodePort}` : ""}`;
}

/** Orders the load balancers whose claims have not been recorded. */
const precedenceOf = ({ service }: PublishedPort): string => `${service.metadata.creationTimestamp} ${keyOf(service)}`;

function selects({ spec }: Service, { metadata }: Pod): boolean {
  const selector = Object.entries(spec?.selector ?? {});
  return selector.length > 0 && selector.every(([label, value]) => metadata.labels?.[label] === value);
}

export class ServicePortPublisher implements HeldPorts {
  private readonly nodes: Informer<Node>;
  private readonly services: Informer<Service>;
  /** A port that could not be opened resolves to undefined. */
  private readonly listeners = new Map<string, Promise<ListeningPort | undefined>>();
  /** The Service port that gets the connections of each listener. */
  private readonly owners = new Map<string, PublishedPort>();
  private readonly openListeners = new Map<string, ListeningPort>();
  private readonly subscribers = new Set<(service: Service) => void>();
  /** A port is opened only after earlier listeners have closed, or they would be taken for another program. */
  private whenClosed: Promise<void> = Promise.resolve();
  private readonly removeHandler: () => void;

  constructor(private readonly options: PublishOptions) {
    this.nodes = options.informers.informer<Node>(NODES);
    this.services = options.informers.informer<Service>(SERVICES);
    this.services.addIndex(BY_HOST_PORT, (service) => this.wantedBy(service).map(({ key }) => key));
    this.removeHandler = this.services.handle({
      add: (service) => this.sync(service, undefined),
      update: (service, old) => this.sync(service, old),
      delete: (service) => this.sync(undefined, service),
    });
  }

  /** Resolves when the ports of all current services are open. */
  async whenPortsOpen(): Promise<void> {
    await Promise.all(this.listeners.values());
  }

  /** Resolves to the open port of this machine that leads to a Service's port, if there is any. */
  async findHostPort(service: Service, { name }: ServicePort): Promise<number | undefined> {
    for (const wanted of this.wantedBy(service)) {
      const isOwn = wanted.servicePort.name === name && isSamePort(wanted, this.owners.get(wanted.key));
      if (isOwn && (await this.ensureOpen(wanted))) return wanted.port;
    }
    return undefined;
  }

  list(service?: Service): HeldPort[] {
    return (service ? this.wantedBy(service) : [...this.owners.values()])
      .filter((wanted) => this.listenerOf(wanted))
      .map(({ port, servicePort: { protocol = "TCP" }, service }) => ({ port, protocol, service: keyOf(service) }));
  }

  listClosedNodePorts(service: Service): number[] {
    return this.wantedBy(service)
      .filter(
        (wanted) => isNodePort(wanted) && isSamePort(wanted, this.owners.get(wanted.key)) && !this.listenerOf(wanted),
      )
      .map(({ port }) => port);
  }

  subscribe(onChange: (service: Service) => void): () => void {
    this.subscribers.add(onChange);
    return () => this.subscribers.delete(onChange);
  }

  /**
   * Briefly frees a loopback address at the ports of a pod's Services. Call the result when the client has chosen its port.
   * Tutorials forward a load balancer's own port, and `kubectl port-forward` fails unless it gets one of the loopback
   * addresses. It listens only after it has connected, and does not say on which port.
   */
  lendToPortForward(pod: Pod): () => void {
    const loans = this.services
      .list(pod.metadata.namespace)
      .filter((service) => selects(service, pod))
      .flatMap((service) => this.wantedBy(service))
      .map((wanted) => this.listenerOf(wanted)?.lend?.({ mayInterrupt: !isNodePort(wanted) }));
    return () => {
      for (const endLoan of loans) endLoan?.();
    };
  }

  stop(): void {
    this.removeHandler();
    for (const key of [...this.listeners.keys()]) this.close(key);
  }

  /** Tries a node port again, because the other program may have ended. A load balancer stays at its node port. */
  private async ensureOpen(wanted: PublishedPort): Promise<boolean> {
    const { key } = wanted;
    const attempt = this.listeners.get(key);
    if (await attempt) return true;
    if (attempt && isNodePort(wanted) && this.listeners.get(key) === attempt) this.open(wanted, () => {});
    return (await this.listeners.get(key)) !== undefined;
  }

  private listenerOf(wanted: PublishedPort): ListeningPort | undefined {
    return isSamePort(wanted, this.owners.get(wanted.key)) ? this.openListeners.get(wanted.key) : undefined;
  }

  private announce(key: string): void {
    for (const onChange of this.subscribers)
      for (const service of this.services.byIndex(BY_HOST_PORT, key)) onChange(service);
  }

  private wantedBy(service: Service | undefined): PublishedPort[] {
    return service ? listWantedPorts(service, this.options.includesLoadBalancers) : [];
  }

  private sync(service: Service | undefined, old: Service | undefined): void {
    const [wanted, wantedBefore] = [this.wantedBy(service), this.wantedBy(old)];
    if (service?.metadata.uid === old?.metadata.uid)
      for (const port of wantedBefore)
        if (!wanted.some(({ key }) => key === port.key)) this.options.claims.withdraw(claimOf(port));
    for (const { key } of [...wantedBefore, ...wanted]) this.syncPort(key);
    for (const port of wanted) {
      const owner = this.owners.get(port.key);
      if (owner && !isSamePort(port, owner) && !wantedBefore.some(({ key }) => key === port.key))
        this.options.warn(describeClosedPort(port, `it leads to service ${keyOf(owner.service)}`));
    }
  }

  private syncPort(key: string): void {
    const { claims } = this.options;
    const candidates = this.services
      .byIndex(BY_HOST_PORT, key)
      .flatMap((service) => this.wantedBy(service).filter((port) => port.key === key))
      .filter((port) => isNodePort(port) || !claims.isDisplaced(claimOf(port)))
      .sort((a, b) => compareValues(precedenceOf(a), precedenceOf(b)));
    // A node port wins, but one load balancer does not take a port from another, whose URL may be in use.
    const firstClaim = claims.claim(candidates.filter((port) => !isNodePort(port)).map(claimOf));
    const owner = candidates.find(isNodePort) ?? candidates.find((port) => claimOf(port) === firstClaim);
    if (!owner) return void this.close(key);
    const isNewOwner = !isSamePort(owner, this.owners.get(key));
    this.owners.set(key, owner);
    if (!this.listeners.has(key)) this.open(owner);
    else if (isNewOwner) this.announce(key);
  }

  private open(wanted: PublishedPort, warn = this.options.warn): void {
    const { key, port, servicePort } = wanted;
    const owner = (): PublishedPort => this.owners.get(key) ?? wanted;
    const listen = (): Promise<ListeningPort> =>
      servicePort.protocol === "UDP"
        ? listenUdp(LOOPBACK, port, (reply) => this.createUdpFlow(owner(), reply))
        : listenTcp(LOOPBACK, port, (socket) => this.relay(socket, owner()));
    const isCurrent = (): boolean => this.listeners.get(key) === opening;
    const opening: Promise<ListeningPort | undefined> = this.whenClosed.then(listen).then(
      (listener) => {
        if (isCurrent()) this.openListeners.set(key, listener);
        this.announce(key);
        return listener;
      },
      ({ code = "", message }: NodeJS.ErrnoException): undefined => {
        warn(describeClosedPort(wanted, explainListenCode(code) ?? message));
        if (code === "EADDRINUSE" && isCurrent()) this.displace(owner());
      },
    );
    this.listeners.set(key, opening);
  }

  /** Leaves a load balancer's port to the program that has it, which may be stopped at the cluster's next start. */
  private displace(wanted: PublishedPort): void {
    if (isNodePort(wanted) || !wanted.servicePort.nodePort) return;
    this.options.claims.displace(claimOf(wanted));
    this.close(wanted.key);
    this.syncPort(wanted.key);
  }

  private close(key: string): void {
    const closing = this.listeners.get(key)?.then((listener) => listener?.close());
    this.whenClosed = this.whenClosed.then(() => closing);
    this.listeners.delete(key);
    this.openListeners.delete(key);
    this.owners.delete(key);
  }

  private async relay(socket: Socket, { service, servicePort: { nodePort, port } }: PublishedPort): Promise<void> {
    const { connect } = this.options;
    try {
      const clusterConnection = await (nodePort
        ? dialNodePort(this.nodes, connect, nodePort)
        : connect(service.spec?.clusterIP ?? "", port));
      if (socket.destroyed) clusterConnection.destroy();
      else pipeBothWays(socket, clusterConnection);
    } catch {
      socket.resetAndDestroy();
    }
  }

  private createUdpFlow(owner: PublishedPort, reply: (message: Uint8Array) => void): DatagramFlow {
    const clusterSocket = this.options.bindUdp(reply);
    const { address, port } = udpTarget(this.nodes, owner);
    return { send: (message) => clusterSocket.send(message, address, port), close: () => clusterSocket.close() };
  }
}
