import { createSocket } from "node:dgram";
import { connect, isIPv6 } from "node:net";
import { addLengthPrefix, createFrameReader } from "../../../api/dns-wire/frames.js";

/** A connection to an upstream server, for one query at a time. Timeouts use real time, not the cluster's clock. */
export interface Channel {
  send(message: Buffer): void;
  /** Called with each message received. The sender of a query sets this handler to get the reply. */
  onMessage: (message: Buffer) => void;
  /** Called when the channel becomes unusable. There is no error if the peer closed it. */
  onEnd: (error?: Error) => void;
  close(): void;
}

export interface UpstreamAddress {
  readonly host: string;
  readonly port: number;
}

/** Formats a host and port as `127.0.0.1:53` or `[::1]:53`. */
export const formatHostPort = ({ host, port }: UpstreamAddress): string =>
  `${isIPv6(host) ? `[${host}]` : host}:${port}`;

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "network is unreachable",
};

/** Creates a network error with the message that CoreDNS would log. */
const networkError = (operation: string, endpoint: UpstreamAddress, error: NodeJS.ErrnoException): Error =>
  new Error(`${operation} ${formatHostPort(endpoint)}: ${REASONS[error.code ?? ""] ?? error.message}`);

const noopHandlers = (): Pick<Channel, "onMessage" | "onEnd"> => ({ onMessage: () => {}, onEnd: () => {} });

/** Opens a connected UDP socket, which only accepts messages from this server. */
export function openUdp(endpoint: UpstreamAddress): Promise<Channel> {
  const socket = createSocket(isIPv6(endpoint.host) ? "udp6" : "udp4");
  const channel: Channel = { ...noopHandlers(), send: (message) => socket.send(message), close: () => socket.close() };
  return new Promise((resolve, reject) => {
    socket.once("error", reject);
    socket.connect(endpoint.port, endpoint.host, (error?: Error) => {
      socket.removeListener("error", reject);
      // Once the socket is connected, an error means that no server is listening at the endpoint.
      socket.on("error", (reason) => channel.onEnd(networkError("read udp", endpoint, reason)));
      if (error) {
        socket.close();
        reject(networkError("dial udp", endpoint, error));
        return;
      }
      socket.on("message", (message) => channel.onMessage(message));
      resolve(channel);
    });
  });
}

/** Opens a TCP connection. Rejects on an error, or after `timeout` ms. */
export function openTcp(endpoint: UpstreamAddress, timeout: number): Promise<Channel> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: endpoint.host, port: endpoint.port, noDelay: true });
    const channel: Channel = {
      ...noopHandlers(),
      send: (message) => void socket.write(addLengthPrefix(message)),
      close: () => socket.destroy(),
    };
    const timer = setTimeout(() => socket.destroy(new Error("i/o timeout")), timeout);

    // Node emits `close` after `error`, so an error is saved here and reported from the `close` handler.
    let failure: Error | undefined;
    let hasConnected = false;
    socket.on("connect", () => {
      clearTimeout(timer);
      hasConnected = true;
      resolve(channel);
    });
    socket.on("error", (error) => {
      failure = networkError(hasConnected ? "read tcp" : "dial tcp", endpoint, error);
    });
    socket.on("close", () => {
      clearTimeout(timer);
      if (hasConnected) channel.onEnd(failure);
      else reject(failure ?? new Error(`dial tcp ${formatHostPort(endpoint)}: closed`));
    });
    const onData = createFrameReader((message) => channel.onMessage(message));
    socket.on("data", onData);
  });
}
