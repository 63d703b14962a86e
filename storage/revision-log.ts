import type { StorageError } from "./errors.js";
import type { LazyKeyRange } from "./large/lazy-key-range.js";
import type { DiskReserve } from "./reserve.js";
import type { KeyValue, StoreEvent } from "./store.js";

/** What the log contains when it is opened. */
export interface LogState {
  readonly revision: number;
  /** The live entries, sorted by key. */
  readonly entries: readonly (KeyValue | LazyKeyRange)[];
}

/** The live state, which is already in memory. */
export interface LiveView {
  get(key: string): KeyValue | undefined;
  /** At most `limit` entries under the prefix with keys from `from` on, and the number of those that follow. */
  list(prefix: string, from?: string, limit?: number): { entries: KeyValue[]; remaining: number };
}

/**
 * The append-only log of a store, with one record for each write and one transaction for each batch. All calls are
 * synchronous, so that a commit and its consequences happen in one turn of the event loop.
 */
export interface RevisionLog {
  /**
   * The compaction floor: reads and watches from before this revision are refused. `compact` moves it; a log with a
   * size limit also moves it in `append`.
   */
  readonly compacted: number;
  /** Only for a log on a disk. */
  readonly reserve?: DiskReserve;
  /** Only for a log on a disk. */
  readonly monitor?: { findLoss(): StorageError | undefined };
  /** Reads the live state; called once after opening. */
  load(): LogState;
  /** Writes all events or none. They survive the end of the process. Throws if none was written. */
  append(events: readonly StoreEvent[]): void;
  /**
   * At most `limit` entries as of revision `at`, sorted by key, from `from` on, and the number of those that follow.
   */
  listAt(
    prefix: string,
    at: number,
    from: string | undefined,
    limit: number | undefined,
    live: LiveView,
  ): { entries: KeyValue[]; remaining: number };
  /** At most `limit` events with `after` < revision <= `upTo`, in order. */
  events(prefix: string, after: number, upTo: number, limit: number, live: LiveView): StoreEvent[];
  /** Moves the floor. History before it can no longer be read, even after a restart, but is not removed yet. */
  compact(revision: number): void;
  /** Removes a limited number of records from before the floor. Returns true when there are none left. */
  sweep(): boolean;
  /** A log in memory that continues from here. It has the history that is available without reading a file. */
  fork(): RevisionLog;
  /** See OpenedStore. */
  copyTo(file: string): void;
  close(): void;
}
