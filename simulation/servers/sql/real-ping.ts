/** Asks a real server whether it accepts connections, with only the first exchange of its protocol. */
import { posix } from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { SystemError } from "../../errors.js";
import { isHostSocket } from "../../files/host-sockets.js";
import type { Process } from "../../kernel/program.js";
import { takeBytes } from "../../lib/io/streams.js";
import type { SqlChannel, SqlReply } from "./channel.js";

const MAX_RESPONSE_BYTES = 4096;

/** Sends a request, and returns the header and body of the response, or as much as arrives in time. Closes the channel. */
async function exchange(
  process: Process,
  channel: SqlChannel,
  request: Buffer | undefined,
  format: { readonly headerBytes: number; bodyBytes(header: Buffer): number },
  timeoutSeconds: number | undefined,
): Promise<Buffer> {
  const { input, output } = channel.connection;
  const chunks: Uint8Array[] = [];
  const cancelTimeout = timeoutSeconds ? process.after(timeoutSeconds * 1000, () => channel.close()) : undefined;
  try {
    if (request) await output.write(request);
    for await (const chunk of takeBytes(input, format.headerBytes)) chunks.push(chunk);
    const header = Buffer.concat(chunks);
    const length = header.length < format.headerBytes ? 0 : Math.min(format.bodyBytes(header), MAX_RESPONSE_BYTES);
    for await (const chunk of takeBytes(input, length)) chunks.push(chunk);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
  } finally {
    cancelTimeout?.();
    channel.close();
  }
  // The server's answer decides, although its socket file was not found.
  process.trace?.onCertainResult();
  return Buffer.concat(chunks);
}

/** In the order of pg_isready's exit codes. */
export const PING_RESULTS = ["accepting connections", "rejecting connections", "no response"] as const;
export type PingResult = (typeof PING_RESULTS)[number];

/** Any error but 57P03, cannot_connect_now, shows that the server is up. Sources: PostgreSQL's manual, PQping and "Message Formats". */
export async function pingRealPostgres(
  process: Process,
  channel: SqlChannel,
  { user, database }: { readonly user: string; readonly database: string },
  timeoutSeconds: number | undefined,
): Promise<PingResult> {
  // A StartupMessage has its length, the protocol version 3.0 and its parameters.
  const startup = Buffer.from(`\0\0\0\0\0\x03\0\0user\0${user}\0database\0${database}\0\0`);
  startup.writeUInt32BE(startup.length);
  const format = { headerBytes: 5, bodyBytes: (header: Buffer) => Math.max(0, header.readUInt32BE(1) - 4) };
  const response = (await exchange(process, channel, startup, format, timeoutSeconds)).toString("latin1");
  if (response.startsWith("R\0")) return "accepting connections";
  const code =
    response.startsWith("E\0") &&
    response
      .slice(5)
      .split("\0")
      .find((field) => field.startsWith("C"));
  if (!code) return "no response";
  return code === "C57P03" ? "rejecting connections" : "accepting connections";
}

const MYSQL_HANDSHAKE = 10;
const MYSQL_ERROR = 0xff;

/** The server speaks first. Source: MySQL's client/server protocol, Protocol::HandshakeV10 and ERR_Packet. */
export async function pingRealMysql(
  process: Process,
  channel: SqlChannel,
  timeoutSeconds: number | undefined,
): Promise<SqlReply> {
  const format = { headerBytes: 4, bodyBytes: (header: Buffer) => header.readUIntLE(0, 3) };
  const packet = (await exchange(process, channel, undefined, format, timeoutSeconds)).subarray(4);
  if (packet[0] === MYSQL_HANDSHAKE) return {};
  if (packet[0] === MYSQL_ERROR && packet.length >= 3)
    return { error: { code: `${packet.readUInt16LE(1)} (HY000)`, message: packet.toString("utf8", 3) } };
  const message = "Lost connection to MySQL server at 'reading initial communication packet', system error: 0";
  return { error: { code: "2013 (HY000)", message } };
}

/**
 * Call this when a ping has found no server at a socket file. A local process's sockets are invisible, so the result is
 * unknown. But no client can connect to one that has no TCP port yet, unless it has a socket in a volume.
 */
export function reportMissingSocket({ trace, files }: Process, socket: string): void {
  const knowledge = trace?.supervisor.options.knowledge;
  if (!knowledge?.hasLocalProcess || knowledge.hasLocalPort) return;
  const folder = files.kind(posix.dirname(socket)) ? files.real(posix.dirname(socket)) : "";
  const path = posix.join(folder, posix.basename(socket));
  const mount = knowledge.mounts.find((candidate) => isWithin(path, files.real(candidate.path)));
  if (!isHostSocket(files, { path, mount, isInImage: false })) trace?.onCertainResult();
}
