import { createRequire } from "node:module";
import { StorageError } from "../errors.js";
import type { ConnectionOptions, Database } from "./database.js";
import { type Libsql, openLibsql } from "./libsql.js";
import { type NodeSqlite, openNodeSqlite } from "./node-sqlite.js";

export interface SqliteDriver {
  readonly name: "better-sqlite3" | "node:sqlite" | "libsql";
  /** Opens a file or ":memory:". Throws at once if another process has locked it. */
  open(file: string, options?: ConnectionOptions): Database;
}

/** A driver that may not be installed. */
export interface DriverCandidate {
  readonly name: SqliteDriver["name"];
  /** Throws if the package is not installed, or has no binary for this machine. */
  load(): SqliteDriver["open"];
}

/**
 * The drivers in order of preference. None needs a compiler. On Node 20, npm skips better-sqlite3, whose binary does
 * not run there, so libsql is used.
 */
export const candidates: readonly DriverCandidate[] = [
  { name: "better-sqlite3", load: loadBetterSqlite3 },
  { name: "node:sqlite", load: loadNodeSqlite },
  { name: "libsql", load: loadLibsql },
];

/** The first driver that works. Throws StorageError: no-sqlite. */
export function chooseDriver(choices: readonly DriverCandidate[] = candidates): SqliteDriver {
  let lastError: unknown;
  for (const { name, load } of choices) {
    try {
      const open = load();
      // Open a database as a test, because better-sqlite3 does not load its native binary until then.
      open(":memory:").close();
      return { name, open };
    } catch (error) {
      lastError = error;
    }
  }
  const [cause] = (lastError as Error).message.split("\n");
  throw new StorageError(
    "no-sqlite",
    `SQLite is not available: use Node 22.13 or newer, which includes it, or reinstall mockube with its optional packages, or as the archive or platform wheel (${cause})`,
    lastError,
  );
}

let chosen: SqliteDriver | undefined;

/** The driver of this process, chosen once, because the installed packages do not change while it runs. */
export function defaultSqliteDriver(): SqliteDriver {
  chosen ??= chooseDriver();
  return chosen;
}

function loadBetterSqlite3(): SqliteDriver["open"] {
  const require = createRequire(import.meta.url);
  // Check the version first: on older Node versions, better-sqlite3 13 crashes the process instead of throwing.
  const isOldNode = Number(process.versions.napi) < 10;
  if (isOldNode && Number.parseInt(require("better-sqlite3/package.json").version, 10) >= 13)
    throw new Error("better-sqlite3 needs Node 22.14 or newer");
  const DatabaseClass = require("better-sqlite3") as new (file: string, options: object) => Database;
  return (file, { readOnly = false } = {}) => new DatabaseClass(file, { timeout: 0, readonly: readOnly });
}

function loadLibsql(): SqliteDriver["open"] {
  const DatabaseClass = createRequire(import.meta.url)("libsql") as Libsql;
  return (file, options) => openLibsql(DatabaseClass, file, options);
}

/**
 * Loads node:sqlite without Node's warning that it is experimental, because the command prints its own notice about the
 * driver.
 */
function loadNodeSqlite(): SqliteDriver["open"] {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    const sqlite = process.getBuiltinModule?.("node:sqlite") as NodeSqlite | undefined;
    if (!sqlite) throw new Error("this Node has no SQLite");
    return (file, options) => openNodeSqlite(sqlite, file, options);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** The names of SQLite's result codes that concern a file. */
const CODES: Readonly<Record<number, string>> = {
  1: "ERROR",
  3: "PERM",
  5: "BUSY",
  6: "LOCKED",
  8: "READONLY",
  10: "IOERR",
  11: "CORRUPT",
  13: "FULL",
  14: "CANTOPEN",
  23: "AUTH",
  26: "NOTADB",
};

/**
 * Returns the name of an error's SQLite result code, or undefined if it is not a SQLite error. better-sqlite3 and
 * libsql report the name, while node:sqlite reports the extended code as a number.
 */
export function sqliteErrorCode(error: unknown): string | undefined {
  const { code, errcode } = error as { readonly code?: unknown; readonly errcode?: unknown };
  // The low byte of an extended result code is the primary code.
  if (typeof errcode === "number") return `SQLITE_${CODES[errcode & 0xff] ?? errcode}`;
  return typeof code === "string" && code.startsWith("SQLITE_") ? code : undefined;
}
