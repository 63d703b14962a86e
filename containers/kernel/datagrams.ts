/** UDP between the cluster's pods. */
import { SystemError } from "../errors.js";
import type { Datagrams } from "../program.js";
import { isLoopback, type NetworkAddress, type WiresOptions } from "./network.js";

type DatagramListener = (bytes: Uint8Array, from: NetworkAddress) => void;

/** An open UDP port. */
interface UdpSocket {
  readonly onMessage: DatagramListener;
  /**
   * Maps each endpoint that this socket has sent to back to the original destination, such as a Service address.
   * Replies from these endpoints bypass NetworkPolicies.
   */
  readonly conntrack: Map<string, NetworkAddress>;
}

const LOOPBACK = "127.0.0.1";
const [FIRST_PORT, LAST_PORT] = [32_768, 60_999];
/** The maximum number of conntrack entries per socket. */
const MAX_TRACKED_ENDPOINTS = 1000;

const keyOf = ({ address, port }: NetworkAddress): string => `${address} ${port}`;

export class DatagramWires {
  private readonly sockets = new Map<string, UdpSocket>();
  private lastPort = LAST_PORT;

  constructor(private readonly options: WiresOptions) {}

  /** Binds a UDP port. Throws SystemError EADDRINUSE if the port is in use. */
  bind(address: string, wanted: number, onMessage: DatagramListener): Datagrams {
    const own = { address, port: wanted || this.freePort(address) };
    const key = keyOf(own);
    if (this.sockets.has(key)) throw new SystemError("EADDRINUSE");
    const socket: UdpSocket = { onMessage, conntrack: new Map() };
    this.sockets.set(key, socket);
    return {
      port: own.port,
      send: (bytes, to, port) => this.send(Uint8Array.from(bytes), own, socket, { address: to, port }),
      close: () => void (this.sockets.get(key) === socket && this.sockets.delete(key)),
    };
  }

  /** Whether datagrams to this address go to a pod, as opposed to a built-in server. */
  async reachesPod(from: string, to: NetworkAddress): Promise<boolean> {
    const route = this.options.route?.(to, from, "UDP");
    const place = route === "lost" ? undefined : route ? route.places[0] : to;
    if (!place || this.options.answers?.(place)) return false;
    return this.sockets.has(keyOf(place)) || (await this.options.wake?.(place.address)) === true;
  }

  portsOf(address: string): readonly number[] {
    const own = [...this.sockets.keys()].filter((key) => key.startsWith(`${address} `));
    return own.map((key) => Number(key.slice(address.length + 1))).sort((a, b) => a - b);
  }

  private freePort(address: string): number {
    for (let tries = FIRST_PORT; tries <= LAST_PORT; tries++) {
      this.lastPort = this.lastPort === LAST_PORT ? FIRST_PORT : this.lastPort + 1;
      if (!this.sockets.has(keyOf({ address, port: this.lastPort }))) return this.lastPort;
    }
    throw new SystemError("EADDRINUSE");
  }

  private async send(
    bytes: Uint8Array,
    own: NetworkAddress,
    { onMessage, conntrack }: UdpSocket,
    to: NetworkAddress,
  ): Promise<boolean> {
    const led = this.endpointFor(own, conntrack, to);
    if (led === "refused" || led === "lost") return led === "lost";
    const isInner = isLoopback(led.address);
    const place = isInner ? { address: own.address, port: to.port } : led;
    const isAnswer = this.sockets.get(keyOf(place))?.conntrack.has(keyOf(own));
    if (!isInner && !isAnswer && this.options.lets?.(own.address, place, "UDP") === false) return true;
    if (conntrack.size === MAX_TRACKED_ENDPOINTS) conntrack.delete(conntrack.keys().next().value as string);
    conntrack.set(keyOf(place), to);
    const answerer = this.options.answers?.(place);
    if (answerer) {
      const answer = await answerer(bytes, own.address);
      if (answer) onMessage(answer, to);
      return true;
    }
    if (!this.sockets.has(keyOf(place)) && (await this.options.wake?.(place.address)) === false) return true;
    const socket = this.sockets.get(keyOf(place));
    // replies appear to come from the address that the program sent to, such as a Service's
    socket?.onMessage(
      bytes,
      socket.conntrack.get(keyOf(own)) ?? { address: isInner ? LOOPBACK : own.address, port: own.port },
    );
    return socket !== undefined;
  }

  /**
   * Selects the endpoint for a destination. A socket keeps using the same endpoint of a Service until it is removed.
   */
  private endpointFor(
    own: NetworkAddress,
    conntrack: ReadonlyMap<string, NetworkAddress>,
    to: NetworkAddress,
  ): NetworkAddress | "lost" | "refused" {
    const route = this.options.route?.(to, own.address, "UDP");
    if (route === "lost") return "lost";
    if (!route) return to;
    const before = route.places.find((place) => {
      const last = conntrack.get(keyOf(place));
      return last?.address === to.address && last.port === to.port;
    });
    return before ?? route.places[0] ?? "refused";
  }
}
