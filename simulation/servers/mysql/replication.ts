/**
 * Implements a replica, which asynchronously fetches transactions from its source's binary log. It opens a new
 * connection for each batch, because mockube applies changes of DNS and NetworkPolicies only to new connections.
 */

import type { ContainerName, Operation } from "../../../containers/contract/index.js";
import type { Child } from "../../kernel/child.js";
import { traceCredentials } from "../../kernel/network/logins.js";
import { closeWhenSilent } from "../../kernel/network/stalls.js";
import { serverOf } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { runInTurn } from "../../kernel/scheduling/turns.js";
import { isNotSimulatedError } from "../../kernel/unsimulated.js";
import { reportReplication } from "../kept-settings.js";
import { createUser, SUPERUSER } from "../sql/accounts.js";
import type { BinlogEntry } from "../sql/binlog.js";
import { dialSql, SqlChannel, type SqlReply, tableReply } from "../sql/channel.js";
import { fail, SqlError } from "../sql/errors.js";
import type { BinlogEvent } from "../sql/events.js";
import type { SqlServer } from "../sql/server.js";
import { SqlSession } from "../sql/session.js";
import { setCatalogEntrySql } from "../sql/store.js";
import type { SqlTokens } from "../sql/tokens.js";
import { applyEvent, describeConflict } from "./applier.js";
import { gtidSetField } from "./gtids.js";
import {
  changeSource,
  checkHistory,
  type MysqlSource,
  mariadbGtidPosition,
  savedPosition,
  shouldSkip,
  withoutPosition,
} from "./positioning.js";
import { MYSQL_PORT } from "./settings.js";
import type { BinlogBatch, BinlogSummary } from "./source.js";

const INITIAL_RETRY_MS = 500;
const MAX_RETRY_MS = 5000;
/** The default of replica_net_timeout. */
const NET_TIMEOUT_MS = 60_000;
/** How often an idle replica checks that it can still reach its source. */
const HEARTBEAT_MS = 30_000;
/** Matches an option of CHANGE MASTER, and captures its name without the prefix. `GET_…_PUBLIC_KEY` has no capture. */
const OPTIONS =
  /^(?:MASTER|SOURCE)_(HOST|PORT|USER|PASSWORD|LOG_FILE|LOG_POS|CONNECT_RETRY|RETRY_COUNT|AUTO_POSITION|USE_GTID|DEMOTE_TO_SLAVE|SSL)$|^GET_\w+_PUBLIC_KEY$/;

function readSourceOptions(tokens: SqlTokens): MysqlSource {
  const options = tokens.readList(() => {
    const [, option = "PUBLIC_KEY"] = OPTIONS.exec(tokens.peekKeyword()) ?? tokens.throwUnexpected();
    tokens.next();
    tokens.expect("=");
    return [option, tokens.readString()];
  });
  return Object.fromEntries(options);
}

/** Returns the replication settings with their position moved to `position` in the source's log. */
const withPosition = (source: MysqlSource, summary: BinlogSummary, position: number): MysqlSource => ({
  ...source,
  LOG_FILE: summary.file,
  LOG_POS: String(position),
  origin: summary.origin,
});

/** Waits until the source closes the connection, which signals new entries, or until the heartbeat is due. */
async function waitForEntries(process: Process, channel: SqlChannel): Promise<void> {
  const closed = channel.receive();
  const cancelTimer = process.after(HEARTBEAT_MS, () => channel.close());
  await closed.finally(cancelTimer);
}

export interface ReplicaThreads {
  readonly isIoRunning: boolean;
  readonly isSqlRunning: boolean;
}

/**
 * The replica role of a server. One worker does the work of MySQL's I/O thread (fetching) and SQL thread (applying),
 * but their states are reported separately.
 */
export class MysqlReplica {
  private worker: Child | undefined;
  private ioState: "No" | "Connecting" | "Yes" = "No";
  private ioError = "";
  private isSqlRunning = false;
  private peer: ContainerName | undefined;
  /** The error that stopped the SQL thread. */
  private conflict: { readonly errno: number; readonly text: string } | undefined;

  constructor(
    private readonly server: SqlServer,
    private readonly log: (text: string) => Promise<void>,
  ) {}

  /**
   * The catalog key of the replication settings. It includes the server's UUID, so that a restored backup does not
   * inherit them.
   */
  private get catalogKey(): string {
    return `source:${this.server.variables.get("@@server_uuid")}`;
  }

  get source(): MysqlSource | undefined {
    return this.server.store.catalog().get(this.catalogKey);
  }

  /**
   * Runs CHANGE MASTER, START SLAVE, STOP SLAVE or RESET SLAVE, or the equivalent statement with REPLICATION SOURCE or
   * REPLICA.
   */
  async runControlStatement(session: SqlSession, statement: string, tokens: SqlTokens): Promise<void> {
    const { store } = this.server;
    const [verb, name] = statement.split(" ");
    const changes = verb === "CHANGE" ? readSourceOptions(tokens) : {};
    const stopsOnlyIo = verb === "STOP" && tokens.take("IO_THREAD");
    const erasesSettings = verb === "RESET" && tokens.take("ALL");
    tokens.expectEnd();
    if (changes.AUTO_POSITION === "1" && this.server.variables.get("@@gtid_mode") === "OFF")
      fail("gtidsOff", statement, name === "MASTER" ? name : "SOURCE");

    session.commit();
    await session.lock();
    if (verb === "STOP") {
      // After STOP … IO_THREAD, the SQL thread is still reported as running. The worker can stop anyway, because there
      // is no relay log with entries left to apply.
      this.isSqlRunning &&= Boolean(stopsOnlyIo);
      return this.stopWorker();
    }

    const old = this.source ?? {};
    if (verb === "START" && !old.HOST) fail("noSource", name === "SLAVE" ? "MASTER" : "REPLICATION SOURCE");
    if (verb !== "START") this.requireStopped(verb, name);

    const source = verb === "RESET" ? withoutPosition(old) : changeSource(old, changes);
    store.begin();
    store.writer.query(setCatalogEntrySql(this.catalogKey, erasesSettings || !source.HOST ? undefined : source));
    store.commit();
    this.reportMissingSource(false);
    this.setRunning(verb === "START");
  }

  /** Fails if replication is running. `verb` and `name` are the first two words of the statement. */
  private requireStopped(verb: string, name: string): void {
    if (this.isSqlRunning && !this.worker && verb === "CHANGE")
      fail("notSimulated", "changing the source while the SQL thread runs");
    if (this.worker || this.isSqlRunning) fail("replicaRuns", /MASTER|SLAVE/.test(name) ? "SLAVE" : "REPLICA");
  }

  /** Starts with the server. In a fork or a restored snapshot, the threads run only if they did in the origin. */
  start(settingKey: string, startsByDefault: boolean): void {
    const { process } = this.server;
    const inherited = process.takeSetting(settingKey) as ReplicaThreads | undefined;
    const hasSource = this.source !== undefined;
    this.setRunning(hasSource && (inherited?.isIoRunning ?? startsByDefault));
    if (hasSource && inherited && !inherited.isIoRunning) this.isSqlRunning = inherited.isSqlRunning;
    this.reportMissingSource(!hasSource && this.isConfiguredAsReplica);
    reportReplication(process, () => this.worker && this.ioState === "Yes");
    process.keepSetting(settingKey, () => {
      const value: ReplicaThreads = { isIoRunning: this.worker !== undefined, isSqlRunning: this.isSqlRunning };
      return { value, isChange: false };
    });
  }

  /** Manifests make their replicas read-only, or give each later pod of a StatefulSet a server ID of its own. */
  private get isConfiguredAsReplica(): boolean {
    const { variables, process } = this.server;
    const isLaterPod = /-[1-9]\d{0,2}$/.test(process.machine.hostname);
    return variables.get("@@read_only") === 1 || (isLaterPod && variables.get("@@server_id") !== 1);
  }

  private reportMissingSource(isMissing: boolean): void {
    const reports = this.server.process.trace?.supervisor.options.knowledge.servers;
    if (reports) reports.isReplicaWithoutSource = isMissing || undefined;
  }

  private setRunning(isRunning: boolean): void {
    this.stopWorker();
    this.ioError = "";
    this.conflict = undefined;
    this.isSqlRunning = isRunning;
    if (!isRunning) return;
    this.ioState = "Connecting";
    this.worker = this.server.spawn((process) => this.replicate(process));
  }

  private stopWorker(): void {
    this.worker?.signal("KILL");
    this.worker = undefined;
    this.ioState = "No";
    this.report();
  }

  /** Records the state of the link. Without an error, it works or has been stopped on purpose. */
  private report(outcome?: Omit<Extract<Operation, { kind: "replication" }>, "kind" | "target">): void {
    this.server.process.reportAttempt({ kind: "replication", target: "", by: this.peer, ...outcome });
  }

  private async replicate(process: Process): Promise<void> {
    const session = new SqlSession(this.server, process, createUser("system user", "", "", SUPERUSER), "", undefined);
    let retryDelayMs = INITIAL_RETRY_MS;
    while (this.ioState !== "No" && this.isSqlRunning) {
      const connectionError = await this.connectAndFetch(session);
      if (connectionError) {
        retryDelayMs = Math.min(2 * retryDelayMs, MAX_RETRY_MS);
        await this.setIoState("Connecting", connectionError);
        await process.sleep(retryDelayMs);
      } else {
        retryDelayMs = INITIAL_RETRY_MS;
      }
      await process.turn();
    }
  }

  /** Fetches one batch over a new connection. Returns an error message if the connection or the login fails. */
  private async connectAndFetch(session: SqlSession): Promise<string | undefined> {
    const { HOST = "", PORT = MYSQL_PORT, USER = "", PASSWORD } = this.source ?? {};
    const errorPrefix = `error connecting to source '${USER}@${HOST}:${PORT}': `;
    const unreachableError = `${errorPrefix}Can't connect to MySQL server on '${HOST}:${PORT}'`;
    const channel = await dialSql(session.process, HOST, Number(PORT), 0);
    this.peer = channel instanceof SqlChannel ? serverOf(channel.connection.stream) : undefined;
    if (!(channel instanceof SqlChannel)) {
      const { lookupError } = channel;
      const error = lookupError
        ? `${errorPrefix}Unknown MySQL server host '${HOST}' (${lookupError.errno})`
        : unreachableError;
      this.report({ state: "unreachable", error });
      return error;
    }
    closeWhenSilent(session.process, channel.connection.stream, () => NET_TIMEOUT_MS);
    try {
      const login = { user: USER, password: PASSWORD };
      const { error } = await channel.login(login, false);
      const credentials = error && traceCredentials(session.process.env, channel.connection.stream, login);
      if (error?.message) this.report({ state: "retries", error: error.message, credentials });
      if (error) return error.message ? errorPrefix + error.message : undefined;
      const hasReplied = await this.fetchBatch(session, channel);
      return hasReplied ? undefined : unreachableError;
    } finally {
      channel.close();
    }
  }

  private async setIoState(ioState: MysqlReplica["ioState"], error: string): Promise<void> {
    const hasChanged = ioState !== this.ioState || error !== this.ioError;
    this.ioState = ioState;
    this.ioError = error;
    // In the server's own output, "not simulated" would count as a command that did not run.
    if (hasChanged && !isNotSimulatedError(error))
      await this.log(
        `Replica I/O thread: ${error || `connected to source '${this.source?.HOST}', replication started`}`,
      );
  }

  /**
   * Applies one batch, or waits until the source has one. Returns false if the connection is lost before the source
   * replies.
   */
  private async fetchBatch(session: SqlSession, channel: SqlChannel): Promise<boolean> {
    const source = this.source ?? {};
    // An empty request asks for the summary of the source's log.
    const summary = await channel.request<BinlogSummary>({});
    if (!summary) return false;

    let position = savedPosition(source, summary);
    const after = position === undefined && mariadbGtidPosition(this.server, source);
    if (after) position = (await channel.request<{ position?: number }>({ after }))?.position;
    const start = position ?? summary.start;
    const batch = await channel.request<BinlogBatch>({ position: start });
    if (!batch) return false;

    const error = this.findFatalError(summary, checkHistory(this.server, source, summary, position) ?? batch.error);
    await this.setIoState(error ? "No" : "Yes", error ?? "");
    this.report({ state: "stopped", error });
    if (error) return true;

    if (start !== savedPosition(source, summary))
      await this.commitProgress(session, withPosition(source, summary, start));
    if (batch.entries.length === 0) await waitForEntries(session.process, channel);
    else await this.applyBatch(session, source, summary, batch);
    if (this.conflict) await this.log(`Replica SQL thread: ${this.conflict.text}`);
    return true;
  }

  /** Applies the entries in order, and stops at the first conflict. */
  private async applyBatch(
    session: SqlSession,
    source: MysqlSource,
    summary: BinlogSummary,
    batch: BinlogBatch,
  ): Promise<void> {
    for (const entry of batch.entries) {
      const isSkipped = shouldSkip(this.server, source, summary, entry);
      // A skipped entry needs no commit, unless it is the last of the batch and the new position must be saved.
      if (isSkipped && entry !== batch.entries.at(-1)) continue;
      await this.commitProgress(session, withPosition(source, summary, entry.end), isSkipped ? undefined : entry);
      if (this.conflict) return;
      await session.process.turn();
    }
  }

  private findFatalError(summary: BinlogSummary, logError: string | undefined): string | undefined {
    const { variables, dialect, unsimulated } = this.server;
    if (summary.serverId === String(variables.get("@@server_id")))
      return "Fatal error: The replica I/O thread stops because source and replica have equal MySQL server ids";
    const refusal = summary.error ?? unsimulated.find({ role: "replica" })?.describe(false).message;
    if (refusal) return refusal;
    const peer = dialect.product === "MariaDB" ? "master" : "source";
    return logError && `Got fatal error 1236 from ${peer} when reading data from binary log: '${logError}'`;
  }

  /**
   * Applies a log entry, if one is given, and saves the new position in the same transaction. On a conflict, commits
   * nothing and stops the SQL thread.
   */
  private async commitProgress(session: SqlSession, progress: MysqlSource, entry?: BinlogEntry): Promise<void> {
    const { store, binlog, dialect } = this.server;
    let currentEvent: BinlogEvent | undefined;
    try {
      await store.lock(session.process, session);
      store.begin();
      if (entry) {
        for (const event of entry.events) {
          currentEvent = event;
          await runInTurn(session.process, () => applyEvent(session, event));
          await session.process.turn();
        }
        binlog.addReplicated(entry);
      }
      store.writer.query(setCatalogEntrySql(this.catalogKey, progress));
      store.commit();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.conflict = describeConflict(dialect, error, Number(progress.LOG_POS), currentEvent);
      this.isSqlRunning = false;
      // The text of a conflict quotes rows, which only those who may read the log should see.
      this.report({ state: "stopped", error: `Last_SQL_Errno: ${this.conflict.errno}` });
    } finally {
      store.rollBackAndUnlock(session);
    }
  }

  /**
   * Builds the result of SHOW SLAVE STATUS, with its main fields only. If `usesReplicaNames` is true, the columns are
   * named as in SHOW REPLICA STATUS.
   */
  status(usesReplicaNames: boolean): SqlReply {
    const { source, ioState, ioError, conflict } = this;
    const fields = {
      Slave_IO_State: { Yes: "Waiting for master to send event", Connecting: "Connecting to master", No: "" }[ioState],
      Master_Host: source?.HOST,
      Master_User: source?.USER,
      Master_Port: source?.PORT ?? MYSQL_PORT,
      Master_Log_File: source?.LOG_FILE,
      Read_Master_Log_Pos: source?.LOG_POS ?? 4,
      Slave_IO_Running: ioState,
      Slave_SQL_Running: this.isSqlRunning ? "Yes" : "No",
      Exec_Master_Log_Pos: source?.LOG_POS ?? 0,
      Seconds_Behind_Master: ioState === "Yes" && !conflict ? 0 : null,
      Last_IO_Error: ioError,
      Last_SQL_Error: conflict?.text,
      Last_SQL_Errno: conflict?.errno ?? 0,
      ...gtidSetField(this.server),
    };
    const rename = (text: string): string =>
      usesReplicaNames ? text.replace("Slave", "Replica").replace("Master", "Source") : text;
    const row = Object.values(fields).map((value) => (value === null ? null : String(value ?? "")));
    return tableReply(Object.keys(fields).map(rename), source ? [row] : []);
  }
}
