/**
 * A server's binary log, and its record of executed transactions. Both are in the same SQLite file as the tables, so
 * they survive a crash together, and backups include them. Methods that write need the store's lock and a transaction.
 */
import { createHash } from "node:crypto";
import type { SqlEvent } from "./connection.js";
import { type BinlogEvent, toLogText } from "./events.js";
import { BINLOG_START_POSITION, type SqlStore, setCatalogEntrySql } from "./store.js";
import type { SqlScalar } from "./types.js";

/** The approximate size limit of the binary log. Older entries are purged. */
const LOG_BYTES = 16 * 1024 * 1024;

/** A global transaction ID, which stays the same on every server that the transaction reaches. */
export interface Gtid {
  /** Identifies the server that first ran the transaction. It changes when that server's log is reset. */
  readonly origin: string;
  /**
   * The transaction's number within its origin, starting at 1. It is 0 for a transaction that was logged without an ID.
   * Each such "unnumbered" transaction has a unique origin.
   */
  readonly sequence: number;
}

export interface BinlogTransaction {
  readonly id: Gtid;
  readonly events: readonly BinlogEvent[];
}

export interface BinlogEntry extends BinlogTransaction {
  /** The position of the next entry. */
  readonly end: number;
}

/**
 * Parses a log entry. An entry without an ID is a bare list of events. It gets sequence 0, and the hash of its text as
 * its origin. Such an entry either creates the image's initial database and user, or was written by an earlier mockube
 * release. In the latter case, the events' random seeds make the hash unique.
 */
function parseTransaction(text: string): BinlogTransaction {
  const parsed: BinlogTransaction | SqlEvent[] = JSON.parse(text);
  if (!Array.isArray(parsed)) return parsed;
  return { id: { origin: createHash("sha1").update(text).digest("base64"), sequence: 0 }, events: parsed };
}

/** The key under which the store's catalog, a key-value table, records the last executed transaction of an origin. */
const executedKey = ({ origin, sequence }: Gtid): string => `${sequence > 0 ? "executed" : "unnumbered"}:${origin}`;

export class SqlBinlog {
  /**
   * The origins of all log entries, collected on first use. A transaction with sequence 0 may have no record in the
   * catalog, so `hasExecuted` also looks for it here.
   */
  private loggedOrigins: Set<string> | undefined;

  constructor(
    private readonly store: SqlStore,
    private readonly variables: ReadonlyMap<string, SqlScalar>,
  ) {}

  /**
   * The prefix that all of this server's origins share. It includes the server ID, because a server on a cloned volume
   * has the same UUID.
   */
  get originPrefix(): string {
    return `${this.variables.get("@@server_uuid")}/${this.variables.get("@@server_id")}/`;
  }

  /** The origin of this server's next transaction. */
  get origin(): string {
    return this.originPrefix + (this.store.catalog().get("log generation") ?? "");
  }

  /** The position of the oldest entry. */
  startPosition(): number {
    const [[oldestStart]] = this.store.reader.query("SELECT min(start) FROM log");
    return Number(oldestStart ?? BINLOG_START_POSITION);
  }

  /** The position at which the next entry will be written. */
  endPosition(): number {
    const [lastRow] = this.store.reader.query("SELECT next FROM log ORDER BY start DESC LIMIT 1");
    return Number(lastRow?.[0] ?? BINLOG_START_POSITION);
  }

  entryAt(position: number): BinlogEntry | undefined {
    const [row] = this.store.reader.query("SELECT next, events FROM log WHERE start = ?", position);
    if (!row) return undefined;
    const [next, events] = row;
    return { end: Number(next), ...parseTransaction(String(events)) };
  }

  positionAfter({ origin, sequence }: Gtid): number | undefined {
    for (const { id, end } of this.entries()) if (id.origin === origin && id.sequence === sequence) return end;
    return undefined;
  }

  private *entries(): Generator<BinlogEntry> {
    for (let entry = this.entryAt(this.startPosition()); entry; entry = this.entryAt(entry.end)) yield entry;
  }

  /** The last executed transaction of each origin. */
  executedGtids(): Gtid[] {
    return this.store.catalog().list("executed:");
  }

  /** The transaction that this server executed last, or the last one that it replicated. */
  lastGtid(kind: "executed" | "replicated"): Gtid | undefined {
    return this.store.catalog().get(`last ${kind}`);
  }

  /** The transactions that a replica must have already, because the log no longer reaches back to them. */
  purgedGtids(): Gtid[] {
    const recorded = this.store.catalog().list<Gtid>("purged:");
    // Earlier mockube releases purged entries without recording them. In that case, require the oldest remaining entry,
    // because a replica that has it also has all earlier ones.
    const hasUnrecordedPurge = recorded.length === 0 && this.startPosition() > BINLOG_START_POSITION;
    const oldest = hasUnrecordedPurge ? this.entryAt(this.startPosition()) : undefined;
    return oldest ? [oldest.id] : recorded;
  }

  hasExecuted(id: Gtid): boolean {
    const last = this.store.catalog().get<Gtid>(executedKey(id));
    if (last) return last.sequence >= id.sequence;
    if (id.sequence > 0) return false;
    this.loggedOrigins ??= new Set(Array.from(this.entries(), (entry) => entry.id.origin));
    return this.loggedOrigins.has(id.origin);
  }

  /** Logs a transaction of one of this server's clients. */
  addLocal(events: readonly BinlogEvent[]): void {
    const { origin } = this;
    const last = this.store.catalog().get<Gtid>(`executed:${origin}`);
    const id = { origin, sequence: (last?.sequence ?? 0) + 1 };
    this.markExecuted(id);
    this.append({ id, events });
  }

  /**
   * Records a transaction received from another server. If logging is off, it is marked as purged instead of logged.
   */
  addReplicated({ id, events }: BinlogTransaction): void {
    this.markExecuted(id);
    if (id.sequence > 0) this.store.writer.query(setCatalogEntrySql("last replicated", id));
    const loggingSwitches = ["@@log_bin", "@@log_replica_updates", "@@log_slave_updates"];
    if (loggingSwitches.some((name) => this.variables.get(name) === 0)) this.markPurged(id);
    else this.append({ id, events });
  }

  /** Empties the log, and forgets the executed transactions whose origin starts with a prefix. */
  reset(originPrefix: string): void {
    const { writer } = this.store;
    this.purge(this.endPosition());
    const recordPrefixes = ["executed", "unnumbered", "applied"].map((kind) => `${kind}:${originPrefix}`);
    for (const prefix of ["purged:", "last executed", ...recordPrefixes])
      writer.query("DELETE FROM catalog WHERE instr(key, ?) = 1", prefix);
    // Sequence numbers restart at 1. Change this server's origin, so that other servers can tell the new transactions
    // from the old ones.
    writer.query(setCatalogEntrySql("log generation", this.store.process.random.uuid()));
    this.loggedOrigins = undefined;
  }

  private append(transaction: BinlogTransaction): void {
    const start = this.endPosition();
    const text = toLogText(transaction);
    if (start > LOG_BYTES) this.purge(start - LOG_BYTES);
    this.store.writer.query("INSERT INTO log VALUES (?, ?, ?)", start, start + text.length, text);
  }

  /** Deletes the entries that start before a position. */
  private purge(position: number): void {
    if (this.startPosition() >= position) return;
    for (const { id, end } of this.entries()) {
      if (id.sequence === 0) this.markExecuted(id);
      this.markPurged(id);
      if (end >= position) break;
    }
    this.store.writer.query("DELETE FROM log WHERE start < ?", position);
  }

  private markExecuted(id: Gtid): void {
    this.store.writer.query(setCatalogEntrySql(executedKey(id), id));
    if (id.sequence > 0) this.store.writer.query(setCatalogEntrySql("last executed", id));
  }

  /**
   * Records a transaction as the last one purged from its origin. All transactions with sequence 0 share a single
   * record.
   */
  private markPurged(id: Gtid): void {
    this.store.writer.query(setCatalogEntrySql(`purged:${id.sequence > 0 ? id.origin : ""}`, id));
  }
}
