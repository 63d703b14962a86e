/** Relays one HTTP exchange, or an upgraded connection, to a backend. Ingresses and Gateways share this. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { type Duplex, finished } from "node:stream";
import { describeInvalidHeader } from "../../../api/http/headers.js";
import { flushHead, writeResponseHead } from "../../../api/http/outgoing.js";
import { errorMessage } from "../../../client/errors.js";
import type { NetworkAddress } from "../../../containers/contract/index.js";
import { sendProxyRequest } from "../../../server/proxy/exchange.js";
import { type ProxyHeaders, parseRawHeaders, removeHopByHop } from "../../../server/proxy/headers.js";
import { pipeConnections } from "../../../server/proxy/upgrade.js";
import { hasBodyHeaders } from "../../../server/transport/receive-body.js";
import { getUpgradeConnection, type UpgradeConnection } from "../../../server/transport/upgrade.js";

interface RelayedRequest {
  /** The path and query for the backend. */
  readonly target: string;
  readonly headers: ProxyHeaders;
  /** Default: no limit. */
  readonly maxBodyBytes?: number;
  /** Not called for a switch of protocols. */
  editResponseHeaders(headers: ProxyHeaders): void;
}

/** Returns a request's end-to-end headers, and those that its body or its upgrade needs on the next hop. */
export function forwardableHeaders(request: IncomingMessage): ProxyHeaders {
  const headers = parseRawHeaders(request.rawHeaders);
  const protocol = headers.get("Upgrade");
  removeHopByHop(headers);
  if (protocol && getUpgradeConnection(request)) headers.set("Upgrade", protocol).set("Connection", ["upgrade"]);
  if (request.headers["transfer-encoding"]) headers.set("Transfer-Encoding", ["chunked"]);
  return headers;
}

interface UpstreamDialResult {
  readonly connection?: Duplex;
  readonly lastFailure?: NetworkAddress & { readonly error: NodeJS.ErrnoException };
}

/** Connects to the first endpoint that accepts. The starting endpoint rotates (round robin). */
export async function dialUpstream(
  addresses: readonly NetworkAddress[],
  roundRobinIndex: number,
  connect: (address: string, port: number) => Promise<Duplex>,
): Promise<UpstreamDialResult> {
  let lastFailure: UpstreamDialResult["lastFailure"];
  for (let i = 0; i < addresses.length; i++) {
    const { address, port } = addresses[(roundRobinIndex + i) % addresses.length];
    try {
      return { connection: await connect(address, port) };
    } catch (error) {
      lastFailure = { address, port, error: error as Error };
    }
  }
  return { lastFailure };
}

/** Responds with the reason for a failure, or cuts off a response that has begun. */
export function sendFailure(request: IncomingMessage, response: ServerResponse, status: number, error: unknown): void {
  if (response.headersSent) return void response.destroy();
  response.statusCode = status;
  response.setHeader("Content-Type", "text/plain; charset=utf-8").setHeader("X-Content-Type-Options", "nosniff");
  response.end(`${errorMessage(error)}\n`);
  request.resume();
}

/** The lenient parser is needed for bare line feeds (RFC 9112, 2.2), but it also lets these faults through. */
const isMalformed = ({ headers, rawHeaders }: IncomingMessage): boolean =>
  ("content-length" in headers && "transfer-encoding" in headers) ||
  describeInvalidHeader(parseRawHeaders(rawHeaders)) !== undefined;

function relayResponse(
  upstreamResponse: IncomingMessage,
  response: ServerResponse,
  editHeaders: RelayedRequest["editResponseHeaders"],
): void {
  const responseHeaders = parseRawHeaders(upstreamResponse.rawHeaders);
  removeHopByHop(responseHeaders);
  editHeaders(responseHeaders);
  writeResponseHead(response, upstreamResponse.statusCode ?? 502, responseHeaders);
  flushHead(response);
  // The backend may have closed the connection already.
  finished(upstreamResponse, (error) => error && response.destroy());
  upstreamResponse.pipe(response);
}

/**
 * Streams the client's request body to the backend, and the backend's response to the client. Resolves when the
 * response has begun, or to a failure for which the caller must respond. Rejects with UnsendableError.
 */
export async function relayExchange(
  request: IncomingMessage,
  response: ServerResponse,
  connection: Duplex,
  { target, headers, maxBodyBytes = Number.POSITIVE_INFINITY, editResponseHeaders }: RelayedRequest,
): Promise<"bodyTooLarge" | "noResponse" | undefined> {
  const upgrade = getUpgradeConnection(request);
  const body = !upgrade && hasBodyHeaders(request) ? request : undefined;
  const { method = "GET" } = request;
  const upstream = sendProxyRequest(connection, {
    method,
    target,
    headers,
    body,
    allowsUpgrade: Boolean(upgrade),
    insecureHTTPParser: true,
  });
  response.once("close", () => upstream.request.destroy());

  let receivedBytes = 0;
  const enforceBodyLimit = (chunk: Buffer): void => {
    receivedBytes += chunk.length;
    if (receivedBytes <= maxBodyBytes) return;
    request.off("data", enforceBodyLimit).unpipe();
    upstream.request.destroy();
    if (response.headersSent) response.destroy();
  };
  // The limit must apply before the chunk is passed on.
  body?.prependListener("data", enforceBodyLimit);

  const reply = await upstream.reply.catch(() => undefined);
  if (receivedBytes > maxBodyBytes) return "bodyTooLarge";
  if (reply && isMalformed(reply.response)) return "noResponse";
  if (upgrade && reply?.upgradeHead) {
    const responseHeaders = parseRawHeaders(reply.response.rawHeaders);
    return void completeUpgrade(response, upgrade, connection, reply.upgradeHead, responseHeaders);
  }
  if (!reply || (reply.response.statusCode ?? 0) < 200) return "noResponse";
  return void relayResponse(reply.response, response, editResponseHeaders);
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
