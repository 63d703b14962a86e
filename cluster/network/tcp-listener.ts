import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { assertNoListener } from "../../client/helpers/host-ports.js";
import { holdIpv6Loopback, type Ipv6LoopbackListener } from "../../client/helpers/ipv6-loopback.js";

/** A port whose connections are passed to a server. */
export interface ListeningPort {
  readonly port: number;
  /** Set for a TCP port of 127.0.0.1 that was requested by number. */
  readonly ipv6?: Pick<Ipv6LoopbackListener, "lend"> | undefined;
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
  const server = createServer(
    { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_DELAY_MS },
    (socket) => {
      sockets.add(socket);
      socket.on("close", () => sockets.delete(socket));
      // Handle errors at once, because a client may disconnect before a server has taken over the connection.
      socket.on("error", () => socket.destroy());
      onConnection(socket);
    },
  );
  await once(server.listen({ host, port, backlog: BACKLOG }), "listening");
  const ipv6 = await holdIpv6Loopback(server, host, port);
  return {
    port: (server.address() as AddressInfo).port,
    ipv6,
    close() {
      server.close();
      ipv6?.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
