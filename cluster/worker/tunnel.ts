import type { Duplex } from "node:stream";
import { pipeBothWays } from "../../runtimes/common/pipe.js";
import { listenTcp } from "../network/tcp-listener.js";

/** Exposes an in-process connection to the main thread on a loopback port that accepts one client. Returns the port. */
export async function openTunnel(connection: Duplex): Promise<number> {
  let isTaken = false;
  const { port, close } = await listenTcp("127.0.0.1", 0, (socket) => {
    if (isTaken) return void socket.destroy();
    isTaken = true;
    socket.once("close", close);
    pipeBothWays(socket, connection);
  });
  if (connection.destroyed) close();
  connection.once("close", () => {
    if (!isTaken) close();
  });
  return port;
}
