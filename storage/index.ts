import { hasStorageCode } from "./errors.js";
import { LogStore, type LogStoreOptions } from "./log-store.js";
import { MemoryLog } from "./memory/log.js";
import { defaultSqliteDriver, type SqliteDriver } from "./sqlite/driver.js";
import type { LiveOptions } from "./sqlite/live-entries.js";
import { lockDatabaseFile } from "./sqlite/lock.js";
import { SqliteLog } from "./sqlite/log.js";
import { type OpenOptions, openDatabase, toStorageError } from "./sqlite/open.js";
import { schema } from "./sqlite/schema.js";
import type { OpenedStore } from "./store.js";
import type { RingLimits } from "./watches/ring-buffer.js";

export { type Compaction, type CompactionClock, type CompactionOptions, startCompaction } from "./compact.js";
export { hasStorageCode, StorageError, type StorageErrorCode } from "./errors.js";
export { fileIdentity } from "./sqlite/file.js";
export { retryWhileLocked } from "./sqlite/lock.js";
export { tryLockName } from "./sqlite/name-lock.js";
export { isDiskFullError, removeReserve } from "./sqlite/reserve.js";
export * from "./store.js";

/** The name of the SQLite driver that this process uses. Throws StorageError: no-sqlite. */
export const sqliteDriverName = (): SqliteDriver["name"] => defaultSqliteDriver().name;

export interface StoreOptions extends LiveOptions, Pick<OpenOptions, "onLost" | "isLockedByCaller"> {
  /**
   * The path of the database file, or ":memory:" for a store that is not saved. A missing file or folder is created.
   */
  readonly file: string;
  /**
   * Whether every commit is flushed to disk. Without this, a power failure can lose the latest commits, but a process
   * crash cannot.
   */
  readonly fsync?: boolean;
  /** Whether the files keep spare room, for a disk that other processes may keep full. It makes checkpoints more frequent. */
  readonly preallocates?: boolean;
  /** The SQLite driver for a file. Default: the first available one (see sqlite/driver.ts). */
  readonly sqlite?: SqliteDriver;
  /**
   * How much recent history is kept in memory, for watches that start slightly in the past. Older history is read from
   * the log.
   */
  readonly recent?: Partial<RingLimits>;
  /** Called with a one-line notice if the database file was copied or replaced. */
  onNotice?(notice: string): void;
  /**
   * Called if a watcher's callback throws, which is a bug. The watcher is stopped. If this option is omitted, the error
   * becomes an uncaught exception and ends the process.
   */
  onWatcherError?(error: unknown): void;
}

/**
 * The default size of the recent history. It holds far more changes than occur between a client's list and its
 * following watch.
 */
const RECENT: RingLimits = { maxEvents: 2048, maxBytes: 2 * 1024 * 1024 };
/**
 * The size of the recent history for in-memory stores. Their log already holds all events, so this history only serves
 * to cache encodings.
 */
const RECENT_IN_MEMORY: RingLimits = { maxEvents: 128, maxBytes: 1024 * 1024 };

/**
 * Opens a store, and locks its file for this process until `close` or the end of the process. Throws StorageError:
 * locked, unknown-version, not-ours, unwritable, corrupt, no-sqlite. A refused file is not changed.
 */
export function openStore({
  file,
  fsync,
  preallocates,
  sqlite,
  recent,
  onNotice,
  onLost,
  isLockedByCaller,
  onWatcherError = throwLater,
  ...live
}: StoreOptions): OpenedStore {
  const options = (name: string, limits: RingLimits): LogStoreOptions => ({
    name,
    ringLimits: { ...limits, ...recent },
    onWatcherError,
  });
  if (file === ":memory:") return new LogStore(new MemoryLog(), options("the store in memory", RECENT_IN_MEMORY));
  const database = openDatabase(file, schema, { fsync, preallocates, sqlite, onNotice, onLost, isLockedByCaller });
  try {
    return new LogStore(new SqliteLog(database, live), { ...options(file, RECENT), fsync });
  } catch (error) {
    database.close();
    throw toStorageError(file, error);
  }
}

/**
 * Locks a store against other processes, and returns a function that unlocks it. Works even if the store is damaged,
 * and changes no file. Throws StorageError: locked.
 */
export const lockStore = (file: string, sqlite: SqliteDriver = defaultSqliteDriver()): (() => void) =>
  lockDatabaseFile(file, sqlite);

/** Whether a process has the store open. Changes no file. */
export function isStoreLocked(file: string, sqlite?: SqliteDriver): boolean {
  try {
    const release = lockStore(file, sqlite);
    release();
    return false;
  } catch (error) {
    if (hasStorageCode(error, "locked")) return true;
    throw error;
  }
}

function throwLater(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}
