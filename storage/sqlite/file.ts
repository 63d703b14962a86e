import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { dirname } from "node:path";
import { StorageError } from "../errors.js";
import { APPLICATION_ID, type SqliteSchema } from "./schema.js";

const HEADER_BYTES = 100;
const MAGIC = "SQLite format 3\0";
/** The offset of the schema cookie, which counts changes of tables: 0 means that there was never a table. */
const SCHEMA_COOKIE_AT = 40;
const USER_VERSION_AT = 60;
/** The offset of the flag for incremental auto_vacuum. */
const INCREMENTAL_VACUUM_AT = 64;
const APPLICATION_ID_AT = 68;

/**
 * The database files that this thread has open, by device and inode. POSIX locks belong to the process, and closing
 * any descriptor of a file removes them. So a file that is open here must not be opened again, not even to read its
 * header.
 */
const openFiles = new Set<string | undefined>();

export const isOpenHere = (file: string): boolean => openFiles.has(fileIdentity(file));

/**
 * Returns the path of a database's WAL. If the file is a symbolic link, SQLite puts the WAL next to the link's target.
 */
export function walPath(file: string): string {
  const isLink = lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink();
  return `${isLink ? realpathSync(file) : file}-wal`;
}

/** Creates the folder and an empty file if they are missing. Throws StorageError: unwritable, locked. */
export function prepareFile(file: string): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    // SQLite writes its journals into the same folder.
    accessSync(dirname(file), constants.W_OK | constants.X_OK);
  } catch (error) {
    throw unwritableError(file, error);
  }

  const stat = statSync(file, { throwIfNoEntry: false });
  if (stat === undefined) {
    createPrivate(file);
    return;
  }

  if (!stat.isFile()) throw new StorageError("unwritable", `${file} cannot be written: it is not a regular file`);
  if (isOpenHere(file)) throw lockedError(file);
  try {
    accessSync(file, constants.R_OK | constants.W_OK);
  } catch (error) {
    throw unwritableError(file, error);
  }
}

/**
 * Validates the file header before SQLite opens it, so that a rejected file and its journals stay untouched. The caller
 * must hold the name lock (name-lock.ts), or closing the file could release another thread's POSIX lock. Throws
 * StorageError: unwritable, not-ours, unknown-version.
 */
export function inspectFile(file: string, schema: SqliteSchema): void {
  const header = readHeader(file);
  if (header.length > 0) checkHeader(file, header, schema);
}

/** Records that this process has the file open; the returned function removes the record. */
export function markFileOpen(file: string): () => void {
  const id = fileIdentity(file);
  openFiles.add(id);
  return () => openFiles.delete(id);
}

/** Throws if this program does not support the schema version. */
export function checkVersion(file: string, version: number, schema: SqliteSchema): void {
  if (version >= 1 && version <= schema.version) return;
  throw new StorageError(
    "unknown-version",
    `${file} has schema version ${version}, and this mockube knows versions up to ${schema.version}: the file was left unchanged; use the mockube version that wrote it`,
  );
}

export function lockedError(file: string, cause?: unknown): StorageError {
  return new StorageError(
    "locked",
    `${file} is in use by another mockube: stop that one or choose another file`,
    cause,
  );
}

export function foreignFileError(file: string, cause?: unknown): StorageError {
  return new StorageError(
    "not-ours",
    `${file} was not written by mockube: the file was left unchanged; choose another one`,
    cause,
  );
}

export function unwritableError(file: string, cause: unknown): StorageError {
  return new StorageError(
    "unwritable",
    `${file} cannot be written: ${cause instanceof Error ? cause.message : String(cause)}`,
    cause,
  );
}

/**
 * Creates a file that only its owner can read, because it will contain Secrets and private keys. SQLite gives its
 * journals the same mode.
 */
export function createPrivate(file: string): void {
  try {
    closeSync(openSync(file, "a", 0o600));
  } catch (error) {
    throw unwritableError(file, error);
  }
}

function checkHeader(file: string, header: Buffer, schema: SqliteSchema): void {
  if (header.length < HEADER_BYTES || header.toString("latin1", 0, MAGIC.length) !== MAGIC)
    throw foreignFileError(file);

  // Accept a database without tables. One is left behind if the process is killed between `enableIncrementalVacuum` and
  // creating the tables.
  const hasIncrementalVacuum = header.readInt32BE(INCREMENTAL_VACUUM_AT) !== 0;
  const isBlank = [SCHEMA_COOKIE_AT, USER_VERSION_AT, APPLICATION_ID_AT].every((at) => header.readInt32BE(at) === 0);
  if (hasIncrementalVacuum && isBlank) return;

  if (header.readInt32BE(APPLICATION_ID_AT) !== APPLICATION_ID) throw foreignFileError(file);
  checkVersion(file, header.readInt32BE(USER_VERSION_AT), schema);
}

function readHeader(file: string): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  let descriptor: number;
  try {
    descriptor = openSync(file, "r");
  } catch (error) {
    throw unwritableError(file, error);
  }
  try {
    return header.subarray(0, readSync(descriptor, header, 0, HEADER_BYTES, 0));
  } finally {
    closeSync(descriptor);
  }
}

/** Identifies a file by its device and inode. Returns undefined if the file is missing or inaccessible. */
export function fileIdentity(file: string): string | undefined {
  if (!existsSync(file)) return undefined;
  const stat = statSync(file, { bigint: true, throwIfNoEntry: false });
  return stat && `${stat.dev}:${stat.ino}`;
}
