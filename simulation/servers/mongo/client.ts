/**
 * The protocol between mockube's MongoDB server and clients: one line of JSON per command and reply. Real drivers are
 * not supported.
 */

import { traceCredentials } from "../../kernel/network/logins.js";
import { isRelayed, reachesPlaceholder, serverOf } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { PLACEHOLDER_SERVER_MESSAGE, REAL_PROTOCOL_MESSAGE } from "../../kernel/unsimulated.js";
import { readLine } from "../../lib/io/streams.js";
import {
  type ClientConnection,
  connect,
  HostUnreachableError,
  type NameResolutionError,
} from "../../lib/net/connection.js";
import { type MongoDocument, stringifyWithLimit } from "./values.js";

export interface MongoRequest {
  readonly db: string;
  readonly command: MongoDocument;
}

/** Thrown if the server closes the connection without replying. */
export class MongoNetworkError extends Error {}

export class MongoClient {
  /** Whether the server has said that it belongs to a replica set. */
  isSetMember = false;
  private constructor(
    private readonly process: Process,
    private readonly connection: ClientConnection,
    private readonly port: number,
  ) {}

  /** Connects to a server. Throws NameResolutionError or MongoNetworkError. */
  static async connect(process: Process, host: string, port: number): Promise<MongoClient> {
    return new MongoClient(process, await connect(process, host, port), port);
  }

  /** Returns the reply, which may be an error document. Throws MongoNetworkError. */
  async runCommand(db: string, command: MongoDocument): Promise<MongoDocument> {
    const { input, output, stream } = this.connection;
    if (isRelayed(stream)) throw new MongoNetworkError(REAL_PROTOCOL_MESSAGE);
    await output.write(`${stringifyWithLimit({ db, command } satisfies MongoRequest)}\n`);
    const line = await readLine(this.process, input);
    if (!line && reachesPlaceholder(stream)) throw new MongoNetworkError(PLACEHOLDER_SERVER_MESSAGE);
    if (!line) throw new MongoNetworkError("connection closed");
    const reply = JSON.parse(line.toString()) as MongoDocument;
    if ("authenticate" in command && reply.codeName !== "BadValue") this.reportLogin(command, reply);
    return reply;
  }

  private reportLogin({ user, pwd }: MongoDocument, { ok, errmsg }: MongoDocument): void {
    const { process, connection, port } = this;
    const { address, stream } = connection;
    const error = ok === 1 ? undefined : String(errmsg);
    const credentials = error
      ? traceCredentials(process.env, stream, { user: String(user), password: String(pwd) })
      : undefined;
    const outcome = { error, by: serverOf(stream), credentials, hasPassword: true };
    process.reportAttempt({ kind: "login", target: `${address} ${port}`, address, ...outcome });
  }

  close(): void {
    this.connection.stream.destroy();
  }
}

/** Returns MongoDB's wording for a failed connection. That of a failed lookup comes from Asio. */
export function describeConnectionError(error: HostUnreachableError | NameResolutionError): string {
  if (error instanceof HostUnreachableError) return error.message;
  return error.code === "EAI_AGAIN"
    ? "Host not found (non-authoritative), try again later"
    : "Host not found (authoritative)";
}
