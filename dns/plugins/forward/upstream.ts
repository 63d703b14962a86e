import { type DnsReply, readMessage } from "../../../api/dns-wire/read.js";
import { type Channel, formatHostPort, openTcp, openUdp, type UpstreamAddress } from "./channel.js";
import type { ForwardOptions } from "./options.js";

export type UpstreamProtocol = "udp" | "tcp";

export interface Upstream {
  /** The server's host and port, such as `127.0.0.1:53`. */
  readonly address: string;
  /** Sends a message and returns the first reply with its ID. Rejects if the server is unreachable or times out. */
  query(message: Buffer, protocol: UpstreamProtocol): Promise<DnsReply>;
  stop(): void;
}

type UpstreamOptions = Pick<ForwardOptions, "readTimeout" | "expire" | "maxAge" | "maxIdle">;

/** Counts the queries that reused an idle connection (hits), and those that had to open one (misses). */
export interface UpstreamCounters {
  countHit(protocol: UpstreamProtocol): void;
  countMiss(protocol: UpstreamProtocol): void;
}

interface IdleConnection {
  readonly channel: Channel;
  readonly openedAt: number;
  /** Closes the connection when it has been idle for too long. */
  readonly timer: NodeJS.Timeout;
}

/**
 * The timeout for opening a connection. It is the same as the deadline for a whole query. Source: CoreDNS
 * plugin/pkg/proxy maxDialTimeout.
 */
const DIAL_TIMEOUT_MS = 5000;

/** The server closed the connection before it answered. */
class ConnectionClosedError extends Error {}

/** Sends a message and waits for the reply with the same ID. The channel is reusable once the promise resolves. */
function sendAndReceive(
  channel: Channel,
  message: Buffer,
  errorPrefix: string,
  { readTimeout }: UpstreamOptions,
): Promise<DnsReply> {
  const id = message.readUInt16BE(0);
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => fail(new Error(`${errorPrefix}: i/o timeout`)), readTimeout);
    const stopWaiting = (): void => {
      clearTimeout(timer);
      channel.onMessage = () => {};
      channel.onEnd = () => {};
    };
    const fail = (error?: Error): void => {
      stopWaiting();
      channel.close();
      reject(error ?? new ConnectionClosedError(`${errorPrefix}: EOF`));
    };
    channel.onEnd = fail;
    channel.onMessage = (bytes) => {
      const reply = readMessage(bytes);
      // Ignore late replies to earlier queries, and unrelated messages.
      if (reply?.header.id !== id) return;
      stopWaiting();
      resolve(reply);
    };
    channel.send(message);
  });
}

/** Creates a client for one upstream server, with a pool of idle connections. Source: CoreDNS plugin/pkg/proxy. */
export function createUpstream(
  endpoint: UpstreamAddress,
  options: UpstreamOptions,
  counters: UpstreamCounters,
): Upstream {
  const address = formatHostPort(endpoint);
  const idle: Record<UpstreamProtocol, IdleConnection[]> = { udp: [], tcp: [] };
  let stopped = false;

  /** Returns a connection to the idle pool. Closes it instead if the pool is full or the client has stopped. */
  const release = (protocol: UpstreamProtocol, channel: Channel, openedAt: number): void => {
    const pooled = idle[protocol];
    if (stopped || (options.maxIdle > 0 && pooled.length >= options.maxIdle)) {
      channel.close();
      return;
    }
    const evict = (): void => {
      clearTimeout(connection.timer);
      const index = pooled.indexOf(connection);
      if (index >= 0) pooled.splice(index, 1);
      channel.close();
    };
    const timer = setTimeout(evict, options.expire);
    timer.unref();
    const connection: IdleConnection = { channel, openedAt, timer };
    channel.onEnd = evict;
    pooled.push(connection);
  };

  /** Takes a connection from the idle pool, closing those that it finds to be older than `maxAge`. */
  const acquire = (protocol: UpstreamProtocol): IdleConnection | undefined => {
    for (;;) {
      const connection = idle[protocol].shift();
      if (!connection) return undefined;
      clearTimeout(connection.timer);
      connection.channel.onEnd = () => {};
      if (options.maxAge === 0 || performance.now() - connection.openedAt <= options.maxAge) return connection;
      connection.channel.close();
    }
  };

  const openChannel = (protocol: UpstreamProtocol): Promise<Channel> =>
    protocol === "udp" ? openUdp(endpoint) : openTcp(endpoint, DIAL_TIMEOUT_MS);

  return {
    address,
    async query(message, protocol) {
      for (;;) {
        const pooled = acquire(protocol);
        if (pooled) counters.countHit(protocol);
        else counters.countMiss(protocol);

        const channel = pooled?.channel ?? (await openChannel(protocol));
        try {
          const reply = await sendAndReceive(channel, message, `read ${protocol} ${address}`, options);
          release(protocol, channel, pooled?.openedAt ?? performance.now());
          return reply;
        } catch (error) {
          // The server may close an idle connection at any time. If that happened to a pooled connection, retry with
          // another one instead of failing.
          const canRetry = pooled !== undefined && error instanceof ConnectionClosedError;
          if (!canRetry) throw error;
        }
      }
    },
    stop() {
      stopped = true;
      for (const { channel, timer } of [...idle.udp, ...idle.tcp]) {
        clearTimeout(timer);
        channel.onEnd = () => {};
        channel.close();
      }
      idle.udp.length = 0;
      idle.tcp.length = 0;
    },
  };
}
