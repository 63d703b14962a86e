/**
 * A server's binary log, and its record of executed transactions. Both are in the same SQLite file as the tables, so
 * they survive a crash together, and backups include them. Methods that write need the store's lock and a transaction.
 */
import { createHash, randomUUID } from "node:crypto";
import type { SqlEvent } from "./connection.js";
import { type BinlogEvent, toLogText } from "./events.js";
import { LOG_START, type SqlStore, setEntry } from "./store.js";
import type { SqlScalar } from "./types.js";

/** The approximate size limit of the binary log. Older entries are purged. */
const LOG_BYTES = 16 * 1024 * 1024;

/** A global transaction ID, which stays the same on every server that the transaction reaches. */
export interface Gtid {
  /** Identifies the server that first ran the transaction. It changes when that server's log is reset. */
  readonly origin: string;
  /** Counts the origin's transactions from 1. An unnumbered transaction has 0, and an origin of its own. */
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
 * Parses a log entry. A bare list of events is an unnumbered transaction, whose origin is the hash of its text. It
 * either creates the image's initial database and user, or comes from an earlier mockube release, whose events are
 * unique through their random seeds.
 */
function parseTransaction(text: string): BinlogTransaction {
  const parsed: BinlogTransaction | SqlEvent[] = JSON.parse(text);
  if (!Array.isArray(parsed)) return parsed;
  return { id: { origin: createHash("sha1").update(text).digest("base64"), sequence: 0 }, events: parsed };
}

const executedKey = ({ origin, sequence }: Gtid): string => `${sequence > 0 ? "executed" : "unnumbered"}:${origin}`;

export class SqlBinlog {
  /** The origins of the unnumbered transactions that were logged without a record in the catalog. */
  private unnumbered: Set<string> | undefined;

  constructor(
    private readonly store: SqlStore,
    private readonly variables: ReadonlyMap<string, SqlScalar>,
  ) {}

  /** The prefix that all of this server's origins share. It includes the server ID, because a cloned volume has the same UUID. */
  get originPrefix(): string {
    return `${this.variables.get("@@server_uuid")}/${this.variables.get("@@server_id")}/`;
  }

  /** The origin of this server's next transaction. */
  get origin(): string {
    return this.originPrefix + (this.store.catalog().get("log generation") ?? "");
  }

  /** The position of the oldest entry. */
  start(): number {
    return Number(this.store.reader.query("SELECT min(start) FROM log")[0][0] ?? LOG_START);
  }

  end(): number {
    return Number(this.store.reader.query("SELECT next FROM log ORDER BY start DESC LIMIT 1")[0]?.[0] ?? LOG_START);
  }

  entryAt(position: number): BinlogEntry | undefined {
    const [row] = this.store.reader.query("SELECT next, events FROM log WHERE start = ?", position);
    return row && { end: Number(row[0]), ...parseTransaction(String(row[1])) };
  }

  positionAfter({ origin, sequence }: Gtid): number | undefined {
    for (const { id, end } of this.entries()) if (id.origin === origin && id.sequence === sequence) return end;
    return undefined;
  }

  private *entries(): Generator<BinlogEntry> {
    for (let entry = this.entryAt(this.start()); entry; entry = this.entryAt(entry.end)) yield entry;
  }

  /** The last executed transaction of each origin. */
  executed(): Gtid[] {
    return this.store.catalog().list("executed:");
  }

  /** The transaction that this server executed last, or the last one that it replicated. */
  last(kind: "executed" | "replicated"): Gtid | undefined {
    return this.store.catalog().get(`last ${kind}`);
  }

  /** The transactions that a replica must have already, because the log no longer reaches back to them. */
  purged(): Gtid[] {
    const recorded = this.store.catalog().list<Gtid>("purged:");
    // Earlier releases kept no record. A replica that has the oldest entry also has those before it.
    const oldest = recorded.length === 0 && this.start() > LOG_START && this.entryAt(this.start());
    return oldest ? [oldest.id] : recorded;
  }

  hasExecuted(id: Gtid): boolean {
    const last = this.store.catalog().get<Gtid>(executedKey(id));
    if (last) return last.sequence >= id.sequence;
    if (id.sequence > 0) return false;
    this.unnumbered ??= new Set(Array.from(this.entries(), (entry) => entry.id.origin));
    return this.unnumbered.has(id.origin);
  }

  /** Logs a transaction of one of this server's clients. */
  addLocal(events: readonly BinlogEvent[]): void {
    const { origin } = this;
    const last = this.store.catalog().get<Gtid>(`executed:${origin}`);
    const id = { origin, sequence: (last?.sequence ?? 0) + 1 };
    this.markExecuted(id);
    this.append({ id, events });
  }

  addReplicated({ id, events }: BinlogTransaction): void {
    this.markExecuted(id);
    if (id.sequence > 0) this.store.writer.query(setEntry("last replicated", id));
    const switches = ["@@log_bin", "@@log_replica_updates", "@@log_slave_updates"];
    if (switches.some((name) => this.variables.get(name) === 0)) this.markPurged(id);
    else this.append({ id, events });
  }

  /** Empties the log, and forgets the executed transactions whose origin starts with a prefix. */
  reset(originPrefix: string): void {
    const { writer } = this.store;
    this.purge(this.end());
    const records = ["executed", "unnumbered", "applied"].map((kind) => `${kind}:${originPrefix}`);
    for (const prefix of ["purged:", "last executed", ...records])
      writer.query("DELETE FROM catalog WHERE instr(key, ?) = 1", prefix);
    // Sequence numbers start again, so other servers need a new origin to tell them from the old ones.
    writer.query(setEntry("log generation", randomUUID()));
    this.unnumbered = undefined;
  }

  private append(transaction: BinlogTransaction): void {
    const start = this.end();
    const text = toLogText(transaction);
    if (start > LOG_BYTES) this.purge(start - LOG_BYTES);
    this.store.writer.query("INSERT INTO log VALUES (?, ?, ?)", start, start + text.length, text);
  }

  /** Deletes the entries that start before a position. */
  private purge(position: number): void {
    if (this.start() >= position) return;
    for (const { id, end } of this.entries()) {
      if (id.sequence === 0) this.markExecuted(id);
      this.markPurged(id);
      if (end >= position) break;
    }
    this.store.writer.query("DELETE FROM log WHERE start < ?", position);
  }

  private markExecuted(id: Gtid): void {
    this.store.writer.query(setEntry(executedKey(id), id));
    if (id.sequence > 0) this.store.writer.query(setEntry("last executed", id));
  }

  /** Keeps the last purged transaction of each origin, and one for all unnumbered transactions. */
  private markPurged(id: Gtid): void {
    this.store.writer.query(setEntry(`purged:${id.sequence > 0 ? id.origin : ""}`, id));
  }
}
