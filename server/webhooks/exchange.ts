/**
 * One HTTP request and its response. Sources: Go's net/http Client and Transport; client-go rest/request.go
 * transformResponse.
 */
import type { IncomingHttpHeaders } from "node:http";
import type { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { toAsciiHost } from "../../api/http/headers.js";
import { type HttpExchange, sendHttpRequest } from "../../api/http/outgoing.js";
import { type ConnectionPeer, GoDialError, type WebhookAgent } from "./connections.js";
import { WebhookError } from "./errors.js";
import { formatGoNetworkError, formatSocketAddresses, MAX_HEADER_BYTES } from "./go-errors.js";

export interface WebhookCall {
  readonly method: "POST" | "GET";
  /** The `Host` header. */
  readonly host: string;
  readonly path: string;
  readonly body: string;
  readonly peer: ConnectionPeer;
  /** Headers for a proxy. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface WebhookReply {
  readonly code: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/**
 * A request's deadline, in `performance.now()` time. `isClientTimeout` is true if it comes from the HTTP client's own
 * timeout, for which Go has different error messages.
 */
export interface Deadline {
  readonly expiresAt: number;
  readonly isClientTimeout: boolean;
}

export const HEADERS = {
  "user-agent": "kube-apiserver-admission",
  accept: "application/json, */*",
  "content-type": "application/json",
};

/**
 * The size limit for a webhook's response. It is 1.5 times the request size limit, so a base64 patch of any object
 * fits. kube-apiserver has no such limit, but here a huge response would block other clients.
 */
const MAX_RESPONSE_BYTES = 4.5 * 1024 * 1024;

/** Builds the error for an incomplete or too long response. */
const readBodyError = (reason: string): WebhookError =>
  new WebhookError(`unexpected error when reading response body. Please retry. Original error: ${reason}`);

const DEADLINE_EXCEEDED = "context deadline exceeded";

/** Builds Go's error for a request that exceeded its deadline. */
export function createTimeoutError({ isClientTimeout }: Deadline, hasResponse: boolean): Error {
  if (hasResponse)
    return readBodyError(
      isClientTimeout
        ? "net/http: request canceled (Client.Timeout or context cancellation while reading body)"
        : DEADLINE_EXCEEDED,
    );
  return new Error(
    isClientTimeout ? `${DEADLINE_EXCEEDED} (Client.Timeout exceeded while awaiting headers)` : DEADLINE_EXCEEDED,
  );
}

function startExchange(agent: WebhookAgent, call: WebhookCall): HttpExchange {
  const { method, host, path, peer, headers: extraHeaders } = call;
  const body = Buffer.from(call.body);
  const headers = Object.entries({
    host: toAsciiHost(host),
    ...HEADERS,
    ...extraHeaders,
    "accept-encoding": "gzip",
    ...(method === "POST" ? { "content-length": String(body.length) } : {}),
  });
  const options = { agent, peer, method, path, headers, body, maxHeaderSize: MAX_HEADER_BYTES };
  return sendHttpRequest(options);
}

/** Gives a connection error Go's wording, unless it already has that. */
function toGoError(error: NodeJS.ErrnoException, host: string, socketAddresses: string): Error {
  if (error instanceof GoDialError || error instanceof WebhookError) return error;
  return new Error(formatGoNetworkError(error, host, socketAddresses));
}

/** Sends a request, retrying if a reused idle connection was closed. Errors use Go's wording. */
export function sendWebhookRequest(agent: WebhookAgent, call: WebhookCall, deadline: Deadline): Promise<WebhookReply> {
  return new Promise((resolve, reject) => {
    const { request: clientRequest, reply } = startExchange(agent, call);
    let hasResponse = false;
    let hasFailed = false;
    let socketAddresses = "";
    const succeed = (result: WebhookReply): void => {
      clearTimeout(timer);
      resolve(result);
    };
    const fail = (error: Error): void => {
      clearTimeout(timer);
      hasFailed = true;
      reject(error);
      clientRequest.destroy();
    };
    const retry = (): void => {
      clearTimeout(timer);
      sendWebhookRequest(agent, call, deadline).then(resolve, reject);
    };
    const timer = setTimeout(
      () => fail(createTimeoutError(deadline, hasResponse)),
      Math.max(deadline.expiresAt - performance.now(), 0),
    );

    clientRequest.on("socket", (socket) => {
      socketAddresses = formatSocketAddresses(socket);
    });
    clientRequest.once("response", () => {
      hasResponse = true;
      clientRequest.on("error", ({ code }: NodeJS.ErrnoException) => fail(readBodyError(bodyErrorText(code))));
    });
    reply.then(
      ({ response }) => {
        const { statusCode: code = 0, headers } = response;
        const isSuccess = code < 300;
        readResponseBody(response, headers, isSuccess).then((text) => succeed({ code, headers, text }), fail);
      },
      (error: NodeJS.ErrnoException) => {
        if (!hasFailed && clientRequest.reusedSocket && error.code === "ECONNRESET") retry();
        else fail(toGoError(error, call.peer.host, socketAddresses));
      },
    );
  });
}

const BODY_ERRORS: Readonly<Record<string, string>> = {
  Z_DATA_ERROR: "gzip: invalid header",
  HPE_INVALID_CHUNK_SIZE: "invalid byte in chunk length",
};
const bodyErrorText = (code = ""): string => BODY_ERRORS[code] ?? "unexpected EOF";

/** How much of an oversized response is kept for the error message. */
const EXCERPT_BYTES = 16 * 1024;
const OPENING_BRACE = 0x7b;
/** Reading yields to the event loop after this many bytes, so that a long response does not delay other clients. */
const TURN_BYTES = 256 * 1024;
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Whether a byte is ASCII whitespace: a space, or tab through carriage return. */
const isSpace = (byte: number): boolean => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);

/** Returns the offset of the first byte that is not white space. */
function skipWhitespace(bytes: Buffer): number {
  let index = 0;
  while (index < bytes.length && isSpace(bytes[index])) index++;
  return index;
}

/** Collects the chunks of a response body, without its leading whitespace. */
class WebhookBodyBuffer {
  size = 0;
  private readonly parts: Buffer[] = [];
  private hasLeadingWhitespace = false;

  add(chunk: Buffer): void {
    const part = this.size === 0 ? chunk.subarray(skipWhitespace(chunk)) : chunk;
    if (part.length < chunk.length) this.hasLeadingWhitespace = true;
    if (part.length === 0) return;
    this.parts.push(part);
    this.size += part.length;
  }

  startsLikeJsonObject(): boolean {
    return this.parts[0]?.[0] === OPENING_BRACE;
  }

  excerpt(): string {
    return decodeUtf8(Buffer.concat(this.parts).subarray(0, EXCERPT_BYTES));
  }

  text(): string {
    // A body of only whitespace is returned as one space, to distinguish it from an empty body.
    return this.size === 0 && this.hasLeadingWhitespace ? " " : decodeUtf8(Buffer.concat(this.parts));
  }
}

/**
 * Reads a response body, dropping leading whitespace. An oversized body throws if it could be a valid JSON response.
 * Otherwise its beginning is returned, for the caller's error message.
 */
export async function readResponseBody(
  response: Readable,
  headers: IncomingHttpHeaders,
  isSuccess: boolean,
): Promise<string> {
  const gunzip = headers["content-encoding"]?.toLowerCase() === "gzip" ? response.pipe(createGunzip()) : undefined;
  if (gunzip) response.on("error", (error) => gunzip.destroy(error));
  const body = new WebhookBodyBuffer();
  let nextYieldAt = TURN_BYTES;
  try {
    for await (const chunk of (gunzip ?? response) as AsyncIterable<Buffer>) {
      body.add(chunk);
      if (body.size > nextYieldAt) {
        nextYieldAt = body.size + TURN_BYTES;
        await nextTurn();
      }
      if (body.size <= MAX_RESPONSE_BYTES) continue;

      response.destroy();
      if (isSuccess && body.startsLikeJsonObject()) throw readBodyError(`more than ${MAX_RESPONSE_BYTES} bytes`);
      return body.excerpt();
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // An empty body with Content-Encoding gzip is valid.
    if (code === "Z_BUF_ERROR" && gunzip?.bytesWritten === 0) return "";
    throw error instanceof WebhookError ? error : readBodyError(bodyErrorText(code));
  }
  return body.text();
}

/** Decodes UTF-8, stripping a byte order mark, which upstream also accepts. */
const decodeUtf8 = (bytes: Buffer): string => new TextDecoder().decode(bytes);
