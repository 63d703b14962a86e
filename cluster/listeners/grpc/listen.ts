import type { Socket } from "node:net";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { forkLeaseOf } from "../../lifecycle/start-mode.js";
import { type ListeningPort, listenTcp } from "../../network/tcp-listener.js";
import type { PlaneWith } from "../../plane/types.js";

/**
 * Listens for gRPC clients at this port (0: any free port). The gRPC code is loaded with the first connection. Throws
 * if the port cannot be opened.
 */
export async function listenControlGrpc(
  plane: PlaneWith<"config" | "start" | "api" | "listeners" | "lifecycle">,
  port: number,
  isServing: () => boolean,
  shutdown: ShutdownStack,
): Promise<void> {
  const { config } = plane;
  const forkLease = forkLeaseOf(plane.start);
  const createServer = async () =>
    (await import("./index.js")).createControlGrpcServer(plane, () => isServing() && !plane.lifecycle.haltError);
  let grpcServer: ReturnType<typeof createServer> | undefined;
  const accept = async (socket: Socket): Promise<void> => {
    // If this cluster is a fork, keep it from expiring while the connection is open.
    if (forkLease) socket.once("close", forkLease.hold());
    grpcServer ??= createServer();
    (await grpcServer).accept(socket);
  };

  const listen = (): Promise<ListeningPort> => listenTcp(config.host, port, accept);
  const listener = await (port === 0 ? config.portHistory.listenOnUnusedPort(listen) : listen());
  shutdown.add(() => listener.close());
  shutdown.add(async () => (await grpcServer)?.stop());
  plane.listeners.controlPort = listener.port;
}
