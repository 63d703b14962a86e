/** Makes the ports of this machine behave alike on all platforms. */
import type { Socket as DatagramSocket } from "node:dgram";
import { connect } from "node:net";

export const LOOPBACK = "127.0.0.1";
export const IPV6_LOOPBACK = "::1";
export const FIRST_UNPRIVILEGED_PORT = 1024;

const LISTEN_ERRORS: Readonly<Record<string, string>> = {
  EACCES: "this user may not open that port",
  EADDRINUSE: "it is in use by another program",
  EADDRNOTAVAIL: "this machine does not have that address",
};

/** Says why a port could not be opened. Windows has no privileged ports. Source: Winsock's error WSAEACCES. */
export const explainListenCode = (code: string, platform = process.platform): string | undefined =>
  code === "EACCES" && platform === "win32"
    ? "Windows has reserved it, or another program holds it exclusively"
    : LISTEN_ERRORS[code];

const MAX_DATAGRAM_BYTES = 65_535;
/** A listener on any of these hosts receives connections to `localhost`. */
const LOCAL_HOSTS = [LOOPBACK, IPV6_LOOPBACK, "0.0.0.0", "::", "localhost"];

async function acceptsConnections(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: 1000 });
  const isAccepted = await new Promise<boolean>((resolve) => {
    // A socket connects to itself if the system happens to give it the same port.
    socket.on("connect", () => resolve(socket.localPort !== port));
    for (const event of ["error", "timeout"]) socket.on(event, () => resolve(false));
  });
  socket.destroy();
  return isAccepted;
}

/**
 * Throws EADDRINUSE if a program has this TCP port where `listen` would not notice it: on the other loopback address,
 * or on a wildcard in macOS and Windows (nodejs/node#26274, #14618). It connects, because binding a wildcard would make
 * their firewalls ask the user.
 */
export async function assertNoListener(host: string, port: number): Promise<void> {
  if (port === 0) return;
  for (const probed of LOCAL_HOSTS.includes(host) ? [LOOPBACK, IPV6_LOOPBACK] : [host]) {
    if (probed === host && process.platform === "linux") continue;
    if (!(await acceptsConnections(probed, port))) continue;
    // If the program has both addresses, as another cluster does, name the address that was requested.
    const address = probed === host || (await acceptsConnections(host, port)) ? host : probed;
    const error = new Error(`listen EADDRINUSE: address already in use ${address}:${port}`);
    throw Object.assign(error, { code: "EADDRINUSE", syscall: "listen", address, port });
  }
}

/** Lets a bound socket send datagrams of any size. macOS drops those above 9,216 bytes (`udp_sendspace` in XNU). */
export function allowLargeDatagrams(socket: DatagramSocket): void {
  if (socket.getSendBufferSize() < MAX_DATAGRAM_BYTES) socket.setSendBufferSize(MAX_DATAGRAM_BYTES);
}

/** Whether another port may work. Windows reports EACCES for the blocks of ports that Hyper-V has reserved. */
export const isPortUnavailable = (error: unknown): boolean =>
  ["EADDRINUSE", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "");
