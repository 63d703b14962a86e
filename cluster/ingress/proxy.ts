/** Proxies requests as ingress-nginx does. Source: its rootfs/etc/nginx/template/nginx.tmpl. */

import type { IncomingMessage, ServerResponse } from "node:http";
import path from "node:path";
import type { Duplex } from "node:stream";
import type { RandomStream } from "../../api/machinery/random-stream.js";
import { isPauseDue, withWorkLimit } from "../../api/machinery/work.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import type { ProxyRecord, ProxyRequestFailure } from "../../diagnosis/records/proxy-record.js";
import type { ProxyHeaders } from "../../server/proxy/headers.js";
import { TimeSlicer } from "../../simulation/kernel/scheduling/turns.js";
import { defaultStatusPage } from "../../simulation/servers/nginx/messages.js";
import { refusalResponse, UnsimulatedSetting } from "../../simulation/servers/web/refusal.js";
import type { ServiceBackend } from "../network/reverse-proxy/endpoints.js";
import { backendKey, connectionFailure, requestKey } from "../network/reverse-proxy/record.js";
import { dialUpstream, forwardableHeaders, relayExchange } from "../network/reverse-proxy/relay.js";
import { backendTarget, type IngressRoute, matchHost, matchRoute } from "./match.js";
import { DEFAULT_MAX_BODY_BYTES, type IngressHost } from "./table.js";

interface IngressProxyOptions {
  /** The source of request IDs. */
  readonly random: RandomStream;
  readonly record: ProxyRecord;
  getRoutingTable(): ReadonlyMap<string, IngressHost>;
  endpoints(backend: ServiceBackend): readonly NetworkAddress[];
  connect(address: string, port: number): Promise<Duplex>;
  /** The port for HTTPS; undefined if there is none. */
  securePort(): number | undefined;
}

interface IngressRequest {
  readonly host: string;
  readonly path: string;
}

function findRoute(site: IngressHost | undefined, path: string): IngressRoute | UnsimulatedSetting | undefined {
  try {
    return withWorkLimit("request", () => matchRoute(site, path));
  } catch (error) {
    if (error instanceof UnsimulatedSetting) return error;
    throw error;
  }
}

function sendRefusal(response: ServerResponse, setting: UnsimulatedSetting): void {
  const { status, headers, body } = refusalResponse("ingress-nginx", setting);
  response.writeHead(status, headers).end(body);
}

/**
 * Parses a request's host and path. As in nginx, the path is unescaped, and `..` and double slashes are
 * resolved.
 */
function parseRequestTarget({ headers, url = "/" }: IncomingMessage): IngressRequest | undefined {
  const [rawPath] = url.split("?", 1);
  try {
    const host = (headers.host ?? "").toLowerCase().replace(/:\d*$/, "");
    return rawPath.startsWith("/") ? { host, path: path.posix.normalize(decodeURIComponent(rawPath)) } : undefined;
  } catch {
    return undefined;
  }
}

function sendErrorPage(response: ServerResponse, status: number, headers: Readonly<Record<string, string>> = {}): void {
  const page = defaultStatusPage(status, "nginx");
  response.writeHead(status, { "Content-Type": "text/html", "Content-Length": Buffer.byteLength(page), ...headers });
  response.end(Buffer.from(page));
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

function upstreamHeaders(request: IncomingMessage, isSecure: boolean, random: RandomStream): ProxyHeaders {
  const { headers, socket } = request;
  const result = forwardableHeaders(request);

  // Show an IPv4-mapped IPv6 address as plain IPv4.
  const clientAddress = socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, "") ?? "";
  const scheme = isSecure ? "https" : "http";
  const forwardedFor = result.get("X-Forwarded-For");
  if (forwardedFor) result.set("X-Original-Forwarded-For", forwardedFor);
  const forwardedHeaders = {
    "X-Request-Id": headers["x-request-id"]?.toString() ?? random.hex(16),
    "X-Real-Ip": clientAddress,
    "X-Forwarded-For": clientAddress,
    "X-Forwarded-Host": headers.host ?? "",
    "X-Forwarded-Port": String(socket.localPort ?? 0),
    "X-Forwarded-Proto": scheme,
    "X-Forwarded-Scheme": scheme,
    "X-Scheme": scheme,
  };
  for (const [name, value] of Object.entries(forwardedHeaders)) result.set(name, [value]);
  return result;
}

/** Removes the response headers that nginx hides. */
function hideServerHeaders(headers: ProxyHeaders): void {
  for (const name of ["Server", "X-Powered-By"]) headers.delete(name);
}

/** Without an error, there was no endpoint to try. */
function statusOfDialError(error: NodeJS.ErrnoException | undefined): number {
  if (!error) return 503;
  return error.code === "ETIMEDOUT" ? 504 : 502;
}

const TOO_LARGE: ProxyRequestFailure = { status: 413, reason: "bodyTooLarge" };
const INVALID_RESPONSE: ProxyRequestFailure = { status: 502, reason: "invalidResponse" };
const NO_RULE: ProxyRequestFailure = { status: 404, reason: "noRule" };

/** A request that matches no path concerns every Ingress of its host. */
const ingressesOf = (site: IngressHost | undefined) =>
  new Set(site?.locations.map(({ backend }) => backend?.ingressUid));

/** Creates the HTTP handler that routes requests to the backends of Ingresses. */
export function createIngressProxy({
  record,
  getRoutingTable,
  endpoints,
  connect,
  securePort,
  random,
}: IngressProxyOptions) {
  let roundRobinIndex = 0;
  const turns = new TimeSlicer();
  const proxyRequest = async (
    request: IncomingMessage,
    response: ServerResponse,
    isSecure: boolean,
    route: IngressRoute,
  ): Promise<void> => {
    const { backend } = route;
    const { connection, lastFailure } = await dialUpstream(endpoints(backend), roundRobinIndex++, connect);
    if (!connection) {
      const status = statusOfDialError(lastFailure?.error);
      record.report(backend.ingressUid, backendKey(backend), connectionFailure(status, backend, lastFailure?.error));
      return sendErrorPage(response, status);
    }
    record.report(backend.ingressUid, backendKey(backend));

    const failure = await relayExchange(request, response, connection, {
      target: backendTarget(route, request.url ?? "/"),
      headers: upstreamHeaders(request, isSecure, random),
      maxBodyBytes: route.maxBodyBytes,
      editResponseHeaders: hideServerHeaders,
    });
    const outcome = failure && (failure === "bodyTooLarge" ? TOO_LARGE : INVALID_RESPONSE);
    // A client that has left has ended the exchange itself.
    if (!outcome || !response.destroyed) record.report(backend.ingressUid, requestKey(request), outcome);
    if (failure === "bodyTooLarge") sendPayloadTooLarge(request, response);
    else if (failure) sendErrorPage(response, 502);
  };

  return async (request: IncomingMessage, response: ServerResponse, isSecure: boolean): Promise<void> => {
    const requestTarget = parseRequestTarget(request);
    if (!requestTarget) return sendErrorPage(response, 400);
    if (isPauseDue()) await turns.yieldIfDue();
    const site = matchHost(getRoutingTable(), requestTarget.host);
    const route = findRoute(site, requestTarget.path);
    if (route instanceof UnsimulatedSetting) return sendRefusal(response, route);
    if (Number(request.headers["content-length"] ?? 0) > (route?.maxBodyBytes ?? DEFAULT_MAX_BODY_BYTES)) {
      record.report(route?.backend.ingressUid, requestKey(request), TOO_LARGE);
      return sendPayloadTooLarge(request, response);
    }

    const port = securePort();
    if (site?.redirectsToHttps && !isSecure && port !== undefined)
      return sendErrorPage(response, 308, {
        Location: `https://${requestTarget.host}${port === 443 ? "" : `:${port}`}${request.url}`,
      });
    if (route) return proxyRequest(request, response, isSecure, route);
    for (const uid of ingressesOf(site)) record.report(uid, requestKey(request), NO_RULE);
    sendErrorPage(response, 404);
  };
}
