import { entrySize, StoredEntry } from "../entries/entry.js";
import { ChangeEvent } from "../entries/event.js";
import { compareKeys, prefixEnd } from "../keys.js";
import { MemoryLog } from "../memory/log.js";
import type { LiveView, LogState, RevisionLog } from "../revision-log.js";
import { type ChangedKey, FIRST_REVISION, type KeyValue, type SavedHistory, type StoreEvent } from "../store.js";
import type { Database, SqliteStatement } from "./database.js";
import { type DiskEntries, type DiskRow, RowReader } from "./disk-entries.js";
import { createPrivate } from "./file.js";
import type { FileMonitor } from "./file-monitor.js";
import { BEYOND_ALL_KEYS, type LiveOptions, readLiveEntries } from "./live-entries.js";
import { type OpenDatabase, toStorageError } from "./open.js";
import type { FileReserve } from "./reserve.js";
import { createSavedHistory } from "./saved-history.js";
import { incrementalVacuum } from "./vacuum.js";
import type { Wal } from "./wal.js";

type EventRow = [
  revision: number,
  key: string,
  created: number,
  previous: number,
  deleted: number,
  value: Buffer,
  previousValue: Buffer | null,
];

type KeyAtRevisionRow = [revision: number, key: string];

/** In SQLite, a limit of -1 means no limit. */
const NO_LIMIT = -1;
/** The number of revisions whose obsolete rows one call of `sweep` deletes. That takes a millisecond or two. */
const SWEEP_REVISIONS = 256;
/** A store counts as busy if this much is written during one compaction. */
const BUSY_BYTES = 16 * 1024 * 1024;
/** The maximum number of rows per INSERT. Batching helps because a driver call costs as much as several rows. */
const ROWS_PER_INSERT = 16;

/** The append-only log in an SQLite database; schema.ts describes the tables. */
export class SqliteLog implements RevisionLog {
  readonly #db: Database;
  readonly #close: () => void;
  readonly #begin: SqliteStatement;
  readonly #commit: SqliteStatement;
  /** Prepared INSERT statements, indexed by row count. */
  readonly #inserts: SqliteStatement[] = [];
  readonly #reader: RowReader;
  readonly #stateAt: SqliteStatement;
  readonly #countAt: SqliteStatement;
  readonly #history: SqliteStatement;
  /** Prepared on first use, because only the diagnosis needs it. */
  #changedKeys: SqliteStatement | undefined;
  readonly #sweepReplaced: SqliteStatement;
  readonly #sweepDeleted: SqliteStatement;
  readonly #getMeta: SqliteStatement;
  readonly #setMeta: SqliteStatement;
  #compacted: number;
  /** The bytes that were written since the last compaction began. */
  #appendedBytes = 0;
  /** The groups of live entries whose values are read from the file on demand. */
  #onDisk: readonly DiskEntries[] = [];
  /** Caches the count of keys after the last listed page, so that the next page need not recount them. */
  #nextPage: { readonly cacheKey: string; readonly keyCount: number } | undefined;
  readonly #liveOptions: LiveOptions;
  readonly #wal: Wal | undefined;
  readonly reserve: FileReserve | undefined;
  readonly monitor: FileMonitor | undefined;
  readonly savedHistory: SavedHistory;

  constructor({ db, wal, reserve, monitor, close }: OpenDatabase, live: LiveOptions = {}) {
    this.#liveOptions = live;
    this.#db = db;
    this.#wal = wal;
    this.reserve = reserve;
    this.monitor = monitor;
    this.savedHistory = createSavedHistory(db, wal);
    this.#close = close;
    this.#begin = db.prepare("BEGIN");
    this.#commit = db.prepare("COMMIT");
    this.#reader = new RowReader(db);

    // Selects the latest row of each key at a revision, unless that row is a deletion.
    // With a single max(), SQLite takes the other columns from the row with the maximum.
    const stateAt =
      "SELECT max(revision), key, deleted FROM log WHERE key >= ? AND key < ? AND revision <= ? GROUP BY key HAVING deleted = 0";
    this.#stateAt = db.prepare(`${stateAt} ORDER BY key LIMIT ?`).raw();
    this.#countAt = db.prepare(`SELECT count(*) FROM (${stateAt})`).pluck();
    // NOT INDEXED reads the rows in the order of revisions, not of keys.
    this.#history = db
      .prepare(
        `SELECT l.revision, l.key, l.created, l.previous, l.deleted, l.value, p.value AS before
         FROM log AS l NOT INDEXED LEFT JOIN log AS p ON p.revision = l.previous
         WHERE l.revision > ? AND l.revision <= ? AND l.key >= ? AND l.key < ? ORDER BY l.revision LIMIT ?`,
      )
      .raw();

    this.#sweepReplaced = db.prepare(
      "DELETE FROM log WHERE revision IN (SELECT previous FROM log NOT INDEXED WHERE revision > ? AND revision <= ? AND previous > 0)",
    );
    this.#sweepDeleted = db.prepare("DELETE FROM log NOT INDEXED WHERE revision > ? AND revision <= ? AND deleted = 1");
    this.#getMeta = db.prepare("SELECT value FROM meta WHERE name = ?").pluck();
    this.#setMeta = db.prepare("UPDATE meta SET value = ? WHERE name = ?");
    this.#compacted = this.#readMeta("compacted");
  }

  get compacted(): number {
    return this.#compacted;
  }

  load(): LogState {
    const { entries, onDisk } = readLiveEntries(this.#db, this.#reader, this.#liveOptions);
    this.#onDisk = onDisk;
    return { revision: this.#latestRevision(), entries };
  }

  append(events: readonly StoreEvent[]): void {
    this.#wal?.beforeWrite();
    this.#transaction(
      () => {
        for (let i = 0; i < events.length; i += ROWS_PER_INSERT) this.#insert(events.slice(i, i + ROWS_PER_INSERT));
      },
      { isSingleStatement: events.length <= ROWS_PER_INSERT },
    );
    // Check the database files again, because they may have been replaced during the commit.
    this.monitor?.assertIntact();
    const bytes = events.reduce((sum, { entry }) => sum + entrySize(entry), 0);
    this.#appendedBytes += bytes;
    this.#wal?.afterWrite(events.length, bytes);
  }

  #insert(events: readonly StoreEvent[]): void {
    const values: unknown[] = [];
    for (const { entry, previous, type } of events) {
      // Watchers can still read the replaced entry after compaction has deleted its row.
      if (previous instanceof StoredEntry) previous.loadFromDisk();
      values.push(
        entry.revision,
        entry.key,
        entry.created,
        previous?.revision ?? 0,
        type === "delete" ? 1 : 0,
        entry.content ?? entry.bytes,
      );
    }
    // OR ROLLBACK saves SQLite from keeping a statement journal.
    this.#inserts[events.length] ??= this.#db.prepare(
      `INSERT OR ROLLBACK INTO log (revision, key, created, previous, deleted, value) VALUES ${events.map(() => "(?, ?, ?, ?, ?, CAST(? AS BLOB))").join()}`,
    );
    this.#inserts[events.length].run(...values);
  }

  /** Lists the entries at an earlier revision. `remaining` is the number of keys that the limit cut off. */
  listAt(prefix: string, atRevision: number, from: string | undefined, limit: number | undefined, live: LiveView) {
    const start = from !== undefined && compareKeys(from, prefix) > 0 ? from : prefix;
    const range = [start, prefixEnd(prefix) ?? BEYOND_ALL_KEYS, atRevision];
    const rowLimit = limit !== undefined && Number.isFinite(limit) ? limit : NO_LIMIT;
    const rows = this.#stateAt.all(...range, rowLimit) as KeyAtRevisionRow[];
    const entries = rows.map(([revision, key]): KeyValue => {
      const current = live.get(key);
      if (current?.revision === revision) return current;
      const row = this.#reader.read([revision], 0) as DiskRow;
      return { key, revision, ...row, memo: undefined };
    });
    if (rows.length !== limit) return { entries, remaining: 0 };

    // The page is full, so count the keys after it.
    const pageCacheKey = (first: string): string => JSON.stringify([atRevision, prefix, first]);
    const keysFromStart =
      this.#nextPage?.cacheKey === pageCacheKey(start)
        ? this.#nextPage.keyCount
        : (this.#countAt.get(...range) as number);
    const remaining = keysFromStart - rows.length;
    if (rows.length > 0) {
      const [, lastKey] = rows[rows.length - 1];
      // Appending NUL gives the smallest key after the last one, at which the next page starts.
      this.#nextPage = { cacheKey: pageCacheKey(`${lastKey}\0`), keyCount: remaining };
    }
    return { entries, remaining };
  }

  events(prefix: string, after: number, upTo: number, limit: number, live: LiveView): StoreEvent[] {
    const rows = this.#history.all(after, upTo, prefix, prefixEnd(prefix) ?? BEYOND_ALL_KEYS, limit) as EventRow[];
    return rows.map(([revision, key, created, previous, deleted, bytes, previousBytes]) => {
      const current = live.get(key);
      const entry: KeyValue =
        current?.revision === revision ? current : { key, revision, created, bytes, memo: undefined };
      // The replaced row always still exists, because compaction keeps each key's row that was current at the compacted
      // revision.
      const previousEntry: KeyValue | undefined =
        previousBytes === null
          ? undefined
          : { key, revision: previous, created, bytes: previousBytes, memo: undefined };
      return new ChangeEvent(deleted === 1 ? "delete" : "put", entry, previousEntry);
    });
  }

  changedKeys(prefix: string, after: number): ChangedKey[] {
    this.#changedKeys ??= this.#db
      .prepare(
        "SELECT revision, key FROM log INDEXED BY log_by_key WHERE key >= ? AND key < ? AND revision > ? ORDER BY revision",
      )
      .raw();
    const rows = this.#changedKeys.all(prefix, prefixEnd(prefix) ?? BEYOND_ALL_KEYS, after) as KeyAtRevisionRow[];
    return rows.map(([revision, key]) => ({ key, revision }));
  }

  compact(revision: number): void {
    this.#wal?.beforeWrite();
    this.#setMeta.run(revision, "compacted");
    this.#compacted = revision;
    this.#appendedBytes = 0;
    this.#wal?.scheduleCheckpoint();
    // Also recreate the reserve file if it is missing. This is a convenient place, because compaction runs soon after
    // startup and then periodically.
    void this.reserve?.fill();
  }

  /**
   * Does one small step of deleting compacted rows or shrinking the file. Returns true if no further step is needed.
   */
  sweep(): boolean {
    const compacted = this.#compacted;
    const sweptRevision = this.#readMeta("swept");
    if (sweptRevision >= compacted) {
      // Skip vacuuming a busy store, which would reuse its free pages immediately.
      if (this.#appendedBytes > BUSY_BYTES) return true;
      const hasMoreToVacuum = incrementalVacuum(this.#db, this.#wal);
      return !hasMoreToVacuum;
    }

    const endRevision = Math.min(compacted, sweptRevision + SWEEP_REVISIONS);
    this.#wal?.beforeWrite();
    this.#transaction(() => {
      // Each row in this range points, through `previous`, to the row that it replaced. Delete those older rows, and
      // the range's tombstones.
      this.#sweepReplaced.run(sweptRevision, endRevision);
      this.#sweepDeleted.run(sweptRevision, endRevision);
      this.#setMeta.run(endRevision, "swept");
    });
    this.#wal?.afterWrite(endRevision - sweptRevision, 0);
    return false;
  }

  /** Creates an in-memory log without history, because the fork's clients cannot know any earlier revision. */
  fork(): RevisionLog {
    const revision = this.#latestRevision();
    for (const entries of this.#onDisk) entries.load();
    this.#onDisk = [];
    return new MemoryLog({ revision, compacted: revision });
  }

  copyTo(file: string): void {
    // SQLite accepts an empty file as the target, and keeps its mode.
    createPrivate(file);
    try {
      this.#db.prepare("VACUUM INTO ?").run(file);
    } catch (error) {
      throw toStorageError(file, error);
    }
  }

  close(): void {
    this.#reader.close();
    this.#close();
  }

  #latestRevision(): number {
    const newest = this.#db.prepare("SELECT max(revision) FROM log").pluck().get() as number | null;
    // Include the compacted revision. If the newest rows were tombstones, compaction may have deleted them, and their
    // revisions must not be reused.
    return Math.max(FIRST_REVISION, this.#compacted, newest ?? 0);
  }

  #readMeta(name: "compacted" | "swept"): number {
    return this.#getMeta.get(name) as number;
  }

  /**
   * Runs `work` in a transaction. `isSingleStatement` skips BEGIN and COMMIT, because one statement is already atomic.
   */
  #transaction(work: () => void, { isSingleStatement = false } = {}): void {
    if (isSingleStatement) {
      work();
      return;
    }
    this.#begin.run();
    try {
      work();
      this.#commit.run();
    } catch (error) {
      if (this.#db.inTransaction) this.#db.exec("ROLLBACK");
      throw error;
    }
  }
}
