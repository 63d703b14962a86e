/** Forwards HTTP requests. Bodies are streamed at the speed of their reader. */
import type { IncomingMessage } from "node:http";
import path from "node:path";
import { hasBodyHeaders } from "../transport/receive-body.js";
import { responseError } from "./errors.js";
import { ProxyDialError, type ProxyTransport, sendProxyRequest } from "./exchange.js";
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
  // If the request's path was unusually encoded, the server has already read the body into a buffer, so it cannot be
  // streamed.
  const bufferedBody = Buffer.isBuffer(request.body) ? request.body : undefined;
  const body = bufferedBody ?? (hasBody ? raw : undefined);
  const outgoing = { method: request.method, target: target + query, headers, addsGzip, body };
  const exchange = await transport
    .connect()
    .then((connection) => sendProxyRequest(connection, outgoing))
    .catch(throwUnreachable);
  reply.raw.once("close", () => exchange.request.destroy());

  const timer =
    transport.timeoutMs &&
    setTimeout(() => exchange.request.destroy(new Error("context deadline exceeded")), transport.timeoutMs);
  const { response } = await exchange.reply.catch(throwUnreachable).finally(() => clearTimeout(timer));

  const { statusCode = 0 } = response;
  if (statusCode < 200) throwUnreachable(new Error(`unexpected status code ${statusCode}`));
  const isRedirect = statusCode >= 300 && statusCode < 400 && Boolean(response.headers.location);
  if (transport.rejectsRedirects && isRedirect) {
    response.destroy();
    return void reply.code(502).header("content-type", "text/plain; charset=utf-8").send(REDIRECTED);
  }
  const origin = { host: transport.host, requestHost: raw.headers.host ?? "", prefix };
  sendProxyResponse(call, toProxyResponse(response, addsGzip, origin));
}
