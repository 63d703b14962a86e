/**
 * The protocol between mockube's SQL clients and servers, which is one JSON object per line. The real wire protocols
 * are not implemented.
 */

import type { Duplex } from "node:stream";
import type { Connected } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import { traceCredentials } from "../../kernel/network/logins.js";
import { isRelayed, peerOf, serverOf, unixSocketPort } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { connectToSocketFile } from "../../kernel/unix-sockets.js";
import { DRIVER_REFUSAL, REAL_PROTOCOL_MESSAGE, REAL_SERVER_ADVICE } from "../../kernel/unsimulated.js";
import { NameResolutionError } from "../../lib/dns/failures.js";
import { getAddressInfo } from "../../lib/dns/resolver.js";
import { readLine } from "../../lib/io/streams.js";
import { awaitHandshake, type ClientConnection, openConnection, wrapConnection } from "../../lib/net/connection.js";
import { Allocation } from "../../lib/process/memory.js";
import { describeStatement } from "./attempts.js";
import { SqlError, type SqlFailure } from "./errors.js";

export interface SqlLogin {
  readonly user: string;
  readonly password?: string;
  readonly database?: string;
  /** Whether a real client would have connected through the server's Unix socket. */
  readonly isSocket?: boolean;
  /** The `sslmode` of PostgreSQL's clients. */
  readonly sslMode?: string | undefined;
}

export interface SqlReply {
  readonly error?: SqlFailure;
  readonly notice?: string;
  /** The kind of statement, such as `INSERT` or `CREATE TABLE`. */
  readonly tag?: string;
  /** The columns of the result. `isRequired` means NOT NULL. */
  readonly columns?: readonly { readonly name: string; readonly isNumber?: boolean; readonly isRequired?: boolean }[];
  readonly rows?: readonly (readonly (string | null)[])[];
  /** The number of rows that the statement changed. */
  readonly count?: number;
  /** The number of rows that matched the WHERE clause of an UPDATE. */
  readonly matched?: number;
  /** The number of rows that an INSERT tried to add. */
  readonly records?: number;
  /** The line above the table in the output of a psql command such as `\d`. `footer` has the lines below it. */
  readonly title?: string;
  readonly footer?: readonly string[];
  /** The session's current database after the statement. */
  readonly database?: string;
  /** The state of the session's transaction after the statement. Absent outside a transaction. */
  readonly transaction?: "open" | "failed";
  /** Only in the response to a login. */
  readonly server?: { readonly version: string; readonly isSuperuser: boolean; readonly uptime: number };
}

export const tableReply = (names: readonly string[], rows: SqlReply["rows"]): SqlReply => ({
  columns: names.map((name) => ({ name, isRequired: true })),
  rows,
});

/** Answers a query such as `SELECT 1` without SQLite. Returns undefined for any other statement. */
export function answerConstantSelect(sql: string, isPostgres: boolean): SqlReply | undefined {
  const [, number] = /^select\s+(0|[1-9]\d*);?$/i.exec(sql.trim()) ?? [];
  if (number === undefined) return undefined;
  const columns = [{ name: isPostgres ? "?column?" : number, isNumber: true, isRequired: true }];
  return { tag: "SELECT", columns, rows: [[number]] };
}

/** Part of a server's first message. Real clients print it as an error. That packet's length must fit in one byte. */
export const GREETING = DRIVER_REFUSAL;
const MAX_GREETING_LENGTH = 1000;
const MAX_LINE_LENGTH = 64 * 1024 * 1024;
/** How long a client waits for the greeting before concluding that the server is another program. */
const GREETING_TIMEOUT_MS = 1000;
/** The estimated size of a parsed message in bytes, per character of its JSON text. */
const PARSED_BYTES_PER_CHAR = 3;

/** The server ends of the connections that simulated SQL servers have accepted. */
export const acceptedConnections = new WeakMap<Duplex, { readonly areSocketsCertain: boolean }>();

/** One end of a connection between a SQL client and a server. */
export class SqlChannel {
  readonly connection: ClientConnection;
  /**
   * True if the peer is not a simulated SQL server. For example, it may be the generic program that runs in place of an
   * unknown image.
   */
  isForeign = false;
  /** Counts the last message toward the container's memory usage. */
  private readonly memory: Allocation;

  constructor(
    private readonly process: Process,
    stream: Duplex,
    address = "",
  ) {
    this.connection = wrapConnection(process, stream, address);
    this.memory = new Allocation({ allocate: (bytes) => process.allocate(PARSED_BYTES_PER_CHAR * bytes) });
  }

  /** On a client's end, tells without a round trip whether the peer is a simulated SQL server. */
  get simulatedServer(): { readonly areSocketsCertain: boolean } | undefined {
    const peer = peerOf(this.connection.stream);
    return peer && acceptedConnections.get(peer);
  }

  /** Reads the next message. Returns undefined if the connection ends or the peer speaks another protocol. */
  async receive<T>(maxLength = MAX_LINE_LENGTH): Promise<T | undefined> {
    const line = (await readLine(this.process, this.connection.input, maxLength))?.toString() ?? "";
    this.memory.resize(line.length);
    return line.startsWith("{") && line.endsWith("\n") ? JSON.parse(line) : undefined;
  }

  async send(message: object): Promise<void> {
    const line = `${JSON.stringify(message)}\n`;
    this.memory.resize(line.length);
    await this.connection.output.write(line).catch((error) => {
      // Ignore a write to a broken connection. The next read reports that the connection has ended.
      if (!(error instanceof SystemError)) throw error;
    });
  }

  async request<T = SqlReply>(message: object): Promise<T | undefined> {
    await this.send(message);
    return this.receive<T>();
  }

  /** Sends the credentials and returns the server's reply. If no greeting arrives, the reply is empty. */
  async login(login: SqlLogin, isRecorded = true): Promise<SqlReply> {
    if (isRelayed(this.connection.stream)) {
      // The result is unknown even if the client was told to print no error.
      this.process.trace?.onOutput(REAL_PROTOCOL_MESSAGE);
      return { error: { code: "2007 (HY000)", message: REAL_PROTOCOL_MESSAGE } };
    }
    const cancelTimeout = this.process.after(GREETING_TIMEOUT_MS, () => {
      // A simulated server behind a socket file is only late, as on a busy machine. Giving up would fail its init scripts.
      if (!(login.isSocket && this.simulatedServer)) this.close();
    });
    await this.send(login);
    const greeting = await readLine(this.process, this.connection.input, MAX_GREETING_LENGTH).finally(cancelTimeout);
    this.isForeign = !greeting?.includes(GREETING);
    if (this.isForeign) return {};

    const reply = await this.receive<SqlReply>();
    if (reply && isRecorded) {
      const { address, stream } = this.connection;
      const credentials = reply.error && traceCredentials(this.process.env, stream, login);
      const outcome = {
        error: reply.error?.message,
        by: serverOf(stream),
        credentials,
        hasPassword: Boolean(login.password),
      };
      this.process.reportAttempt({ kind: "login", target: `${address} ${login.user}`, address, ...outcome });
    }
    return reply ?? { error: { code: "2013 (HY000)", message: "Lost connection to the server" } };
  }

  /** Sends a statement. Returns its reply, or undefined if the connection is lost. */
  async query(sql: string, isPostgres: boolean): Promise<SqlReply | undefined> {
    if (!this.isForeign) {
      const reply = await this.request({ sql });
      const attempt = reply && describeStatement(sql, reply.error);
      if (attempt) this.process.reportAttempt({ ...attempt, by: serverOf(this.connection.stream) });
      return reply;
    }
    const error = new SqlError("needsRealServer", "the server at this address", REAL_SERVER_ADVICE).describe(
      isPostgres,
    );
    const assumed = answerConstantSelect(sql, isPostgres);
    if (assumed) (this.connection.stream as Connected).onPlaceholderResponse?.();
    return assumed ?? { error };
  }

  close(): void {
    this.connection.stream.destroy();
    this.memory.free();
  }
}

/** Describes a failed connection attempt. `lookupError` replaces `address` if the host name did not resolve. */
export interface SqlDialFailure {
  readonly lookupError?: NameResolutionError;
  readonly address?: string;
  readonly isTimeout?: boolean;
  readonly socketError?: SystemError;
}

/** How long Linux waits for an answer to a connection attempt. */
const CONNECT_TIMEOUT_SECONDS = 131;

/** Tries each address of `host` in turn. Returns the first connection, or else the last failure. */
export async function dialSql(
  process: Process,
  host: string,
  port: number,
  timeoutSeconds = CONNECT_TIMEOUT_SECONDS,
): Promise<SqlChannel | SqlDialFailure> {
  const addresses = await getAddressInfo(process, host);
  if (addresses instanceof NameResolutionError) return { lookupError: addresses };
  let failure: SqlDialFailure = {};
  for (const address of addresses) {
    try {
      const stream = await openConnection(process, address, port).catch((error) =>
        awaitHandshake(process, error, timeoutSeconds * 1000),
      );
      return new SqlChannel(process, stream, address);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      failure = { address, isTimeout: error.code === "ETIMEDOUT" };
    }
  }
  return failure;
}

/** Connects to the pod's server for a TCP port, whatever address it is bound to. */
async function dialLocalServer(process: Process, port: number): Promise<SqlChannel | SqlDialFailure> {
  const channel = await dialSql(process, "127.0.0.1", unixSocketPort(port));
  return channel instanceof SqlChannel ? channel : dialSql(process, "localhost", port);
}

/**
 * Connects through a socket file. If mockube does not know where the pod's server would have its sockets, as with a
 * server that is not simulated, its port stands in for the file.
 */
export async function dialSqlSocket(
  process: Process,
  path: string,
  port: number,
): Promise<SqlChannel | SqlDialFailure> {
  const address = "127.0.0.1";
  try {
    const stream = await connectToSocketFile(process, path);
    // Earlier attempts, which found no socket yet, were recorded under the port.
    process.reportAttempt({ host: address, port });
    return new SqlChannel(process, stream, address);
  } catch (socketError) {
    if (!(socketError instanceof SystemError)) throw socketError;
    const channel = await dialLocalServer(process, port);
    if (channel instanceof SqlChannel) {
      if (!channel.simulatedServer?.areSocketsCertain) return channel;
      channel.close();
    }
    return { address, socketError };
  }
}
