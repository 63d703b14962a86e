/**
 * Carries datagrams between real pods and mockube. Node cannot tell where a datagram was sent, so the router has a
 * socket for each address and port. The ports that the cluster knows are opened in advance, and all others on first
 * use.
 */

import type { Socket } from "node:dgram";
import { isIPv4 } from "node:net";
import type { NetworkAddress } from "../../../containers/contract/index.js";
import { isLoopback } from "../../../simulation/kernel/loopback.js";
import type { SocketBroker } from "../../common/socket-broker.js";
import { fromAlias, toAlias } from "./node-ports.js";

/**
 * Limits the sockets that are opened in advance, and separately those opened on first use. Each takes a file
 * descriptor.
 */
const MAX_SOCKETS = 512;

const keyOf = ({ address, port }: NetworkAddress): string => `${address}:${port}`;
const isBindable = ({ address, port }: NetworkAddress): boolean =>
  isIPv4(address) && !isLoopback(address) && address !== "0.0.0.0" && port > 0;

export class UdpSockets {
  /** The open sockets, from the least to the most recently used. */
  private readonly sockets = new Map<string, Promise<Socket | undefined>>();
  private known = new Set<string>();
  private isClosed = false;

  constructor(
    private readonly broker: SocketBroker,
    private readonly onMessage: (bytes: Buffer, from: NetworkAddress, to: NetworkAddress) => void,
    private readonly onError: (error: Error) => void,
  ) {}

  /** Opens these ports, and keeps them open. If there are too many, the first ports in the list are kept. */
  setKnown(ports: readonly NetworkAddress[]): void {
    const kept = [...new Map(ports.map((port) => [keyOf(port), port]))].slice(0, MAX_SOCKETS);
    this.known = new Set(kept.map(([key]) => key));
    for (const [, port] of kept) void this.open(port);
  }

  async whenOpen(): Promise<void> {
    await Promise.all(this.sockets.values());
  }

  /** Opens a socket. Resolves to undefined after a failure. The next use tries again. */
  async open(local: NetworkAddress): Promise<Socket | undefined> {
    if (this.isClosed || !isBindable(local)) return undefined;
    const key = keyOf(local);
    const socket = this.sockets.get(key) ?? this.bind(local);
    this.sockets.delete(key);
    this.sockets.set(key, socket);
    for (const oldest of this.sockets.keys()) {
      if (this.sockets.size <= this.known.size + MAX_SOCKETS) break;
      if (!this.known.has(oldest)) void this.remove(oldest);
    }
    return socket;
  }

  private async bind(local: NetworkAddress): Promise<Socket | undefined> {
    try {
      const socket = await this.broker.bindUdp(local.port, local.address);
      socket.on("message", (bytes, { address, port }) => {
        const to = { ...local, address: fromAlias(local.address, address) };
        if (port > 0) this.onMessage(bytes, { address, port }, to);
      });
      return socket.on("error", this.onError).unref();
    } catch (error) {
      this.sockets.delete(keyOf(local));
      if (!this.isClosed) this.onError(error as Error);
      return undefined;
    }
  }

  async send(bytes: Uint8Array, from: NetworkAddress, to: NetworkAddress): Promise<void> {
    const socket = await this.open({ ...from, address: toAlias(from.address, to.address) });
    try {
      socket?.send(bytes, to.port, to.address);
    } catch (error) {
      if (!this.isClosed) this.onError(error as Error);
    }
  }

  private async remove(key: string): Promise<void> {
    const socket = this.sockets.get(key);
    this.sockets.delete(key);
    (await socket)?.close();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([...this.sockets.keys()].map((key) => this.remove(key)));
  }
}
