/** Sends one request to a proxied server, over its own connection. */
import type { Duplex, Readable } from "node:stream";
import { connect as connectTls } from "node:tls";
import { type HttpExchange, sendHttpRequest } from "../../api/http/outgoing.js";
import type { StreamingRuntime } from "../transport/streaming-runtime.js";
import { dialError, formatHost, portOf } from "./errors.js";
import { type ProxyHeaders, sortHeaders } from "./headers.js";
import type { ProxyLocation } from "./location.js";

const MAX_HEAD_BYTES = 1024 * 1024;
const MAX_PORT = 65535;

/** A failure to connect to a proxied server. The message uses Go's wording. */
export class ProxyDialError extends Error {}

/** Connects to a server in a pod, or to the kubelet. Throws ProxyDialError. */
async function dial(pods: StreamingRuntime, location: ProxyLocation): Promise<Duplex> {
  const port = portOf(location);
  const throwDialError = (error: Error): never => {
    throw new ProxyDialError(dialError(location, error));
  };
  // `dialError` has its own message for an invalid port, so this error needs none.
  if (port > MAX_PORT) return throwDialError(new Error());
  const socket = await pods.connect(location.address, port).catch(throwDialError);
  // The pod's certificate is not verified, because it lists host names while the proxy connects by IP address.
  return location.isSecure ? connectTls({ socket, rejectUnauthorized: false, ALPNProtocols: ["http/1.1"] }) : socket;
}

/** How to connect to a server. */
export interface ProxyTransport {
  /** The address and port. */
  readonly host: string;
  /** Opens a connection to the server, or throws ProxyDialError. */
  connect(): Promise<Duplex>;
  /** Changes the headers of the request. */
  addHeaders?(headers: ProxyHeaders): void;
  /** Whether redirects are forbidden. */
  readonly rejectsRedirects?: boolean;
  /** The timeout for the response, in milliseconds. */
  readonly timeoutMs?: number;
}

export const createTransport = (pods: StreamingRuntime, location: ProxyLocation): ProxyTransport => ({
  host: formatHost(location),
  connect: () => dial(pods, location),
});

interface ProxyRequest {
  readonly method: string;
  /** The path and query. */
  readonly target: string;
  readonly headers: ProxyHeaders;
  /** Whether the proxy requests gzip itself, and so must decompress the response. */
  readonly addsGzip?: boolean;
  readonly body?: Readable | Buffer;
  readonly allowsUpgrade?: boolean;
  /** Accepts a response whose lines end in a bare line feed. Safe only if the connection is not reused. */
  readonly insecureHTTPParser?: boolean;
}

/** Throws UnsendableError. */
export function sendProxyRequest(
  connection: Duplex,
  { target, headers, addsGzip, ...options }: ProxyRequest,
): HttpExchange {
  // Node adds `Connection: keep-alive`, but Go sends no such header.
  const entries: [string, string[]][] = [["Connection", []], ...sortHeaders(headers)];
  // Go adds this header last
  if (addsGzip) entries.push(["Accept-Encoding", ["gzip"]]);
  return sendHttpRequest({ ...options, connection, path: target, headers: entries, maxHeaderSize: MAX_HEAD_BYTES });
}
