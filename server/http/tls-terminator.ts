/**
 * Terminates TLS for several API servers that share a certificate, and dispatches each connection by port. Forked
 * clusters share one TLS context and one set of HTTP routes, because creating a TLS context takes longer than the fork
 * itself.
 */

import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import {
  createSecureContext,
  createServer as createTlsServer,
  type SecureContext,
  TLSSocket,
  Server as TlsServer,
} from "node:tls";
import type { FastifyInstance } from "fastify";
import {
  addressKey,
  answerPlainHttp,
  configureConnections,
  handleClientError,
  isPlainHttp,
  markInProcess,
  NOT_TLS,
} from "../transport/connection.js";
import { prioritizeHandshakes } from "../transport/handshake-priority.js";
import { type TlsOptions, tlsSettings, trackClientCertificates } from "../transport/tls.js";
import { routeUpgrades } from "../transport/upgrade.js";
import {
  type AppOptions,
  createRoutes,
  createServerContext,
  HTTP_SERVER_OPTIONS,
  KEEP_ALIVE_MS,
  type ServerContext,
} from "./app.js";

/** Shares one TLS context, which is slow to create, between servers. */
export interface TlsTerminator {
  /** Performs the TLS handshake on a new TCP connection, and then passes the connection to `server`. */
  accept(socket: Socket, server: Server): void;
  /** Performs the TLS handshake for an in-process connection, and passes it to `server`. */
  acceptInProcess(connection: InProcessConnection, server: Server): void;
}

/** A connection within the process that has addresses like a socket. */
export type InProcessConnection = Duplex & Pick<Socket, "remoteAddress" | "remotePort">;

/**
 * Returns a function that provides the TLS context. Creating a context is slow, so it is reused until the client CAs
 * change.
 */
function cacheSecureContext(options: TlsOptions): () => SecureContext {
  let cached: { readonly clients: unknown; readonly context: SecureContext } | undefined;
  return () => {
    const clients = options.clientCas();
    if (cached?.clients !== clients) cached = { clients, context: createSecureContext(tlsSettings(options)) };
    return cached.context;
  };
}

export function createTlsTerminator(options: TlsOptions): TlsTerminator {
  const tlsServer = createTlsServer(tlsSettings(options));
  trackClientCertificates(tlsServer, options);
  prioritizeHandshakes(tlsServer);
  const getSecureContext = cacheSecureContext(options);

  const serversByAddress = new Map<string, { readonly server: Server; readonly socket: Socket }>();
  /** In-process connections are tracked by identity, because simulated addresses can repeat across clusters. */
  const serversBySocket = new WeakMap<Socket, { readonly server: Server }>();
  tlsServer.on("secureConnection", (socket) => {
    const target = serversBySocket.get(socket) ?? serversByAddress.get(addressKey(socket));
    if (target) target.server.emit(target.server instanceof TlsServer ? "secureConnection" : "connection", socket);
    else socket.destroy();
  });
  tlsServer.on("tlsClientError", handleClientError);
  answerPlainHttp(tlsServer, (key) => serversByAddress.get(key)?.socket);

  return {
    accept(socket, server) {
      if (socket.destroyed) return;
      const key = addressKey(socket);
      const registration = { server, socket };
      serversByAddress.set(key, registration);
      socket.once("close", () => {
        // Delete only this registration, because a newer connection may have reused the addresses.
        if (serversByAddress.get(key) === registration) serversByAddress.delete(key);
      });
      tlsServer.emit("connection", socket);
    },
    acceptInProcess(connection, server) {
      const settings = { ...tlsSettings(options), isServer: true, secureContext: getSecureContext() };
      const socket = new TLSSocket(connection as unknown as Socket, settings);
      const { remoteAddress, remotePort } = connection;
      Object.defineProperties(socket, { remoteAddress: { value: remoteAddress }, remotePort: { value: remotePort } });
      serversBySocket.set(socket, { server });
      markInProcess(socket);

      const onHandshakeError = (error: Error): void => {
        if (isPlainHttp(error)) connection.end(NOT_TLS);
        else connection.destroy();
      };
      // A client that only checks the port, such as `nc`, waits for the server to close too.
      const onEarlyEnd = (): void => void connection.end();
      socket.once("error", onHandshakeError);
      connection.once("end", onEarlyEnd);
      socket.once("secure", () => {
        socket.off("error", onHandshakeError);
        connection.off("end", onEarlyEnd);
        tlsServer.emit("secureConnection", socket);
      });
    },
  };
}

const SERVER_CONTEXT = Symbol("the API server that is asked");
type RequestWithContext = IncomingMessage & { [SERVER_CONTEXT]?: ServerContext };

/**
 * One Fastify app serves all clusters in the process. That works because each request carries its own cluster's
 * context, under SERVER_CONTEXT.
 */
let routes: FastifyInstance | undefined;

/**
 * Creates an API server that does not listen on a port. The caller accepts connections, and hands each over with
 * `server.emit("connection", socket)`.
 */
export async function createAttachedServer(
  options: AppOptions,
): Promise<{ readonly server: Server; closeStreams(): void }> {
  routes ??= createRoutes((request) => (request as RequestWithContext)[SERVER_CONTEXT] as ServerContext, {
    http: HTTP_SERVER_OPTIONS,
  });
  await routes.ready();
  const { routing } = routes;
  const serverContext = createServerContext(options);
  const onRequest: RequestListener = (request, response) => {
    (request as RequestWithContext)[SERVER_CONTEXT] = serverContext;
    routing(request, response);
  };

  const server = createServer(HTTP_SERVER_OPTIONS, onRequest);
  // Deno treats a server that is not listening as shutting down, and would close each connection after one response.
  Object.defineProperty(server, "listening", { value: true });
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  server.requestTimeout = 0;
  server.on("clientError", handleClientError);
  configureConnections(server, "connection");
  routeUpgrades(server, onRequest);
  return { server, closeStreams: serverContext.closeStreams };
}
