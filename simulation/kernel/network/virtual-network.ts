/** The network of a cluster's pods: addresses, and the ports on which programs listen. */

import { Duplex, type DuplexOptions } from "node:stream";
import type {
  Connected,
  ContainerName,
  Datagrams,
  NetworkAddress,
  NetworkRefusal,
  NetworkStack,
  OnDenied,
  RelayedUdp,
  ServiceRoute,
  UdpRelay,
} from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import { isLoopback } from "../loopback.js";
import type { ContainerWork } from "../scheduling/work.js";
import { STEP_COSTS } from "../scheduling/work-budget.js";
import { type Backlog, deliverThrough } from "./backlog.js";
import { ConnectError } from "./connect-error.js";
import { UdpNetwork } from "./datagrams.js";
import { isBroken, OpenPaths } from "./paths.js";
import type { SocketPeer, VirtualNetworkOptions } from "./routes.js";
import type { StallableEnd } from "./stalls.js";

/** Makes a stream capture the rejections of async event listeners, so that catch-errors.ts can handle them. */
const CAPTURE_REJECTIONS: DuplexOptions & { captureRejections: true } = { captureRejections: true };

/** How much a program can write to a stalled connection before it has to wait. */
const SEND_BUFFER_BYTES = 64 * 1024;

/** One end of an in-memory TCP connection. Writes go to the peer's read buffer, and wait while it is full. */
class ConnectionEnd extends Duplex implements StallableEnd {
  peer!: ConnectionEnd;
  /** On the client's end, the container that has accepted the connection. */
  server: ContainerName | undefined;
  /** The work of the container that has this end. */
  owner: ContainerWork | undefined;
  /** Whether Node's TLS or HTTP/2 runs on this end. */
  isLayered = false;
  inbox: Backlog | undefined;
  private stalledBytes = 0;
  private resumeWrite: (() => void) | undefined;
  private isResetByPeer = false;

  constructor() {
    super(CAPTURE_REJECTIONS);
  }

  /**
   * Ignores a repeated call to `end`. Node's HTTP server calls it twice, and the second call would create an error
   * object that is expensive and never used.
   */
  override end(...args: unknown[]): this {
    return this.writableEnded && args.length === 0 ? this : (super.end as (...args: unknown[]) => this)(...args);
  }

  /** Like the method of net.Socket. The peer reads what it has already received, and then fails with ECONNRESET. */
  resetAndDestroy(): this {
    deliverThrough(this.peer.inbox, () => {
      this.peer.isResetByPeer = true;
      this.peer.failIfDrained();
      // Releases a write of the peer that waits for this end.
      this._read();
    });
    return this.destroy();
  }

  private failIfDrained(): void {
    if (this.readableLength > 0) return;
    // An error without a listener would end Node.
    this.once("error", () => {});
    process.nextTick(() => this.destroy(new SystemError("ECONNRESET")));
  }

  override read(size?: number): unknown {
    const chunk: unknown = super.read(size);
    if (this.isResetByPeer) this.failIfDrained();
    return chunk;
  }

  override _read(): void {
    const resume = this.peer.resumeWrite;
    this.peer.resumeWrite = undefined;
    resume?.();
    if (resume) this.trackPacket();
  }

  override _write(chunk: Uint8Array, _: BufferEncoding, done: () => void): void {
    const { inbox } = this.peer;
    if (!inbox?.isHeld && !inbox?.size) {
      this.deliver(chunk, done);
      return;
    }
    this.stalledBytes += chunk.length;
    const isBuffered = this.stalledBytes <= SEND_BUFFER_BYTES;
    inbox.add(() => {
      this.stalledBytes -= chunk.length;
      this.deliver(chunk, isBuffered ? () => {} : done);
    });
    if (isBuffered) done();
  }

  /**
   * Counts a packet of TLS or HTTP/2 as pending work of both ends. Node completes a write or a close in an immediate, and
   * only then sends the next packet. It schedules that immediate in this turn, so the packet ends just after it.
   */
  trackPacket(steps = 0): void {
    if (!this.isLayered && !this.peer.isLayered) return;
    const completed = new Promise((resolve) => process.nextTick(setImmediate, resolve));
    for (const { owner, peer } of [this, this.peer]) {
      owner?.charge(steps);
      void owner?.track(completed);
      if (!peer.owner) owner?.awaitBuiltInServer();
    }
  }

  /** Records a contact between two containers. The kubelet's probes come from no container. */
  private wakePeer(): void {
    const { owner } = this.peer;
    if (owner && this.owner && owner !== this.owner) owner.wakeUpCount++;
  }

  private deliver(chunk: Uint8Array, done: () => void): void {
    this.wakePeer();
    serverWorkOf(this)?.onRequest(this.owner);
    if (this.peer.destroyed) done();
    else if (this.peer.push(chunk)) done();
    else this.resumeWrite = done;
    this.trackPacket(STEP_COSTS.packet);
  }

  override _final(done: () => void): void {
    deliverThrough(this.peer.inbox, () => this.peer.push(null));
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    deliverThrough(this.peer.inbox, () => this.closePeer());
    done(error);
    this.wakePeer();
    this.trackPacket();
  }

  private closePeer(): void {
    const { peer } = this;
    // After an orderly close, a peer that is still reading gets the rest of its buffer, and then closes by itself.
    const isDraining = this.writableFinished && peer.writableFinished && peer.listenerCount("data") > 0;
    if (!peer.readableEnded && !peer.destroyed && !isDraining && !peer.isResetByPeer)
      process.nextTick(() => peer.destroy());
  }
}

function createConnectionPair(caller: SocketPeer): [clientEnd: Duplex, serverEnd: Duplex & SocketPeer] {
  const [clientEnd, serverEnd] = [new ConnectionEnd(), new ConnectionEnd()];
  clientEnd.peer = serverEnd;
  serverEnd.peer = clientEnd;
  return [clientEnd, Object.assign(serverEnd, caller)];
}

type Accept = (connection: Duplex & SocketPeer) => void;

/** Finds a connection handler for a port that has no listener, and lists the sockets of the program behind it. */
type Relay = Parameters<NetworkStack["relay"]>;

/** Linux's default range of ephemeral ports (ip_local_port_range). */
const [FIRST_PORT, LAST_PORT] = [32_768, 60_999];
const LOOPBACK = "127.0.0.1";
export const ANY_ADDRESS = "0.0.0.0";
const DNS_PORT = 53;
export const MAX_TCP_PORT = 65_535;

/**
 * Returns the port number that stands for a server's Unix socket. It is above the TCP port range, and can be reached
 * only from the same pod.
 */
export const unixSocketPort = (tcpPort: number): number => MAX_TCP_PORT + tcpPort;

export const isRelayed = (connection: Connected): boolean => connection.isRelayed === true;

export const reachesPlaceholder = (connection: (Duplex & Pick<Connected, "isPlaceholder">) | undefined): boolean =>
  connection?.isPlaceholder === true;

/** Sets `isPlaceholder` on the client's end of an accepted connection. */
export function markPlaceholder(accepted: Duplex): void {
  if (accepted instanceof ConnectionEnd) Object.assign(accepted.peer, { isPlaceholder: true });
}

export function reportPlaceholderResponse(accepted: Duplex): void {
  if (accepted instanceof ConnectionEnd) (accepted.peer as Partial<Connected>).onPlaceholderResponse?.();
}

export function markServer(accepted: Duplex, server: ContainerName | undefined): Duplex {
  if (accepted instanceof ConnectionEnd) accepted.peer.server = server;
  return accepted;
}

export function setOwner<T extends Duplex>(connection: T, work: ContainerWork): T {
  if (connection instanceof ConnectionEnd) connection.owner = work;
  return connection;
}

/** Call this before a connection is passed to Node's TLS or HTTP/2, so that the cluster waits for their work. */
export function markLayered(connection: Duplex): Duplex {
  if (connection instanceof ConnectionEnd) {
    connection.isLayered = true;
    connection.trackPacket(STEP_COSTS.packet);
  }
  return connection;
}

/** A TLS socket closes some turns after its connection. Its container is busy until the program has heard of that. */
export function trackTlsClose(connection: Duplex, socket: Duplex): void {
  if (!(connection instanceof ConnectionEnd)) return;
  const closed = new Promise((resolve) => socket.once("close", resolve));
  connection.once("close", () => void connection.owner?.track(closed));
}

/** On a client's end, returns the work of the container that has accepted the connection. */
export const serverWorkOf = (connection: Duplex): ContainerWork | undefined =>
  connection instanceof ConnectionEnd && "remoteAddress" in connection.peer ? connection.peer.owner : undefined;

/** Returns the other end of a connection between simulated programs. */
export const peerOf = (connection: Duplex): Duplex | undefined =>
  connection instanceof ConnectionEnd ? connection.peer : undefined;

export const serverOf = (connection: Duplex | undefined): ContainerName | undefined =>
  connection instanceof ConnectionEnd ? connection.server : undefined;

/** A port number, or "others" for every port that has no listener of its own. */
type ListenPort = number | "others";

/**
 * Returns the IP addresses that a server binds if it is told to bind `hosts`. Anything other than loopback and the
 * pod's IP, such as a host name, may stand for either, so it counts as all addresses.
 */
export function resolveBindAddresses(hosts: readonly string[], podAddress: string): readonly string[] {
  const addresses = hosts.map((host) => (host === "localhost" ? LOOPBACK : host.replace(/^\[(.*)\]$/, "$1")));
  const isKnown = (address: string): boolean =>
    address === podAddress || address === "::1" || /^127\.[\d.]+$/.test(address);
  return addresses.every(isKnown) ? [...new Set(addresses)] : [ANY_ADDRESS];
}

/** Whether a server with these bind addresses gets the connections to loopback, or else those to the pod's IP. */
export const isBoundTo = (addresses: readonly string[], toLoopback: boolean): boolean =>
  addresses.some((address) => address === ANY_ADDRESS || isLoopback(address) === toLoopback);

interface Listener {
  readonly accept: Accept;
  /** The result of `resolveBindAddresses`. */
  readonly addresses: readonly string[];
}

export class VirtualNetwork {
  /** A port has two listeners if one is bound to loopback and the other to the pod's IP. */
  private readonly listenersByAddress = new Map<string, Map<ListenPort, readonly Listener[]>>();
  private readonly relays = new Map<string, readonly Relay[]>();
  private lastPort = LAST_PORT;
  private readonly datagrams: UdpNetwork;
  private readonly openPaths: OpenPaths | undefined;

  constructor(private readonly options: VirtualNetworkOptions = {}) {
    this.datagrams = new UdpNetwork(options);
    this.openPaths = options.faults && new OpenPaths(options.faults);
  }

  /**
   * Creates a container's network stack. `ask` sends a query to the container's DNS server. Pass `catchAllPorts` if
   * several pods share the IP address. A listener for all ports then binds only those ports.
   */
  createStack(address: string, ask: NetworkStack["ask"], catchAllPorts?: readonly number[]): NetworkStack {
    return {
      address,
      links: new Map(),
      ask,
      findNameServer: (server) => this.findNameServer(address, server),
      listen: (port, accept, hosts = [ANY_ADDRESS]) =>
        this.listenOnAll(address, port === "others" && catchAllPorts ? catchAllPorts : [port], {
          accept,
          addresses: resolveBindAddresses(hosts, address),
        }),
      relay: (...relay) => this.addRelay(address, relay),
      connect: (to, port) => this.dial(to, port, address),
      ports: async () => {
        await this.options.wake?.(address);
        return { tcp: this.listTcpSockets(address), udp: this.datagrams.listPorts(address) };
      },
      bind: (port, onMessage) => this.datagrams.bind(address, port, onMessage),
    };
  }

  private async findNameServer(from: string, server: string): ReturnType<NetworkStack["findNameServer"]> {
    const to = { address: server, port: DNS_PORT };
    if (isLoopback(server) || server === "0.0.0.0") {
      await this.options.wake?.(from);
      // A container that is not simulated may run a cache there.
      const isKnown =
        this.datagrams.listPorts(from).includes(DNS_PORT) || this.options.isCertainlyClosed?.(from, DNS_PORT);
      return isKnown ? "pod" : "other";
    }
    const route = this.options.route?.(to, from, "UDP");
    if (route === "lost") return "other";
    const [endpoint = to] = route?.endpoints ?? [];
    if (this.options.findBuiltInUdpServer?.(endpoint)) return "cluster";
    return route || (await this.datagrams.reachesPod(from, to)) ? "pod" : "other";
  }

  /** Lists the bind addresses and ports of a pod's listeners, by port. */
  private listTcpSockets(podAddress: string): NetworkAddress[] {
    const sockets = [...(this.listenersByAddress.get(podAddress) ?? [])].flatMap(([port, listeners]) => {
      if (port === "others" || port > MAX_TCP_PORT) return [];
      return listeners.flatMap(({ addresses }) => addresses.map((address) => ({ address, port })));
    });
    return sockets.sort((a, b) => a.port - b.port);
  }

  /** Like `listTcpSockets`, but undefined if a placeholder or an external program may accept on other ports. */
  findListeners(address: string): NetworkAddress[] | undefined {
    const isOpenEnded = this.relays.has(address) || this.listenersByAddress.get(address)?.has("others");
    return isOpenEnded ? undefined : this.listTcpSockets(address);
  }

  /** Binds an ephemeral UDP port for a client outside any container. */
  bindUdp(address: string, onMessage: (message: Uint8Array, from: NetworkAddress) => void): Datagrams {
    return this.datagrams.bind(address, 0, onMessage);
  }

  relayUdp(relay: UdpRelay): RelayedUdp {
    return this.datagrams.setRelay(relay);
  }

  /**
   * Connects from the address `from` to a pod or Service. Throws SystemError ECONNREFUSED, EHOSTUNREACH or ETIMEDOUT.
   */
  async dial(to: string, port: number, from: string, party = from): Promise<Connected> {
    // A Unix socket: see `unixSocketPort`.
    if (port > MAX_TCP_PORT) {
      if (!isLoopback(to) || !this.listenersByAddress.get(from)?.has(port)) throw new SystemError("ECONNREFUSED");
      return this.connect(from, port);
    }
    const destination = { address: to, port };
    const serviceRoute = this.options.route?.(destination, from, "TCP");
    if (!serviceRoute && isLoopback(to)) return this.connect(from, port);
    const route = serviceRoute ?? { endpoints: [destination] };
    if (route === "lost") throw new ConnectError("ETIMEDOUT", { reason: "noRoute" });
    const path = { client: party, via: route.via, server: to };
    // A node that cannot be reached cannot refuse either.
    if (route.via && isBroken(this.options.faults, path))
      throw new ConnectError("ETIMEDOUT", { reason: "fault", endpoint: destination });
    const connection = await this.connectToEndpoints(route, from, (endpoint, onDenied) => {
      path.server = endpoint.address;
      if (isBroken(this.options.faults, path))
        throw new ConnectError("ETIMEDOUT", { reason: "fault", endpoint: path.via ? destination : endpoint });
      return this.options.isAllowedByPolicy?.(from, endpoint, "TCP", route.as, onDenied) !== false;
    });
    if (connection instanceof ConnectionEnd) this.openPaths?.add(connection, path);
    return connection;
  }

  /** Returns a function that removes the relay. */
  private addRelay(address: string, added: Relay): () => void {
    this.relays.set(address, [...(this.relays.get(address) ?? []), added]);
    return () => {
      const others = this.relays.get(address)?.filter((relay) => relay !== added) ?? [];
      if (others.length > 0) this.relays.set(address, others);
      else this.relays.delete(address);
    };
  }

  /** Listens on all the ports, or on none if one of them is in use. Returns a function that stops listening. */
  private listenOnAll(address: string, ports: readonly ListenPort[], listener: Listener): () => void {
    const stops: (() => void)[] = [];
    const stop = (): void => {
      for (const stopListening of stops) stopListening();
    };
    try {
      for (const port of ports) stops.push(this.listen(address, port, listener));
    } catch (error) {
      stop();
      throw error;
    }
    return stop;
  }

  private listen(address: string, port: ListenPort, listener: Listener): () => void {
    if (listener.addresses.length === 0) return () => {};
    const external = (this.relays.get(address) ?? []).flatMap(([, listSockets]) => listSockets?.() ?? []);
    const externalAddresses = external.flatMap((socket) => (socket.port === port ? socket.address : []));
    const isTaken = (toLoopback: boolean): boolean =>
      isBoundTo(listener.addresses, toLoopback) &&
      (this.findBound(address, port, toLoopback) !== undefined || isBoundTo(externalAddresses, toLoopback));
    if (isTaken(true) || isTaken(false)) throw new SystemError("EADDRINUSE");
    const ports = this.listenersByAddress.get(address) ?? new Map<ListenPort, readonly Listener[]>();
    this.listenersByAddress.set(address, ports.set(port, [...(ports.get(port) ?? []), listener]));
    return () => {
      const listeners = ports.get(port);
      if (!listeners?.includes(listener)) return;
      const remaining = listeners.filter((other) => other !== listener);
      if (remaining.length > 0) ports.set(port, remaining);
      else ports.delete(port);
      if (ports.size === 0) this.listenersByAddress.delete(address);
    };
  }

  /**
   * Connects to a pod's IP from the address `from`. Without `from`, connects to loopback from inside that pod. Throws
   * SystemError ECONNREFUSED or EHOSTUNREACH.
   */
  connect(address: string, port: number, from = LOOPBACK): Promise<Connected> {
    return this.connectToEndpoints({ endpoints: [{ address, port }] }, from);
  }

  /**
   * Connects to the first endpoint, as kube-proxy does. The next one is tried only if the real pod may listen on more
   * ports than the simulated one. For each endpoint, it tries the port's listener, a relay, a built-in server, the
   * catch-all listener and an external program, in that order.
   */
  private async connectToEndpoints(
    route: ServiceRoute,
    from: string,
    isAllowed = (_to: NetworkAddress, _onDenied: OnDenied): boolean => true,
  ): Promise<Connected> {
    const source = route.as ?? from;
    let hostExists = true;
    let refusal: NetworkRefusal = { reason: "noEndpoint" };
    for (const destination of route.endpoints) {
      if (!isAllowed(destination, (denial) => (refusal = denial))) throw new ConnectError("ETIMEDOUT", refusal);
      const { address, port } = destination;
      // If nothing listens yet, start any deferred container at that address, and then look again.
      hostExists = this.findListener(destination, from) !== undefined || ((await this.options.wake?.(address)) ?? true);
      const relay = this.mayRelay(destination, from) && (await this.findRelay(destination, source));
      if (relay) return Object.assign(this.openConnection(relay, source), { isRelayed: true });
      const exactListener = this.findListener(destination, from);
      if (exactListener) return this.openConnection(this.orSubstitute(exactListener, destination, from), source);

      if (this.options.isCertainlyClosed?.(address, port))
        throw new ConnectError("ECONNREFUSED", this.closedAt(destination), true);
      // A server that is bound to another address owns the port, so no placeholder answers for it.
      if (this.listenersByAddress.get(address)?.has(port)) continue;
      const catchAllListener = this.findCatchAll(destination, from);
      if (catchAllListener)
        return Object.assign(this.openConnection(this.orSubstitute(catchAllListener, destination, from), source), {
          isSimulated: true,
        });

      const externalConnection = await this.options.connectExternal?.(address, port);
      if (externalConnection) return externalConnection;
    }
    if (!hostExists) throw new ConnectError("EHOSTUNREACH", { reason: "noRoute" });
    throw new ConnectError("ECONNREFUSED", this.closedAt(route.endpoints.at(-1)));
  }

  private findCatchAll({ address, port }: NetworkAddress, from: string): Accept | undefined {
    const listener = this.findBound(address, "others", from === LOOPBACK);
    return listener && this.options.isReservedPort?.(address, port) ? undefined : listener;
  }

  private orSubstitute(listener: Accept, { address, port }: NetworkAddress, from: string): Accept {
    return this.options.findSubstituteServer?.(address, port, from) ?? listener;
  }

  private mayRelay({ address, port }: NetworkAddress, from: string): boolean {
    return this.relays.has(address) && !this.findBound(address, port, from === LOOPBACK);
  }

  private closedAt(endpoint: NetworkAddress | undefined): NetworkRefusal {
    if (!endpoint) return { reason: "noEndpoint" };
    const open = this.relays.has(endpoint.address) ? undefined : this.listTcpSockets(endpoint.address);
    return { reason: "closed", endpoint, open };
  }

  /** Finds the port's own listener, or else a built-in server. */
  private findListener({ address, port }: NetworkAddress, from: string): Accept | undefined {
    return this.findBound(address, port, from === LOOPBACK) ?? this.options.findBuiltInTcpServer?.(address, port, from);
  }

  /** Finds the listener that gets a port's connections to loopback, or else those to the pod's IP. */
  private findBound(podAddress: string, port: ListenPort, toLoopback: boolean): Accept | undefined {
    const listeners = this.listenersByAddress.get(podAddress)?.get(port);
    return listeners?.find(({ addresses }) => isBoundTo(addresses, toLoopback))?.accept;
  }

  /** Passes the server's end of a new connection to `accept`, and returns the client's end. */
  private openConnection(accept: Accept, remoteAddress: string): Duplex {
    const [clientEnd, serverEnd] = createConnectionPair({ remoteAddress, remotePort: this.nextPort() });
    accept(serverEnd);
    return clientEnd;
  }

  private async findRelay({ address, port }: NetworkAddress, from: string): Promise<Accept | undefined> {
    for (const [find] of this.relays.get(address) ?? []) {
      const accept = await find(port, from === LOOPBACK, from);
      if (accept) return accept;
    }
    return undefined;
  }

  private nextPort(): number {
    this.lastPort = this.lastPort === LAST_PORT ? FIRST_PORT : this.lastPort + 1;
    return this.lastPort;
  }
}
