import type { Socket as DatagramSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type ListenOptions, type Server } from "node:net";
import { allowLargeDatagrams, IPV6_LOOPBACK, LOOPBACK } from "./host-ports.js";

const RETRY_MS = 1000;
/** kubectl listens as soon as it has connected, but no event says that it has chosen another port. */
const MAX_LOAN_MS = 3000;

/**
 * Passes a loopback address's connections to a server, and can lend that address. A server on 127.0.0.1 gets one for ::1,
 * so that no later program can get some clients of `localhost`.
 */
export class LoopbackListener {
  /** Whether this machine has turned out to lack the address. */
  isUnavailable = false;
  private listener: Server | undefined;
  private readonly loans = new Set<NodeJS.Timeout>();
  private isClosed = false;

  constructor(
    private readonly server: Server,
    private readonly port: number,
    private readonly address: Pick<ListenOptions, "host" | "backlog"> = { host: IPV6_LOOPBACK },
  ) {}

  /** Never rejects, because a machine may have no IPv6. */
  async open(): Promise<void> {
    if (this.isClosed || this.loans.size > 0 || this.listener) return;
    const listener = createServer({ allowHalfOpen: true, noDelay: true }, (socket) =>
      this.server.emit("connection", socket),
    );
    this.listener = listener;
    try {
      await once(listener.listen({ ...this.address, port: this.port }), "listening");
      // It was lent or closed while it was opening.
      if (this.listener !== listener) listener.close();
    } catch (error) {
      this.release();
      this.isUnavailable = (error as NodeJS.ErrnoException).code !== "EADDRINUSE";
      // No event says when a borrower has closed its listener.
      if (!this.isUnavailable) setTimeout(() => void this.open(), RETRY_MS).unref();
    }
  }

  /** Gives another program a moment to take the address. The returned function takes it back as soon as it is free. */
  lend(): () => void {
    const endLoan = (): void => {
      clearTimeout(loan);
      if (this.loans.delete(loan)) void this.open();
    };
    const loan = setTimeout(endLoan, MAX_LOAN_MS).unref();
    this.loans.add(loan);
    this.release();
    return endLoan;
  }

  close(): void {
    this.isClosed = true;
    this.release();
  }

  private release(): void {
    if (this.listener?.listening) this.listener.close();
    this.listener = undefined;
  }
}

/** Adds ::1 to a port of 127.0.0.1 that was requested by number. Other programs do not ask for a random port. */
export async function holdIpv6Loopback(
  server: Server,
  host: string,
  requestedPort: number,
): Promise<LoopbackListener | undefined> {
  if (host !== LOOPBACK || requestedPort === 0) return undefined;
  const listener = new LoopbackListener(server, requestedPort);
  await listener.open();
  return listener;
}

/** Does the same for UDP, with a socket from `create`. Rejects with EADDRINUSE if another program has the port on ::1. */
export async function bindIpv6Loopback<T extends DatagramSocket>(
  create: () => T,
  host: string,
  requestedPort: number,
): Promise<T | undefined> {
  if (host !== LOOPBACK || requestedPort === 0) return undefined;
  const socket = create();
  try {
    await once(socket.bind({ port: requestedPort, address: IPV6_LOOPBACK, exclusive: true }), "listening");
  } catch (error) {
    socket.close();
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") throw error;
    // The machine has no IPv6.
    return undefined;
  }
  allowLargeDatagrams(socket);
  // UDP allows datagrams to be lost.
  return socket.on("error", () => {});
}
