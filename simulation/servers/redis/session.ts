/** A client's connection. */

import type { Duplex } from "node:stream";
import { isYieldDue } from "../../../api/machinery/work.js";
import { markRefusedLogin, referencesIn, variablesWith } from "../../kernel/network/logins.js";
import type { SocketPeer } from "../../kernel/network/routes.js";
import { DecisionTimer } from "../database/decision-timer.js";
import type { RedisInstance } from "./instance.js";
import type { RedisResult } from "./protocol.js";
import {
  encodeReply,
  MAX_OUTPUT_LENGTH,
  RedisError,
  RedisReader,
  type RedisReply,
  type RespVersion,
} from "./protocol.js";
import type { RedisUsers } from "./users.js";

/** What a session needs of its server. */
export interface SessionHost extends RedisInstance {
  readonly users: RedisUsers;
  readonly replicas: { list(): readonly { readonly session: RedisSession }[] };
  handleCommand(session: RedisSession, argv: readonly string[]): RedisResult;
}

const STEPS_PER_COMMAND = 1000;
const MAX_UNSENT_LENGTH = 65_536;
const MAX_WAITING_REQUESTS = 10_000;
/**
 * Probes get their response while the data is loading. Other commands wait, instead of failing with LOADING, because the
 * clients of a fork or a resumed cluster do not expect that their server has restarted.
 */
const RUNS_WHILE_LOADING = /^(?:AUTH|HELLO|PING|QUIT)$/i;
const HTTP_WORD = /^(?:post|host:)$/i;
const HTTP_WARNING_INTERVAL_MS = 60_000;

export class RedisSession {
  db = 0;
  protocol: RespVersion = 2;
  /** The client is authenticated, or no password was required when it connected. */
  isAuthenticated: boolean;
  userName = "default";
  /** Whether the commands come from this server's master or its AOF. Such commands are always accepted. */
  isMaster = false;
  /** Set if the commands first ran at an earlier time, and their source deletes expired keys itself. */
  seesExpiredKeys = false;
  name = "";
  /** The port that the replica has reported before `PSYNC`. */
  replicaPort = 0;
  /** The host that the replica has announced, or else its address. */
  replicaHost: string;
  /** Cleared by `CLIENT NO-TOUCH`, so that this client's commands do not protect keys from eviction. */
  touchesKeys = true;
  /** Set by `ASKING`. The next command may use a slot that this server is importing. */
  isAsking = false;
  /** Set by `READONLY`. A replica may then serve this client's reads instead of its master. */
  allowsReplicaReads = false;
  /** The commands queued since `MULTI`, or undefined outside a transaction. */
  queuedCommands: (readonly string[])[] | undefined;
  /** A queued command was invalid, so EXEC will abort. */
  hasQueueError = false;
  /** Whether `EXEC` is running the queued commands right now. */
  isInTransaction = false;
  /** Set by a `BGSAVE` in a transaction, whose snapshot must not hold only half of it. */
  savesAfterTransaction = false;
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  readonly host: string;
  readonly address: string;
  /** The time at which the client connected. */
  readonly connectedAt: number;
  lastCommand = "NULL";
  private lastActiveAt: number;
  private readonly idleTimer: DecisionTimer;
  private readonly requests: (readonly string[])[] = [];
  /** Whether a blocking command is waiting for its reply. */
  private isBlocked = false;
  /** Whether the wait is only a pause between pipelined commands. */
  private isPaused = false;
  private hasInputEnded = false;
  /** The replies to pipelined commands, which are written together. */
  private unsentReplies = "";
  /** Set by `QUIT`. The connection ends after the last reply. */
  isQuitting = false;

  constructor(
    private readonly server: SessionHost,
    readonly id: number,
    /** Absent when the server runs commands itself. */
    readonly connection?: Duplex,
  ) {
    const { remoteAddress = "127.0.0.1", remotePort = 0 } = (connection ?? {}) as Partial<SocketPeer>;
    this.isAuthenticated = server.isVersionAtLeast(6) && !server.users.requiresLogin;
    this.host = remoteAddress;
    this.address = `${remoteAddress}:${remotePort}`;
    this.connectedAt = server.process.now();
    this.replicaHost = remoteAddress;
    this.lastActiveAt = this.connectedAt;
    this.idleTimer = new DecisionTimer(server.process, () => this.closeWhenIdle());
    this.onClose(() => this.idleTimer.schedule(Number.POSITIVE_INFINITY));
    if (connection) this.closeWhenIdle();
    connection?.once("end", () => {
      this.hasInputEnded = true;
      this.closeIfDone();
    });
    const reader = new RedisReader();
    connection?.on("data", (bytes: Buffer) =>
      this.runGuarded(() => {
        for (const words of reader.push(bytes)) {
          if (Array.isArray(words) && words.length > 0) this.requests.push(words.map(String));
        }
        this.processRequests();
        if (this.requests.length > MAX_WAITING_REQUESTS) connection.pause();
      }),
    );
  }

  /** Leaves the evidence of a refused login for the diagnosis. */
  reportRefusedLogin(about: "user" | "password", sent?: string, userName = "default"): void {
    const { users, process } = this.server;
    const required = about === "password" ? users.find(userName)?.passwords[0] : "";
    markRefusedLogin(this.connection, {
      about,
      applied: variablesWith(process.env, about, required),
      unapplied: variablesWith(process.env, about, sent),
      references: referencesIn(required),
    });
  }

  /**
   * Runs `work`. A protocol error is sent to the client and closes the connection. Any other error is rethrown in the
   * server's process, so that it does not end the client's program.
   */
  private runGuarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (error instanceof RedisError) {
        this.reply(error);
        this.close();
        return;
      }
      this.connection?.destroy();
      this.server.process.after(0, () => {
        throw error;
      });
    }
  }

  get isClosed(): boolean {
    return this.connection?.destroyed === true || this.connection?.writableEnded === true;
  }

  onClose(run: () => void): void {
    this.connection?.once("close", run);
  }

  /** A RESP2 client that has subscribed could not tell replies from messages, so it may run only a few commands. */
  get isInSubscriberMode(): boolean {
    return this.protocol === 2 && this.channels.size + this.patterns.size > 0;
  }

  /** Writes the queued replies, followed by `text`. */
  send(text: string): void {
    const output = this.unsentReplies + text;
    this.unsentReplies = "";
    // As with Redis's client-output-buffer-limit.
    if (this.connection && this.connection.writableLength > MAX_OUTPUT_LENGTH) this.connection.destroy();
    if (output !== "" && !this.isClosed) this.connection?.write(Buffer.from(output, "latin1"));
  }

  reply(reply: RedisReply): void {
    this.send(encodeReply(reply, this.protocol));
  }

  close(): void {
    this.connection?.end();
  }

  /** Applies the setting `timeout`, which spares replicas, subscribers and blocked clients. */
  closeWhenIdle(): void {
    const { config, process, replicas } = this.server;
    const seconds = Number(config.get("timeout"));
    if (!(seconds > 0) || this.isClosed) return;
    const isReplica = replicas.list().some(({ session }) => session === this);
    if (isReplica || this.isBlocked || this.channels.size + this.patterns.size > 0) return;
    // Redis counts whole seconds, and closes a connection once they exceed the setting.
    const deadline = (Math.floor(this.lastActiveAt / 1000) + seconds + 1) * 1000;
    if (process.now() >= deadline) this.close();
    else this.idleTimer.schedule(deadline);
  }

  /** Processes requests in order. A blocking command delays the following ones. */
  private processRequests(): void {
    if (this.isBlocked || this.server.hasStopped) return;
    this.lastActiveAt = this.server.process.now();
    // A client that has hung up during a pause still gets the commands run that it had sent.
    const hasPaused = this.isPaused;
    for (let count = 0; this.requests.length > 0 && !this.isQuitting && (hasPaused || !this.isClosed); count++) {
      const [[name]] = this.requests;
      if (HTTP_WORD.test(name)) {
        this.refuseHttp();
        break;
      }
      const pause = this.pauseBefore(name, count === 0);
      this.isPaused = pause !== undefined;
      const reply = pause ?? this.server.handleCommand(this, this.requests.shift() as readonly string[]);
      if (this.server.hasStopped) break;
      if (reply instanceof Promise) {
        this.blockUntil(reply);
        break;
      }
      if (reply !== undefined) this.unsentReplies += encodeReply(reply, this.protocol);
      if (this.unsentReplies.length > MAX_UNSENT_LENGTH) this.send("");
    }
    if (this.requests.length === 0) this.connection?.resume();
    this.send("");
    this.closeIfDone();
    this.closeWhenIdle();
  }

  private pauseBefore(command: string, isFirst: boolean): Promise<undefined> | undefined {
    const { loading, process } = this.server;
    if (loading && !RUNS_WHILE_LOADING.test(command)) return loading;
    // Slow pipelined commands must not add up.
    const mayPause = isYieldDue(isFirst ? 0 : STEPS_PER_COMMAND + this.unsentReplies.length);
    return mayPause ? process.turn()?.then(() => undefined) : undefined;
  }

  /** Any web page can send a request whose body would run as commands. Source: networking.c, securityWarningCommand. */
  private refuseHttp(): void {
    const { server } = this;
    this.unsentReplies = "";
    this.isQuitting = true;
    if (server.process.now() - server.lastHttpWarningAt <= HTTP_WARNING_INTERVAL_MS) return;
    server.lastHttpWarningAt = server.process.now();
    server.log(
      "#",
      `Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis. This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise your Redis instance. Connection from ${this.address} aborted.`,
    );
  }

  /** A client that has hung up must not stay subscribed, or take an item with its pending `BLPOP`. */
  private closeIfDone(): void {
    if (this.isQuitting || (this.hasInputEnded && !this.isPaused)) this.close();
  }

  /** Suspends request processing until a blocking command has its reply. */
  private blockUntil(reply: Promise<RedisReply | undefined>): void {
    this.isBlocked = true;
    this.server.process.background(
      reply.then((delayedReply) => {
        this.isBlocked = false;
        this.runGuarded(() => {
          if (delayedReply !== undefined) this.reply(delayedReply);
          this.processRequests();
        });
      }),
    );
  }
}
