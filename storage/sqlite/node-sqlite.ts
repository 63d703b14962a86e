import type { DatabaseSync, SQLInputValue, StatementSync } from "node:sqlite";
import type { Database, SqliteStatement } from "./database.js";

/** Adapts a database of Node's own SQLite to the interface of better-sqlite3. */
export function adaptNodeSqlite(db: DatabaseSync): Database {
  const prepare = (sql: string): SqliteStatement => new NodeSqliteStatementAdapter(db.prepare(sql));
  return {
    get inTransaction() {
      return db.isTransaction;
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

type RowMapper = (row: unknown) => unknown;
const asBuffer = (value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : value;
const rowValues = (row: unknown): unknown[] => (row as unknown[]).map(asBuffer);

class NodeSqliteStatementAdapter implements SqliteStatement {
  #mapRow: RowMapper = (row) =>
    Object.fromEntries(Object.entries(row as object).map(([name, value]) => [name, asBuffer(value)]));
  readonly #statement: StatementSync;

  constructor(statement: StatementSync) {
    this.#statement = statement;
  }

  run(...values: SQLInputValue[]): unknown {
    return this.#statement.run(...values);
  }

  get(...values: SQLInputValue[]): unknown {
    const row = this.#statement.get(...values);
    return row === undefined ? undefined : this.#mapRow(row);
  }

  all(...values: SQLInputValue[]): unknown[] {
    return this.#statement.all(...values).map(this.#mapRow);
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
    this.#statement.setReturnArrays(true);
    this.#mapRow = mapRow;
    return this;
  }
}
