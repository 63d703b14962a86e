/** What the simulated network asks the cluster: where an address leads, and whether traffic may pass. */

import type { Duplex } from "node:stream";
import type {
  NetworkAddress,
  OnDenied,
  PathFaults,
  ServiceRoute,
  TransportProtocol,
} from "../../../containers/contract/index.js";

export interface VirtualNetworkOptions {
  /** They apply to what is dialled, and not to `connect`, with which a node reaches its own pods. */
  readonly faults?: PathFaults;
  /**
   * Starts any container at this IP address whose start was deferred, so that it can accept a connection. Resolves to
   * false if no container has the address.
   */
  wake?(address: string): Promise<boolean>;
  /** Whether the real pod at this address would not listen on a port either. Default: unknown. */
  isCertainlyClosed?(address: string, port: number): boolean;
  /** Whether the port belongs to a local program of the pod, so that no placeholder of another container answers there. */
  isReservedPort?(address: string, port: number): boolean;
  /** Finds a built-in TCP server, such as the API server, for a client at the address `from`. */
  findBuiltInTcpServer?(
    address: string,
    port: number,
    from: string,
  ): ((connection: Duplex & SocketPeer) => void) | undefined;
  /** Finds a built-in server that does the work of a placeholder, and gets its connections. */
  readonly findSubstituteServer?: VirtualNetworkOptions["findBuiltInTcpServer"];
  /**
   * Connects to a program outside this Node process, when no simulated program listens on the port. Resolves to
   * undefined if no external program listens either.
   */
  connectExternal?(address: string, port: number): Promise<Duplex | undefined>;
  /** Finds a built-in UDP server, such as the cluster's DNS server. */
  findBuiltInUdpServer?(
    to: NetworkAddress,
  ): ((message: Uint8Array, from: string) => Promise<Uint8Array | undefined>) | undefined;
  /**
   * Resolves a destination to endpoints. Returns "lost" if the packets are dropped, or undefined if the address needs
   * no translation.
   */
  route?(to: NetworkAddress, from: string, protocol: TransportProtocol): ServiceRoute | "lost" | undefined;
  /** Whether network policies allow the connection. If not, `onDenied` gets the reason. */
  isAllowedByPolicy?(
    from: string,
    to: NetworkAddress,
    protocol: TransportProtocol,
    as?: string,
    onDenied?: OnDenied,
  ): boolean;
}

/** The net.Socket properties that servers read from a connection. */
export interface SocketPeer {
  readonly remoteAddress: string;
  readonly remotePort: number;
}
