/** HTTP servers on the ports of a pod. */
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from "node:http";
import type { Duplex } from "node:stream";
import { shouldUpgradeCallback } from "../../../api/http/h2c.js";
import { UnsendableError } from "../../../api/http/headers.js";
import { writeResponseHead } from "../../../api/http/outgoing.js";
import { decodeIfValid } from "../../../api/machinery/url.js";
import { ProcessEnded, SystemError } from "../../errors.js";
import { createTlsAcceptor, peerCertificatesOf, type TlsIdentity } from "../../kernel/network/secure.js";
import type { Process } from "../../kernel/program.js";
import { trapStopSignals } from "../process/signals.js";
import { sendPieces, sizeOf, type WebBody } from "./http-body.js";
import { acceptConnections } from "./listener.js";

export interface WebRequest {
  readonly method: string;
  /** Path and query, as the client sent them. */
  readonly target: string;
  /** The decoded path, including its leading `/`. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  /** The headers as the client sent them. */
  readonly rawHeaders: readonly (readonly [name: string, value: string])[];
  /** The HTTP version, such as `1.1`. */
  readonly version: string;
  /** The client's address: `10.244.1.3`. */
  readonly remoteAddress: string;
  /** The client's address and port: `10.244.1.3:41000`. */
  readonly remoteEndpoint: string;
  readonly isSecure: boolean;
  readonly peerCertificates?: readonly Buffer[];
  readonly body: Buffer;
}

export interface WebResponse {
  /** The status code. Default: 200. */
  readonly status?: number;
  /** The values are bytes, like those of a request. Encode text with `toHeaderBytes`. */
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly body?: WebBody;
}

/** A handler returns this exact object to close the connection without responding. */
export const CLOSE_CONNECTION: WebResponse = {};

/** Handles an HTTP request. Each call runs in a separate process, so that a slow response does not delay others. */
export type WebHandler = (request: WebRequest, process: Process) => WebResponse | Promise<WebResponse>;

const MAX_BODY_BYTES = 32 * 1024 * 1024;

const EMPTY_BODY = Buffer.alloc(0);

/** Reads a request body. Returns undefined if it is too large. */
function readRequestBody(message: IncomingMessage): Promise<Buffer | undefined> | Buffer {
  const { "content-length": length = "0", "transfer-encoding": encoding } = message.headers;
  if (encoding === undefined && length === "0") {
    message.resume();
    return EMPTY_BODY;
  }
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    message.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_BODY_BYTES) resolve(undefined);
      else chunks.push(chunk);
    });
    message.on("end", () => resolve(Buffer.concat(chunks)));
    message.on("error", reject);
  });
}

function toWebRequest(message: IncomingMessage, body: Buffer): WebRequest {
  const { method = "GET", url = "/", headers, httpVersion } = message;
  const { remoteAddress = "127.0.0.1", remotePort = 0 } = message.socket;
  // Split at the first `?` only.
  const [path = "", query = ""] = url.split(/\?(.*)/s, 2);
  return {
    method,
    target: url,
    path: decodeIfValid(path),
    query: new URLSearchParams(query),
    headers,
    get rawHeaders() {
      // `rawHeaders` alternates between names and values.
      return message.rawHeaders.flatMap((name, i, all) => (i % 2 === 0 ? [[name, all[i + 1]] as const] : []));
    },
    version: httpVersion,
    remoteAddress,
    remoteEndpoint: `${remoteAddress}:${remotePort}`,
    isSecure: (message.socket as { encrypted?: boolean }).encrypted === true,
    get peerCertificates() {
      return peerCertificatesOf(message.socket);
    },
    body,
  };
}

/** Returns false if the head cannot be sent, and the client has got an error instead. */
function sendHead(response: ServerResponse, { status = 200, headers = {}, body }: WebResponse, now: number): boolean {
  const defaultHeaders = { Date: new Date(now).toUTCString(), "Content-Length": String(sizeOf(body)) };
  // The handler's headers come first, in their own order. If the handler sets Date, no default headers are added.
  const allHeaders = { ...headers, ...(headers.Date === undefined ? defaultHeaders : {}) };
  try {
    writeResponseHead(response, status, Object.entries(allHeaders));
    return true;
  } catch (error) {
    if (!(error instanceof UnsendableError)) throw error;
    response.writeHead(500, { "Content-Type": "text/plain; charset=utf-8" });
    response.end(`mockube: a malformed response is not simulated: ${error.message}\n`);
    return false;
  }
}

async function send(process: Process, response: ServerResponse, reply: WebResponse): Promise<void> {
  const { body = "" } = reply;
  if (!sendHead(response, reply, process.now())) return;
  if (typeof body === "string") response.end(Buffer.from(body));
  else if (!("pieces" in body)) response.end(body);
  else if (response.req.method === "HEAD" || (await sendPieces(process, body, response))) response.end();
}

/** Handles a request in a child process of the server. */
function respondInChildProcess(
  process: Process,
  handler: WebHandler,
  message: IncomingMessage,
  response: ServerResponse,
): void {
  const handleRequest = async (child: Process): Promise<number> => {
    const pendingBody = readRequestBody(message);
    const body = pendingBody instanceof Promise ? await child.until(pendingBody) : pendingBody;
    const reply = body ? await handler(toWebRequest(message, body), child) : { status: 413 };
    if (reply === CLOSE_CONNECTION) response.destroy();
    else await send(child, response, reply);
    return 0;
  };
  const closeIfUnfinished = (): void => {
    if (!response.writableEnded) response.destroy();
  };

  try {
    const { exited } = process.run({ args: process.args, program: handleRequest, supervisor: null });
    process.background(exited.then(closeIfUnfinished));
  } catch (error) {
    if (error instanceof SystemError) process.background(send(process, response, { status: 503 }));
    else if (error instanceof ProcessEnded) response.destroy();
    else throw error;
  }
}

/** Node's own response ends with a reset, which a proxy cannot tell from a truncated body. */
function refuseMalformedRequest({ code = "" }: NodeJS.ErrnoException, connection: Duplex): void {
  if (!code.startsWith("HPE_") || !connection.writable) return void connection.destroy();
  const status = code === "HPE_HEADER_OVERFLOW" ? "431 Request Header Fields Too Large" : "400 Bad Request";
  connection.end(`HTTP/1.1 ${status}\r\nConnection: close\r\n\r\n`);
}

export type WebUpgradeHandler = (request: IncomingMessage, connection: Duplex, head: Buffer) => void;

export interface ConnectionCounts {
  accepted: number;
  open: number;
  requests: number;
  /** The requests whose response is not complete. */
  pending: number;
}

function countConnections(server: Server, counts: ConnectionCounts): void {
  server.on("connection", (connection) => {
    counts.accepted++;
    counts.open++;
    connection.on("close", () => counts.open--);
  });
  server.prependListener("request", (_, response) => {
    counts.requests++;
    counts.pending++;
    response.on("close", () => counts.pending--);
  });
}

interface WebServerOptions {
  /** The server keeps these numbers up to date. */
  readonly counts?: ConnectionCounts;
  /** Takes over the connections of upgrade requests. Default: they are handled like other requests. */
  readonly onUpgrade?: WebUpgradeHandler;
  /** The certificate and key. If set, the server uses TLS. */
  readonly identity?: TlsIdentity | undefined;
  /** Also accept plaintext requests on a TLS port. */
  readonly allowsPlaintext?: boolean;
  /** The addresses to bind. Default: all. */
  readonly hosts?: readonly string[] | undefined;
}

/**
 * Serves until the returned function is called, which also closes open connections. The port "others" means every port
 * that has no other listener. Throws SystemError EADDRINUSE or TlsError.
 */
export function serveHttp(
  process: Process,
  port: number | "others",
  handler: WebHandler,
  { identity, allowsPlaintext, hosts, onUpgrade, counts }: WebServerOptions = {},
): () => void {
  const server = createServer({ shouldUpgradeCallback }, (message, response) =>
    respondInChildProcess(process, handler, message, response),
  );
  server.keepAliveTimeout = 0;
  // A client such as `nc` closes its half after the request, and still reads a long response.
  Object.assign(server, { httpAllowHalfOpen: true });
  server.on("clientError", refuseMalformedRequest);
  if (counts) countConnections(server, counts);
  if (onUpgrade) server.on("upgrade", onUpgrade);
  const acceptPlain = (connection: Duplex): void => void server.emit("connection", connection);
  const onPlaintext = allowsPlaintext ? acceptPlain : undefined;
  const onConnection = identity ? createTlsAcceptor(identity, acceptPlain, onPlaintext) : acceptPlain;
  return acceptConnections(process, port, onConnection, hosts);
}

/** Serves until a signal stops the program. */
export async function serveUntilStopped(
  process: Process,
  port: number,
  handler: WebHandler,
  exitCode = 0,
  hosts?: readonly string[],
): Promise<number> {
  const close = serveHttp(process, port, handler, { hosts });
  try {
    const waitForStopSignal = trapStopSignals(process);
    await waitForStopSignal();
    return exitCode;
  } finally {
    close();
  }
}
