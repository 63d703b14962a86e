/** Taking and testing the locks of a database file without writing to it. */
import { statSync } from "node:fs";
import { hasStorageCode } from "../errors.js";
import { type SqliteDriver, sqliteErrorCode } from "./driver.js";
import { isOpenHere, lockedError } from "./file.js";
import { acquireGuard, type ReleaseGuard } from "./guard.js";

const LOCK_ATTEMPTS = 6;

/**
 * Tries again for about 100 ms while the file is locked. Another process may only be testing the lock, and two that
 * start at the same moment can lock each other out.
 */
export function retryWhileLocked<T>(action: () => T): T {
  for (let attempt = 1; ; attempt++) {
    try {
      return action();
    } catch (error) {
      if (!hasStorageCode(error, "locked") || attempt === LOCK_ATTEMPTS) throw error;
      // Sleep synchronously for 5 to 30 ms.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5 + Math.random() * 25);
    }
  }
}

/** Acquires the guard lock, and verifies that no process holds SQLite's lock. Throws StorageError: locked. */
export const claimFile = (file: string, sqlite: SqliteDriver): ReleaseGuard =>
  retryWhileLocked(() => {
    const release = acquireGuard(file);
    if (!isOpenHere(file) && !isLockedBySqlite(file, sqlite)) return release;
    release();
    throw lockedError(file);
  });

/**
 * Tests SQLite's lock with a read-only connection, which gets SQLITE_BUSY if the file is locked. If it is not,
 * exclusive mode makes the connection fail before it touches the WAL, because a read-only descriptor cannot take a
 * write lock.
 */
export function isLockedBySqlite(file: string, { open }: SqliteDriver): boolean {
  // Do not open an empty file, because SQLite would delete its WAL.
  if (!statSync(file, { throwIfNoEntry: false })?.size) return false;
  try {
    const db = open(file, { readOnly: true });
    try {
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
