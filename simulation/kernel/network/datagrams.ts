/** UDP between the cluster's pods. */

import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import type { Datagrams, NetworkAddress, RelayedUdp, UdpRelay } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import { isLoopback } from "../loopback.js";
import { isBroken } from "./paths.js";
import type { VirtualNetworkOptions } from "./routes.js";

type DatagramListener = (bytes: Uint8Array, from: NetworkAddress) => void;

interface UdpFlow {
  /** The address that the program used, such as a Service's IP. */
  readonly dialled: NetworkAddress;
  readonly endpoint: NetworkAddress;
  /** The node that passes its datagrams on, if any. */
  readonly via?: string | undefined;
}

/** An open UDP port. */
interface UdpSocket {
  readonly onMessage: DatagramListener;
  /** The connection tracking table, by the endpoints that this socket has sent to. */
  readonly conntrack: Map<string, UdpFlow>;
  /** The sockets that have reached this one. Replies to them bypass NetworkPolicies. */
  readonly senders: WeakSet<UdpSocket>;
}

const LOOPBACK = "127.0.0.1";
const FIRST_EPHEMERAL_PORT = 32_768;
const LAST_EPHEMERAL_PORT = 60_999;
/** The maximum number of conntrack entries per socket. */
const MAX_TRACKED_ENDPOINTS = 1000;
/** Nothing tells when a relayed socket closes, so only the most recently used ones are remembered. */
const MAX_RELAYED_SOCKETS = 4096;
/** Linux's default for nf_conntrack_udp_timeout_stream. */
const RELAYED_IDLE_MS = 120_000;

const socketKey = ({ address, port }: NetworkAddress): string => `${address} ${port}`;

export class UdpNetwork {
  private readonly sockets = new Map<string, UdpSocket>();
  private readonly servers = new Set<NetworkAddress>();
  private readonly relayedSockets = new BoundedMap<string, { socket: UdpSocket; usedAt: number }>(MAX_RELAYED_SOCKETS);
  private relay: UdpRelay | undefined;
  private lastPort = LAST_EPHEMERAL_PORT;

  constructor(private readonly options: VirtualNetworkOptions) {}

  /**
   * Binds a UDP port, or an ephemeral one if `requestedPort` is 0. Throws SystemError EADDRINUSE if the port is in use.
   */
  bind(address: string, requestedPort: number, onMessage: DatagramListener): Datagrams {
    const local = { address, port: requestedPort || this.findFreePort(address) };
    const key = socketKey(local);
    if (this.sockets.has(key)) throw new SystemError("EADDRINUSE");
    const socket: UdpSocket = { onMessage, conntrack: new BoundedMap(MAX_TRACKED_ENDPOINTS), senders: new WeakSet() };
    this.sockets.set(key, socket);
    if (requestedPort) {
      this.servers.add(local);
      this.relay?.onServersChanged();
    }
    return {
      port: local.port,
      send: (bytes, to, port) => this.send(Uint8Array.from(bytes), local, socket, { address: to, port }),
      close: () => {
        if (this.sockets.get(key) === socket) this.sockets.delete(key);
        if (this.servers.delete(local)) this.relay?.onServersChanged();
      },
    };
  }

  /** Replaces any earlier relay. */
  setRelay(relay: UdpRelay): RelayedUdp {
    this.relay = relay;
    this.relayedSockets.clear();
    return {
      send: async (bytes, from, to) => {
        const socket = this.relayedSocketAt(from);
        return socket !== undefined && this.send(bytes, from, socket, to);
      },
      reachesPod: (from, to) => this.reachesPod(from, to),
      listServers: () => [...this.servers],
    };
  }

  private relayedSocketAt(local: NetworkAddress): UdpSocket | undefined {
    const { relay, relayedSockets } = this;
    if (!relay?.serves(local.address)) return undefined;
    const key = socketKey(local);
    const [previous, usedAt] = [relayedSockets.get(key), relay.now()];
    const recent = previous && usedAt - previous.usedAt < RELAYED_IDLE_MS ? previous.socket : undefined;
    const socket: UdpSocket = recent ?? {
      onMessage: (bytes, from) => relay.deliver(bytes, from, local),
      conntrack: new BoundedMap(MAX_TRACKED_ENDPOINTS),
      senders: new WeakSet(),
    };
    relayedSockets.set(key, { socket, usedAt });
    return socket;
  }

  /**
   * Whether datagrams to this address go to a pod, as opposed to a built-in server. Starts the destination's container
   * if it starts on demand.
   */
  async reachesPod(from: string, to: NetworkAddress): Promise<boolean> {
    const route = this.options.route?.(to, from, "UDP");
    if (route === "lost") return false;
    const destination = route ? route.endpoints[0] : to;
    if (!destination || this.options.findBuiltInUdpServer?.(destination)) return false;
    if (this.sockets.has(socketKey(destination))) return true;
    return (await this.options.wake?.(destination.address)) === true;
  }

  listPorts(address: string): readonly number[] {
    const local = [...this.sockets.keys()].filter((key) => key.startsWith(`${address} `));
    return local.map((key) => Number(key.slice(address.length + 1))).sort((a, b) => a - b);
  }

  private findFreePort(address: string): number {
    for (let tries = FIRST_EPHEMERAL_PORT; tries <= LAST_EPHEMERAL_PORT; tries++) {
      this.lastPort = this.lastPort === LAST_EPHEMERAL_PORT ? FIRST_EPHEMERAL_PORT : this.lastPort + 1;
      if (!this.sockets.has(socketKey({ address, port: this.lastPort }))) return this.lastPort;
    }
    throw new SystemError("EADDRINUSE");
  }

  /** Delivers a datagram. Returns false if it is refused, and true if it is delivered or silently dropped ("lost"). */
  private async send(
    bytes: Uint8Array,
    local: NetworkAddress,
    source: UdpSocket,
    to: NetworkAddress,
  ): Promise<boolean> {
    const { onMessage, conntrack } = source;
    const flow = this.selectFlow(local, conntrack, to);
    if (flow === "refused") return false;
    if (flow === "lost") return true;
    const { endpoint } = flow;

    const isLocal = isLoopback(endpoint.address);
    const destination = isLocal ? { address: local.address, port: to.port } : endpoint;
    const destinationKey = socketKey(destination);
    const relayed = isLocal ? undefined : this.relayedSocketAt(destination);
    const receiver = this.sockets.get(destinationKey) ?? relayed;
    if (!isLocal && this.isDropped(local, source, flow, receiver)) return true;

    conntrack.set(destinationKey, flow);

    const builtInServer = this.options.findBuiltInUdpServer?.(destination);
    if (builtInServer) {
      const reply = await builtInServer(bytes, local.address);
      if (reply) onMessage(reply, to);
      return true;
    }

    if (!this.sockets.has(destinationKey)) {
      // Start the destination's container if it starts on demand. If no container has the address, drop the datagram.
      const hasContainer = await this.options.wake?.(destination.address);
      if (hasContainer === false && !relayed) return true;
    }
    const socket = this.sockets.get(destinationKey) ?? relayed;
    if (!socket) return false;

    socket.senders.add(source);
    const sender = { address: isLocal ? LOOPBACK : local.address, port: local.port };
    // A reply appears to come from the address to which the request was sent, which may be a Service's IP.
    socket.onMessage(bytes, socket.conntrack.get(socketKey(local))?.dialled ?? sender);
    return true;
  }

  /** Applies faults and NetworkPolicies. A reply takes the path of its request, and bypasses the policies. */
  private isDropped(local: NetworkAddress, source: UdpSocket, flow: UdpFlow, receiver: UdpSocket | undefined): boolean {
    const requester = receiver && source.senders.has(receiver) ? receiver : undefined;
    const via = flow.via ?? requester?.conntrack.get(socketKey(local))?.via;
    if (isBroken(this.options.faults, { client: local.address, via, server: flow.endpoint.address })) return true;
    return !requester && this.options.isAllowedByPolicy?.(local.address, flow.endpoint, "UDP") === false;
  }

  /**
   * Selects the endpoint for a destination. A socket keeps using the same endpoint of a Service for as long as that
   * endpoint exists.
   */
  private selectFlow(
    local: NetworkAddress,
    conntrack: ReadonlyMap<string, UdpFlow>,
    to: NetworkAddress,
  ): UdpFlow | "lost" | "refused" {
    const route = this.options.route?.(to, local.address, "UDP") ?? { endpoints: [to] };
    // A node that cannot be reached cannot refuse either.
    if (route === "lost" || (route.via && this.options.faults?.drops(local.address, route.via))) return "lost";
    const previousEndpoint = route.endpoints.find((destination) => {
      const dialled = conntrack.get(socketKey(destination))?.dialled;
      return dialled?.address === to.address && dialled.port === to.port;
    });
    const endpoint = previousEndpoint ?? route.endpoints[0];
    return endpoint ? { dialled: to, endpoint, via: route.via } : "refused";
  }
}
