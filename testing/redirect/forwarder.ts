/**
 * The one address of a test process. Programs read their kubeconfig once, while each test has a new cluster, so a
 * forwarder owns the address and the credentials, and the test runner's helper selects the cluster behind them. It runs
 * in a thread for JavaScript (`thread.ts`), and in a process for other languages (`command.ts`).
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { RequestListener } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { generateCertificates } from "../../server/auth/ca.js";
import { configureConnections, MAX_REQUEST_HEADER_BYTES } from "../../server/transport/connection.js";
import { routeUpgrades } from "../../server/transport/upgrade.js";
import { Exchange } from "./exchange.js";
import type { Confirmation, Endpoint, TargetSelection } from "./messages.js";
import { Router } from "./router.js";

const HOST = "127.0.0.1";

export interface Forwarder {
  readonly endpoint: Endpoint;
  /** Selections take effect in the order of the calls. */
  select(selection: TargetSelection): Promise<Confirmation>;
  close(): void;
}

export async function startForwarder(startDefaultCluster: () => Promise<Endpoint>): Promise<Forwarder> {
  const certificates = generateCertificates(["localhost"], [HOST], Date.now());
  const token = randomBytes(24).toString("base64url");
  const router = new Router(startDefaultCluster);
  const onRequest: RequestListener = (request, response) => {
    router.newConnections.delete(request.socket.remotePort);
    router.accept(new Exchange(request, response, router, token));
  };

  const server = createServer({ ...certificates.server, maxHeaderSize: MAX_REQUEST_HEADER_BYTES }, onRequest);
  // Without timeouts, a pooled connection is never stale, however long ago its client last used it.
  server.keepAliveTimeout = 0;
  server.headersTimeout = 0;
  server.requestTimeout = 0;
  server.on("connection", (socket: Socket) => {
    const { remotePort } = socket;
    router.newConnections.add(remotePort);
    socket.once("close", () => router.newConnections.delete(remotePort));
  });
  configureConnections(server);
  routeUpgrades(server, onRequest);
  await once(server.listen(0, HOST), "listening");

  const { port } = server.address() as AddressInfo;
  return {
    endpoint: { url: `https://${HOST}:${port}`, ca: certificates.ca.cert, token },
    select: (selection) => router.select(selection),
    close: () => server.close().closeAllConnections(),
  };
}
