import { pathToFileURL } from "node:url";
import type { Database, SqliteStatement } from "./driver.js";
import { fileIdentity } from "./file.js";
import type { RowMapper } from "./node-sqlite.js";

/**
 * The parts of libsql that are used. Values are passed as one array, because libsql would treat a lone Buffer argument
 * as an object of named parameters.
 */
export type Libsql = new (file: string, options: { readonly timeout: number }) => LibsqlDatabase;
interface LibsqlDatabase {
  readonly inTransaction: boolean;
  prepare(sql: string): LibsqlStatement;
  exec(sql: string): void;
  close(): void;
}
interface LibsqlStatement {
  /** Whether the statement returns rows. */
  readonly reader: boolean;
  run(values: readonly unknown[]): unknown;
  get(values: readonly unknown[]): unknown;
  all(values: readonly unknown[]): unknown[];
  raw(): unknown;
}

/** Opens a database with libsql, and adapts it to the interface of better-sqlite3. */
export function openLibsql(DatabaseClass: Libsql, file: string): Database {
  const db = openConnection(DatabaseClass, file);
  const identity = file === ":memory:" ? undefined : fileIdentity(file);
  const prepare = (sql: string): SqliteStatement => new LibsqlStatementAdapter(db.prepare(sql));
  const pragma: Database["pragma"] = (text, options) => {
    const statement = db.prepare(`PRAGMA ${text}`);
    // Use exec(), which runs a statement to completion. run() performs only one step, so incremental_vacuum would free
    // only one page.
    if (!statement.reader) return db.exec(`PRAGMA ${text}`);
    statement.raw();
    const rows = statement.all([]) as unknown[][];
    return options?.simple ? rows[0]?.[0] : rows;
  };
  return {
    get inTransaction() {
      return db.inTransaction;
    },
    prepare,
    exec: (sql) => db.exec(sql),
    pragma,
    close() {
      // `releaseLock` deletes the WAL by its path. Skip it if the file was replaced, because that WAL may then belong
      // to another database.
      if (identity !== undefined && fileIdentity(file) === identity) releaseLock(db, pragma);
      db.close();
    },
  };
}

/**
 * Opens a database read-only by attaching it to an in-memory database. libsql has no read-only option, and only DETACH
 * closes a file immediately.
 */
export function openLibsqlReadOnly(DatabaseClass: Libsql, file: string): Database {
  const db = openLibsql(DatabaseClass, ":memory:");
  try {
    db.pragma("locking_mode = EXCLUSIVE");
    db.prepare("ATTACH ? AS attached").run(`${pathToFileURL(file)}?mode=ro`);
  } catch (error) {
    db.close();
    throw error;
  }
  return {
    ...db,
    close() {
      db.exec("DETACH attached");
      db.close();
    },
  };
}

function openConnection(DatabaseClass: Libsql, file: string): LibsqlDatabase {
  try {
    return new DatabaseClass(file, { timeout: 0 });
  } catch (error) {
    // libsql reports SQLite's result code only at the end of the message, as in `…: 14")`.
    const errcode = /: (\d+)"\)$/.exec((error as Error).message)?.[1];
    throw errcode ? Object.assign(error as Error, { errcode: Number(errcode) }) : error;
  }
}

/**
 * Releases the lock before closing, because libsql keeps a file open until its last statement is garbage-collected.
 * With a WAL, SQLite would keep the lock, so the WAL is first copied into the file and switched off.
 */
function releaseLock(db: LibsqlDatabase, pragma: Database["pragma"]): void {
  const steps = [
    () => {
      if (db.inTransaction) db.exec("ROLLBACK");
    },
    () => pragma("journal_mode = DELETE"),
    () => pragma("locking_mode = NORMAL"),
    // SQLite releases the lock at the end of the next read.
    () => pragma("schema_version"),
  ];
  for (const step of steps) {
    try {
      step();
    } catch {
      // Another process is using the file, or the disk is full. Either way the data is safe in the WAL.
    }
  }
}

class LibsqlStatementAdapter implements SqliteStatement {
  #mapRow: RowMapper = normalizeRow;

  constructor(private readonly statement: LibsqlStatement) {}

  run(...values: unknown[]): unknown {
    return this.statement.run(values);
  }

  get(...values: unknown[]): unknown {
    const row = this.statement.get(values);
    return row === undefined ? undefined : this.#mapRow(row);
  }

  all(...values: unknown[]): unknown[] {
    return this.statement.all(values).map(this.#mapRow);
  }

  raw(): SqliteStatement {
    return this.#useArrayRows((row) => row);
  }

  pluck(): SqliteStatement {
    return this.#useArrayRows((row) => (row as unknown[])[0]);
  }

  #useArrayRows(mapRow: RowMapper): SqliteStatement {
    this.statement.raw();
    this.#mapRow = mapRow;
    return this;
  }
}

/** Converts a row's ArrayBuffers to Buffers, and removes the `_metadata` column that libsql adds. */
function normalizeRow(row: unknown): unknown {
  const { _metadata, ...columns } = row as Record<string, unknown>;
  return Object.fromEntries(
    Object.entries(columns).map(([name, value]) => [name, value instanceof ArrayBuffer ? Buffer.from(value) : value]),
  );
}
