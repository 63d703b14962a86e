/** Sends one request to a proxied server, over its own connection. */
import { type ClientRequest, type IncomingMessage, request } from "node:http";
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import type { StreamingRuntime } from "../streams/pods.js";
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
}

interface UpgradedResponse {
  readonly response: IncomingMessage;
  readonly connection: Duplex;
  /** The bytes that the server sent after the response headers. */
  readonly head: Buffer;
}

export interface ProxyExchange {
  /** The outgoing request. The caller must write the body and end it. */
  readonly request: ClientRequest;
  readonly response: Promise<IncomingMessage | UpgradedResponse>;
}

export function sendProxyRequest(
  connection: Duplex,
  { method, target, headers, addsGzip }: ProxyRequest,
): ProxyExchange {
  const outgoing = request({
    createConnection: () => connection,
    method,
    path: target,
    setHost: false,
    maxHeaderSize: MAX_HEAD_BYTES,
  });
  // Node adds `Connection: keep-alive`, but Go sends no such header.
  outgoing.removeHeader("connection");
  for (const [name, values] of sortHeaders(headers)) outgoing.setHeader(name, values.length === 1 ? values[0] : values);
  // Go adds this header last
  if (addsGzip) outgoing.setHeader("Accept-Encoding", "gzip");
  const response = new Promise<IncomingMessage | UpgradedResponse>((resolve, reject) => {
    outgoing.on("response", resolve);
    outgoing.on("upgrade", (response, socket, head) => resolve({ response, connection: socket, head }));
    outgoing.on("error", reject);
    outgoing.on("close", () => reject(Object.assign(new Error("EOF"), { code: "ECONNRESET" })));
  });
  return { request: outgoing, response };
}
