/** Ties outgoing connections to their process, because a killed program does not get to close them. */
import type { Duplex } from "node:stream";
import { closeAfterExit } from "./connections.js";
import type { Process } from "./program.js";

const inheritedConnections = new WeakSet<Duplex>();

/** Marks a connection that other processes may inherit. Its descriptor closes it instead. */
export const markInherited = (connection: Duplex): void => void inheritedConnections.add(connection);

export async function connectProcess(process: Process, address: string, port: number): Promise<Duplex> {
  const connecting = process.machine.network.connect(address, port);
  try {
    const connection = await process.until(connecting);
    const forget = process.onExit(() => {
      if (process.endedBy && !inheritedConnections.has(connection)) closeAfterExit(connection);
    });
    return connection.once("close", forget);
  } catch (error) {
    // If the process has ended first, nobody gets the connection.
    connecting.then(
      (connection) => connection.destroy(),
      () => {},
    );
    throw error;
  }
}
