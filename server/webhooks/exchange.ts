/**
 * One HTTP request and its response. Sources: Go's net/http Client and Transport; client-go rest/request.go
 * transformResponse.
 */
import { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import type { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { type ConnectionPeer, GoDialError, type WebhookAgent } from "./connections.js";
import { WebhookError } from "./errors.js";
import { formatSocketAddresses, goError, MAX_HEADER_BYTES } from "./go-errors.js";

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
  readonly at: number;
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

/** Sends a request, retrying if a reused idle connection was closed. Errors use Go's wording. */
export function exchange(agent: WebhookAgent, call: WebhookCall, deadline: Deadline): Promise<WebhookReply> {
  const { method, host, path, body, peer, headers: extraHeaders } = call;
  return new Promise((resolve, reject) => {
    let hasResponse = false;
    let socketAddresses = "";
    const clearTimerAndSettle = (settle: () => void): void => {
      clearTimeout(timer);
      settle();
    };
    const fail = (error: Error): void =>
      clearTimerAndSettle(() => {
        reject(error);
        clientRequest.destroy();
      });
    const timer = setTimeout(
      () => fail(createTimeoutError(deadline, hasResponse)),
      Math.max(deadline.at - performance.now(), 0),
    );
    const options = {
      agent,
      peer,
      method,
      path,
      maxHeaderSize: MAX_HEADER_BYTES,
      headers: {
        host,
        ...HEADERS,
        ...extraHeaders,
        "accept-encoding": "gzip",
        ...(method === "POST" ? { "content-length": Buffer.byteLength(body) } : {}),
      },
    };
    const clientRequest: ClientRequest = request(options);
    clientRequest.on("socket", (socket) => {
      socketAddresses = formatSocketAddresses(socket);
    });
    clientRequest.on("error", (error: NodeJS.ErrnoException) => {
      if (!hasResponse && clientRequest.reusedSocket && error.code === "ECONNRESET")
        clearTimerAndSettle(() => exchange(agent, call, deadline).then(resolve, reject));
      else if (hasResponse) fail(readBodyError(bodyErrorText(error.code)));
      else
        fail(
          error instanceof GoDialError || error instanceof WebhookError
            ? error
            : new Error(goError(error, peer.host, socketAddresses)),
        );
    });
    const onResponse = (response: IncomingMessage): void => {
      hasResponse = true;
      const { statusCode: code = 0, headers } = response;
      readResponseBody(response, headers, code < 300).then(
        (text) => clearTimerAndSettle(() => resolve({ code, headers, text })),
        (error: Error) => fail(error),
      );
    };
    clientRequest.on("response", onResponse);
    clientRequest.on("upgrade", (response, socket) => {
      socket.destroy();
      onResponse(response);
    });
    clientRequest.end(body);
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
  const parts: Buffer[] = [];
  let size = 0;
  let skippedWhitespace = false;
  let nextYieldAt = TURN_BYTES;
  try {
    for await (const chunk of (gunzip ?? response) as AsyncIterable<Buffer>) {
      const part = size === 0 ? chunk.subarray(skipWhitespace(chunk)) : chunk;
      skippedWhitespace ||= part.length < chunk.length;
      if (part.length === 0) continue;
      parts.push(part);
      size += part.length;
      if (size > nextYieldAt) {
        nextYieldAt = size + TURN_BYTES;
        await nextTurn();
      }
      if (size <= MAX_RESPONSE_BYTES) continue;
      response.destroy();
      if (isSuccess && parts[0]?.[0] === OPENING_BRACE) throw readBodyError(`more than ${MAX_RESPONSE_BYTES} bytes`);
      return decodeUtf8(Buffer.concat(parts).subarray(0, EXCERPT_BYTES));
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // an empty body with Content-Encoding gzip is valid
    if (code === "Z_BUF_ERROR" && gunzip?.bytesWritten === 0) return "";
    throw error instanceof WebhookError ? error : readBodyError(bodyErrorText(code));
  }
  // A body of only whitespace is returned as one space, to distinguish it from an empty body.
  return size === 0 && skippedWhitespace ? " " : decodeUtf8(Buffer.concat(parts));
}

/** Decodes UTF-8, stripping a byte order mark, which upstream also accepts. */
const decodeUtf8 = (bytes: Buffer): string => new TextDecoder().decode(bytes);
