import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { assertNoListener } from "../../host/ports/host-ports.js";
import { holdIpv6Loopback, LoopbackListener } from "../../host/ports/ipv6-loopback.js";

/** A port whose connections are passed to a server. */
export interface ListeningPort {
  readonly port: number;
  /**
   * Lends a TCP port of 127.0.0.1 that was requested by number: see `LoopbackListener.lend`. It lends ::1, which
   * interrupts nothing. On a machine without IPv6, `mayInterrupt` lets it lend 127.0.0.1.
   */
  lend?(options: { readonly mayInterrupt: boolean }): (() => void) | undefined;
  /** Stops listening and closes all connections. */
  close(): void;
}

/** The idle time before TCP keep-alive probes start. */
const KEEP_ALIVE_DELAY_MS = 60_000;

/**
 * The listen backlog. Node's default of 511 is too small for thousands of simultaneous clients. The operating system
 * caps the backlog at its own limit. Go servers use that limit directly.
 */
export const BACKLOG = 4096;

/**
 * Listens on a TCP port, or on any free port if `port` is 0. Calls `onConnection` for each connection. Rejects with the
 * system error if the port cannot be opened.
 */
export async function listenTcp(
  host: string,
  port: number,
  onConnection: (socket: Socket) => unknown,
): Promise<ListeningPort> {
  await assertNoListener(host, port);
  const sockets = new Set<Socket>();
  // Use the same socket options as Node's HTTP servers, plus keep-alive probes to detect peers that have vanished.
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    socket.setKeepAlive(true, KEEP_ALIVE_DELAY_MS);
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    // Handle errors at once, because a client may disconnect before a server has taken over the connection.
    socket.on("error", () => socket.destroy());
    onConnection(socket);
  });
  await once(server.listen({ host, port, backlog: BACKLOG }), "listening");
  const ipv6 = await holdIpv6Loopback(server, host, port);
  let ipv4: LoopbackListener | undefined;
  return {
    port: (server.address() as AddressInfo).port,
    lend({ mayInterrupt }) {
      if (!ipv6?.isUnavailable) return ipv6?.lend();
      if (!mayInterrupt) return undefined;
      // The open connections stay, and the server gets later ones from the new listener.
      if (!ipv4) server.close();
      ipv4 ??= new LoopbackListener(server, port, { host, backlog: BACKLOG });
      return ipv4.lend();
    },
    close() {
      server.close();
      ipv4?.close();
      ipv6?.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
