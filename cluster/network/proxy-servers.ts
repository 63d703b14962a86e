/** Serves kube-proxy's HTTP endpoints on the nodes' addresses. */
import { createServer } from "node:http";
import type { Duplex } from "node:stream";
import type { ProxyHandler, ProxyPorts } from "../../kubelet/proxy-server.js";
import { asSocket } from "./kubelet-server.js";

/** Returns a function that finds the server at an address. */
export function serveProxyPorts(
  ports: ProxyPorts,
): (address: string, port: number, from: string) => ((connection: Duplex) => void) | undefined {
  const handlers = new WeakMap<object, ProxyHandler>();
  const server = createServer((request, response) => {
    const result = handlers.get(request.socket)?.((request.url ?? "/").replace(/\?.*/s, ""));
    if (!result) return void request.socket.destroy();
    response.writeHead(result.status, result.headers).end(result.body);
  });
  return (address, port, from) => {
    const handler = ports(address, port, from);
    if (!handler) return undefined;
    return (connection) => {
      handlers.set(connection, handler);
      connection.on("error", () => connection.destroy());
      server.emit("connection", asSocket(connection));
    };
  };
}
