/** Sends requests with client-go's retry rules. Sources: client-go rest/request.go, rest/with_retry.go. */

import type { IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { ApiObject } from "../../api/kinds/object.js";
import { serializeJson } from "../../api/machinery/exact.js";
import { parseJson } from "../../api/machinery/json.js";
import { createLimiter } from "../helpers/limiter.js";
import type { ApiConnection, Sleep } from "./connection.js";
import { errorFromResponse, type ReceivedResponse, type RequestSubject } from "./errors.js";

export interface RestRequest extends RequestSubject {
  /** The URL path, including the query string. */
  readonly path: string;
  readonly body?: unknown;
  /** The media type of the body. */
  readonly contentType?: string;
  readonly userAgent?: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface RestClientOptions {
  /**
   * The maximum number of requests in flight, not counting watches; 50 by default. Events have a separate limit, a
   * quarter of this.
   */
  readonly atOnce?: number;
  /** Called when a request has ended: with its error, or with undefined after a success. */
  onResult?(error: Error | undefined): void;
  /** Replaces the retry delay in tests. */
  readonly sleep?: Sleep;
}

const DEFAULT_CONCURRENCY = 50;
/** Slightly longer than kube-apiserver's own limit of a minute. */
const TIMEOUT_MS = 70_000;
const MAX_RETRIES = 10;
const CONNECTION_RESET_CODES = /^(ECONNRESET|EPIPE)$/;
const CONNECTION_RESET_DELAY_MS = 1000;

export const realSleep: Sleep = async (ms, signal) => {
  await sleep(ms, undefined, { signal }).catch(() => {});
};

export type SendRequest = <T>(request: RestRequest) => Promise<T>;

async function sendOnce(server: ApiConnection, request: RestRequest): Promise<ReceivedResponse> {
  const { method, path, body, contentType = "application/json", userAgent, timeoutMs = TIMEOUT_MS, signal } = request;
  const headers = {
    accept: "application/json",
    ...(userAgent && { "user-agent": userAgent }),
    ...(body !== undefined && { "content-type": contentType }),
  };
  const text = body === undefined ? undefined : serializeJson(body).text;
  return readResponse(await server.request(method, path, { headers, body: text, timeoutMs, signal }));
}

/**
 * Only reads are retried after a connection reset. A write may have been applied before the connection broke, so only
 * the caller knows whether repeating it is safe.
 */
const isRetryableReset = (request: RestRequest, error: NodeJS.ErrnoException): boolean =>
  request.method === "GET" && CONNECTION_RESET_CODES.test(error.code ?? "");

/** Returns the delay before a failed request is retried. Throws the response's error if it may not be retried. */
function retryDelayOrThrow(response: ReceivedResponse, request: RestRequest, isLastAttempt: boolean): number {
  const delaySeconds = retryAfterSeconds(response);
  if (isLastAttempt || delaySeconds === undefined) throw errorFromResponse(response, request);
  return delaySeconds * 1000;
}

/** Returns a function that sends a request and decodes the response. It rejects with an ApiError or a network error. */
export function createRequestSender(
  server: ApiConnection,
  { atOnce = DEFAULT_CONCURRENCY, sleep = realSleep, onResult }: RestClientOptions = {},
): SendRequest {
  const limiter = createLimiter(atOnce);
  // Events get a separate limit, so that the Events of thousands of starting pods do not delay Lease renewals.
  const eventLimiter = createLimiter(Math.ceil(atOnce / 4));

  const sendWithRetries = async (request: RestRequest): Promise<unknown> => {
    const requestLimiter = request.ref.resource === "events" ? eventLimiter : limiter;
    for (let tries = 0; ; tries++) {
      const isLastAttempt = tries === MAX_RETRIES;
      const response = await requestLimiter(() => sendOnce(server, request)).catch((error: NodeJS.ErrnoException) => {
        if (isLastAttempt || !isRetryableReset(request, error)) throw error;
        return undefined;
      });
      if (response && response.code < 300) return decodeResponse(response, request);

      const delayMs = response ? retryDelayOrThrow(response, request, isLastAttempt) : CONNECTION_RESET_DELAY_MS;
      await sleep(delayMs, request.signal);
    }
  };

  return <T>(request: RestRequest) => {
    const result = sendWithRetries(request);
    if (onResult) result.then(() => onResult(undefined), onResult);
    return result as Promise<T>;
  };
}

/** Returns the Retry-After delay in seconds, if the response is retryable. Source: with_retry.go checkWait. */
const retryAfterSeconds = ({ code, retryAfterSeconds }: ReceivedResponse): number | undefined =>
  code === 429 || code >= 500 ? retryAfterSeconds : undefined;

export async function readResponse(response: IncomingMessage): Promise<ReceivedResponse> {
  const text = await readText(response);
  const { statusCode: code = 0, headers } = response;
  const after = headers["retry-after"];
  return {
    code,
    type: headers["content-type"],
    text,
    retryAfterSeconds: after && /^\d+$/.test(after) ? Number(after) : undefined,
  };
}

/** Decodes a successful response. Rejects HTML or unrelated JSON, which a gateway may return with status 200. */
function decodeResponse(response: ReceivedResponse, request: RequestSubject): unknown {
  try {
    const content = readJson(response.text) as Partial<ApiObject>;
    const isList = request.method === "GET" && !request.name;
    if (isList ? content.kind?.endsWith("List") : content.metadata) return content;
  } catch {
    // not JSON, or not an object
  }
  throw errorFromResponse(response, request);
}

/** Detects integers that may exceed 2^53. Requires a preceding delimiter, to avoid matching digits inside hashes. */
const LONG_NUMBER = /(":|[[,])\s*-?\d{16}/;

/** Parses JSON without losing precision for integers beyond 2^53. */
export const readJson = (text: string): unknown => (LONG_NUMBER.test(text) ? parseJson(text) : JSON.parse(text));
