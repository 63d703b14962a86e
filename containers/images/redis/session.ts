/** A client's connection. */
import type { Duplex } from "node:stream";
import { isMatchPauseDue } from "../../../api/regexp/limit.js";
import type { SocketPeer } from "../../kernel/network.js";
import { encode, RedisError, RedisReader, type RedisReply } from "./protocol.js";
import type { RedisServer } from "./server.js";

export class RedisSession {
  db = 0;
  /** The client is authenticated, or no password is required. */
  isAuthenticated = false;
  /** Whether the commands come from this server's master or its AOF. Such commands are always accepted. */
  isMaster = false;
  name = "";
  /** The port that the replica has reported before `PSYNC`. */
  replicaPort = 0;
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
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  readonly host: string;
  readonly address: string;
  /** The time at which the client connected. */
  readonly connectedAt: number;
  lastCommand = "NULL";
  private readonly requests: (readonly string[])[] = [];
  /** Whether a blocking command is waiting for its reply. */
  private isBlocked = false;
  /** Set by `QUIT`. The connection ends after the last reply. */
  isQuitting = false;

  constructor(
    private readonly server: RedisServer,
    readonly id: number,
    /** Absent when the server runs commands itself. */
    private readonly connection?: Duplex,
  ) {
    const { remoteAddress = "127.0.0.1", remotePort = 0 } = (connection ?? {}) as Partial<SocketPeer>;
    this.host = remoteAddress;
    this.address = `${remoteAddress}:${remotePort}`;
    this.connectedAt = server.process.now();
    const reader = new RedisReader();
    connection?.on("data", (bytes: Buffer) =>
      this.runGuarded(() => {
        for (const words of reader.push(bytes)) {
          if (Array.isArray(words) && words.length > 0) this.requests.push(words.map(String));
        }
        this.processRequests();
      }),
    );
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
        this.send(encode(error));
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

  send(text: string): void {
    if (text !== "" && !this.isClosed) this.connection?.write(Buffer.from(text, "latin1"));
  }

  close(): void {
    this.connection?.end();
  }

  /** Processes requests in order. A blocking command delays the following ones. */
  private processRequests(): void {
    if (this.isBlocked) return;
    let text = "";
    while (this.requests.length > 0 && !this.isQuitting && !this.isClosed) {
      // Pipelined commands with slow patterns must not add up.
      const pause = isMatchPauseDue() ? this.server.process.turn()?.then(() => undefined) : undefined;
      const reply = pause ?? this.server.handleCommand(this, this.requests.shift() as readonly string[]);
      if (reply instanceof Promise) {
        this.blockUntil(reply);
        break;
      }
      if (reply !== undefined) text += encode(reply);
    }
    this.send(text);
    if (this.isQuitting) this.close();
  }

  /** Suspends request processing until a blocking command has its reply. */
  private blockUntil(reply: Promise<RedisReply | undefined>): void {
    this.isBlocked = true;
    this.server.process.background(
      reply.then((delayedReply) => {
        this.isBlocked = false;
        this.runGuarded(() => {
          if (delayedReply !== undefined) this.send(encode(delayedReply));
          this.processRequests();
        });
      }),
    );
  }
}
