/** The WebSocket connections of the page's terminals. */
import type { Server } from "node:http";
import { unescape as percentDecode } from "node:querystring";
import type { WebSocket, WebSocketServer } from "ws";
import { MAX_INPUT_BYTES, SOCKET_PROTOCOL } from "../protocol/terminal.js";
import { isCrossOrigin, isServedHost, type PageHosts } from "./hosts.js";
import type { SiteFinder } from "./site.js";
import { refuseTerminal } from "./terminal.js";

/** The page sends no longer message, even if JSON needs six characters for each byte of input. */
const MAX_MESSAGE_BYTES = 7 * MAX_INPUT_BYTES;

const PING_MS = 30_000;
const MAX_UNANSWERED_PINGS = 3;

/** Closes a connection whose browser has left the network, which would hold one of a learner's terminals forever. */
export function closeWhenSilent(socket: WebSocket, pingMs = PING_MS): WebSocket {
  let unanswered = 0;
  const timer = setInterval(() => {
    // A paused socket reads no answers.
    if (socket.isPaused) return;
    if (unanswered++ < MAX_UNANSWERED_PINGS) socket.ping();
    else socket.terminate();
  }, pingMs).unref();
  return socket
    .on("close", () => clearInterval(timer))
    .on("pong", () => {
      unanswered = 0;
    });
}

/** Accepts WebSocket connections. Returns a function that closes them all. */
export function acceptSockets(server: Server, hosts: PageHosts, siteOf: SiteFinder): () => void {
  let sockets: WebSocketServer | undefined;
  server.on("upgrade", async (request, connection, head) => {
    // Node removes its own error listener on an upgrade. Without one, a connection reset would crash the process.
    connection.on("error", () => {});

    // The page sends its token as a second WebSocket subprotocol.
    const [protocol, token = ""] = (request.headers["sec-websocket-protocol"] ?? "").split(/, */);
    const { terminals } = siteOf(percentDecode(token), request.socket.remoteAddress ?? "") ?? {};
    const isSameOrigin = isServedHost(hosts, request.headers.host) && !isCrossOrigin(request, hosts);
    const isTerminalRequest = protocol === SOCKET_PROTOCOL && request.url === "/terminal";
    if (!terminals || !isTerminalRequest || !isSameOrigin) return connection.end("HTTP/1.1 403 Forbidden\r\n\r\n");

    const { WebSocketServer } = await import("ws");
    sockets ??= new WebSocketServer({
      noServer: true,
      maxPayload: MAX_MESSAGE_BYTES,
      // One message for each turn of the event loop, so that a busy page does not delay the others.
      allowSynchronousEvents: false,
      handleProtocols: () => SOCKET_PROTOCOL,
    });
    sockets.handleUpgrade(request, connection, head, (socket) => {
      // An invalid frame closes the socket by itself, also before it has a shell.
      socket.on("error", () => {});
      try {
        terminals(closeWhenSilent(socket));
      } catch (error) {
        refuseTerminal(socket, error);
      }
    });
  });
  return () => {
    for (const socket of sockets?.clients ?? []) socket.terminate();
  };
}
