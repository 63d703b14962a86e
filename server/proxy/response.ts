/** Passes the response of a proxied server to the client. */
import type { IncomingMessage } from "node:http";
import { finished, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { fromHeaderBytes, toHeaderBytes } from "../../api/http/headers.js";
import { flushHead, writeResponseHead } from "../../api/http/outgoing.js";
import { internalError } from "../errors.js";
import type { PodCall } from "../streams/call.js";
import { type ProxyHeaders, toClientHeaders } from "./headers.js";
import { type ProxyOrigin, rewriteUrl } from "./links.js";
import { canRewrite, rewriteBody } from "./page.js";

/** A request that is passed on to another server. */
export type ProxyCall = Pick<PodCall, "request" | "reply" | "openStreams">;

interface ProxiedResponse {
  readonly status: number;
  readonly headers: ProxyHeaders;
  readonly body: Readable;
  /** Returns the HTTP trailers, which are available only after the body has ended. */
  trailers(): NodeJS.Dict<string>;
}

/**
 * Converts a backend's response for the client, rewriting redirects and HTML links. If `addsGzip` is true, the proxy
 * requested gzip itself, and so decompresses the body. Throws ApiError.
 */
export function toProxyResponse(response: IncomingMessage, addsGzip: boolean, origin: ProxyOrigin): ProxiedResponse {
  const headers = toClientHeaders(response.rawHeaders);
  const base = { status: response.statusCode ?? 0, headers, trailers: () => response.trailers };
  let body: Readable = response;
  if (addsGzip && headers.get("Content-Encoding")?.[0]?.toLowerCase() === "gzip") {
    for (const name of ["Content-Encoding", "Content-Length"]) headers.delete(name);
    body = response.pipe(createGunzip());
    response.on("error", (error) => body.destroy(error));
  }

  const [location] = headers.get("Location") ?? [];
  if (location) {
    const link = rewriteUrl(fromHeaderBytes(location), origin);
    if (typeof link !== "string") throw internalError(`error trying to parse Location header: ${link.error}`);
    headers.set("Location", [toHeaderBytes(link)]);
    return { ...base, body };
  }

  const encoding = headers.get("Content-Encoding")?.[0] ?? "";
  if (!canRewrite(headers.get("Content-Type")?.[0] ?? "", encoding)) return { ...base, body };
  headers.delete("Content-Length");
  return { ...base, body: Readable.from(rewriteBody(body, encoding, origin), { objectMode: false }) };
}

export function sendProxyResponse(
  { reply, openStreams }: ProxyCall,
  { status, headers, body, trailers }: ProxiedResponse,
): void {
  const response = reply.raw;
  // Append the backend's headers to the API server's own. If both set a header such as Cache-Control, the client gets
  // both values.
  for (const [name, value] of Object.entries(reply.getHeaders()))
    if (value !== undefined) response.setHeader(name, value as string);
  writeResponseHead(response, status, headers);
  reply.hijack();
  const stop = (): void => void response.destroy();
  openStreams.add(stop);
  response.on("close", () => {
    openStreams.delete(stop);
    body.destroy();
  });
  flushHead(response);
  // abort the connection, so that the client notices the truncated response
  finished(body, (error) => error && stop());
  body.on("end", () => {
    const trailerFields = trailers();
    if (Object.keys(trailerFields).length > 0) response.addTrailers(trailerFields);
    response.end();
  });
  body.pipe(response, { end: false });
}
