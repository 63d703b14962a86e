/** Connection-level HTTP handling: header limits, malformed requests and backpressure. */
import type { Server } from "node:http";
import type { Server as NetServer, Socket } from "node:net";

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

/** The response to a plain HTTP request on a TLS port. Source: net/http server.go. */
export const NOT_TLS = "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

/** Whether a TLS handshake has failed because the client sent an HTTP request. */
export const isPlainHttp = ({ code }: NodeJS.ErrnoException): boolean => code === "ERR_SSL_HTTP_REQUEST";

/** Builds a key that is the same for a TCP socket and for the TLS socket that wraps it. */
export const addressKey = ({ localPort, remoteAddress, remotePort }: Socket): string =>
  `${localPort} ${remoteAddress} ${remotePort}`;

/**
 * Answers plain HTTP on a TLS port. OpenSSL recognizes the request, so no connection is inspected beforehand. Node closes
 * the connection right after it has reported the error, but until then the TCP socket below TLS can send.
 */
export function answerPlainHttp(server: NetServer, findTcpSocket: (addressKey: string) => Socket | undefined): void {
  server.prependListener("tlsClientError", (error: Error, socket: Socket) => {
    if (!isPlainHttp(error)) return;
    const tcpSocket = findTcpSocket(addressKey(socket));
    // The client may have left already.
    tcpSocket?.on("error", () => {}).write(NOT_TLS);
  });
}

/**
 * Handles the connections of an HTTPS server that have not completed a TLS handshake. Node's `closeAllConnections` does
 * not know them, so closing the server would wait until their clients leave.
 */
export function superviseHandshakes(server: Server): void {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
  });
  answerPlainHttp(server, (key) => [...sockets].find((socket) => addressKey(socket) === key));
  const closeEstablished = server.closeAllConnections.bind(server);
  server.closeAllConnections = () => {
    closeEstablished();
    for (const socket of sockets) socket.destroy();
  };
}

const inProcessSockets = new WeakSet<Socket>();

export const markInProcess = (socket: Socket): void => void inProcessSockets.add(socket);

/** Whether a socket belongs to an in-process connection, as opposed to one over the machine's network. */
export const isInProcessSocket = (socket: Socket | undefined): boolean =>
  socket !== undefined && inProcessSockets.has(socket);
