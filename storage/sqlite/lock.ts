/** Taking and testing the locks of a database file without writing to it. */
import { statSync } from "node:fs";
import { hasStorageCode } from "../errors.js";
import { type SqliteDriver, sqliteErrorCode } from "./driver.js";
import { isOpenHere, lockedError } from "./file.js";
import { acquireNameLock, type ReleaseLock } from "./name-lock.js";

const LOCK_ATTEMPTS = 6;

function sleepSync(ms: number): void {
  // Nothing ever notifies this buffer, so the wait always times out.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/**
 * Runs `action`, and retries for about 100 ms while the file is locked. The lock may be brief: another process may only
 * be testing it, or two processes that start together may have locked each other out.
 */
export function retryWhileLocked<T>(action: () => T): T {
  for (let attempt = 1; ; attempt++) {
    try {
      return action();
    } catch (error) {
      if (!hasStorageCode(error, "locked") || attempt === LOCK_ATTEMPTS) throw error;
      // The delay is random, from 5 to 30 ms, so that competing processes retry at different times.
      sleepSync(5 + Math.random() * 25);
    }
  }
}

/**
 * Acquires mockube's own lock on a database file (see name-lock.ts), and verifies that no process holds SQLite's lock.
 * Throws a StorageError with the code `locked` otherwise.
 */
export const lockDatabaseFile = (file: string, sqlite: SqliteDriver): ReleaseLock =>
  retryWhileLocked(() => {
    const release = acquireNameLock(file);
    if (!isOpenHere(file) && !isLockedBySqlite(file, sqlite)) return release;
    release();
    throw lockedError(file);
  });

/** Whether another connection holds SQLite's lock, in which case a read-only connection gets SQLITE_BUSY. */
export function isLockedBySqlite(file: string, { open }: SqliteDriver): boolean {
  // Do not open an empty file, because SQLite would delete its WAL.
  if (!statSync(file, { throwIfNoEntry: false })?.size) return false;
  try {
    const db = open(file, { readOnly: true });
    try {
      // This test must not touch the WAL of an unlocked file. Exclusive mode needs the write lock, which a read-only
      // descriptor cannot take, so the read below fails before it opens the WAL.
      db.pragma("locking_mode = EXCLUSIVE");
      db.pragma("schema_version");
    } finally {
      db.close();
    }
    return false;
  } catch (error) {
    return sqliteErrorCode(error)?.startsWith("SQLITE_BUSY") ?? false;
  }
}
