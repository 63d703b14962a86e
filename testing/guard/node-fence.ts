/**
 * Passes every HTTP request of this Node process through a check. It looks at requests and not at connections, so that
 * it covers proxies and connections that are already open, and spares other services at the same address.
 */
import type { ClientRequest, OutgoingHttpHeaders } from "node:http";
import type { ClientHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import { realProcess } from "../../host/processes/real-process.js";

interface UndiciMessage {
  readonly request: { readonly origin: string | URL; readonly path: string };
  readonly socket: Socket;
}

interface Http2Message {
  readonly stream: ClientHttp2Stream;
  readonly headers: OutgoingHttpHeaders;
}

/** A request to a proxy has a whole URL as its path. */
const urlOf = (origin: string | URL, target: string): string =>
  target.startsWith("/") ? `${String(origin).replace(/\/$/, "")}${target}` : target;

/** A client that checks the certificate against another name sends that name, so the connection's address counts too. */
function listHttp2Urls(headers: OutgoingHttpHeaders, { remoteAddress, remotePort, remoteFamily }: Socket): string[] {
  const peer = remoteFamily === "IPv6" ? `[${remoteAddress}]:${remotePort}` : `${remoteAddress}:${remotePort}`;
  const hosts = [headers[":authority"] ?? headers.host, peer];
  return hosts.map((host) => urlOf(`${headers[":scheme"]}://${host}`, String(headers[":path"] ?? "/")));
}

/** `check` returns the error with which a request to that URL fails, if any. */
export function fenceNodeRequests(check: (url: string) => Error | undefined): void {
  // Unlike imports, these are never a test's mocks.
  const { prototype } = realProcess.getBuiltinModule("node:http").ClientRequest;
  const { subscribe } = realProcess.getBuiltinModule("node:diagnostics_channel");

  // Nothing is sent before a request has its socket.
  const { onSocket } = prototype;
  prototype.onSocket = function (this: ClientRequest, ...args) {
    const refusal = check(urlOf(`${this.protocol}//${this.getHeader("host") ?? this.host}`, this.path));
    if (refusal) this.destroy(refusal);
    return onSocket.apply(this, args);
  };

  // Both fetch and the undici package publish this just before they write.
  subscribe("undici:client:sendHeaders", (message) => {
    const { request, socket } = message as UndiciMessage;
    const refusal = check(urlOf(request.origin, request.path));
    if (refusal) socket.destroy(refusal);
  });

  // A channel spares each process the loading of node:http2. The request is queued by now, and closing only its stream
  // or its session would send it first.
  subscribe("http2.client.stream.start", (message) => {
    const { stream, headers } = message as Http2Message;
    // A session shows its socket through a proxy that forbids `destroy`, but this method returns the socket itself.
    const socket = stream.session?.socket.off("close", check);
    const refusal = socket && listHttp2Urls(headers, socket).map(check).find(Boolean);
    if (refusal) socket.destroy(refusal);
  });
}
