import { pathToFileURL } from "node:url";
import type { ConnectionOptions, Database, SqliteStatement } from "./database.js";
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

/** The places in a statement where SQLite assumes the main database, unless another one is named. */
const SCHEMA_POSITIONS = /\b(?:PRAGMA|CREATE (?:TABLE|INDEX|TRIGGER)) |\b(?=sqlite_schema\b)/g;

const forAttached = (sql: string): string =>
  sql.replace(SCHEMA_POSITIONS, "$&attached.").replace(/\bVACUUM\b/g, "VACUUM attached");

/**
 * Opens a database with libsql, and adapts it to the interface of better-sqlite3. libsql keeps its main database open
 * and locked until the last statement is garbage-collected. So the file is attached to an empty database in memory,
 * because DETACH closes it at once, even if the disk is full.
 */
export function openLibsql(DatabaseClass: Libsql, file: string, { readOnly }: ConnectionOptions = {}): Database {
  const db = new DatabaseClass(":memory:", { timeout: 0 });
  try {
    // With this limit, a statement that `forAttached` has missed fails instead of storing its data in memory.
    db.exec("PRAGMA max_page_count = 1");
    // ATTACH already reads the file, so its locking mode cannot be set afterwards.
    db.exec("PRAGMA locking_mode = EXCLUSIVE");
    db.prepare("ATTACH ? AS attached").run([readOnly ? `${pathToFileURL(file)}?mode=ro` : file]);
  } catch (error) {
    db.close();
    throw error;
  }
  const exec = (sql: string): void => db.exec(forAttached(sql));
  return {
    get inTransaction() {
      return db.inTransaction;
    },
    prepare: (sql) => new LibsqlStatementAdapter(db.prepare(forAttached(sql))),
    exec,
    pragma(text, options) {
      const statement = db.prepare(forAttached(`PRAGMA ${text}`));
      // Use exec(), which runs a statement to completion. run() performs only one step, so incremental_vacuum would free
      // only one page.
      if (!statement.reader) return exec(`PRAGMA ${text}`);
      statement.raw();
      const rows = statement.all([]) as unknown[][];
      return options?.simple ? rows[0]?.[0] : rows;
    },
    close() {
      if (db.inTransaction) db.exec("ROLLBACK");
      db.exec("DETACH attached");
      db.close();
    },
  };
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
