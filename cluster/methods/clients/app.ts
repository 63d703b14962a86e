import type { IncomingMessage, ServerResponse } from "node:http";
import https from "node:https";
import type { AdminConnection } from "../../../client/kubeconfig/index.js";

/** The API server as a Node request handler. Local requests without credentials run as the administrator. */
export type App = (request: object, response: object) => void;

/** Matches 127.x.x.x, its IPv4-mapped IPv6 form, and ::1. */
const LOOPBACK = /^(?:::ffff:)?127\.|^::1$/;

/** Forwards requests to the cluster's port, so that they are handled like all others. */
export function createRequestHandler({ server, ca, token }: AdminConnection): App {
  let agent: https.Agent | undefined;
  return (rawRequest, rawResponse) => {
    const request = rawRequest as IncomingMessage;
    const response = rawResponse as ServerResponse;
    // The agent is never destroyed, because the server closes its idle connections.
    agent ??= new https.Agent({ ca, keepAlive: true });
    const isLoopback = LOOPBACK.test(request.socket.remoteAddress ?? "");
    const headers = { ...(isLoopback ? { authorization: `Bearer ${token}` } : {}), ...request.headers };

    // An empty `servername` makes Node verify the certificate against the cluster's host, rather than the forwarded
    // Host header.
    const upstreamRequest = https.request(
      new URL(server),
      { agent, method: request.method, path: request.url, headers, servername: "" },
      (upstreamResponse) => {
        response.writeHead(upstreamResponse.statusCode ?? 500, upstreamResponse.rawHeaders);
        upstreamResponse.on("error", () => response.destroy()).pipe(response);
      },
    );
    upstreamRequest.on("error", () => response.destroy());
    response.on("close", () => upstreamRequest.destroy());
    request.pipe(upstreamRequest);
  };
}
