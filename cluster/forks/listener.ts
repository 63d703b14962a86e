import type { Server } from "node:http";
import type { Socket } from "node:net";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { ForkLease } from "../lifecycle/fork-lease.js";
import { httpServerOptions } from "../listeners/api-server.js";
import { routeForkRequests } from "../listeners/fork-paths.js";
import { observeClients } from "../listeners/observe-clients.js";
import { listenTcp } from "../network/tcp-listener.js";
import type { ControlPlane, PlaneWith } from "../plane/types.js";

export interface ForkPort {
  readonly port: number;
  server(): Promise<Server>;
}

/**
 * Opens a port for a fork. The server behind it is created with the first connection, because most forks are used only
 * from within the process. Rejects with the system error if it cannot listen.
 */
export async function listenForFork(
  plane: ControlPlane,
  forkLease: ForkLease | undefined,
  shutdown: ShutdownStack,
): Promise<ForkPort> {
  const { config } = plane;
  const { server } = plane.api;
  let port = 0;
  let lazyHttpServer: ReturnType<typeof server.createAttachedHttpServer> | undefined;

  const createHttpServer = async (): ReturnType<typeof server.createAttachedHttpServer> => {
    const ready = (): boolean => true;
    const httpServer = await server.createAttachedHttpServer(httpServerOptions(plane, () => port, ready));
    observeClients(plane.time, httpServer.server, ready);
    routeForkRequests(httpServer.server, plane.copies);
    // Disable the idle timeout, because an open connection holds the lease that keeps the fork alive.
    if (forkLease) httpServer.server.keepAliveTimeout = 0;
    return httpServer;
  };
  const getServer = async (): Promise<Server> => {
    lazyHttpServer ??= createHttpServer();
    return (await lazyHttpServer).server;
  };
  const onConnection = async (socket: Socket): Promise<void> => {
    if (forkLease) {
      const releaseLease = forkLease.hold();
      socket.once("close", releaseLease);
    }
    config.tlsTerminator().accept(socket, await getServer());
  };

  const listener = await config.portHistory.listenOnUnusedPort(() => listenTcp(config.host, 0, onConnection));
  port = listener.port;
  plane.listeners.apiServer = {
    port,
    accept: async (connection) =>
      config.tlsTerminator().acceptInProcess(connection, await plane.time.activity.awaitHost(getServer())),
  };
  shutdown.add(() => listener.close());
  shutdown.add(async () => (await lazyHttpServer)?.closeStreams());
  return { port, server: getServer };
}

/**
 * Opens a fork's DNS port, and returns its number, or undefined if DNS is disabled. If the fork's DNS server is not
 * running yet, the first query starts it.
 */
export async function openDnsPort(
  plane: PlaneWith<"config" | "time" | "listeners">,
  shutdown: ShutdownStack,
): Promise<number | undefined> {
  const { host, options } = plane.config;
  if (options.dnsPort === false) return undefined;
  const { listen } = await import("../../dns/transports/responder.js");
  const sockets = await listen(host, 0, async (...query) => {
    await plane.time.startupGate.waitForServers();
    return plane.listeners.dns?.exchange(...query);
  });
  shutdown.add(() => sockets.stop());
  return sockets.port;
}
