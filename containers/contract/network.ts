/** Routes, faults and connections of the pods' network. */

import type { Duplex } from "node:stream";
import type { NetworkAddress } from "./attempts.js";

export type TransportProtocol = "TCP" | "UDP";

export interface ServiceRoute {
  /** Endpoints, in the order in which they are tried. */
  readonly endpoints: readonly NetworkAddress[];
  /** The source address that the endpoints see, if the client's address is translated. */
  readonly as?: string | undefined;
  /** The node that was dialled, as for a node port or a host port. The packets pass through it in both directions. */
  readonly via?: string | undefined;
}

export interface PathFaults {
  readonly isEmpty: boolean;
  /** Whether the packets between two addresses are dropped, in both directions. */
  drops(client: string, server: string): boolean;
  isPoweredOff(address: string): boolean;
  /** Returns a function that removes the listener. */
  onChange(listener: () => void): () => void;
}

/**
 * The client's end of a connection. `isSimulated` is set if a catch-all listener accepted it, rather than one on that
 * specific port. `isPlaceholder` is set if the server only substitutes for an unsimulated program, so its response is
 * meaningless. `isRelayed` is set if the server is a real program on this machine.
 */
export type Connected = Duplex & {
  readonly isSimulated?: boolean;
  readonly isPlaceholder?: boolean;
  /** The client sets this, to tell a placeholder's response from a connection that only tests the port. */
  onPlaceholderResponse?(): void;
  readonly isRelayed?: boolean;
};

/** A network outside this process, which has the UDP ports that no simulated program has bound at some addresses. */
export interface UdpRelay {
  serves(address: string): boolean;
  /** Real time, in milliseconds. */
  now(): number;
  deliver(bytes: Uint8Array, from: NetworkAddress, to: NetworkAddress): void;
  /** Called when the result of `listServers` has changed. */
  onServersChanged(): void;
}

/** The simulated network, as a `UdpRelay` uses it. */
export interface RelayedUdp {
  reachesPod(from: string, to: NetworkAddress): Promise<boolean>;
  send(bytes: Uint8Array, from: NetworkAddress, to: NetworkAddress): Promise<boolean>;
  /** Lists the ports that simulated programs have bound by number. */
  listServers(): NetworkAddress[];
}
