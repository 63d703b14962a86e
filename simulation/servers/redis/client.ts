import { SystemError } from "../../errors.js";
import { traceCredentials } from "../../kernel/network/logins.js";
import { reachesPlaceholder, serverOf } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { connectToSocketFile } from "../../kernel/unix-sockets.js";
import { PLACEHOLDER_SERVER_MESSAGE } from "../../kernel/unsimulated.js";
import {
  type ClientConnection,
  connect,
  HostUnreachableError,
  NameResolutionError,
  OperationTimeoutError,
  withTimeout,
  wrapConnection,
} from "../../lib/net/connection.js";
import { describeCommand } from "./attempts.js";
import type { RedisOptions } from "./options.js";
import { encode, RedisError, RedisReader, type RedisReply } from "./protocol.js";

/** Thrown when the client cannot connect to the server, or loses its connection. */
export class RedisConnectionError extends Error {}

/** Words a failed name lookup or connection as the image's C library does. Rethrows any other error. */
function describeConnectError(error: unknown): string {
  if (error instanceof NameResolutionError) return error.reason;
  if (error instanceof HostUnreachableError || error instanceof SystemError) return error.message;
  throw error;
}

export class RedisClient {
  private connection: ClientConnection | undefined;
  private reader = new RedisReader(3);
  /** The number of the selected database. */
  db: number;
  isInTransaction = false;
  /** Whether the server has accepted or refused this connection's login. */
  private isLoggedIn: boolean | undefined;
  host: string;
  port: number;
  private socket: string | undefined;

  constructor(
    private readonly process: Process,
    private readonly options: Pick<
      RedisOptions,
      "host" | "port" | "socket" | "db" | "user" | "password" | "connectTimeoutMs"
    >,
  ) {
    this.db = options.db;
    this.host = options.host;
    this.port = options.port;
    this.socket = options.socket;
  }

  get isConnected(): boolean {
    return this.connection !== undefined;
  }

  /** Connects if necessary. Throws RedisConnectionError. */
  async ensureConnected(): Promise<void> {
    if (this.connection) return;
    const { host, port, socket } = this;
    const { user, password, connectTimeoutMs } = this.options;
    try {
      this.connection = socket
        ? wrapConnection(this.process, await connectToSocketFile(this.process, socket), "127.0.0.1")
        : await withTimeout(this.process, connectTimeoutMs, connect(this.process, host, port));
    } catch (error) {
      const reason = error instanceof OperationTimeoutError ? "Connection timed out" : describeConnectError(error);
      throw new RedisConnectionError(`Could not connect to Redis at ${socket ?? `${host}:${port}`}: ${reason}\n`);
    }

    this.reader = new RedisReader(3);
    this.isLoggedIn = undefined;
    if (password !== undefined) {
      const reply = await this.request(["AUTH", ...(user === undefined ? [] : [user]), password]);
      if (reply instanceof RedisError) await this.process.stderr.write(`AUTH failed: ${reply.message}\n`);
    }
    if (this.db !== 0) await this.request(["SELECT", String(this.db)]);
  }

  /** Follows a MOVED or ASK redirection. Returns undefined for any other reply. */
  async followRedirect(reply: RedisReply): Promise<{ readonly slot: string } | undefined> {
    if (!(reply instanceof RedisError)) return undefined;
    const [, redirectType, slot, host, port] = /^(MOVED|ASK) (\d+) (.*):(\d+)$/.exec(reply.message) ?? [];
    if (redirectType === undefined) return undefined;

    this.close();
    this.host = host || this.host;
    this.port = Number(port);
    this.socket = undefined;
    await this.ensureConnected();
    if (redirectType === "ASK") await this.request(["ASKING"]);
    return { slot };
  }

  /** Reads the next reply. Throws RedisConnectionError. */
  async readReply(): Promise<RedisReply> {
    const reply = this.connection && (await this.reader.next(this.connection.input));
    if (reply !== undefined) return reply;
    const isPlaceholder = reachesPlaceholder(this.connection?.stream);
    const reason = isPlaceholder ? PLACEHOLDER_SERVER_MESSAGE : "Server closed the connection";
    this.close();
    throw new RedisConnectionError(`Error: ${reason}\n`);
  }

  /** Sends a command and returns its reply. Throws RedisConnectionError. */
  async request(args: readonly string[]): Promise<RedisReply> {
    await this.connection?.output.write(Buffer.from(encode(args), "latin1"));
    const reply = await this.readReply();
    const [name = ""] = args;
    if (!this.isLoggedIn) this.reportLogin(args, reply);
    if (!(reply instanceof RedisError)) {
      if (/^select$/i.test(name) && !this.isInTransaction) this.db = Number(args[1]);
      if (/^multi$/i.test(name)) this.isInTransaction = true;
    }
    if (/^(?:exec|discard)$/i.test(name)) this.isInTransaction = false;
    return reply;
  }

  /** A server without a password accepts a client by answering it. A refused AUTH says more than the NOAUTH after it. */
  private reportLogin([name = "", ...args]: readonly string[], reply: RedisReply): void {
    const error = reply instanceof RedisError ? reply.message : undefined;
    if (error && (this.isLoggedIn === false || !/^(?:WRONGPASS|NOAUTH)/.test(error))) return;
    this.isLoggedIn = !error;
    const { address = "", stream } = this.connection ?? {};
    const sent = /^auth$/i.test(name) ? args : [];
    const login = { user: sent.at(-2), password: sent.at(-1) };
    const credentials = error ? traceCredentials(this.process.env, stream, login) : undefined;
    const outcome = { error, by: serverOf(stream), credentials, hasPassword: Boolean(login.password) };
    const target = `${address} ${this.port}`;
    this.process.reportAttempt({ kind: "login", target, address, ...outcome });
  }

  /** Records the final reply to a user's command, after any redirections. */
  reportCommand([name = ""]: readonly string[], reply: RedisReply): void {
    const attempt = describeCommand(name, reply);
    if (attempt) this.process.reportAttempt({ ...attempt, by: serverOf(this.connection?.stream) });
  }

  close(): void {
    this.connection?.stream.destroy();
    this.connection = undefined;
  }
}
