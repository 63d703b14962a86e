import type { ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";
import { loadOnce } from "../codec/lazy.js";
import type { UpgradeConnection } from "../transport/upgrade.js";
import { MessageWriter } from "./message-writer.js";

/** The size limit for a message. Exceeding it ends the connection. Source: x/net/websocket DefaultMaxPayloadBytes. */
const MAX_MESSAGE_BYTES = 32 * 1024 * 1024;
/** The interval of TCP keep-alive probes. Source: net.ListenConfig. */
const KEEP_ALIVE_MS = 15_000;

const loadWs = loadOnce(() => import("ws"));

/** Returns the client's protocols, best first. */
export const requestedProtocols = (response: ServerResponse): string[] => {
  const header = response.req.headers["sec-websocket-protocol"]?.trim();
  return header ? header.split(",").map((protocol) => protocol.trim()) : [];
};

export interface NegotiatedWebSocket {
  readonly socket: WebSocket;
  readonly messages: MessageWriter;
  /** The negotiated subprotocol, or "" if the client requested none. */
  readonly protocol: string;
}

/**
 * Accepts a WebSocket with the client's first supported protocol. If there is none, sends an error and returns
 * undefined. Source: wsstream handshake.
 */
export async function openWebSocket(
  response: ServerResponse,
  { socket, head }: UpgradeConnection,
  supported: readonly string[],
): Promise<NegotiatedWebSocket | undefined> {
  const { WebSocketServer } = await loadWs();
  const offered = requestedProtocols(response);
  const protocol = (offered.length > 0 ? offered : [""]).find((name) => supported.includes(name));
  response.detachSocket(socket);
  if (protocol === undefined) {
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    return undefined;
  }

  const server = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: MAX_MESSAGE_BYTES,
    skipUTF8Validation: true,
  });
  // `ws` rejects subprotocol names with a slash, such as "SPDY/3.1+portforward.k8s.io", so hide the header from it.
  delete response.req.headers["sec-websocket-protocol"];
  if (protocol) server.on("headers", (headers) => headers.push(`Sec-WebSocket-Protocol: ${protocol}`));
  let opened: WebSocket | undefined;
  server.handleUpgrade(response.req, socket, head, (client) => {
    opened = client;
  });
  // If the handshake was invalid, `ws` has already sent an error response.
  if (!opened) return undefined;
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  opened.on("error", () => {});
  return { socket: opened, messages: new MessageWriter(opened, socket), protocol };
}

/** Wraps a WebSocket as a duplex byte stream. */
export async function toDuplex(socket: WebSocket): Promise<Duplex> {
  const { createWebSocketStream } = await loadWs();
  return createWebSocketStream(socket);
}
