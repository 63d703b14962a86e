/** The subset of better-sqlite3's Statement API that the store uses. */
export interface SqliteStatement {
  run(...values: unknown[]): unknown;
  get(...values: unknown[]): unknown;
  all(...values: unknown[]): unknown[];
  /** Returns rows as lists of values from now on. */
  raw(): SqliteStatement;
  /** Returns only the first value of each row from now on. */
  pluck(): SqliteStatement;
}

export interface Database {
  readonly inTransaction: boolean;
  prepare(sql: string): SqliteStatement;
  exec(sql: string): unknown;
  /** Runs a PRAGMA statement. With `simple`, returns only the first value of the first row. */
  pragma(text: string, options?: { readonly simple?: boolean }): unknown;
  close(): unknown;
}

export interface ConnectionOptions {
  readonly readOnly?: boolean;
}
