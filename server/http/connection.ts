/** Connection-level HTTP handling: header limits, malformed requests and backpressure. */
import type { Server } from "node:http";
import type { Socket } from "node:net";

/**
 * The maximum length of the request line and all headers. Source: net/http DefaultMaxHeaderBytes, and the 4 KiB that
 * initialReadLimitSize adds.
 */
export const MAX_REQUEST_HEADER_BYTES = 1024 * 1024 + 4096;
const RESET_AFTER_MS = 500;

/** Responds to malformed requests and oversized headers as net/http does. */
export function handleClientError(error: Error, socket: Socket): void {
  const { code } = error as { code?: string };
  // Do nothing if the connection is closed, or was already answered. Node reports the same error again for each further
  // chunk of data.
  if (code === "ECONNRESET" || socket.destroyed || socket.writableEnded) return;
  // Close idle connections silently. A client would mistake an error message for the response to its next request.
  if (code === "ERR_HTTP_REQUEST_TIMEOUT") {
    socket.destroy();
    return;
  }
  const status = code === "HPE_HEADER_OVERFLOW" ? "431 Request Header Fields Too Large" : "400 Bad Request";
  socket.end(`HTTP/1.1 ${status}\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n${status}`);
  destroyLater(socket);
}

/**
 * Destroys a socket after a delay, so that a client that is still sending does not lose the response. Source: net/http
 * rstAvoidanceDelay.
 */
function destroyLater(socket: Socket): void {
  setTimeout(() => socket.destroy(), RESET_AFTER_MS).unref();
}

/**
 * Makes a socket close only after a delay. Use this when responding before the request's body has arrived, so that the
 * client does not lose the response.
 */
export function closeGracefully(socket: Socket): void {
  // Node calls this after the last answer was sent
  socket.destroySoon = () => {
    socket.end();
    destroyLater(socket);
  };
}

const leaveRunning = (): void => {};

/**
 * Keeps the HTTP parser running while a response is being sent. Node would pause the socket and its parser. But a
 * paused TLS socket still delivers decrypted data, which the paused parser rejects with a 400 (HPE_PAUSED).
 * `connectionEvent` is the server event that hands a connection to HTTP.
 */
export function keepParsing(
  server: Server,
  connectionEvent: "secureConnection" | "connection" = "secureConnection",
): void {
  server.on(connectionEvent, (socket: { parser?: { pause?: () => void } }) => {
    if (socket.parser?.pause) socket.parser.pause = leaveRunning;
  });
}

/**
 * Configures a server's connections to behave like Go's net/http, which limits the total size of the headers but not
 * their number.
 */
export function configureConnections(server: Server, connectionEvent?: "secureConnection" | "connection"): void {
  // 0 means unlimited. By default, Node drops all headers after the first 2,000.
  server.maxHeadersCount = 0;
  keepParsing(server, connectionEvent);
}

/**
 * Makes `closeAllConnections` include connections that are still in their TLS handshake. Node's does not know them yet,
 * so closing the server would wait until their clients leave.
 */
export function closeHandshakesToo(server: Server): void {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
  });
  const closeEstablished = server.closeAllConnections.bind(server);
  server.closeAllConnections = () => {
    closeEstablished();
    for (const socket of sockets) socket.destroy();
  };
}
