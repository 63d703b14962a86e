import type { StorageError } from "./errors.js";
import type { LazyKeyRange } from "./large/lazy-key-range.js";
import type { ChangedKey, KeyValue, SavedHistory, StoreEvent } from "./store.js";
import type { DiskReserve } from "./writes/reserve.js";

/** The contents of the log when it is opened. */
export interface LogState {
  readonly revision: number;
  /** The live entries, sorted by key. */
  readonly entries: readonly (KeyValue | LazyKeyRange)[];
}

/** The live state, which is already in memory. */
export interface LiveView {
  get(key: string): KeyValue | undefined;
  /** Returns up to `limit` entries under `prefix`, starting at `from`, and the count of remaining entries. */
  list(prefix: string, from?: string, limit?: number): { entries: KeyValue[]; remaining: number };
}

/**
 * The append-only log of a store, with one record for each write and one transaction for each batch. All calls are
 * synchronous, so that a commit and its consequences happen in one turn of the event loop.
 */
export interface RevisionLog {
  /**
   * The compaction floor, below which reads and watches are rejected. It is advanced by `compact` and, in a
   * size-limited log, by `append`.
   */
  readonly compacted: number;
  /** Disk space reserved for when the disk fills up. Absent for in-memory logs. */
  readonly reserve?: DiskReserve;
  /** Detects removed or replaced database files. Absent for in-memory logs. */
  readonly monitor?: { findLoss(): StorageError | undefined };
  /** Absent for in-memory logs. */
  readonly savedHistory?: SavedHistory;
  /** Reads the live state; called once after opening. */
  load(): LogState;
  /** Appends the events atomically, so that they survive a process exit. Throws on failure. */
  append(events: readonly StoreEvent[]): void;
  /**
   * Returns up to `limit` entries as of revision `atRevision` in key order, starting at `from`, and the count of
   * remaining entries.
   */
  listAt(
    prefix: string,
    atRevision: number,
    from: string | undefined,
    limit: number | undefined,
    live: LiveView,
  ): { entries: KeyValue[]; remaining: number };
  /** At most `limit` events with `after` < revision <= `upTo`, in order. */
  events(prefix: string, after: number, upTo: number, limit: number, live: LiveView): StoreEvent[];
  /** The keys of all events after a revision, in order. */
  changedKeys(prefix: string, after: number): ChangedKey[];
  /** Persists a new compaction revision. Older history becomes unreadable, and `sweep` deletes it later. */
  compact(revision: number): void;
  /** Deletes one batch of compacted records. Returns true when none remain. */
  sweep(): boolean;
  /**
   * Creates an in-memory log that starts at the current revision. It inherits only history that is already in memory.
   */
  fork(): RevisionLog;
  /** Drops all history, and continues at a higher revision. Only in-memory logs can. */
  skipTo?(revision: number): void;
  /** Writes the committed state to a new database file. */
  copyTo(file: string): void;
  close(): void;
}
