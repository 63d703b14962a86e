import type { IncomingHttpHeaders } from "node:http";
import { type Duplex, Readable } from "node:stream";
import { stringify } from "../codec/encode.js";
import { badRequest, methodNotSupported, unknownResource } from "../errors.js";
import { getUpgradeConnection } from "../transport/upgrade.js";
import type { NonResourceRequest } from "./non-resource-request.js";

/** Returned by a route that takes over the connection. The client must send an `Upgrade` header. */
export class ConnectionHijack {
  constructor(readonly take: (connection: Duplex) => void) {}
}

function hijackConnection({ take }: ConnectionHijack, { request, reply, openStreams }: NonResourceRequest): void {
  const connection = getUpgradeConnection(request.raw);
  if (!connection) throw badRequest("Upgrade request required");
  const { socket, head } = connection;
  reply.hijack();
  reply.raw.detachSocket(socket);
  socket.unshift(head);
  socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: mockube\r\n\r\n");

  // `openStreams` holds a function to end each open connection.
  const stop = (): void => void socket.destroy();
  openStreams.add(stop);
  socket.on("close", () => openStreams.delete(stop));
  take(socket);
  // If the client disconnected while the route was running, emit "close" again for the listeners that were just added.
  if (socket.destroyed) socket.emit("close");
}

/**
 * Handles a control API request. Returns a JSON value, or streams JSON lines until the client disconnects. `body` is
 * the raw request body, which may be empty. Throws ApiError.
 */
type ControlRoute = (query: URLSearchParams, body: Buffer) => object | Promise<object> | Readable;

/** Handlers keyed by method and path, such as `POST clock/advance`. */
export type ControlRoutes = Readonly<Record<string, ControlRoute>>;

/** A route of the control API, with its permissions. */
interface ControlEndpoint {
  /** When it tells why something fails, which a class may withhold. A wait does so only if it times out. */
  readonly namesCauses: "never" | "inErrors" | "always";
  /** Whether anyone with a link to the web UI may call it. Even a GET can return the administrator's token. */
  readonly isOpenToPage?: true;
  readonly handle: (query: URLSearchParams, body: Buffer, client: ControlCaller) => ReturnType<ControlRoute>;
}

interface ControlCaller {
  readonly headers?: IncomingHttpHeaders;
  /** Aborted if the client leaves before it has the response. A route that can take long must then end. */
  readonly signal: AbortSignal;
}

function signalDeparture({ raw }: NonResourceRequest["reply"]): AbortSignal {
  if (raw.destroyed) return AbortSignal.abort();
  const controller = new AbortController();
  raw.once("close", () => raw.writableEnded || controller.abort());
  return controller.signal;
}

/** The control API, keyed by method and path. */
export type ControlEndpoints = Readonly<Record<string, ControlEndpoint>>;

/** The web UI's server sets this header on the requests that it passes on. It can only take permissions away. */
export const FROM_PAGE_HEADER = "mockube-from-page";

/**
 * Serves mockube's control API under `/mockube/`. The default roles allow only administrators to use it. Arguments are
 * query parameters, for easy use with curl.
 */
export async function serveControl(routes: ControlEndpoints, call: NonResourceRequest): Promise<void> {
  const { parts, query, request, reply } = call;
  const name = parts.slice(1).join("/");
  const routeKey = `${request.method} ${name}`;
  const route = Object.hasOwn(routes, routeKey) ? routes[routeKey] : undefined;
  if (request.headers[FROM_PAGE_HEADER] && !route?.isOpenToPage) throw unknownResource();
  const body = (request.body as Buffer | undefined) ?? Buffer.alloc(0);
  const response = await route?.handle(query, body, { headers: request.headers, signal: signalDeparture(reply) });
  if (response instanceof ConnectionHijack) return hijackConnection(response, call);
  if (response instanceof Readable) return void reply.header("content-type", "application/x-ndjson").send(response);
  // It is not indented, because indentation grows with the square of an object's depth.
  if (response)
    return void reply.header("content-type", "application/json").send(Buffer.from(`${stringify(response)}\n`));

  const existsForOtherMethod = Object.keys(routes).some((key) => key.endsWith(` ${name}`));
  throw existsForOtherMethod ? methodNotSupported() : unknownResource();
}

/** Returns a query parameter, or throws a 400 if it is missing. */
export function requiredParameter(query: URLSearchParams, name: string): string {
  const value = query.get(name);
  if (!value) throw badRequest(`parameter ${name} is required`);
  return value;
}
