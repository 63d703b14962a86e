/** Forwards HTTP requests. Bodies are streamed at the speed of their reader. */
import type { IncomingMessage } from "node:http";
import path from "node:path";
import type { Readable } from "node:stream";
import { hasBodyHeaders } from "../http/receive-body.js";
import { responseError } from "./errors.js";
import { ProxyDialError, type ProxyExchange, type ProxyTransport, sendProxyRequest } from "./exchange.js";
import { type ProxyHeaders, readRequestHeaders, toForwardedHeaders } from "./headers.js";
import { serviceUnavailable } from "./location.js";
import { type ProxyCall, sendProxyResponse, toProxyResponse } from "./response.js";

interface ForwardTarget {
  /** The URL-escaped path. */
  readonly path: string;
  /** Includes the question mark, or is empty. */
  readonly query: string;
  /** The part of the request's path before `path`. */
  readonly prefix: string;
}

const BODILESS_METHODS = ["GET", "HEAD", "DELETE", "OPTIONS"];

/**
 * Builds the headers as Go's transport sends them. `addsGzip` means that the proxy requested gzip itself, and must
 * decompress the response.
 */
function outgoingHeaders(
  raw: IncomingMessage,
  uri: string,
): { headers: ProxyHeaders; addsGzip: boolean; hasBody: boolean } {
  const isChunked = raw.headers["transfer-encoding"] !== undefined;
  const hasBody = hasBodyHeaders(raw);
  const headers = toForwardedHeaders(readRequestHeaders(raw), uri);
  if (isChunked) headers.set("Transfer-Encoding", ["chunked"]);
  else if (!hasBody && BODILESS_METHODS.includes(raw.method ?? "")) headers.delete("Content-Length");
  else if (!hasBody) headers.set("Content-Length", ["0"]);
  const addsGzip = !headers.has("Accept-Encoding") && !headers.has("Range") && raw.method !== "HEAD";
  return { headers, addsGzip, hasBody };
}

/** The error for a redirect. Source: UpgradeAwareHandler.ServeHTTP, RejectForwardingRedirects. */
const REDIRECTED = "the backend attempted to redirect this request, which is not permitted";

export async function forward(
  call: ProxyCall,
  transport: ProxyTransport,
  { path: target, query, prefix }: ForwardTarget,
): Promise<void> {
  const { request, reply } = call;
  const { raw } = request;
  const uri = path.posix.join(prefix, target);
  const { headers, addsGzip, hasBody } = outgoingHeaders(raw, uri);
  const throwUnreachable = (error: Error): never => {
    throw serviceUnavailable(
      `error trying to reach service: ${error instanceof ProxyDialError ? error.message : responseError(error)}`,
    );
  };

  transport.addHeaders?.(headers);
  const connection = await transport.connect().catch(throwUnreachable);
  const exchange = sendProxyRequest(connection, { method: request.method, target: target + query, headers, addsGzip });
  reply.raw.once("close", () => exchange.request.destroy());
  sendBody(exchange, hasBody ? raw : undefined, request.body);

  const timer =
    transport.timeoutMs &&
    setTimeout(() => exchange.request.destroy(new Error("context deadline exceeded")), transport.timeoutMs);
  const response = (await exchange.response
    .catch(throwUnreachable)
    .finally(() => clearTimeout(timer))) as IncomingMessage;

  const { statusCode = 0 } = response;
  const isRedirect = statusCode >= 300 && statusCode < 400 && Boolean(response.headers.location);
  if (transport.rejectsRedirects && isRedirect) {
    response.destroy();
    return void reply.code(502).header("content-type", "text/plain; charset=utf-8").send(REDIRECTED);
  }
  const origin = { host: transport.host, requestHost: raw.headers.host ?? "", prefix };
  sendProxyResponse(call, toProxyResponse(response, addsGzip, origin));
}

function sendBody({ request }: ProxyExchange, body: Readable | undefined, bufferedBody: unknown): void {
  // If the request's path was unusually encoded, the server has already read the body into a buffer, so it cannot be
  // streamed.
  if (!body || Buffer.isBuffer(bufferedBody)) return void request.end(bufferedBody);
  body.on("error", () => request.destroy());
  body.pipe(request);
}
