import { statSync } from "node:fs";
import { resolve } from "node:path";
import { StorageError } from "../errors.js";
import { checkCopiedFile } from "./copy-check.js";
import type { Database } from "./database.js";
import { defaultSqliteDriver, type SqliteDriver, sqliteErrorCode } from "./driver.js";
import {
  checkVersion,
  fileIdentity,
  foreignFileError,
  inspectFile,
  lockedError,
  markFileOpen,
  prepareFile,
  unwritableError,
  walPath,
} from "./file.js";
import { FileMonitor } from "./file-monitor.js";
import { inspectWal } from "./inspect-wal.js";
import { isLockedBySqlite, retryWhileLocked } from "./lock.js";
import { acquireNameLock } from "./name-lock.js";
import { readAhead } from "./read-ahead.js";
import { FileReserve, isDiskFullError, removeReserve } from "./reserve.js";
import { APPLICATION_ID, type SqliteSchema } from "./schema.js";
import { firstSeal, writeSeal } from "./seal.js";
import { enableIncrementalVacuum, vacuumIfMostlyFree } from "./vacuum.js";
import { Wal } from "./wal.js";

/** An open database that is locked for this process until `close`. */
export interface OpenDatabase {
  readonly db: Database;
  /** Absent for in-memory databases. */
  readonly wal?: Wal;
  readonly reserve?: FileReserve;
  readonly monitor?: FileMonitor;
  close(): void;
}

export interface OpenOptions {
  /** Each commit waits for the disk. */
  readonly fsync?: boolean;
  readonly preallocates?: boolean;
  /** Files of at least this many bytes are read ahead when they are opened. Default: 256 MiB. */
  readonly readAheadFrom?: number;
  /** Default: the driver of this process. */
  readonly sqlite?: SqliteDriver;
  /** Called with a notice if the file was copied, or replaced by another one, but can be used. */
  onNotice?(notice: string): void;
  /** Called once if the open file or its WAL is found to be removed, moved or replaced. All later writes fail. */
  onLost?(error: StorageError): void;
  /** Set if the caller has already taken the name lock (name-lock.ts) through `lockStore`. */
  readonly isLockedByCaller?: boolean;
}

/** The page size. Objects are a few KB of JSON, so several fit into a page of 8 KB with little waste. */
const PAGE_BYTES = 8192;
/**
 * The size of SQLite's page cache. It is small, because the store keeps the live entries, and only history is read from
 * the file.
 */
const CACHE_KIB = 4096;

/**
 * Opens a database file or ":memory:", migrates its schema, and locks it for this process. A missing file is created.
 * The kernel releases the lock when the process ends, even after kill -9. Throws StorageError: locked, unknown-version,
 * not-ours, unwritable, corrupt, no-sqlite.
 */
export function openDatabase(name: string, schema: SqliteSchema, options: OpenOptions = {}): OpenDatabase {
  const sqlite = options.sqlite ?? defaultSqliteDriver();
  if (name === ":memory:") {
    const db = sqlite.open(name);
    initializeSchema(db, name, schema);
    return { db, close: () => db.close() };
  }
  const file = resolve(name);
  return retryWhileLocked(() => openUnderNameLock(file, schema, sqlite, options));
}

/** Makes one attempt to take the name lock and open the file. Closing the database releases the lock. */
function openUnderNameLock(
  file: string,
  schema: SqliteSchema,
  sqlite: SqliteDriver,
  options: OpenOptions,
): OpenDatabase {
  // Each attempt prepares the file again, because the previous holder of the lock may have removed it.
  prepareFile(file);
  const identity = fileIdentity(file);
  const releaseNameLock = options.isLockedByCaller ? undefined : acquireNameLock(file);
  try {
    // The file may have been replaced while the lock was being taken.
    if (fileIdentity(file) !== identity) throw lockedError(file);
    inspectFile(file, schema);
    const database = retryAfterFreeingReserve(file, () => openFile(file, identity, schema, sqlite, options));
    return {
      ...database,
      close() {
        try {
          database.close();
        } finally {
          releaseNameLock?.();
        }
      },
    };
  } catch (error) {
    releaseNameLock?.();
    throw error;
  }
}

/**
 * Calls `open`, and retries after deleting the reserve file if the disk is full. The cluster must be able to start on a
 * full disk, so that the user can delete objects.
 */
function retryAfterFreeingReserve(file: string, open: () => OpenDatabase): OpenDatabase {
  try {
    return open();
  } catch (error) {
    if (!isDiskFullError(error) || !removeReserve(file)) throw error;
    return open();
  }
}

/** A copy such as a snapshot is not in WAL mode, and switching needs space for a rollback journal. */
function enableWal(db: Database): void {
  try {
    db.pragma("journal_mode = WAL");
  } catch (error) {
    if (!isDiskFullError(error)) throw error;
    // The switch changes only the file's header, which is safe to overwrite without a journal.
    db.pragma("journal_mode = MEMORY");
    db.pragma("journal_mode = WAL");
  }
}

/** Locks the file, sets up its schema, and switches it to WAL mode with the requested durability. */
function configureDatabase(
  db: Database,
  file: string,
  schema: SqliteSchema,
  { fsync, skipsSync }: { readonly fsync: boolean; readonly skipsSync: boolean },
): void {
  // Set this before the first access, so that the lock is held between transactions and the WAL needs no shared
  // memory file.
  db.pragma("locking_mode = EXCLUSIVE");
  initializeSchema(db, file, schema, skipsSync ? "OFF" : "NORMAL");

  // A commit is written to the WAL with write(2), so it survives the end of the process at once. A power cut can lose
  // what the system has not put on the disk yet, but never damages the file. fsync is called only at checkpoints, or
  // with every commit if the option is set.
  enableWal(db);
  // On macOS, fsync leaves data in the disk's own cache, where a power cut during a checkpoint can damage the file.
  db.pragma("checkpoint_fullfsync = ON");
  if (skipsSync) db.pragma("synchronous = NORMAL");
  if (fsync) {
    db.pragma("synchronous = FULL");
    db.pragma("fullfsync = ON");
  }
}

/**
 * Opens and locks the database file. `identity` is the device and inode for which the name lock (name-lock.ts) was taken.
 */
function openFile(
  file: string,
  identity: string | undefined,
  schema: SqliteSchema,
  sqlite: SqliteDriver,
  { fsync = false, preallocates, readAheadFrom, onNotice, onLost }: OpenOptions,
): OpenDatabase {
  const walStatus = inspectWal(file, () => isLockedBySqlite(file, sqlite));
  // Skip fsync while a new database is set up. That would take nine fsyncs, and there is no data to protect yet. The
  // first checkpoint syncs the file within seconds.
  const skipsSync = !fsync && statSync(file).size === 0;
  let db: Database | undefined;
  try {
    db = sqlite.open(file);
    configureDatabase(db, file, schema, { fsync, skipsSync });
    if (fileIdentity(file) !== identity) throw lockedError(file);
    const notices = checkCopiedFile(db, file, walStatus);
    vacuumIfMostlyFree(db);

    const opened = db;
    const walFile = walPath(file);
    const monitor = new FileMonitor(file, walFile, onLost);
    const wal = new Wal(db, { walFile, monitor, fsync, preallocates, sealId: walStatus.seal?.id });
    for (const notice of notices) onNotice?.(notice);
    // These come last, so that a failed attempt does not leave the file marked as open.
    const stopReadAhead = readAhead(file, readAheadFrom);
    const unmarkOpen = markFileOpen(file);
    return {
      db,
      wal,
      reserve: new FileReserve(file, wal, monitor),
      monitor,
      close() {
        try {
          // This can call `onLost`, which may throw.
          wal.close();
        } finally {
          monitor.stop();
          opened.close();
          stopReadAhead();
          unmarkOpen();
        }
      },
    };
  } catch (error) {
    db?.close();
    throw toStorageError(file, error);
  }
}

/**
 * Creates or migrates the tables atomically, under an exclusive lock. The schema version is read again here, because
 * another process may have been writing when `inspectFile` checked the header.
 */
function initializeSchema(
  db: Database,
  file: string,
  schema: SqliteSchema,
  synchronous: "OFF" | "NORMAL" = "NORMAL",
): void {
  db.pragma(`synchronous = ${synchronous}`);
  // A negative size is in KiB instead of pages.
  db.pragma(`cache_size = -${CACHE_KIB}`);
  db.pragma(`page_size = ${PAGE_BYTES}`);
  enableIncrementalVacuum(db);

  db.exec("BEGIN EXCLUSIVE");
  const isEmpty = db.prepare("SELECT count(*) FROM sqlite_schema").pluck().get() === 0;
  const applicationId = db.pragma("application_id", { simple: true });
  const version = db.pragma("user_version", { simple: true }) as number;
  if (isEmpty && applicationId === 0 && version === 0) {
    schema.create(db);
    writeSeal(db, firstSeal());
    writeSchemaVersion(db, schema.version);
    db.exec("COMMIT");
    return;
  }

  if (applicationId !== APPLICATION_ID) throw foreignFileError(file);
  checkVersion(file, version, schema);
  db.exec("COMMIT");
  if (version < schema.version) migrate(db, version, schema);
}

/** Migrates without a WAL, so that the new version is in the header of the main file (see SqliteSchema). */
function migrate(db: Database, from: number, schema: SqliteSchema): void {
  db.pragma("journal_mode = DELETE");
  db.exec("BEGIN EXCLUSIVE");
  for (const step of schema.migrations) {
    if (step.toVersion > from) step.up(db);
  }
  writeSchemaVersion(db, schema.version);
  db.exec("COMMIT");
}

function writeSchemaVersion(db: Database, version: number): void {
  db.pragma(`application_id = ${APPLICATION_ID}`);
  db.pragma(`user_version = ${version}`);
}

/** Converts an error of SQLite to a StorageError for the file; other errors are returned unchanged. */
export function toStorageError(file: string, error: unknown): unknown {
  const code = sqliteErrorCode(error);
  if (code === undefined) return error;
  if (code.startsWith("SQLITE_BUSY") || code.startsWith("SQLITE_LOCKED")) return lockedError(file, error);
  if (code === "SQLITE_NOTADB") return foreignFileError(file, error);
  // SQLITE_ERROR: the header is valid, but a table is missing.
  if (code.startsWith("SQLITE_CORRUPT") || code === "SQLITE_ERROR")
    return new StorageError(
      "corrupt",
      `${file} is damaged: ${(error as Error).message}. Restore it from a backup, or start over with another folder`,
      error,
    );
  if (/^SQLITE_(CANTOPEN|READONLY|PERM|AUTH|FULL|IOERR)/.test(code)) return unwritableError(file, error);
  return error;
}
