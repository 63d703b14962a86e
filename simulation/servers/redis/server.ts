/** One server: it creates the components, runs commands, and propagates their changes. */

import type { Duplex } from "node:stream";
import { type Pausable, withWorkLimit } from "../../../api/machinery/work.js";
import { SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { createReplayer } from "./aof-replay.js";
import { BlockedClients } from "./blocked-clients.js";
import type { ClusterBus } from "./cluster/bus.js";
import { extractKeys, findRedirection } from "./cluster/route.js";
import { buildCommandTable, type CommandHost, type RedisCall, type RedisCommand } from "./command.js";
import { CLUSTER } from "./commands/cluster.js";
import { CONNECTION } from "./commands/connection.js";
import { HASHES } from "./commands/hashes.js";
import { KEYS } from "./commands/keys.js";
import { LISTS } from "./commands/lists.js";
import { PUBSUB } from "./commands/pubsub.js";
import { REPLICATION } from "./commands/replication.js";
import { SERVER } from "./commands/server.js";
import { SETS } from "./commands/sets.js";
import { SORTED_SETS } from "./commands/sorted-sets.js";
import { STRINGS } from "./commands/strings.js";
import { TRANSACTIONS } from "./commands/transactions.js";
import type { RedisConfig } from "./config.js";
import { RedisEviction } from "./eviction.js";
import { RedisInstance } from "./instance.js";
import { callHandler } from "./large-commands.js";
import { ReplicationLink } from "./master-link.js";
import { RedisPersistence } from "./persistence.js";
import { arityError, RedisError, type RedisResult, StatusReply } from "./protocol.js";
import { assertInRelease, unknownCommandError } from "./releases.js";
import { RedisReplicas } from "./replicas.js";
import {
  assertReplicationAllows,
  findProtectedModeError,
  findUnsimulatedSetting,
  planAliases,
} from "./restrictions.js";
import { RedisSession } from "./session.js";
import { isRealCommand, unsimulatedCommandError } from "./unsimulated.js";
import { RedisUsers } from "./users.js";

class RedisLimitError extends RedisError {
  constructor(message: string) {
    super(`ERR ${message}`);
  }
}

const COMMANDS = buildCommandTable([
  STRINGS,
  KEYS,
  LISTS,
  HASHES,
  SETS,
  SORTED_SETS,
  CONNECTION,
  TRANSACTIONS,
  PUBSUB,
  SERVER,
  REPLICATION,
  CLUSTER,
]);

/** Whether a real server has a command of this upper-case name. */
export const isKnownCommand = (name: string): boolean => COMMANDS.has(name) || isRealCommand(name);

/** The commands that run immediately even after `MULTI`. All others are queued until `EXEC`. */
const UNQUEUED_COMMANDS = new Set(["EXEC", "DISCARD", "MULTI", "QUIT"]);
const ALLOWED_FOR_SUBSCRIBERS = /^(?:P?(?:UN)?SUBSCRIBE|PING|QUIT)$/;
/** These commands need no more memory, so they also run when the server is full. */
const ALLOWED_WHEN_FULL =
  /^(?:DEL|UNLINK|FLUSH|EXPIRE|PEXPIRE|PERSIST|GETDEL|GETEX|RENAME|[LR]POP$|LREM|LTRIM|HDEL|SREM|SMOVE|SPOP|ZREM|ZPOP)/;
/** These change data by running another command. */
const BLOCKING_WRITES = new Set(["BLPOP", "BRPOP"]);
/** Since Redis 7. */
const FORBIDDEN_IN_TRANSACTION = new Set(["PSYNC", "SAVE", "SHUTDOWN"]);
/** The minimum and maximum numbers of arguments after a subcommand. */
const SUBCOMMAND_ARITIES: Readonly<Record<string, readonly [min: number, max?: number]>> = {
  "client|getname": [0, 0],
  "client|id": [0, 0],
  "client|info": [0, 0],
  "client|no-evict": [1, 1],
  "client|no-touch": [1, 1],
  "client|setinfo": [2, 2],
  "client|setname": [1, 1],
  "cluster|info": [0, 0],
  "config|get": [1],
  "config|resetstat": [0, 0],
  "config|rewrite": [0, 0],
  "config|set": [2],
};

/** These look at a key without counting as a use of it. */
const INSPECTIONS = /^(?:EXISTS|TYPE|P?TTL|P?EXPIRETIME)$/;

type RecordedChange = readonly [db: number, words: readonly string[]];

/** Encloses several changes in `MULTI` and `EXEC`, so that their reader applies all of them or none. */
const asTransaction = (changes: readonly RecordedChange[]): readonly RecordedChange[] =>
  changes.length < 2 ? changes : [[changes[0][0], ["MULTI"]], ...changes, [changes[changes.length - 1][0], ["EXEC"]]];

export class RedisServer extends RedisInstance implements CommandHost {
  readonly blockedClients: BlockedClients;
  readonly replicas = new RedisReplicas(this);
  /** The connection to this server's master. */
  readonly masterLink: ReplicationLink;
  readonly persistence: RedisPersistence;
  readonly users: RedisUsers;
  /** The command that each name of `rename-command` stands for, or "" if the name is gone. */
  private readonly aliases: ReadonlyMap<string, string>;
  readonly sessions = new Set<RedisSession>();
  /** The number of connections accepted since the start. */
  totalConnections = 0;
  /** The number of commands received since the start. */
  totalCommandsReceived = 0;
  /** How many commands exist. */
  readonly knownCommandCount = COMMANDS.size;
  private readonly eviction = new RedisEviction(this);
  /** The changes of the running transaction, which are recorded at its end. */
  private heldChanges: RecordedChange[] | undefined;
  /** Set when the server is a node of a Redis Cluster. */
  cluster: ClusterBus | undefined;
  constructor(process: Process, config: RedisConfig, version: string, isVersionKnown: boolean) {
    super(process, config, version, isVersionKnown);
    this.users = new RedisUsers(config, this.isVersionAtLeast, isKnownCommand);
    this.aliases = planAliases(config, isKnownCommand);
    this.blockedClients = new BlockedClients(process);
    this.masterLink = new ReplicationLink(this);
    this.persistence = new RedisPersistence(this);
  }

  serve(connection: Duplex): void {
    const denial = findProtectedModeError(this, connection);
    if (denial) {
      connection.resume().end(`-${denial}\r\n`);
      return;
    }
    const maxClients = Number(this.config.get("maxclients")) || Number.POSITIVE_INFINITY;
    if (
      this.sessions.size >= maxClients &&
      [...this.sessions].filter(({ isClosed }) => !isClosed).length >= maxClients
    ) {
      connection.resume().end(`-ERR max number of clients ${this.cluster ? "+ cluster connections " : ""}reached\r\n`);
      return;
    }
    const session = new RedisSession(this, ++this.totalConnections, connection);
    this.sessions.add(session);
    session.onClose(() => this.sessions.delete(session));
  }

  /** Runs a client's command, converting errors to error replies. */
  handleCommand(session: RedisSession, argv: readonly string[]): RedisResult {
    this.totalCommandsReceived++;
    try {
      return withWorkLimit("command", () => this.run(session, this.resolveAlias(session, argv)), RedisLimitError);
    } catch (error) {
      // A SystemError means that the server could not write to its data folder.
      if (error instanceof SystemError) return new RedisError(`ERR ${error.message}`);
      if (!(error instanceof RedisError)) throw error;
      return error;
    }
  }

  /** Everything after this, such as a transaction's queue, the AOF and the replicas, has the original names. */
  private resolveAlias(session: RedisSession, argv: readonly string[]): readonly string[] {
    const original = this.aliases.get(argv[0].toUpperCase());
    if (original === undefined || session.isMaster || session.isInTransaction) return argv;
    if (original !== "") return argv.with(0, original);
    session.hasQueueError = session.queuedCommands !== undefined;
    throw unknownCommandError(this.isVersionAtLeast, argv);
  }

  /** Loads persisted data at startup. Returns false if it is unreadable. */
  loadData(): Pausable<boolean> {
    return this.persistence.load(createReplayer(this));
  }

  /** Looks up a command, and checks the number of its arguments. Throws RedisError. */
  resolveCommand([name, ...args]: readonly string[]): RedisCommand {
    const command = COMMANDS.get(name.toUpperCase());
    if (!command) {
      if (isRealCommand(name.toUpperCase())) throw unsimulatedCommandError(name.slice(0, 128).toUpperCase());
      if (this.config.list("loadmodule").length > 0) throw unsimulatedCommandError("a command of a module");
      throw unknownCommandError(this.isVersionAtLeast, [name, ...args]);
    }
    if (args.length < command.minArgs || args.length > command.maxArgs) throw arityError(name.toLowerCase());
    if (command.hasKey || args.length === 0) return command;
    const subcommand = `${name}|${args[0]}`.toLowerCase();
    const [min, max = args.length] = SUBCOMMAND_ARITIES[subcommand] ?? [0];
    if (args.length - 1 < min || args.length - 1 > max) throw arityError(subcommand);
    return command;
  }

  /** Runs a command. Throws RedisError. */
  run(session: RedisSession, argv: readonly string[]): RedisResult {
    const command = this.admit(session, argv);
    if (session.queuedCommands && !UNQUEUED_COMMANDS.has(command.name)) {
      session.queuedCommands.push(argv);
      return new StatusReply("QUEUED");
    }
    const call: RedisCall = { db: this.databases[session.db], server: this, session };
    const isWrite = command.kind === "writes";
    const policy = isWrite ? "remove" : this.readersExpiryPolicy;
    const outer = this.running;
    this.running = { now: outer?.now ?? this.process.now(), expiryPolicy: session.seesExpiredKeys ? "keep" : policy };
    try {
      return isWrite ? this.runWriteCommand(command, call, argv) : callHandler(command, call, argv.slice(1));
    } finally {
      this.running = outer;
      if (command.name === "TOUCH" || (session.touchesKeys && !INSPECTIONS.test(command.name)))
        this.eviction.recordUse(call.db, extractKeys(command, argv.slice(1)));
    }
  }

  /** Runs a write of the AOF. Unlike `run`, it has nothing to check, count or propagate. Throws RedisError. */
  replayWrite(session: RedisSession, command: RedisCommand, args: readonly string[]): RedisResult {
    this.running = { now: this.startedAt, expiryPolicy: "keep" };
    try {
      return callHandler(command, { db: this.databases[session.db], server: this, session }, args);
    } finally {
      this.running = undefined;
    }
  }

  /** Checks a command before it runs or is queued. A refusal aborts the session's transaction. */
  private admit(session: RedisSession, argv: readonly string[]): RedisCommand {
    try {
      const command = this.resolveCommand(argv);
      session.lastCommand = command.name.toLowerCase();
      if (session.isMaster) return command;
      assertInRelease(this.isVersionAtLeast, command.name, argv);
      this.assertClientMayRun(session, command, argv.slice(1));
      return command;
    } catch (error) {
      const isExec = /^exec$/i.test(argv[0]);
      if (isExec) session.queuedCommands = undefined;
      session.hasQueueError = session.queuedCommands !== undefined;
      if (!isExec || !(error instanceof RedisError)) throw error;
      throw new RedisError(`EXECABORT Transaction discarded because of: ${error.message.replace(/^ERR /, "")}`);
    }
  }

  /** Runs the checks that apply to ordinary clients, but not to commands from this server's master or from the AOF. */
  private assertClientMayRun(session: RedisSession, command: RedisCommand, args: readonly string[]): void {
    const unsimulated = findUnsimulatedSetting(this, command, args);
    if (unsimulated) throw unsimulatedCommandError(unsimulated);
    // "open" commands need no authentication.
    if (command.kind !== "open") this.users.assertMayRun(session, command);
    if (this.loading && command.name === "PING") throw new RedisError("LOADING Redis is loading the dataset in memory");
    if (session.isInSubscriberMode && !session.isInTransaction && !ALLOWED_FOR_SUBSCRIBERS.test(command.name))
      throw new RedisError(
        `ERR Can't execute '${session.lastCommand}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
      );
    if (session.queuedCommands && FORBIDDEN_IN_TRANSACTION.has(command.name) && this.isVersionAtLeast(7))
      throw new RedisError("ERR Command not allowed inside a transaction");
    if (this.cluster) this.assertKeysAreLocal(this.cluster, command, session, args);
    this.assertStateAllows(
      session,
      command,
      session.queuedCommands !== undefined && !UNQUEUED_COMMANDS.has(command.name),
    );
    if (command.name === "EXEC")
      for (const words of session.queuedCommands ?? [])
        this.assertStateAllows(session, this.resolveCommand(words), false);
  }

  /** Refuses a write if the disk has failed, the server is a read-only replica, or its memory is full. */
  private assertStateAllows(session: RedisSession, { kind, name }: RedisCommand, isBeingQueued: boolean): void {
    const isWrite = kind === "writes" || BLOCKING_WRITES.has(name);
    if (isWrite || name === "PING") this.persistence.assertWritable();
    if (isWrite && this.master && this.config.get("replica-read-only") !== "no")
      throw new RedisError("READONLY You can't write against a read only replica.");
    assertReplicationAllows(this, name, isWrite);
    // Before Redis 7.4, a full server queues no command at all.
    const needsMemory =
      (kind === "writes" && !ALLOWED_WHEN_FULL.test(name)) || (isBeingQueued && !this.isVersionAtLeast(7, 4));
    // `maxmemory` never stops a transaction halfway, and a replica leaves eviction to its master.
    const isExempt = session.isInTransaction || this.master !== undefined;
    if (isExempt && !needsMemory) return;
    const error = this.eviction.makeRoom(isExempt ? 0 : Number(this.config.get("maxmemory")));
    if (error && needsMemory) throw error;
  }

  /** Throws a redirection error if another cluster node owns the command's keys. */
  private assertKeysAreLocal(
    { view }: ClusterBus,
    command: RedisCommand,
    session: RedisSession,
    args: readonly string[],
  ): void {
    const { isAsking, allowsReplicaReads } = session;
    // `ASKING` applies to only one command.
    session.isAsking = false;
    const error = findRedirection(view, {
      keys: extractKeys(command, args),
      isWrite: command.kind === "writes",
      isAsking,
      allowsReplicaReads,
      hasKey: (key) => this.databases[0].find(key) !== undefined,
    });
    const mayRead = command.kind !== "writes" && this.config.get("cluster-allow-reads-when-down") === "yes";
    if (mayRead && error?.endsWith("The cluster is down"))
      throw unsimulatedCommandError("cluster-allow-reads-when-down");
    if (error !== undefined) throw new RedisError(error);
  }

  /** Runs a write command. If it changes data, propagates it and retries the blocked clients. */
  private runWriteCommand(command: RedisCommand, call: RedisCall, argv: readonly string[]): RedisResult {
    const { session } = call;
    const changesBefore = this.changeCount;
    const reply = callHandler(command, call, argv.slice(1));
    if (this.changeCount === changesBefore && !call.propagateAs) return reply;

    // A command of the AOF has been recorded already.
    if (this.persistence.isLoaded) this.propagate(session.db, call.propagateAs ?? argv);
    // Other clients must not see the middle of a transaction.
    if (!session.isInTransaction) this.blockedClients.retryAll();
    // Do not acknowledge a change that has not reached the AOF.
    if (!session.isMaster && this.persistence.aofError) this.persistence.assertWritable();
    return reply;
  }

  /** Sends a change to the replicas, and appends it to the AOF. */
  propagate(db: number, words: readonly string[]): void {
    this.recordChange(db, words);
    if (!this.heldChanges) this.persistence.commit();
  }

  /** Runs a transaction, whose changes reach the replicas and the AOF together. */
  propagateTogether<T>(session: RedisSession, transaction: () => T): T {
    const changesBefore = this.changeCount;
    let result: T;
    this.heldChanges = [];
    try {
      result = transaction();
    } finally {
      this.releaseHeldChanges();
      this.heldChanges = undefined;
      this.persistence.commit();
    }
    if (!session.isMaster && this.persistence.aofError && this.changeCount !== changesBefore)
      this.persistence.assertWritable();
    return result;
  }

  /** A transaction that replaces the AOF or the master must first record what it has changed so far. */
  releaseHeldChanges(): void {
    if (this.heldChanges) this.writeChanges(this.heldChanges.splice(0));
  }

  recordChange(db: number, words: readonly string[]): void {
    if (this.heldChanges) this.heldChanges.push([db, words]);
    else this.writeChanges([[db, words]]);
  }

  private writeChanges(changes: readonly RecordedChange[]): void {
    // A replica's stream is an exact copy of its master's, which the replication link forwards.
    if (!this.master)
      for (const change of asTransaction(changes))
        this.replicas.propagate(this.replicationStream.encodeCommand(...change));
    for (const change of asTransaction(changes.filter(([, [name]]) => name !== "PUBLISH")))
      this.persistence.aof.add(...change);
  }
}
