import type { Database } from "../../storage/sqlite/database.js";
import {
  candidates,
  chooseDriver,
  type DriverCandidate,
  defaultSqliteDriver,
  type SqliteDriver,
  sqliteErrorCode,
} from "../../storage/sqlite/driver.js";
import { type NodeSqlite, openNodeSqlite } from "../../storage/sqlite/node-sqlite.js";

const NUMBERS: Readonly<Record<string, number>> = {
  SQLITE_ERROR: 1,
  SQLITE_BUSY: 5,
  SQLITE_CORRUPT: 11,
  SQLITE_FULL: 13,
  SQLITE_CANTOPEN: 14,
  SQLITE_NOTADB: 26,
};

/** Rethrows errors in the form that node:sqlite uses. */
function numbered<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    const code = sqliteErrorCode(error);
    if (code === undefined) throw error;
    throw Object.assign(new Error((error as Error).message), { code: "ERR_SQLITE_ERROR", errcode: NUMBERS[code] ?? 0 });
  }
}

/** Imitates node:sqlite of Node 22.13 where it is missing: rows are objects, and blobs are not Buffers. */
const imitated: NodeSqlite = {
  DatabaseSync: class {
    readonly #db: Database;
    constructor(file: string, options: object) {
      this.#db = numbered(() => defaultSqliteDriver().open(file, options));
    }
    exec(sql: string): void {
      numbered(() => this.#db.exec(sql));
    }
    close(): void {
      this.#db.close();
    }
    prepare(sql: string) {
      const statement = numbered(() => this.#db.prepare(sql));
      const row = (found: unknown): unknown =>
        Object.fromEntries(
          Object.entries(found as object).map(([name, value]) => [
            name,
            Buffer.isBuffer(value) ? new Uint8Array(value) : value,
          ]),
        );
      const all = (...values: unknown[]): unknown[] => {
        try {
          return numbered(() => statement.all(...values)).map(row);
        } catch (error) {
          // better-sqlite3 wants to know beforehand whether there are rows
          if (!(error instanceof TypeError)) throw error;
          numbered(() => statement.run(...values));
          return [];
        }
      };
      return {
        run: (...values: unknown[]) => numbered(() => statement.run(...values)),
        get: (...values: unknown[]) => all(...values)[0],
        all,
      };
    }
  },
};
const imitation: DriverCandidate = {
  name: "node:sqlite",
  load: () => (file, options) => openNodeSqlite(imitated, file, options),
};

const known = [...candidates, ...(process.getBuiltinModule?.("node:sqlite") ? [] : [imitation])];

/** Each driver that this machine has. */
export const findDrivers = (): readonly SqliteDriver[] =>
  known.flatMap((candidate) => {
    try {
      return [chooseDriver([candidate])];
    } catch {
      return [];
    }
  });

/** Throws if this machine does not have it. */
export const driverCalled = (name: string): SqliteDriver =>
  chooseDriver(known.filter((candidate) => candidate.name === name));
