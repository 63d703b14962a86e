/**
 * An HTTP/1.1 client for `wget` and `curl`. Node's own client is not used, because it would open real sockets on the
 * host.
 */

import { UNSIMULATED_HEADER } from "../../../api/http/headers.js";
import { SystemError } from "../../errors.js";
import { connectTls, type TlsTrust } from "../../kernel/network/secure.js";
import { serverOf } from "../../kernel/network/virtual-network.js";
import type { Process, ProgramInput } from "../../kernel/program.js";
import { NEWLINE, readChunks, readLine, takeBytes } from "../io/streams.js";
import { dialHost, wrapConnection } from "./connection.js";

export interface HttpRequest {
  /** When the caller stops waiting for the connection, so that a later repair of the network must not send it. */
  readonly connectBy?: number;
  readonly method: string;
  readonly url: URL;
  /** Replaces the path and query of `url`, which are normalized. */
  readonly target?: string;
  /** The request headers in order. A name can appear more than once. */
  readonly headers: readonly (readonly [string, string])[];
  /** For both the request and the response. With `latin1`, each character is one byte. Default: `utf8`. */
  readonly headerEncoding?: "utf8" | "latin1";
  readonly body?: Uint8Array;
  /** The HTTP version; 1.1 when absent. */
  readonly version?: string;
  /** The TLS settings for an `https:` URL. */
  readonly tls?: TlsTrust;
}

export interface HttpResponse {
  readonly status: number;
  readonly reason: string;
  readonly version: string;
  readonly headers: readonly (readonly [string, string])[];
  header(name: string): string | undefined;
  /** The server's address. */
  readonly address: string;
  readonly body: AsyncGenerator<Uint8Array, void>;
}

/** Parses a URL, with `http` as the default scheme. Returns undefined if it is invalid. */
export function parseUrl(text: string): URL | undefined {
  const withScheme = /^[a-z][a-z\d+.-]*:\/\//i.test(text) ? text : `http://${text}`;
  return URL.canParse(withScheme) ? new URL(withScheme) : undefined;
}

/** Merges a command's default headers with the user's, which override them. */
export function joinHeaders(
  defaults: Readonly<Record<string, string | undefined>>,
  userHeaders: HttpRequest["headers"],
): HttpRequest["headers"] {
  const names = new Set(userHeaders.map(([name]) => name.toLowerCase()));
  return [
    ...Object.entries(defaults).flatMap(([name, value]) =>
      value === undefined || names.has(name.toLowerCase()) ? [] : [[name, value] as const],
    ),
    ...userHeaders,
  ];
}

export const portOf = (url: URL): number => Number(url.port) || (url.protocol === "https:" ? 443 : 80);

/** The response is not valid HTTP. */
export class HttpProtocolError extends Error {}

const throwConnectionReset = (): never => {
  throw new SystemError("ECONNRESET");
};

/** The maximum length of a header line. */
const MAX_LINE_LENGTH = 65_536;
const MAX_HEADERS = 1000;

/** Reads a line. Throws HttpProtocolError, or SystemError if the connection is lost. */
async function readHttpLine(process: Process, input: ProgramInput, encoding?: BufferEncoding): Promise<string> {
  const line = (await readLine(process, input, MAX_LINE_LENGTH)) ?? throwConnectionReset();
  if (line.length > MAX_LINE_LENGTH) throw new HttpProtocolError("a line without end");
  return line.at(-1) === NEWLINE ? line.toString(encoding).replace(/\r?\n$/, "") : throwConnectionReset();
}

async function readHeaders(
  process: Process,
  input: ProgramInput,
  encoding?: BufferEncoding,
): Promise<readonly (readonly [string, string])[]> {
  const headers: (readonly [string, string])[] = [];
  for (
    let line = await readHttpLine(process, input, encoding);
    line !== "";
    line = await readHttpLine(process, input, encoding)
  ) {
    const index = line.indexOf(":");
    if (index < 1 || headers.length === MAX_HEADERS) throw new HttpProtocolError(`no header: ${line.slice(0, 100)}`);
    // `trim` would also remove the byte 0xA0, in which many UTF-8 characters end.
    const [value = ""] = /[^ \t](?:.*[^ \t])?/s.exec(line.slice(index + 1)) ?? [];
    headers.push([line.slice(0, index), value]);
  }
  return headers;
}

async function* readChunkedBody(process: Process, input: ProgramInput): AsyncGenerator<Uint8Array, void> {
  for (;;) {
    const [size] = (await readHttpLine(process, input)).split(";");
    if (!/^[\da-f]{1,12}\s*$/i.test(size)) throw new HttpProtocolError("no size of a chunk");
    const length = Number.parseInt(size, 16);
    if (length === 0) break;
    yield* takeBytes(input, length, throwConnectionReset);
    await readHttpLine(process, input);
  }
  // Discard the trailers.
  await readHeaders(process, input);
}

function encodeRequest({
  method,
  url,
  target = url.pathname + url.search,
  headers,
  headerEncoding,
  body,
  version = "1.1",
}: HttpRequest): Buffer {
  const lines = [`${method} ${target} HTTP/${version}`, ...headers.map((pair) => pair.join(": "))];
  const head = lines.map((line) => `${line.replace(/[\r\n]/g, " ")}\r\n`).join("");
  return Buffer.concat([Buffer.from(`${head}\r\n`, headerEncoding), body ?? Buffer.alloc(0)]);
}

type ShellResponseHead = Omit<HttpResponse, "address" | "body">;

/** Reads the status line and the headers. Skips interim responses, such as 100 Continue. */
async function readResponseHead(
  process: Process,
  input: ProgramInput,
  encoding?: BufferEncoding,
): Promise<ShellResponseHead> {
  for (;;) {
    const [, version, digits, reason = ""] =
      /^HTTP\/(\d\.\d) (\d{3})(?: (.*))?$/.exec(await readHttpLine(process, input)) ?? [];
    if (version === undefined) throw new HttpProtocolError("no status line");
    const status = Number(digits);
    const headers = await readHeaders(process, input, encoding);
    const isInterim = status < 200 && status !== 101;
    if (isInterim) continue;
    const header = (name: string): string | undefined =>
      headers.find(([headerName]) => headerName.toLowerCase() === name.toLowerCase())?.[1];
    return { status, reason, version, headers, header };
  }
}

/** Returns the response's body. Without chunks or a Content-Length, the body ends when the connection closes. */
function openBody(
  process: Process,
  input: ProgramInput,
  method: string,
  { status, header }: ShellResponseHead,
): AsyncIterable<Uint8Array> {
  const isEmpty = method === "HEAD" || status === 204 || status === 304;
  if (isEmpty) return takeBytes(input, 0);
  if (/\bchunked\b/i.test(header("transfer-encoding") ?? "")) return readChunkedBody(process, input);
  const length = header("content-length");
  return length === undefined ? readChunks(input) : takeBytes(input, Number(length), throwConnectionReset);
}

/**
 * Sends an HTTP request, calling `onAttempt` before connecting and `onConnect` afterwards. Throws NameResolutionError,
 * HostUnreachableError, TlsError, HttpProtocolError, or SystemError if the connection is lost.
 */
export async function sendRequest(
  process: Process,
  request: HttpRequest,
  onAttempt?: (address: string) => Promise<void>,
  onConnect?: () => void,
): Promise<HttpResponse> {
  const { method, url, tls, connectBy = Number.POSITIVE_INFINITY } = request;
  const { stream, address } = await dialHost(
    process,
    url.hostname,
    portOf(url),
    onAttempt,
    () => process.now() <= connectBy,
  );
  const hostWithoutBrackets = url.hostname.replace(/^\[(.*)\]$/, "$1");
  const wire = url.protocol === "https:" ? await process.until(connectTls(stream, hostWithoutBrackets, tls)) : stream;
  onConnect?.();
  const { input, output, end } = wrapConnection(process, wire, address);
  await output.write(encodeRequest(request));

  const head = await readResponseHead(process, input, request.headerEncoding);
  const error = head.status >= 400 ? `${head.status} ${head.reason}`.trim() : undefined;
  // The query is left out, because it often has a token.
  const target = `${method} ${url.origin}${url.pathname}`;
  process.reportAttempt({ kind: "http", target, error, by: serverOf(stream), auditId: head.header("audit-id") });
  const unsimulated = head.header(UNSIMULATED_HEADER);
  if (unsimulated) process.trace?.onUnsimulatedResponse(portOf(url), unsimulated);
  const bytes = openBody(process, input, method, head);
  // Otherwise, the server would wait forever to send the rest of a large body.
  const keepOpen = process.onExit(() => wire.destroy());
  const readBody = async function* (): AsyncGenerator<Uint8Array, void> {
    try {
      yield* bytes;
      keepOpen();
    } finally {
      end();
    }
  };
  return { ...head, address, body: readBody() };
}
