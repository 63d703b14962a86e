/**
 * Sends one HTTP request over an existing connection. Node's `fetch` cannot use a given connection without the undici
 * package.
 */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { type Duplex, pipeline, Readable } from "node:stream";
import { connect as connectTls } from "node:tls";
import { createBrotliDecompress, createUnzip } from "node:zlib";
import { sendHttpRequest } from "../../api/http/outgoing.js";

export interface OutgoingRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | undefined;
  readonly signal: AbortSignal | undefined;
  /** The certificate authorities for HTTPS, in PEM. */
  readonly ca: string;
}

const NULL_BODY_STATUSES = [204, 205, 304];

function decodedBody(message: IncomingMessage): Readable {
  const encoding = message.headers["content-encoding"] ?? "";
  if (!["gzip", "deflate", "br"].includes(encoding)) return message;
  // The callback can ignore errors, because the returned stream also reports them to its reader.
  return pipeline(message, encoding === "br" ? createBrotliDecompress() : createUnzip(), () => {});
}

function toResponse(message: IncomingMessage, method: string): Response {
  const { statusCode: status = 0, statusMessage: statusText, headersDistinct } = message;
  const headers = new Headers();
  for (const [name, values = []] of Object.entries(headersDistinct)) {
    for (const value of values) headers.append(name, value);
  }

  const hasBody = method !== "HEAD" && !NULL_BODY_STATUSES.includes(status);
  if (!hasBody) message.resume();
  return new Response(hasBody ? Readable.toWeb(decodedBody(message)) : null, { status, statusText, headers });
}

/** Sends a request, and resolves when the response's headers have arrived. The connection closes with the response. */
export async function sendRequest(connection: Duplex, outgoing: OutgoingRequest): Promise<Response> {
  const { url, method, body, signal, ca } = outgoing;
  const host = url.hostname;
  const headers: Record<string, string> = { host: url.host, accept: "*/*" };
  outgoing.headers.forEach((value, name) => {
    headers[name] = value;
  });
  if (body) headers["content-length"] = String(body.length);

  const createConnection = (): Duplex =>
    url.protocol === "https:"
      ? connectTls({ socket: connection, host, servername: isIP(host) ? undefined : host, ca })
      : connection;
  try {
    const options = { method, path: url.pathname + url.search, headers: Object.entries(headers), body, signal };
    const { response: message } = await sendHttpRequest({ ...options, connection: createConnection() }).reply;
    message.once("close", () => connection.destroy());
    return toResponse(message, method);
  } catch (error) {
    connection.destroy();
    throw error;
  }
}
