import type { Socket } from "node:net";
import type { ControlPlane } from "../controlplane.js";
import { type ListeningPort, listenAt } from "../sockets.js";
import type { ShutdownStack } from "../undo.js";

/** Listens for gRPC clients at this port (0: any free port). The gRPC code is loaded with the first connection. Error: the operating system's. */
export async function openControl(plane: ControlPlane, port: number, serving: () => boolean, undo: ShutdownStack): Promise<void> {
  const { common, tenancy } = plane;
  const open = async () => (await import("./grpc/index.js")).controlOverGrpc(plane, () => serving() && !plane.halted);
  let control: ReturnType<typeof open> | undefined;
  const enter = async (socket: Socket): Promise<void> => {
    if (tenancy) socket.once("close", tenancy.hold());
    control ??= open();
    (await control).enter(socket);
  };
  const listen = (): Promise<ListeningPort> => listenAt(common.host, port, enter);
  const door = await (port === 0 ? common.ports.take(listen) : listen());
  undo.add(() => door.close());
  undo.add(async () => (await control)?.stop());
  plane.controlPort = door.port;
}
