/**
 * Filters the headers of proxied requests and responses. Sources: net/http/httputil ReverseProxy, apimachinery
 * pkg/util/proxy, apiserver's filters.
 */

import type { IncomingMessage } from "node:http";
import { canonicalHeaderName } from "../../api/http/headers.js";

/** Header values keyed by canonical name. */
export type ProxyHeaders = Map<string, string[]>;

/**
 * Characters that are not allowed in a header's name. Source: client-go transport legalHeaderByte, which also escapes
 * "%".
 */
const ILLEGAL = /[^A-Za-z0-9!#$&'*+.^_`|~-]/g;
/** Percent-encodes a key of the user's extra data for use in a header name. */
export const escapeExtraKey = (key: string): string =>
  Buffer.from(key)
    .toString("latin1")
    .replace(ILLEGAL, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`);

/** Parses Node's `rawHeaders`, in which names and values alternate. */
export function parseRawHeaders(raw: readonly string[]): ProxyHeaders {
  const headers: ProxyHeaders = new Map();
  for (let i = 0; i < raw.length; i += 2) {
    const name = canonicalHeaderName(raw[i] ?? "");
    const values = headers.get(name);
    if (values) values.push(raw[i + 1] ?? "");
    else headers.set(name, [raw[i + 1] ?? ""]);
  }
  return headers;
}

/** Headers that apply only to one connection. Source: hopHeaders. */
const HOP_BY_HOP_HEADERS = [
  "Connection",
  "Proxy-Connection",
  "Keep-Alive",
  "Proxy-Authenticate",
  "Proxy-Authorization",
  "Te",
  "Trailer",
  "Transfer-Encoding",
  "Upgrade",
];

const splitTokens = (values: readonly string[] = []): string[] =>
  values.flatMap((value) => value.split(",")).map((token) => token.trim());

export function removeHopByHop(headers: ProxyHeaders): void {
  for (const name of splitTokens(headers.get("Connection"))) headers.delete(canonicalHeaderName(name));
  for (const name of HOP_BY_HOP_HEADERS) headers.delete(name);
}

/** Authentication and impersonation headers, which must not be forwarded to the backend. */
const AUTH_HEADERS = /^(?:Authorization|X-Remote-(?:User|Uid|Group|Extra-.*)|Impersonate-(?:User|Uid|Group|Extra-.*))$/;

/** Returns the request headers to forward, without authentication and impersonation headers. */
export function readRequestHeaders({
  rawHeaders,
  headers: { "sec-websocket-protocol": protocols },
  socket,
}: IncomingMessage): ProxyHeaders {
  const headers = parseRawHeaders(rawHeaders);
  for (const name of headers.keys()) if (AUTH_HEADERS.test(name)) headers.delete(name);
  // A WebSocket client can send its bearer token as a subprotocol. Forward the parsed header instead of the raw one,
  // because authentication has removed the token from it.
  if (protocols) headers.set("Sec-Websocket-Protocol", [protocols]);

  const peer = socket.remoteAddress;
  if (peer) {
    // Write an IPv4-mapped address, such as `::ffff:10.0.0.1`, as plain IPv4.
    const peerAddress = peer.replace(/^::ffff:(?=\d+\.)/, "");
    const earlierHops = headers.get("X-Forwarded-For") ?? [];
    headers.set("X-Forwarded-For", [[...earlierHops, peerAddress].join(", ")]);
  }
  return headers;
}

/** Prepares the headers of a non-upgrade request for forwarding, modifying them in place. */
export function toForwardedHeaders(headers: ProxyHeaders, uri: string): ProxyHeaders {
  const acceptsTrailers = splitTokens(headers.get("Te")).some((token) => token.toLowerCase() === "trailers");
  removeHopByHop(headers);
  if (acceptsTrailers) headers.set("Te", ["trailers"]);
  return headers.set("X-Forwarded-Uri", [uri]);
}

/** The headers that are sent first. All others are sorted by name. Source: net/http Request.write. */
const LEADING_HEADERS = ["Host", "User-Agent", "Content-Length", "Transfer-Encoding"];

export const sortHeaders = (headers: ProxyHeaders): [string, string[]][] => {
  const rank = (name: string): number =>
    LEADING_HEADERS.includes(name) ? LEADING_HEADERS.indexOf(name) : LEADING_HEADERS.length;
  return [...headers].sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1));
};

/** CORS headers, which are removed from the backend's response. Source: removeCORSHeaders. */
const CORS = ["Credentials", "Headers", "Methods", "Origin"].map((what) => `Access-Control-Allow-${what}`);

/** Returns the response headers to pass back to the client, without hop-by-hop and CORS headers. */
export function toClientHeaders(raw: readonly string[]): ProxyHeaders {
  const headers = parseRawHeaders(raw);
  removeHopByHop(headers);
  for (const name of CORS) headers.delete(name);
  return headers;
}
