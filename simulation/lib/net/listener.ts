import type { Duplex } from "node:stream";
import { SystemError } from "../../errors.js";
import { reportMissingCapability } from "../../kernel/capabilities.js";
import { isLoopback } from "../../kernel/loopback.js";
import { ANY_ADDRESS } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { dialHost, HostUnreachableError, NameResolutionError } from "./connection.js";

/** Returns the host of `HOST:PORT`. For `PORT` and `:PORT` it is `0.0.0.0`. */
export const bindHostOf = (address: string): string => address.replace(/(?:^|:)\d+$/, "") || ANY_ADDRESS;

/** Whether a host is an IPv4 address that the pod does not have, and so cannot bind. */
export const isForeignAddress = ({ machine }: Process, host: string): boolean =>
  /^\d+(?:\.\d+){3}$/.test(host) && !isLoopback(host) && host !== ANY_ADDRESS && host !== machine.network.address;

/**
 * Accepts connections on a port. The port "others" stands for every port that has no listener of its own, and `hosts`
 * are the addresses to bind, as in `NetworkStack.listen`. Returns a function that stops listening and closes the open
 * connections. Throws SystemError EADDRINUSE if the port is taken.
 */
export function acceptConnections(
  process: Process,
  port: number | "others",
  accept: (connection: Duplex) => void,
  hosts?: readonly string[],
): () => void {
  const open = new Set<Duplex>();
  const onConnection = (connection: Duplex): void => {
    open.add(connection);
    connection.on("close", () => open.delete(connection));
    connection.on("error", () => connection.destroy());
    accept(connection);
  };
  let close: () => void;
  try {
    close = process.machine.network.listen(port, onConnection, hosts);
  } catch (error) {
    if (error instanceof SystemError && error.code === "EACCES")
      reportMissingCapability(process, "NET_BIND_SERVICE", `bind :${port}`);
    throw error;
  }
  process.causes.onListen();
  process.checkpoint?.onServe();
  return () => {
    close();
    for (const connection of open) connection.destroy();
  };
}

/** Accepts connections on a port while `work` runs, and returns the result of `work`. */
export async function listenWhile<T>(
  process: Process,
  port: number | "others",
  accept: (connection: Duplex) => void,
  work: () => Promise<T>,
  hosts?: readonly string[],
): Promise<T> {
  const close = acceptConnections(process, port, accept, hosts);
  return work().finally(close);
}

interface PortListenerHandlers<T> {
  accept(connection: Duplex): void;
  /** Called if the port is already in use in the pod. */
  onPortInUse(): Promise<T>;
}

/** Listens on a port until the work finishes. If the port is taken, `onPortInUse` reports the conflict. */
export async function listenOrReport<T>(
  process: Process,
  port: number,
  { accept, onPortInUse }: PortListenerHandlers<T>,
  work: () => Promise<T>,
  hosts?: readonly string[],
): Promise<T> {
  let close: () => void;
  try {
    close = acceptConnections(process, port, accept, hosts);
  } catch (error) {
    if (error instanceof SystemError && error.code === "EADDRINUSE") return onPortInUse();
    throw error;
  }
  return work().finally(close);
}

/** Connects to a server. Returns undefined if it cannot be resolved or reached. */
async function connectToServer(process: Process, port: number, host = "localhost"): Promise<Duplex | undefined> {
  try {
    return (await dialHost(process, host, port)).stream;
  } catch (error) {
    if (error instanceof NameResolutionError || error instanceof HostUnreachableError) return undefined;
    throw error;
  }
}

export async function isPortOpen(process: Process, port: number, host?: string): Promise<boolean> {
  const connection = await connectToServer(process, port, host);
  connection?.destroy();
  return connection !== undefined;
}
