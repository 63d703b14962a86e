/**
 * Asynchronous replication. A replica fetches transactions from its source's binary log, and connects anew for each
 * batch: mockube applies DNS and NetworkPolicies to new connections only.
 */
import type { Child, Process } from "../../program.js";
import { isGranted } from "../sql/accounts.js";
import { dialSql, SqlChannel, type SqlReply, tableReply } from "../sql/channel.js";
import { fail, SqlError } from "../sql/errors.js";
import type { SqlServer } from "../sql/server.js";
import { type SqlSession, throttled } from "../sql/session.js";
import { LOG_START, type SqlLogEntry, setEntry } from "../sql/store.js";
import type { SqlTokens } from "../sql/tokens.js";
import { MYSQL_PORT } from "./settings.js";

/** The settings of CHANGE MASTER. */
interface MysqlSource {
  readonly HOST?: string;
  readonly PORT?: string;
  readonly USER?: string;
  readonly PASSWORD?: string;
  readonly LOG_FILE?: string;
  /** If absent, replication resumes after the last applied transaction, as with GTIDs. */
  readonly LOG_POS?: string;
}

export interface BinlogRequest {
  readonly position?: number;
}

interface BinlogBatch {
  readonly serverId: string;
  readonly file: string;
  readonly entries: readonly SqlLogEntry[];
  readonly error?: string;
}

const BATCH_BYTES = 256 * 1024;
const MAX_RETRY_MS = 5000;
/** How often an idle replica checks that it can still reach its source. */
const HEARTBEAT_MS = 30_000;
const OPTIONS =
  /^(?:MASTER|SOURCE)_(HOST|PORT|USER|PASSWORD|LOG_FILE|LOG_POS|CONNECT_RETRY|RETRY_COUNT|AUTO_POSITION|USE_GTID|SSL)$|^GET_\w+_PUBLIC_KEY$/;

/** Responds to a replica. A request without a position returns only the source's identity. */
export async function sendBinlog(
  { server, process, user }: SqlSession,
  channel: SqlChannel,
  { position }: BinlogRequest,
): Promise<void> {
  const { store, variables } = server;
  await store.open();
  const entries: SqlLogEntry[] = [];
  for (let at = position; at !== undefined && at - Number(position) < BATCH_BYTES; at = entries.at(-1)?.end) {
    const entry = store.logEntry(at);
    if (!entry) break;
    entries.push(entry);
  }
  const problems = [
    !isGranted(user, "REPLICATION SLAVE") &&
      "Access denied; you need (at least one of) the REPLICATION SLAVE privilege(s) for this operation",
    variables.get("@@log_bin") !== 1 && "Binary log is not open",
    position !== undefined &&
      entries.length === 0 &&
      position !== store.position() &&
      "Client requested source to start replication from impossible position",
  ];
  const batch = {
    serverId: String(variables.get("@@server_id")),
    file: variables.get("binlog file"),
    entries,
    error: problems.find(Boolean) || undefined,
  };
  await channel.send(batch);
  if (position === undefined || entries.length > 0 || batch.error) return;
  const { stream } = channel.connection;
  const onClose = (done: () => void) => {
    stream.once("close", done);
    return () => void stream.off("close", done);
  };
  while (store.position() === position && !stream.destroyed) await store.waitForChange(process, onClose);
  stream.end();
}

export class MysqlReplica {
  private worker: Child | undefined;
  private io: "No" | "Connecting" | "Yes" = "No";
  private ioError = "";
  private sqlError = "";

  constructor(
    private readonly server: SqlServer,
    private readonly log: (text: string) => Promise<void>,
  ) {}

  /**
   * The catalog key of the replication settings. It includes the server's UUID, so that a restored backup does not
   * inherit them.
   */
  private get key(): string {
    return `source:${this.server.variables.get("@@server_uuid")}`;
  }

  get source(): MysqlSource | undefined {
    return this.server.store.catalog().get(this.key);
  }

  /** Runs CHANGE MASTER, START SLAVE, STOP SLAVE or RESET SLAVE, under either of their names. */
  async control(session: SqlSession, statement: string, tokens: SqlTokens): Promise<void> {
    const { store } = this.server;
    const [verb, name] = statement.split(" ");
    const changes: Record<string, string | undefined> = {};
    if (verb === "CHANGE")
      tokens.list(() => {
        const [, option = "KEY"] = OPTIONS.exec(tokens.key()) ?? tokens.unexpected();
        tokens.next();
        tokens.expect("=");
        changes[option] = tokens.string();
      });
    const isErased = verb === "RESET" && tokens.take("ALL");
    tokens.end();
    session.commit();
    await session.lock();
    const old = this.source;
    if (verb === "START" && !old?.HOST) fail("noSource", name === "SLAVE" ? "MASTER" : "REPLICATION SOURCE");
    if (this.worker && (verb === "CHANGE" || verb === "RESET"))
      fail("replicaRuns", /MASTER|SLAVE/.test(name) ? "SLAVE" : "REPLICA");
    const forgotten = verb === "RESET" || changes.HOST ? { LOG_FILE: undefined, LOG_POS: undefined } : {};
    const source = { ...old, ...forgotten, ...changes };
    store.begin();
    store.writer.query(setEntry(this.key, isErased || !source.HOST ? undefined : source));
    store.commit([]);
    this.setRunning(verb === "START");
  }

  setRunning(isRunning: boolean): void {
    this.worker?.signal("KILL");
    [this.io, this.ioError, this.sqlError] = [isRunning ? "Connecting" : "No", "", ""];
    this.worker = isRunning ? this.server.spawn((process) => this.replicate(process)) : undefined;
  }

  private async replicate(process: Process): Promise<void> {
    for (let wait = 500; this.io !== "No" && this.sqlError === ""; await process.turn()) {
      const { HOST = "", PORT = MYSQL_PORT, USER = "", PASSWORD } = this.source ?? {};
      const channel = await dialSql(process, HOST, Number(PORT), 0);
      let problem = `Can't connect to MySQL server on '${HOST}:${PORT}'`;
      if (channel instanceof SqlChannel)
        try {
          const { error } = await channel.login({ user: USER, password: PASSWORD });
          problem = error?.message ?? ((await this.fetchBatch(process, channel)) ? "" : problem);
        } finally {
          channel.close();
        }
      wait = problem ? Math.min(2 * wait, MAX_RETRY_MS) : 500;
      if (problem) await this.report("Connecting", `error connecting to source '${USER}@${HOST}:${PORT}': ${problem}`);
      if (problem) await process.sleep(wait);
    }
  }

  private async report(io: MysqlReplica["io"], error: string): Promise<void> {
    const hasChanged = io !== this.io || error !== this.ioError;
    [this.io, this.ioError] = [io, error];
    if (hasChanged)
      await this.log(
        `Replica I/O thread: ${error || `connected to source '${this.source?.HOST}', replication started`}`,
      );
  }

  /**
   * Applies one batch, or waits until the source has one. Returns false if the connection is lost before the source
   * replies.
   */
  private async fetchBatch(process: Process, channel: SqlChannel): Promise<boolean> {
    const { store, variables } = this.server;
    const identity = await channel.request<BinlogBatch>({});
    const applied = `applied:${identity?.serverId}`;
    const position = Math.max(LOG_START, Number(this.source?.LOG_POS ?? store.catalog().get(applied) ?? 0));
    const batch = await channel.request<BinlogBatch>({ position });
    if (!batch) return false;
    const isTwin = batch.serverId === String(variables.get("@@server_id"));
    const error = isTwin
      ? "Fatal error: The replica I/O thread stops because source and replica have equal MySQL server ids"
      : batch.error;
    await this.report(error ? "No" : "Yes", error ?? "");
    if (error) return true;
    if (batch.entries.length === 0) await channel.receive().finally(process.after(HEARTBEAT_MS, () => channel.close()));
    for (const { events, end } of batch.entries)
      try {
        await store.lock(process, process);
        await throttled(() => {
          store.begin();
          // a larger time budget, so that a statement that barely finished on the source does not time out here
          for (const event of events) store.writer.run(event, 4);
          store.writer.query(
            `${setEntry(this.key, { ...this.source, LOG_FILE: batch.file, LOG_POS: String(end) })}; ${setEntry(applied, end)}`,
          );
          store.commit(variables.get("@@log_bin") === 1 ? events : [], String(variables.get("@@server_id")));
        });
        await process.turn();
      } catch (cause) {
        if (!(cause instanceof SqlError)) throw cause;
        this.sqlError = `Could not apply the transaction that ends at ${end}: ${cause.describe(false).message}`;
        await this.log(`Replica SQL thread: ${this.sqlError}`);
        break;
      } finally {
        store.release(process);
      }
    return true;
  }

  /** The main fields of SHOW SLAVE STATUS. With `isRenamed`, they are named as in SHOW REPLICA STATUS. */
  status(isRenamed: boolean): SqlReply {
    const { source, io, ioError, sqlError } = this;
    const fields = {
      Slave_IO_State: { Yes: "Waiting for master to send event", Connecting: "Connecting to master", No: "" }[io],
      Master_Host: source?.HOST,
      Master_User: source?.USER,
      Master_Port: source?.PORT ?? MYSQL_PORT,
      Master_Log_File: source?.LOG_FILE,
      Read_Master_Log_Pos: source?.LOG_POS ?? 4,
      Slave_IO_Running: io,
      Slave_SQL_Running: this.worker && !sqlError ? "Yes" : "No",
      Exec_Master_Log_Pos: source?.LOG_POS ?? 0,
      Seconds_Behind_Master: io === "Yes" && !sqlError ? 0 : null,
      Last_IO_Error: ioError,
      Last_SQL_Error: sqlError,
    };
    const rename = (text: string): string =>
      isRenamed ? text.replace("Slave", "Replica").replace("Master", "Source") : text;
    const row = Object.values(fields).map((value) => (value === null ? null : String(value ?? "")));
    return tableReply(Object.keys(fields).map(rename), source ? [row] : []);
  }
}
