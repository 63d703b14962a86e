/**
 * Network code that local programs and real pods share: a pod's link to its gateway, and the forwarding of ports to the
 * pod's other containers.
 */
import type { Server, Socket } from "node:net";
import { createLimiter } from "../../client/helpers/limiter.js";
import type { SocketBroker } from "./socket-broker.js";

/** Calico uses the same address. */
export const GATEWAY_ADDRESS = "169.254.1.1";
export const DNS_PORT = 53;
/** The idle timeout of socket brokers. It is long, so that periodic probes do not restart a broker each time. */
export const BROKER_IDLE_MS = 60_000;

/** Tries both loopback addresses, as containerd does for a forwarded port. */
export const connectToLoopback = (broker: SocketBroker, port: number): Promise<Socket> =>
  broker.connect(port).catch(() => broker.connect(port, "::1"));

/** The listeners in one namespace that forward the process's connections. */
export class ForwardedPorts {
  private readonly servers = new Map<number, Server>();
  private readonly serialize = createLimiter();
  private isClosed = false;

  constructor(
    private readonly broker: SocketBroker,
    private readonly onConnection: (socket: Socket) => void,
  ) {}

  has(port: number): boolean {
    return this.servers.has(port);
  }

  /** Listens on exactly these ports, apart from those that are taken. Open connections stay. */
  set(ports: readonly number[]): Promise<void> {
    return this.serialize(async () => {
      const wanted = new Set(this.isClosed ? [] : ports);
      for (const [port, server] of this.servers) {
        if (wanted.delete(port)) continue;
        server.close();
        this.servers.delete(port);
      }
      await Promise.all([...wanted].map((port) => this.listen(port)));
    });
  }

  private async listen(port: number): Promise<void> {
    const server = await this.broker.listen(port, "0.0.0.0").catch(() => undefined);
    if (server)
      this.servers.set(
        port,
        server.on("connection", this.onConnection).on("error", () => {}),
      );
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.set([]);
    this.broker.close();
  }
}
