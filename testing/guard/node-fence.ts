/**
 * Passes every HTTP request of this Node process through a check. It looks at requests and not at connections, so that
 * it covers proxies and connections that are already open, and spares other services at the same address.
 */
import type { ClientRequest, OutgoingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { realProcess } from "../../host/processes/real-process.js";

interface UndiciMessage {
  readonly request: { readonly origin: string | URL; readonly path: string };
  readonly socket: Socket;
}

/** A request to a proxy has a whole URL as its path. */
const urlOf = (origin: string | URL, target: string): string =>
  target.startsWith("/") ? `${String(origin).replace(/\/$/, "")}${target}` : target;

/** HTTP/2 headers are an object, or a flat list of names and values. */
function pathOf(headers: OutgoingHttpHeaders | readonly string[] = {}): string {
  if (!Array.isArray(headers)) return String((headers as OutgoingHttpHeaders)[":path"] ?? "/");
  return headers.find((_, index) => index % 2 === 1 && headers[index - 1] === ":path") ?? "/";
}

/** `check` returns the error with which a request to that URL fails, if any. */
export function fenceNodeRequests(check: (url: string) => Error | undefined): void {
  // Unlike imports, these are never a test's mocks.
  const { prototype } = realProcess.getBuiltinModule("node:http").ClientRequest;
  const http2 = realProcess.getBuiltinModule("node:http2");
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

  const { connect } = http2;
  Reflect.set(http2, "connect", (...args: Parameters<typeof connect>) => {
    const session = connect(...args);
    const { request } = session;
    session.request = (headers, options) => {
      const refusal = check(urlOf(args[0], pathOf(headers)));
      if (refusal) throw refusal;
      return request.call(session, headers, options);
    };
    return session;
  });
}
