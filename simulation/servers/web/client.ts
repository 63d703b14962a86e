/** An HTTP client for the simulated programs that run in containers. */
import { SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { type HttpRequest, type HttpResponse, sendRequest } from "../../lib/net/http-client.js";

/** The longest response that is read. */
const MAX_BODY_BYTES = 64 * 1024 * 1024;

/** Reads a response body. Throws SystemError EFBIG if it is too large. */
export async function readResponseBody({ body }: HttpResponse): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const bytes of body) {
    size += bytes.length;
    if (size > MAX_BODY_BYTES) throw new SystemError("EFBIG");
    chunks.push(Uint8Array.from(bytes));
  }
  return Buffer.concat(chunks);
}

/** Fetches a response body as text. Throws NameResolutionError, SystemError or HttpProtocolError. */
export async function fetchText(process: Process, host: string, port: number, target: string): Promise<string> {
  const name = host.includes(":") ? `[${host}]` : host;
  return (await fetchPage(process, new URL(`http://${name}:${port}${target}`))).text;
}

export interface WebPage {
  readonly status: number;
  readonly text: string;
}

/** Fetches a URL. Throws NameResolutionError, SystemError, HttpProtocolError or TlsError. */
export async function fetchPage(
  process: Process,
  url: URL,
  requestOptions: Partial<Pick<HttpRequest, "method" | "tls" | "body" | "headers">> = {},
): Promise<WebPage> {
  const lengthHeader = requestOptions.body ? { "Content-Length": String(requestOptions.body.length) } : {};
  const defaultHeaders = Object.entries({
    Host: url.host,
    "User-Agent": "Go-http-client/1.1",
    Connection: "close",
    ...lengthHeader,
  });
  const reply = await sendRequest(process, {
    method: requestOptions.method ?? (requestOptions.body ? "POST" : "GET"),
    url,
    body: requestOptions.body,
    tls: requestOptions.tls,
    headers: [...defaultHeaders, ...(requestOptions.headers ?? [])],
  });
  return { status: reply.status, text: (await readResponseBody(reply)).toString() };
}
