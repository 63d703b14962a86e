/** Handles HTTP upgrade requests. They use the normal routes, and therefore the normal authorization and errors. */
import { type IncomingHttpHeaders, type IncomingMessage, type Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { FastifyInstance } from "fastify";

/** A connection that a request may take over. */
export interface UpgradeConnection {
  readonly socket: Socket;
  /** The bytes that the client sent after the request. */
  readonly head: Buffer;
}

const connections = new WeakMap<IncomingMessage, UpgradeConnection>();

/** Returns the connection of an upgrade request, or undefined for an ordinary request. */
export const getUpgradeConnection = (request: IncomingMessage): UpgradeConnection | undefined =>
  connections.get(request);

/** The connection of a request for WebSocket; undefined for other requests. Source: wsstream.IsWebSocketRequest. */
export function getWebSocketConnection(request: IncomingMessage): UpgradeConnection | undefined {
  return isWebSocketRequest(request.headers) ? connections.get(request) : undefined;
}

export function isWebSocketRequest({ upgrade, connection }: IncomingHttpHeaders): boolean {
  // The Connection header is a comma-separated list, such as "keep-alive, Upgrade".
  return upgrade?.toLowerCase() === "websocket" && /(^|[\s,])upgrade($|[\s,])/i.test(connection ?? "");
}

/**
 * Sends protocol upgrade requests through the normal routes. If one gets an ordinary HTTP response instead, its
 * connection is then closed, because Node no longer parses HTTP on it.
 */
export function routeUpgrades(server: Server, routing: FastifyInstance["routing"]): void {
  server.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) => {
    connections.set(request, { socket, head });
    socket.on("error", () => socket.destroy());
    afterPendingResponses(socket, () => route(request, socket));
  });
  const route = (request: IncomingMessage, socket: Socket): void => {
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.on("finish", () => socket.destroySoon());
    routing(request, response);
  };
}

/**
 * Calls `run` once the socket's earlier responses are sent. Node keeps this order for ordinary requests, but not for
 * upgrades.
 */
function afterPendingResponses(socket: Socket, run: () => void): void {
  const { _httpMessage: response } = socket as Socket & { readonly _httpMessage?: ServerResponse | null };
  if (response) response.once("close", () => afterPendingResponses(socket, run));
  else if (!socket.destroyed) {
    // Clear the keep-alive timeout that applies while a connection waits for its next request.
    socket.setTimeout(0);
    run();
  }
}
