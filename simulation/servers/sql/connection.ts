/**
 * Runs translated statements in SQLite, with limits on time and size. It also registers the SQL functions and
 * collations that those statements use.
 */

import { createHash } from "node:crypto";
import type { Database, PreparedStatement } from "@sqlite.org/sqlite-wasm";
import { startCpuLimit } from "../../../api/machinery/cpu-stopwatch.js";
import { countWork } from "../../../api/machinery/work.js";
import { type AutoIncrementTarget, IdAllocator } from "./auto-increment.js";
import { COLLATIONS } from "./collations.js";
import { fail, SqlError } from "./errors.js";
import { NativeValues } from "./native-values.js";
import { type SqlRowObserver, watchRows } from "./preupdate.js";
import { parseType, runtimeFunctions } from "./runtime.js";
import type { SqliteFile } from "./sqlite.js";
import type { SqlProduct } from "./tokens.js";
import type { SqlScalar } from "./types.js";
import { convert } from "./values.js";

const MIB = 1024 * 1024;
/** The maximum length of a statement's text. */
export const MAX_STATEMENT_LENGTH = MIB;
/** The maximum size of a result, a value, or a transaction in the binary log. */
export const MAX_RESULT_SIZE = 8 * MIB;
const MAX_DATABASE_BYTES = 64 * MIB;
const PAGE_BYTES = 4096;
/** SQLite's virtual machine runs this many instructions between two checks of the deadline. */
const INSTRUCTIONS_PER_CHECK = 200;
const STEPS_PER_INSTRUCTION = 4;
/** The estimated size of a value in a result, in addition to its text. */
const VALUE_OVERHEAD_BYTES = 16;
/**
 * The CPU time limit of a statement, which is needed because SQLite blocks the cluster's thread. A statement gets 1 ms
 * more for each kB of its text.
 */
const CPU_LIMIT_MS = 500;
/** Limits the extra time for recording changed rows in the binary log, as a multiple of the statement's time limit. */
const LOGGING_FACTOR = 2;

/** A translated statement, with everything that is needed to repeat it deterministically. */
export interface SqlEvent {
  readonly statements: readonly string[];
  /** The time that now() returns, in milliseconds since the epoch. */
  readonly now: number;
  /** The seed of random() and uuid(). */
  readonly seed: string;
  readonly checksForeignKeys: boolean;
  readonly autoIncrement?: AutoIncrementTarget;
}

const failTooLarge = (): never =>
  fail("limit", `a value, a result and a logged transaction to ${MAX_RESULT_SIZE / MIB} MiB`);

export class SqlConnection {
  /** The last value that the statement has written to each column, for error messages. */
  readonly lastWrittenByColumn = new Map<string, { readonly value: SqlScalar; readonly row: number }>();
  private idAllocator: IdAllocator | undefined;
  private readonly database: Database;
  private readonly values: NativeValues;
  /** The pointers to our SQL functions, which must be freed. */
  private readonly functionPointers: number[] = [];
  private event: SqlEvent | undefined;
  /** The number of random values that the current statement has generated. */
  private randomCount = 0;
  private isPastDeadline = (): boolean => false;
  /** The last error thrown by one of our SQL functions. It is kept here because SQLite passes on only its message. */
  private functionError: unknown;

  constructor(
    private readonly file: SqliteFile,
    product: SqlProduct,
    nextval: (name: string) => number,
  ) {
    const { capi } = file.sqlite;
    const database = file.connect();
    this.database = database;
    this.values = new NativeValues(file.sqlite);
    database.exec(`PRAGMA max_page_count = ${MAX_DATABASE_BYTES / PAGE_BYTES}`);
    capi.sqlite3_limit(database, capi.SQLITE_LIMIT_LENGTH, MAX_RESULT_SIZE);
    // Restrict SQLite itself, because a replica runs SQL from its source without passing it through the translator.
    capi.sqlite3_limit(database, capi.SQLITE_LIMIT_ATTACHED, 0);
    const authorize = (_: number, action: number, name: unknown) =>
      action === capi.SQLITE_PRAGMA && name !== "defer_foreign_keys" ? capi.SQLITE_DENY : 0;
    capi.sqlite3_set_authorizer(database, authorize, 0);
    const onProgress = (): number => {
      countWork(INSTRUCTIONS_PER_CHECK * STEPS_PER_INSTRUCTION);
      return Number(this.isPastDeadline());
    };
    capi.sqlite3_progress_handler(database, INSTRUCTIONS_PER_CHECK, onProgress, 0);

    this.defineCollations();
    this.defineFunctions(
      { deterministic: true },
      {
        ...runtimeFunctions(product),
        repeat: (text: string, count: number) =>
          text.length * Number(count) > MAX_RESULT_SIZE ? failTooLarge() : text.repeat(Math.max(0, Number(count))),
      },
    );
    this.defineStatefulFunctions(product, nextval);
  }

  private defineCollations(): void {
    const { capi } = this.file.sqlite;
    for (const [name, compare] of Object.entries(COLLATIONS)) {
      const xCompare = (_: number, aLength: number, a: number, bLength: number, b: number): number =>
        compare(this.values.heap, a, a + aLength, b, b + bLength);
      capi.sqlite3_create_collation_v2(this.database, name, capi.SQLITE_UTF8, 0, xCompare, 0);
    }
  }

  /** Registers the SQL functions that depend on the state of the current statement. */
  private defineStatefulFunctions(product: SqlProduct, nextval: (name: string) => number): void {
    // Returns 64 pseudo-random hex digits. The same seed gives the same sequence.
    const nextRandomHex = (): string =>
      createHash("sha256")
        .update(`${this.event?.seed} ${this.randomCount++}`)
        .digest("hex");
    this.defineFunctions(
      { deterministic: false },
      {
        now: () => new Date(this.event?.now ?? 0).toISOString(),
        // 13 hex digits are 52 bits, which a double holds exactly. The result is in [0, 1).
        random: () => Number.parseInt(nextRandomHex().slice(0, 13), 16) / 16 ** 13,
        // Groups the digits as 8-4-4-4-12, with the version digit 4 and the variant digit a.
        uuid: () => nextRandomHex().replace(/(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-a$4-$5"),
        nextval,
        // The argument "" asks for a generated ID. NULL cannot serve that purpose, because these functions are not
        // called
        // if an argument is NULL.
        next_id: (explicitId: number | "") =>
          this.idAllocator?.next(explicitId === "" ? undefined : BigInt(explicitId)),
        store: (value: SqlScalar, type: string, column: string) => {
          const row = (this.lastWrittenByColumn.get(column)?.row ?? 0) + 1;
          const stored = convert(value, parseType(type), product, column, row);
          this.lastWrittenByColumn.set(column, { value: stored, row });
          return stored;
        },
      },
    );
  }

  /** Registers SQL functions. Each returns NULL, without being called, if any argument is NULL. */
  private defineFunctions(
    { deterministic }: { deterministic: boolean },
    functions: Record<string, (...args: never[]) => unknown>,
  ): void {
    const { capi, wasm } = this.file.sqlite;
    // The declared type has only the encoding.
    const flags = (capi.SQLITE_UTF8 | (deterministic ? capi.SQLITE_DETERMINISTIC : 0)) as typeof capi.SQLITE_UTF8;
    for (const [name, run] of Object.entries(functions)) {
      const onCall = (call: number, count: number, array: number): void => {
        try {
          const args: SqlScalar[] = [];
          for (let i = 0; i < count; i++) args.push(this.values.read(array, i));
          // SQLite checks the deadline only in loops, so check it here for long expressions
          const mayBeSlow = name === "is_like" || (typeof args[0] === "string" && args[0].length > 1000);
          if (mayBeSlow && this.isPastDeadline()) throw this.toSqlError("SQLITE_INTERRUPT");
          this.values.setResult(call, args.includes(null) ? null : (run(...(args as never[])) as SqlScalar));
        } catch (error) {
          this.functionError = error;
          capi.sqlite3_result_error_js(call, error as Error);
        }
      };
      const pointer = wasm.installFunction(onCall, "v(pip)");
      this.functionPointers.push(pointer);
      this.database.checkRc(capi.sqlite3_create_function(this.database, name, run.length, flags, 0, pointer, 0, 0));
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
      for (const value of row) size += VALUE_OVERHEAD_BYTES + String(value).length;
      if (size > MAX_RESULT_SIZE + MIB) failTooLarge();
      rows.push(row as SqlScalar[]);
    };
    this.functionError = undefined;
    try {
      this.database.exec(sql, { bind: values, rowMode: "array", callback });
      return rows;
    } catch (error) {
      const cause = this.functionError ?? error;
      throw cause instanceof SqlError ? cause : this.toSqlError((cause as Error).message);
    }
  }

  private toSqlError(message: string): SqlError {
    if (message.includes("SQLITE_INTERRUPT"))
      return new SqlError("limit", `a statement to ${CPU_LIMIT_MS} ms of CPU time`);
    if (/SQLITE_(?:TOOBIG|NOMEM)/.test(message)) return new SqlError("limit", "the memory of a statement");
    if (message.includes("SQLITE_FULL")) {
      const refusedWrite = this.file.takeRefusedWrite();
      return refusedWrite
        ? SqlError.ofFullVolume(refusedWrite)
        : new SqlError("databaseLimit", MAX_DATABASE_BYTES / MIB);
    }
    if (message.includes("after drop column"))
      return new SqlError("notSimulated", "dropping a column with a constraint");
    return new SqlError("other", message.replace(/^.*result code \d+: /, ""));
  }

  /**
   * Runs an event's statements. Returns the result rows of each statement, and the number of rows that the last
   * statement changed. `timeFactor` multiplies the time limit.
   */
  run(
    event: SqlEvent,
    timeFactor = 1,
    observer?: SqlRowObserver,
  ): { results: SqlScalar[][][]; affectedRows: number; firstId?: SqlScalar } {
    const { capi } = this.file.sqlite;
    this.event = event;
    this.randomCount = 0;
    this.idAllocator = event.autoIncrement && new IdAllocator(this, event.autoIncrement);
    this.lastWrittenByColumn.clear();
    capi.sqlite3_db_config(this.database, capi.SQLITE_DBCONFIG_ENABLE_FKEY, Number(event.checksForeignKeys), 0);

    const limitMs = timeFactor * (CPU_LIMIT_MS + Math.min(event.statements.join().length, MAX_STATEMENT_LENGTH) / 1000);
    const hasUsed = startCpuLimit();
    const watch = observer && watchRows(this.file.sqlite, this.database, observer);
    // Time spent on recording rows for the binary log extends the deadline, up to a limit of its own.
    this.isPastDeadline = () => hasUsed(limitMs + Math.min(watch?.overheadMs ?? 0, LOGGING_FACTOR * limitMs));

    try {
      const results = event.statements.map((sql) => this.query(sql));
      const [[changes]] = this.query("SELECT changes()") as number[][];
      return { results, affectedRows: changes, firstId: this.idAllocator?.finish() };
    } finally {
      this.isPastDeadline = () => false;
      watch?.stop();
    }
  }

  /**
   * Runs many small statements as one batch. They share a time limit, and foreign keys are checked at the end. `work`
   * receives a function that runs one statement and returns whether a row changed. After an error, the caller must roll
   * back.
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
    const hasUsed = startCpuLimit();
    this.isPastDeadline = () => hasUsed(timeFactor * CPU_LIMIT_MS);
    try {
      work((sql, values) => {
        const statement = prepared.getOrInsertComputed(sql, () => this.database.prepare(sql));
        for (const [i, value] of values.entries()) {
          // Bind numbers as doubles, because `bind()` would treat a large one such as 1e30 as a 64-bit integer, which
          // overflows.
          if (typeof value === "number") capi.sqlite3_bind_double(statement, i + 1, value);
          else statement.bind(i + 1, value);
        }
        statement.stepReset();
        return this.database.changes() > 0;
      });
    } catch (error) {
      throw error instanceof SqlError ? error : this.toSqlError((error as Error).message);
    } finally {
      this.isPastDeadline = () => false;
      for (const statement of prepared.values()) statement.finalize();
    }
    if (this.violatesForeignKeys()) fail("other", "FOREIGN KEY constraint failed");
    this.query("PRAGMA defer_foreign_keys = OFF");
  }

  private violatesForeignKeys(): boolean {
    const { capi, wasm } = this.file.sqlite;
    // Room for two 32-bit output parameters: the current value, and a high-water mark that is not used.
    const result = wasm.alloc(8);
    capi.sqlite3_db_status(this.database, capi.SQLITE_DBSTATUS_DEFERRED_FKS, result, result + 4, 0);
    const violations = wasm.peek32(result);
    wasm.dealloc(result);
    return violations > 0;
  }

  close(): void {
    this.database.close();
    for (const pointer of this.functionPointers.splice(0)) this.file.sqlite.wasm.uninstallFunction(pointer);
  }
}
