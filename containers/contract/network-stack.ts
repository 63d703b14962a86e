/** The network as the programs of one pod see it. */
import type { Duplex } from "node:stream";
import type { OnDenied } from "./attempts.js";

/** A network interface that a program has added. */
export interface NetworkLink {
  readonly index: number;
  /** The link type, such as `dummy`. */
  readonly type: string;
  readonly isUp: boolean;
}

/** A CoreDNS server in a pod. */
export interface PodNames {
  /** Resolves to the response to a DNS message, or to `undefined` if there is none. */
  answer(
    message: Uint8Array,
    from: { readonly address: string; readonly port: number },
  ): Promise<Uint8Array | undefined>;
  /** Serves DNS over TCP. */
  accept(connection: Duplex): void;
  /** The HTTP endpoints for health and metrics. */
  readonly pages: readonly { readonly port: number; readonly path: string; text(): string }[];
}

interface PodNamesOptions {
  readonly corefile: string;
  /** The container's `/etc/hosts`. */
  readonly hosts: string;
  /** Those of the container's `/etc/resolv.conf`. */
  readonly nameServers: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Receives each line of the server's log. */
  print(line: string): void;
}

/** The pod's network stack. */
export interface NetworkStack {
  readonly address: string;
  /** Interfaces that programs of this container have added, by name. */
  readonly links: Map<string, NetworkLink>;
  /**
   * Sends a DNS message to a name server that is not a pod, by default the cluster's. Resolves to the response, or to
   * `undefined` if there is none.
   */
  ask(message: Uint8Array, onDenied?: OnDenied, server?: string): Promise<Uint8Array | undefined>;
  /**
   * Says what is at a name server's address. `pod` means that a datagram finds out whether anything listens, and
   * `cluster` is the cluster's DNS. `ask` stands for the `other` ones.
   */
  findNameServer(address: string): Promise<"pod" | "cluster" | "other">;
  /**
   * Creates a DNS server from a Corefile. Resolves to an error message if the Corefile is invalid, or to `undefined` if
   * the cluster has no DNS.
   */
  serveNames?(options: PodNamesOptions): Promise<PodNames | string | undefined>;
  /** The full name of the kube-dns Service, if mockube's options have left it or its DNS server out. */
  readonly omittedDnsService?: string;
  /**
   * Accepts connections until the returned function is called. `"others"` listens on every port of the pod that has no
   * other listener. `hosts` are the addresses to bind, by default all: a listener on `localhost`, `127.0.0.1` or `::1`
   * refuses connections to the pod's IP, and the reverse. Any other host counts as all addresses, and an empty list as
   * none. Throws EADDRINUSE if the port is taken.
   */
  listen(port: number | "others", accept: (connection: Duplex) => void, hosts?: readonly string[]): () => void;
  /**
   * Relays connections to a program outside this process, until the returned function is called. `find` is called for
   * each connection to a port without a listener. It returns a connection handler, or `undefined` if the program does
   * not listen on that port. `isLocal` is true for a client of the pod's loopback address. `from` is the client's address.
   * The sockets that `listSockets` returns are in use for `listen`.
   */
  relay(
    find: (port: number, isLocal: boolean, from: string) => Promise<((connection: Duplex) => void) | undefined>,
    listSockets?: () => readonly { readonly address: string; readonly port: number }[],
  ): () => void;
  /**
   * Opens a TCP connection. Rejects with ECONNREFUSED, EHOSTUNREACH or ETIMEDOUT. A timeout is reported immediately;
   * `dial` in `simulation/lib/net/connection.ts` waits as a real program would.
   */
  connect(address: string, port: number): Promise<Duplex>;
  /** Returns a line for the user about a name that was not found, or an address and port that were not reached. */
  explainFailure?(host: string, port?: number): string | undefined;
  /** Lists the pod's open TCP ports with their bind addresses, and its open UDP ports. */
  ports(): Promise<{
    readonly tcp: readonly { readonly address: string; readonly port: number }[];
    readonly udp: readonly number[];
  }>;
  /**
   * Opens a UDP port; 0 picks a free port. `hear` receives each datagram and its sender. Throws EADDRINUSE if the port
   * is taken.
   */
  bind(
    port: number,
    hear: (message: Uint8Array, from: { readonly address: string; readonly port: number }) => void,
  ): Datagrams;
}

/** An open UDP port. */
export interface Datagrams {
  readonly port: number;
  /**
   * Sends a datagram. Resolves to false if the destination reports that the port is closed. Lost datagrams are not
   * reported.
   */
  send(message: Uint8Array, address: string, port: number): Promise<boolean>;
  close(): void;
}
