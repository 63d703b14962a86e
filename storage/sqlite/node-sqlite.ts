import type { ConnectionOptions, Database, SqliteStatement } from "./database.js";

/** The parts of node:sqlite that are used; those that were added after Node 22.13 may be missing. */
export interface NodeSqlite {
  readonly DatabaseSync: new (file: string, options: ConnectionOptions) => NodeSqliteDatabase;
}
interface NodeSqliteDatabase {
  readonly isTransaction?: boolean;
  prepare(sql: string): NodeSqliteStatement;
  exec(sql: string): void;
  close(): void;
}
interface NodeSqliteStatement {
  run(...values: unknown[]): unknown;
  get(...values: unknown[]): unknown;
  all(...values: unknown[]): unknown[];
  setReturnArrays?(on: boolean): void;
}

/** Opens a database with Node's own SQLite, and adapts it to the interface of better-sqlite3. */
export function openNodeSqlite({ DatabaseSync }: NodeSqlite, file: string, options: ConnectionOptions = {}): Database {
  const db = new DatabaseSync(file, options);
  const prepare = (sql: string): SqliteStatement => new NodeSqliteStatementAdapter(db.prepare(sql));
  return {
    get inTransaction() {
      return db.isTransaction ?? isInTransaction(db);
    },
    prepare,
    exec: (sql) => db.exec(sql),
    pragma(text, options) {
      const rows = prepare(`PRAGMA ${text}`).raw().all() as unknown[][];
      return options?.simple ? rows[0]?.[0] : rows;
    },
    close: () => db.close(),
  };
}

/** Whether a transaction is open. SQLite does not nest transactions, so BEGIN fails if there is one. */
function isInTransaction(db: NodeSqliteDatabase): boolean {
  try {
    db.exec("BEGIN");
  } catch {
    return true;
  }
  db.exec("ROLLBACK");
  return false;
}

export type RowMapper = (row: unknown) => unknown;
const asBuffer = (value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : value;
/**
 * Returns a row's values as an array. In Node versions without `setReturnArrays`, a row arrives as an object, so its
 * columns must have unique names.
 */
const rowValues = (row: unknown): unknown[] => (Array.isArray(row) ? row : Object.values(row as object)).map(asBuffer);

/** Node 22 binds an empty Buffer as NULL unless it has backing memory, so this is an empty view of one byte. */
const EMPTY_BLOB = Buffer.from(new ArrayBuffer(1), 0, 0);
const toParameter = (value: unknown): unknown =>
  value instanceof Uint8Array && value.length === 0 ? EMPTY_BLOB : value;

class NodeSqliteStatementAdapter implements SqliteStatement {
  #mapRow: RowMapper = (row) =>
    Object.fromEntries(Object.entries(row as object).map(([name, value]) => [name, asBuffer(value)]));
  readonly #statement: NodeSqliteStatement;

  constructor(statement: NodeSqliteStatement) {
    this.#statement = statement;
  }

  run(...values: unknown[]): unknown {
    return this.#statement.run(...values.map(toParameter));
  }

  get(...values: unknown[]): unknown {
    const row = this.#statement.get(...values.map(toParameter));
    return row === undefined ? undefined : this.#mapRow(row);
  }

  all(...values: unknown[]): unknown[] {
    return this.#statement.all(...values.map(toParameter)).map(this.#mapRow);
  }

  /** Makes the statement return each row as an array of values. */
  raw(): SqliteStatement {
    return this.#useArrayRows(rowValues);
  }

  /** Makes the statement return only the first column of each row. */
  pluck(): SqliteStatement {
    return this.#useArrayRows((row) => rowValues(row)[0]);
  }

  #useArrayRows(mapRow: RowMapper): SqliteStatement {
    this.#statement.setReturnArrays?.(true);
    this.#mapRow = mapRow;
    return this;
  }
}
