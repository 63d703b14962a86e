/** Proxies requests as ingress-nginx does. Source: its rootfs/etc/nginx/template/nginx.tmpl. */
import { randomBytes } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import path from "node:path";
import type { Duplex } from "node:stream";
import { escapePath } from "../../../api/machinery/url.js";
import { defaultStatusPage } from "../../../containers/images/nginx/messages.js";
import { getUpgradeConnection, type UpgradeConnection } from "../../../server/http/upgrade.js";
import { sendProxyRequest } from "../../../server/proxy/exchange.js";
import { type ProxyHeaders, parseRawHeaders, removeHopByHop } from "../../../server/proxy/headers.js";
import { pipeConnections } from "../../../server/proxy/upgrade.js";
import type { BackendAddress } from "./endpoints.js";
import { type IngressRoute, matchHost, matchRoute } from "./match.js";
import { DEFAULT_MAX_BODY_BYTES, type IngressHost, type ServiceBackend } from "./table.js";

interface GatewayOptions {
  getRoutingTable(): ReadonlyMap<string, IngressHost>;
  endpoints(backend: ServiceBackend): readonly BackendAddress[];
  connect(address: string, port: number): Promise<Duplex>;
  /** The port for HTTPS; undefined if there is none. */
  securePort(): number | undefined;
}

interface IngressRequest {
  readonly host: string;
  readonly path: string;
  /** The query string with its leading `?`, or "". */
  readonly query: string;
}

/**
 * Parses a request's host, path and query. As in nginx, the path is unescaped, and `..` and double slashes are
 * resolved.
 */
function parseRequestTarget({ headers, url = "/" }: IncomingMessage): IngressRequest | undefined {
  const queryStart = url.indexOf("?");
  const [rawPath, query] = queryStart < 0 ? [url, ""] : [url.slice(0, queryStart), url.slice(queryStart)];
  try {
    const host = (headers.host ?? "").toLowerCase().replace(/:\d*$/, "");
    return rawPath.startsWith("/")
      ? { host, path: path.posix.normalize(decodeURIComponent(rawPath)), query }
      : undefined;
  } catch {
    return undefined;
  }
}

function sendErrorPage(response: ServerResponse, status: number, headers: Readonly<Record<string, string>> = {}): void {
  const page = defaultStatusPage(status, "nginx");
  response.writeHead(status, { "Content-Type": "text/html", "Content-Length": Buffer.byteLength(page), ...headers });
  response.end(page);
}

/** How long a client may keep uploading after its request body has been rejected. Source: nginx's `lingering_time`. */
const LINGERING_MS = 30_000;

/**
 * Sends a 413 immediately, but keeps the connection open until the upload ends, so that the client does not miss the
 * response.
 */
function sendPayloadTooLarge(request: IncomingMessage, response: ServerResponse): void {
  const page = defaultStatusPage(413, "nginx");
  response.writeHead(413, {
    "Content-Type": "text/html",
    "Content-Length": Buffer.byteLength(page),
    Connection: "close",
  });
  if (request.readableEnded) return void response.end(page);
  response.write(page);
  const timer = setTimeout(() => request.destroy(), LINGERING_MS).unref();
  request.once("close", () => clearTimeout(timer));
  request.once("end", () => response.end()).resume();
}

function upstreamHeaders(
  { rawHeaders, headers, socket }: IncomingMessage,
  isSecure: boolean,
  port: number,
  isUpgrade: boolean,
): ProxyHeaders {
  const result = parseRawHeaders(rawHeaders);
  const protocol = result.get("Upgrade");
  removeHopByHop(result);
  if (isUpgrade && protocol) result.set("Upgrade", protocol).set("Connection", ["upgrade"]);
  if (headers["transfer-encoding"]) result.set("Transfer-Encoding", ["chunked"]);

  // Show an IPv4-mapped IPv6 address as plain IPv4.
  const clientAddress = socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, "") ?? "";
  const scheme = isSecure ? "https" : "http";
  const forwardedFor = result.get("X-Forwarded-For");
  if (forwardedFor) result.set("X-Original-Forwarded-For", forwardedFor);
  const forwardedHeaders = {
    "X-Request-Id": headers["x-request-id"]?.toString() ?? randomBytes(16).toString("hex"),
    "X-Real-Ip": clientAddress,
    "X-Forwarded-For": clientAddress,
    "X-Forwarded-Host": headers.host ?? "",
    "X-Forwarded-Port": String(port),
    "X-Forwarded-Proto": scheme,
    "X-Forwarded-Scheme": scheme,
    "X-Scheme": scheme,
  };
  for (const [name, value] of Object.entries(forwardedHeaders)) result.set(name, [value]);
  return result;
}

/** Connects to the first endpoint that accepts. The starting endpoint rotates (round robin). */
async function dialUpstream(
  addresses: readonly BackendAddress[],
  roundRobinIndex: number,
  connect: GatewayOptions["connect"],
): Promise<Duplex | undefined> {
  for (let i = 0; i < addresses.length; i++) {
    const { address, port } = addresses[(roundRobinIndex + i) % addresses.length];
    const connection = await connect(address, port).catch(() => undefined);
    if (connection) return connection;
  }
  return undefined;
}

/** Relays the backend's response to the client, without the headers that nginx hides. */
function relayResponse(upstreamResponse: IncomingMessage, response: ServerResponse): void {
  const responseHeaders = parseRawHeaders(upstreamResponse.rawHeaders);
  removeHopByHop(responseHeaders);
  for (const name of ["Server", "X-Powered-By"]) responseHeaders.delete(name);
  for (const [name, values] of responseHeaders) response.setHeader(name, values);
  response.writeHead(upstreamResponse.statusCode ?? 502);
  response.flushHeaders();
  upstreamResponse.on("error", () => response.destroy());
  upstreamResponse.pipe(response);
}

/**
 * Streams the client's request body to the backend, and the backend's response to the client. Aborts if the body
 * exceeds the limit.
 */
async function relayExchange(
  request: IncomingMessage,
  response: ServerResponse,
  upstream: ReturnType<typeof sendProxyRequest>,
  upgrade: UpgradeConnection | undefined,
  maxBodyBytes: number,
): Promise<void> {
  response.once("close", () => upstream.request.destroy());
  request.on("error", () => upstream.request.destroy());

  let receivedBytes = 0;
  const enforceBodyLimit = (chunk: Buffer): void => {
    receivedBytes += chunk.length;
    if (receivedBytes <= maxBodyBytes) return;
    request.off("data", enforceBodyLimit).unpipe();
    upstream.request.destroy();
    if (response.headersSent) response.destroy();
  };
  if (upgrade) upstream.request.end();
  else request.on("data", enforceBodyLimit).pipe(upstream.request);

  const upstreamResponse = await upstream.response.catch(() => undefined);
  if (receivedBytes > maxBodyBytes) return sendPayloadTooLarge(request, response);
  if (!upstreamResponse) return sendErrorPage(response, 502);
  // The result has a `response` field only if the backend has switched protocols (status 101).
  if (!("response" in upstreamResponse)) return relayResponse(upstreamResponse, response);

  if (!upgrade) return void upstreamResponse.connection.destroy();
  const responseHeaders = parseRawHeaders(upstreamResponse.response.rawHeaders);
  return completeUpgrade(response, upgrade, upstreamResponse.connection, upstreamResponse.head, responseHeaders);
}

/** Creates the HTTP handler that routes requests to the backends of Ingresses. */
export function createGateway({ getRoutingTable, endpoints, connect, securePort }: GatewayOptions) {
  let roundRobinIndex = 0;
  const proxyRequest = async (
    request: IncomingMessage,
    response: ServerResponse,
    isSecure: boolean,
    query: string,
    route: IngressRoute,
  ): Promise<void> => {
    const upgrade = getUpgradeConnection(request);
    const addresses = endpoints(route.backend);
    if (addresses.length === 0) return sendErrorPage(response, 503);
    const connection = await dialUpstream(addresses, roundRobinIndex++, connect);
    if (!connection) return sendErrorPage(response, 502);

    const target =
      route.rewrittenPath === undefined ? (request.url ?? "/") : escapePath(route.rewrittenPath || "/") + query;
    const headers = upstreamHeaders(request, isSecure, request.socket.localPort ?? 0, upgrade !== undefined);
    const upstream = sendProxyRequest(connection, { method: request.method ?? "GET", target, headers });
    return relayExchange(request, response, upstream, upgrade, route.maxBodyBytes);
  };

  return async (request: IncomingMessage, response: ServerResponse, isSecure: boolean): Promise<void> => {
    const requestTarget = parseRequestTarget(request);
    if (!requestTarget) return sendErrorPage(response, 400);
    const site = matchHost(getRoutingTable(), requestTarget.host);
    const route = matchRoute(site, requestTarget.path);
    if (Number(request.headers["content-length"] ?? 0) > (route?.maxBodyBytes ?? DEFAULT_MAX_BODY_BYTES))
      return sendPayloadTooLarge(request, response);

    const port = securePort();
    if (site?.redirectsToHttps && !isSecure && port !== undefined)
      return sendErrorPage(response, 308, {
        Location: `https://${requestTarget.host}${port === 443 ? "" : `:${port}`}${request.url}`,
      });
    return route ? proxyRequest(request, response, isSecure, requestTarget.query, route) : sendErrorPage(response, 404);
  };
}

/** Sends the backend's 101 response to the client, and then joins the two connections. */
function completeUpgrade(
  response: ServerResponse,
  { socket, head }: UpgradeConnection,
  connection: Duplex,
  upstreamHead: Buffer,
  headers: ProxyHeaders,
): void {
  const lines = [...headers].flatMap(([name, values]) => values.map((value) => `${name}: ${value}\r\n`));
  response.detachSocket(socket);
  socket.write(
    Buffer.concat([Buffer.from(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`, "latin1"), upstreamHead]),
  );
  socket.on("close", () => connection.destroy());
  pipeConnections(socket, head, connection);
}
