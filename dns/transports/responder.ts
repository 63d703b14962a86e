import { randomInt } from "node:crypto";
import type { RemoteInfo } from "node:dgram";
import { once } from "node:events";
import type { AddressInfo, Socket } from "node:net";
import dns2 from "dns2";
import { addLengthPrefix, createFrameReader } from "../../api/dns-wire/frames.js";
import {
  allowLargeDatagrams,
  assertNoListener,
  IPV6_LOOPBACK,
  isPortUnavailable,
} from "../../host/ports/host-ports.js";
import { bindIpv6Loopback, holdIpv6Loopback } from "../../host/ports/ipv6-loopback.js";
import type { DnsExchange } from "../server/exchange.js";

export interface DnsListener {
  readonly port: number;
  stop(): Promise<void>;
}

/**
 * An idle TCP connection is closed after this time. It is measured in real time, not on the cluster's clock, because
 * the client is outside the cluster.
 */
const IDLE_MS = 10_000;
/**
 * The server needs one port for both TCP and UDP. This is how many ports it tries in order to find one that is free
 * for both.
 */
const MAX_PORT_ATTEMPTS = 20;
/** The dynamic ports of RFC 6335, with an exclusive end. */
const DYNAMIC_PORTS = [49152, 65536] as const;

// The servers come from dns2, but messages are parsed by mockube's own code (see api/dns-wire/read.ts).
class UdpServer extends dns2.UDPServer {
  #closed = false;

  constructor(
    host: string,
    private readonly exchange: DnsExchange,
  ) {
    // Detect IPv6 by its colon, because the first call of Node's isIPv6 takes milliseconds.
    super({ type: host.includes(":") ? "udp6" : "udp4" });
  }

  override handle(data: Buffer, from: RemoteInfo): void {
    // An IPv6 socket shows an IPv4 client with an address such as `::ffff:10.0.0.1`.
    const isIPv6Client = from.family === "IPv6" && !from.address.startsWith("::ffff:");
    const reply = this.exchange(data, isIPv6Client ? "udp6" : "udp4", from);
    if (reply instanceof Promise) reply.then((resolved) => this.#reply(resolved, from)).catch(ignoreError);
    else this.#reply(reply, from);
  }

  #reply(reply: Buffer | undefined, to: RemoteInfo): void {
    if (!reply || this.#closed) return;
    // Errors are ignored, because the client may be gone.
    this.send(reply, to.port, to.address, ignoreError);
  }

  stop(): Promise<void> {
    this.#closed = true;
    return new Promise((resolve) => this.close(() => resolve()));
  }
}

class TcpServer extends dns2.TCPServer {
  readonly #open = new Set<Socket>();

  constructor(private readonly exchange: DnsExchange) {
    super();
  }

  /** Called by dns2 for each connection. A connection can carry several queries (RFC 7766). */
  async handle(socket: Socket): Promise<void> {
    this.#open.add(socket);
    const peer = { address: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
    socket.setTimeout(IDLE_MS, () => socket.destroy());
    socket.on("close", () => this.#open.delete(socket));
    socket.on("error", () => socket.destroy());

    let pendingReplies = 0;
    let hasClientEnded = false;
    const endWhenAnswered = (): void => {
      if (hasClientEnded && pendingReplies === 0) socket.end();
    };
    socket.on("end", () => {
      hasClientEnded = true;
      endWhenAnswered();
    });

    const answerQuery = (message: Buffer): void => {
      const reply = this.exchange(message, "tcp", peer);
      if (!(reply instanceof Promise)) {
        write(socket, reply);
        return;
      }
      pendingReplies++;
      reply
        .then((resolved) => {
          pendingReplies--;
          write(socket, resolved);
          endWhenAnswered();
        })
        .catch(() => socket.destroy());
    };
    socket.on("data", createFrameReader(answerQuery));
  }

  stop(): Promise<void> {
    for (const socket of this.#open) socket.destroy();
    return new Promise((resolve) => this.close(() => resolve()));
  }
}

function write(socket: Socket, reply: Buffer | undefined): void {
  if (!reply || !socket.writable) return;
  // Apply backpressure: stop reading queries until the client has read its responses.
  const canWriteMore = socket.write(addLengthPrefix(reply));
  if (canWriteMore || socket.isPaused()) return;
  socket.pause();
  socket.once("drain", () => socket.resume());
}

const ignoreError = (): void => {};

async function waitUntilListening(server: UdpServer | TcpServer): Promise<void> {
  await once(server, "listening");
  // Once the server is listening, an error affects only one message, so it can be ignored.
  server.on("error", ignoreError);
}

async function listenOnPort(host: string, port: number, exchange: DnsExchange): Promise<DnsListener> {
  await assertNoListener(host, port);
  const tcp = new TcpServer(exchange);
  tcp.listen(port, host);
  await waitUntilListening(tcp);
  const boundPort = (tcp.address() as AddressInfo).port;
  const ipv6 = await holdIpv6Loopback(tcp, host, port);

  const udp = new UdpServer(host, exchange);
  let ipv6Udp: UdpServer | undefined;
  const stop = async (): Promise<void> => {
    ipv6?.close();
    await Promise.all([tcp.stop(), udp.stop(), ipv6Udp?.stop()]);
  };
  try {
    udp.bind({ port: boundPort, address: host, exclusive: true });
    await waitUntilListening(udp);
    allowLargeDatagrams(udp);
    ipv6Udp = await bindIpv6Loopback(() => new UdpServer(IPV6_LOOPBACK, exchange), host, port);
  } catch (error) {
    await stop();
    throw error;
  }
  return { port: boundPort, stop };
}

/** Listens on one port for UDP and TCP; 0 picks a port that is free for both. Leaves no socket open if it throws. */
export async function listen(host: string, port: number, exchange: DnsExchange): Promise<DnsListener> {
  for (let attempt = 1; ; attempt++) {
    try {
      // Windows assigns ports in sequence, so asking it again would stay in a block that is reserved for UDP.
      return await listenOnPort(host, attempt === 1 ? port : randomInt(...DYNAMIC_PORTS), exchange);
    } catch (error) {
      if (port !== 0 || attempt === MAX_PORT_ATTEMPTS || !isPortUnavailable(error)) throw error;
    }
  }
}
