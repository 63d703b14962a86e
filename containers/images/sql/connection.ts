/** Runs translated statements in SQLite, within limits, with the functions that the translation needs. */
import { createHash } from "node:crypto";
import type { Database, PreparedStatement } from "@sqlite.org/sqlite-wasm";
import { memoize } from "../../shell/memoize.js";
import { fail, SqlError } from "./errors.js";
import { type SqlRowObserver, watchRows } from "./preupdate.js";
import type { SqliteFile } from "./sqlite.js";
import { convert, formatValue, isLike, round, type SqlScalar, type SqlType } from "./types.js";

const MIB = 1024 * 1024;
export const MAX_STATEMENT = MIB;
/** The maximum size of a result, a value, or a transaction in the binary log. */
export const MAX_RESULT = 8 * MIB;
const MAX_DATABASE = 64 * MIB;
/** SQLite blocks the cluster's thread. A statement gets this much CPU time, and 1 ms more for each kB of its text. */
const CPU_MS = 500;
/** Recording the changed rows may take this multiple of the statement's own time limit. */
const LOGGING_FACTOR = 2;

/** A translated statement, with everything that is needed to repeat it deterministically. */
export interface SqlEvent {
  readonly statements: readonly string[];
  readonly now: number;
  readonly seed: string;
  readonly checksForeignKeys: boolean;
}

/**
 * Estimates this thread's CPU time in milliseconds. Wall time is inflated by a busy machine, and process CPU time by
 * other threads.
 */
export function stopwatch(): () => number {
  const [start, usage] = [performance.now(), process.cpuUsage()];
  return () => {
    const real = performance.now() - start;
    if (real < 10) return real;
    const { user, system } = process.cpuUsage(usage);
    return Math.min(real, (user + system) / 1000);
  };
}

const parseType = memoize((text) => JSON.parse(text) as SqlType);
const tooLarge = (): never => fail("limit", `a value, a result and a logged transaction to ${MAX_RESULT / MIB} MiB`);

export class SqlConnection {
  /** The last value that the statement has written to each column, for error messages. */
  readonly written = new Map<string, { readonly value: SqlScalar; readonly row: number }>();
  private readonly database: Database;
  private event: SqlEvent | undefined;
  private draws = 0;
  private isPastDeadline = (): boolean => false;
  /** The error thrown by a user-defined function, because SQLite passes on only its message. */
  private thrown: unknown;

  constructor(
    private readonly file: SqliteFile,
    isPostgres: boolean,
    nextval: (name: string) => number,
  ) {
    const { capi } = file.sqlite;
    const database = file.connect();
    this.database = database;
    database.exec(`PRAGMA max_page_count = ${MAX_DATABASE / 4096}`);
    capi.sqlite3_limit(database, capi.SQLITE_LIMIT_LENGTH, MAX_RESULT);
    // Restrict SQLite itself, because a replica runs SQL from its source without passing it through the translator.
    capi.sqlite3_limit(database, capi.SQLITE_LIMIT_ATTACHED, 0);
    const authorize = (_: number, action: number, name: unknown) =>
      action === capi.SQLITE_PRAGMA && name !== "defer_foreign_keys" ? capi.SQLITE_DENY : 0;
    capi.sqlite3_set_authorizer(database, authorize, 0);
    capi.sqlite3_progress_handler(database, 200, () => Number(this.isPastDeadline()), 0);
    const draw = (): string =>
      createHash("sha256")
        .update(`${this.event?.seed} ${this.draws++}`)
        .digest("hex");
    // all of these return NULL if an argument is NULL
    this.defineFunctions(true, {
      convert: (value: SqlScalar, type: string) => convert(value, parseType(type), isPostgres),
      format_as: (value: SqlScalar, type: string) => formatValue(value, parseType(type), isPostgres),
      divisor: (value: number) => value || (isPostgres ? fail("other", "division by zero") : null),
      only_row: (count: number) => (count > 1 ? fail("manyRows") : 1),
      round_to: (value: number, scale: number) => round(Number(value), Math.min(scale, 30)),
      is_like: (text: string, pattern: string) => Number(isLike(text, pattern)),
      lower: (text: string) => text.toLowerCase(),
      upper: (text: string) => text.toUpperCase(),
      repeat: (text: string, count: number) =>
        text.length * count > MAX_RESULT ? tooLarge() : text.repeat(Math.max(0, count)),
      slice(text: string, from: number, length: number) {
        const chars = [...text];
        // MySQL counts a negative position from the end
        const start = isPostgres || from > 0 ? from - 1 : chars.length + Number(from);
        return start < 0 && !isPostgres
          ? ""
          : chars.slice(Math.max(0, start), Math.max(0, start + Number(length))).join("");
      },
    });
    this.defineFunctions(false, {
      now: () => new Date(this.event?.now ?? 0).toISOString(),
      random: () => Number.parseInt(draw().slice(0, 13), 16) / 16 ** 13,
      uuid: () => draw().replace(/(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-a$4-$5"),
      nextval,
      store: (value: SqlScalar, type: string, column: string) => {
        const row = (this.written.get(column)?.row ?? 0) + 1;
        const stored = convert(value, parseType(type), isPostgres, column, row);
        this.written.set(column, { value: stored, row });
        return stored;
      },
    });
  }

  private defineFunctions(deterministic: boolean, functions: Record<string, (...args: never[]) => unknown>): void {
    for (const [name, run] of Object.entries(functions)) {
      const xFunc = (_: number, ...args: unknown[]) => {
        try {
          // SQLite checks the deadline only in loops, so check it here for long expressions
          if (String(args[0]).length > 1000 && this.isPastDeadline()) throw this.translate("SQLITE_INTERRUPT");
          return (args.includes(null) ? null : run(...(args as never[]))) as SqlScalar;
        } catch (error) {
          this.thrown = error;
          throw error;
        }
      };
      this.database.createFunction({ name, xFunc, arity: run.length, deterministic });
    }
  }

  get isInTransaction(): boolean {
    return this.file.sqlite.capi.sqlite3_txn_state(this.database, "main") > 0;
  }

  /** Runs one statement of SQLite. Throws SqlError. */
  query(sql: string, ...values: readonly SqlScalar[]): SqlScalar[][] {
    const rows: SqlScalar[][] = [];
    let size = 0;
    const callback = (row: unknown[]): void => {
      for (const value of row) size += 16 + String(value).length;
      if (size > MAX_RESULT + MIB) tooLarge();
      rows.push(row as SqlScalar[]);
    };
    this.thrown = undefined;
    try {
      this.database.exec(sql, { bind: values, rowMode: "array", callback });
      return rows;
    } catch (error) {
      const cause = this.thrown ?? error;
      throw cause instanceof SqlError ? cause : this.translate((cause as Error).message);
    }
  }

  private translate(message: string): SqlError {
    if (message.includes("SQLITE_INTERRUPT")) return new SqlError("limit", `a statement to ${CPU_MS} ms of CPU time`);
    if (/SQLITE_(?:TOOBIG|NOMEM)/.test(message)) return new SqlError("limit", "the memory of a statement");
    if (message.includes("SQLITE_FULL")) return new SqlError("diskFull", MAX_DATABASE / MIB);
    return new SqlError("other", message.replace(/^.*result code \d+: /, ""));
  }

  /**
   * Runs an event's statements. Returns the rows of each, and the change count of the last. `timeFactor` multiplies the
   * time limit.
   */
  run(
    event: SqlEvent,
    timeFactor = 1,
    observer?: SqlRowObserver,
  ): { results: SqlScalar[][][]; changes: number; lastId: number } {
    const { capi } = this.file.sqlite;
    this.event = event;
    this.draws = 0;
    this.written.clear();
    capi.sqlite3_db_config(this.database, capi.SQLITE_DBCONFIG_ENABLE_FKEY, Number(event.checksForeignKeys), 0);
    const limit = timeFactor * (CPU_MS + Math.min(event.statements.join().length, MAX_STATEMENT) / 1000);
    const elapsed = stopwatch();
    const watch = observer && watchRows(this.file.sqlite, this.database, observer);
    // The binary log has a time budget of its own, so that it does not reduce what a statement can do.
    this.isPastDeadline = () => elapsed() > limit + Math.min(watch?.overheadMs ?? 0, LOGGING_FACTOR * limit);
    try {
      const results = event.statements.map((sql) => this.query(sql));
      const [[changes, lastId]] = this.query("SELECT changes(), last_insert_rowid()") as number[][];
      return { results, changes, lastId };
    } finally {
      this.isPastDeadline = () => false;
      watch?.stop();
    }
  }

  /**
   * Runs many small statements like a single one: they share a time limit, and foreign keys are checked at the end.
   * `change` runs a statement, and returns whether it changed a row. After an error, the caller must roll back.
   */
  runBatch(
    checksForeignKeys: boolean,
    timeFactor: number,
    work: (change: (sql: string, values: readonly SqlScalar[]) => boolean) => void,
  ): void {
    const { capi } = this.file.sqlite;
    const prepared = new Map<string, PreparedStatement>();
    capi.sqlite3_db_config(this.database, capi.SQLITE_DBCONFIG_ENABLE_FKEY, Number(checksForeignKeys), 0);
    this.query("PRAGMA defer_foreign_keys = ON");
    const elapsed = stopwatch();
    this.isPastDeadline = () => elapsed() > timeFactor * CPU_MS;
    try {
      work((sql, values) => {
        const statement = prepared.get(sql) ?? this.database.prepare(sql);
        prepared.set(sql, statement);
        for (const [i, value] of values.entries()) {
          // bind() would wrap a number such as 1e30 around to a 64-bit integer
          if (typeof value === "number") capi.sqlite3_bind_double(statement, i + 1, value);
          else statement.bind(i + 1, value);
        }
        statement.stepReset();
        return this.database.changes() > 0;
      });
    } catch (error) {
      throw error instanceof SqlError ? error : this.translate((error as Error).message);
    } finally {
      this.isPastDeadline = () => false;
      for (const statement of prepared.values()) statement.finalize();
    }
    if (this.violatesForeignKeys()) fail("other", "FOREIGN KEY constraint failed");
    this.query("PRAGMA defer_foreign_keys = OFF");
  }

  private violatesForeignKeys(): boolean {
    const { capi, wasm } = this.file.sqlite;
    const result = wasm.alloc(8);
    capi.sqlite3_db_status(this.database, capi.SQLITE_DBSTATUS_DEFERRED_FKS, result, result + 4, 0);
    const violations = wasm.peek32(result);
    wasm.dealloc(result);
    return violations > 0;
  }

  close(): void {
    this.database.close();
  }
}
