/** Serves what kube-proxy answers at the addresses of nodes. */
import { createServer } from "node:http";
import type { Duplex } from "node:stream";
import type { ProxyAnswerer, ProxyPorts } from "../../kubelet/proxy-server.js";
import { asSocket } from "./kubelet-server.js";

/** Returns a function that finds the server at an address. */
export function serveProxyPorts(
  ports: ProxyPorts,
): (address: string, port: number, from: string) => ((connection: Duplex) => void) | undefined {
  const answerers = new WeakMap<object, ProxyAnswerer>();
  const server = createServer((request, response) => {
    const answer = answerers.get(request.socket)?.((request.url ?? "/").replace(/\?.*/s, ""));
    if (!answer) return void request.socket.destroy();
    response.writeHead(answer.status, answer.headers).end(answer.body);
  });
  return (address, port, from) => {
    const answerer = ports(address, port, from);
    if (!answerer) return undefined;
    return (connection) => {
      answerers.set(connection, answerer);
      connection.on("error", () => connection.destroy());
      server.emit("connection", asSocket(connection));
    };
  };
}
