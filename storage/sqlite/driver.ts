import { createRequire } from "node:module";
import { StorageError } from "../errors.js";
import type { ConnectionOptions, Database } from "./database.js";
import { adaptNodeSqlite } from "./node-sqlite.js";

export interface SqliteDriver {
  readonly name: "better-sqlite3" | "node:sqlite";
  /** Opens a file or ":memory:". Throws at once if another process has locked it. */
  open(file: string, options?: ConnectionOptions): Database;
}

/** A driver that may not be installed. */
export interface DriverCandidate {
  readonly name: SqliteDriver["name"];
  /** Throws if the package is not installed, or has no binary for this machine. */
  load(): SqliteDriver["open"];
}

/** The drivers in order of preference. Neither needs a compiler. */
export const candidates: readonly DriverCandidate[] = [
  { name: "better-sqlite3", load: loadBetterSqlite3 },
  { name: "node:sqlite", load: loadNodeSqlite },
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
    `SQLite is not available: this Node lacks it, so reinstall mockube with its optional packages, or as the archive or platform wheel (${cause})`,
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
  const DatabaseClass = createRequire(import.meta.url)("better-sqlite3") as new (
    file: string,
    options: object,
  ) => Database;
  return (file, { readOnly = false } = {}) => new DatabaseClass(file, { timeout: 0, readonly: readOnly });
}

function loadNodeSqlite(): SqliteDriver["open"] {
  // Node can be built or started without it.
  const sqlite = process.getBuiltinModule("node:sqlite");
  if (!sqlite) throw new Error("Cannot find module 'node:sqlite'");
  return (file, options = {}) => adaptNodeSqlite(new sqlite.DatabaseSync(file, options));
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
 * Returns the name of an error's SQLite result code, or undefined if it is not a SQLite error. better-sqlite3
 * reports the name, while node:sqlite reports the extended code as a number.
 */
export function sqliteErrorCode(error: unknown): string | undefined {
  const { code, errcode } = error as { readonly code?: unknown; readonly errcode?: unknown };
  // The low byte of an extended result code is the primary code.
  if (typeof errcode === "number") return `SQLITE_${CODES[errcode & 0xff] ?? errcode}`;
  return typeof code === "string" && code.startsWith("SQLITE_") ? code : undefined;
}
