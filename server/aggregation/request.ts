/** Requests that the API server itself sends to the servers behind aggregated APIs. */
import type { IncomingMessage } from "node:http";
import { gunzipSync } from "node:zlib";
import { responseError } from "../proxy/errors.js";
import { ProxyDialError, type ProxyTransport, sendProxyRequest } from "../proxy/exchange.js";
import type { ProxyHeaders } from "../proxy/headers.js";

export interface AggregatedResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: Buffer;
}

/**
 * Source: the Timeout of the clients in kube-aggregator pkg/controllers/status/remote and
 * pkg/apiserver/handler_discovery.go.
 */
const TIMEOUT_MS = 5000;
/** The response size limit. It must allow for OpenAPI documents of several megabytes. */
const MAX_BYTES = 64 * 1024 * 1024;

async function readBody(response: IncomingMessage): Promise<Buffer> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of response as AsyncIterable<Buffer>) {
    size += part.length;
    if (size > MAX_BYTES) throw new Error(`more than ${MAX_BYTES} bytes`);
    parts.push(part);
  }
  const bytes = Buffer.concat(parts);
  return response.headers["content-encoding"] === "gzip" ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : bytes;
}

/** Sends a request to an aggregated server. Errors use Go's wording. */
export async function send(
  transport: ProxyTransport,
  method: "GET" | "DELETE",
  target: string,
  accept?: string,
): Promise<AggregatedResponse> {
  let closeConnection = (): void => {};
  let hasTimedOut = false;
  let timer: NodeJS.Timeout | undefined;
  const timedOut = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      hasTimedOut = true;
      reject(new Error("context deadline exceeded (Client.Timeout exceeded while awaiting headers)"));
      closeConnection();
    }, TIMEOUT_MS);
  });

  const exchange = async (): Promise<AggregatedResponse> => {
    const connection = await transport.connect();
    if (hasTimedOut) {
      connection.destroy();
      return timedOut;
    }
    closeConnection = () => connection.destroy();
    const headers: ProxyHeaders = new Map([["User-Agent", ["Go-http-client/1.1"]]]);
    if (accept) headers.set("Accept", [accept]);
    transport.addHeaders?.(headers);
    const { response } = await sendProxyRequest(connection, { method, target, headers, addsGzip: true }).reply;
    return {
      status: response.statusCode ?? 0,
      contentType: response.headers["content-type"] ?? "",
      body: await readBody(response),
    };
  };

  try {
    return await Promise.race([exchange(), timedOut]);
  } catch (error) {
    throw error instanceof ProxyDialError ? error : new Error(responseError(error as Error));
  } finally {
    clearTimeout(timer);
    closeConnection();
  }
}

export const get = (transport: ProxyTransport, target: string, accept?: string): Promise<AggregatedResponse> =>
  send(transport, "GET", target, accept);
