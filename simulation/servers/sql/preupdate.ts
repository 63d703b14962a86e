/** Reports the rows that a statement changes, through SQLite's pre-update hook. */
import type { Database, Sqlite3Static } from "@sqlite.org/sqlite-wasm";
import { NativeValues } from "./native-values.js";
import type { SqlTable } from "./tables.js";
import type { SqlScalar } from "./types.js";

/** A change to one row. `before` is absent for an insert, and `after` is absent for a delete. */
export interface SqlRowChange {
  readonly before?: readonly SqlScalar[];
  readonly after?: readonly SqlScalar[];
  /** The old row's rowid in SQLite. */
  readonly rowid?: number;
}

export interface SqlRowObserver {
  readonly table: SqlTable;
  readonly needsOldValues: boolean;
  onChange(change: SqlRowChange): void;
}

export interface SqlRowWatch {
  /** The time spent on reading and reporting rows. */
  overheadMs: number;
  stop(): void;
}

type HookArguments = [context: number, db: number, operation: number, schema: number, table: number, rowid: bigint];

const NULL_POINTER = 0;

/** Watches a table for direct changes, which excludes those of foreign key actions. */
export function watchRows(sqlite: Sqlite3Static, database: Database, observer: SqlRowObserver): SqlRowWatch {
  const { capi, wasm } = sqlite;
  const { table } = observer;
  const values = new NativeValues(sqlite);
  const output = wasm.allocPtr(1) as number;
  const readRow = (read: (db: unknown, column: number, output: number) => number): SqlScalar[] =>
    table.columns.map((_, column) => {
      database.checkRc(read(database.pointer, column, output));
      return values.read(output, 0);
    });
  const onUpdate = (...[_context, db, operation, _schema, tableName, rowid]: HookArguments): void => {
    const start = performance.now();
    const isIndirectChange = wasm.exports.sqlite3_preupdate_depth(db) > 0;
    if (isIndirectChange || values.readText(tableName) !== `${table.database}.${table.name}`) return;

    const after = operation === capi.SQLITE_DELETE ? undefined : readRow(wasm.exports.sqlite3_preupdate_new);
    if (operation === capi.SQLITE_INSERT || !observer.needsOldValues) observer.onChange({ after });
    else observer.onChange({ before: readRow(wasm.exports.sqlite3_preupdate_old), after, rowid: Number(rowid) });
    watch.overheadMs += performance.now() - start;
  };

  // The callback's C signature: `v` is void, `p` a pointer, `i` an int32 and `j` an int64.
  const hook = wasm.installFunction(onUpdate, "v(ppippjj)");
  wasm.exports.sqlite3_preupdate_hook(database.pointer, hook, NULL_POINTER);
  const watch: SqlRowWatch = {
    overheadMs: 0,
    stop() {
      wasm.exports.sqlite3_preupdate_hook(database.pointer, NULL_POINTER, NULL_POINTER);
      wasm.uninstallFunction(hook);
      wasm.dealloc(output);
    },
  };
  return watch;
}
