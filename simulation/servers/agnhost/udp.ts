/** agnhost over UDP. Source: startUDPServer and dialUDP in test/images/agnhost/netexec. */
import { SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { requireAddresses } from "../../lib/dns/resolver.js";
import { OperationTimeoutError, withTimeout, wrapConnection } from "../../lib/net/connection.js";
import { connectUdp } from "../../lib/net/datagrams.js";
import { writeKlog } from "../go/log.js";

function handleUdpCommand(
  text: string,
  from: string,
  hostname: string,
  port: number,
): { readonly reply?: string; readonly logLine?: string } {
  if (text === "hostname") return { reply: hostname, logLine: "Sending udp hostName response" };
  if (text.startsWith("echo ")) {
    const reply = text.slice("echo ".length);
    return { reply, logLine: `Echoing ${reply} to UDP client ${from}` };
  }
  if (text === "clientip") return { reply: from, logLine: `Sending clientip back to UDP client ${from}` };
  if (text === "serverport") return { reply: String(port), logLine: `Sending server port to UDP client ${port}` };
  return text ? { logLine: `Unknown UDP command received from ${from}: ${text}` } : {};
}

/** Starts netexec's UDP server, and returns a function that stops it. */
export async function serveUdp(process: Process, port: number): Promise<() => void> {
  const { hostname, network } = process.machine;
  const socket = network.bind(port, (message, from) => {
    const text = Buffer.from(message).toString().trim().toLowerCase();
    const { reply, logLine } = handleUdpCommand(text, `${from.address}:${from.port}`, hostname, port);
    // Logging fails if the process has already ended, which can be ignored.
    if (logLine) writeKlog(process, logLine).catch(() => {});
    if (reply !== undefined) void socket.send(Buffer.from(reply), from.address, from.port);
  });
  await writeKlog(process, `Started UDP server on port  ${port}`);
  return () => socket.close();
}

/** A UDP request got no reply. */
export class UdpError extends Error {}

const REPLY_TIMEOUT_MS = 5000;

/** Sends a datagram and returns the reply, or undefined if nothing listens. Throws on a timeout or a SystemError. */
export async function exchangeByUdp(
  process: Process,
  address: string,
  port: number,
  text: string,
  timeoutMs: number | undefined,
): Promise<Uint8Array | undefined> {
  const stream = connectUdp(process, address, port);
  const { input, output } = wrapConnection(process, stream, address);
  try {
    await output.write(text);
    return await withTimeout(process, timeoutMs, input.read());
  } finally {
    stream.destroy();
  }
}

/** Sends a UDP request to a host and returns the reply. Throws NameResolutionError or UdpError. */
export async function dialUdp(process: Process, host: string, port: number, text: string): Promise<string> {
  const [address] = await requireAddresses(process, host);
  const readError = (reason: string): UdpError =>
    new UdpError(
      `reading from udp connection failed. err:'read udp ${process.machine.network.address}->${address}:${port}: ${reason}'`,
    );
  try {
    const answer = await exchangeByUdp(process, address, port, text, REPLY_TIMEOUT_MS);
    if (answer) return Buffer.from(answer).toString();
  } catch (error) {
    if (error instanceof OperationTimeoutError) throw readError("i/o timeout");
    if (!(error instanceof SystemError)) throw error;
  }
  throw readError("read: connection refused");
}
