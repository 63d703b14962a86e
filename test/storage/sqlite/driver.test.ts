import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openStore } from "../../../storage/index.js";
import type { Database } from "../../../storage/sqlite/database.js";
import { chooseDriver, type DriverCandidate, sqliteErrorCode } from "../../../storage/sqlite/driver.js";
import { findDrivers } from "../drivers.js";
import { contents, put, remove, scratch } from "../helpers.js";

const drivers = findDrivers();

let folder: ReturnType<typeof scratch>;
beforeEach(() => {
  folder = scratch();
});
afterEach(() => folder.remove());

describe("chooseDriver", () => {
  const works: DriverCandidate["load"] = () => drivers[0].open;
  const isMissing = (name: string) => (): never => {
    throw new Error(`Cannot find module '${name}'\nRequire stack:\n- x`);
  };

  it("picks the first driver whose package and native binary load", () => {
    const unloadable = () => () => {
      throw new Error("was compiled against a different Node.js version");
    };
    const rest = [{ name: "node:sqlite", load: works }] as const;
    expect(chooseDriver([{ name: "better-sqlite3", load: works }, ...rest]).name).toBe("better-sqlite3");
    expect(chooseDriver([{ name: "better-sqlite3", load: isMissing("better-sqlite3") }, ...rest]).name).toBe(
      "node:sqlite",
    );
    expect(chooseDriver([{ name: "better-sqlite3", load: unloadable }, ...rest]).name).toBe("node:sqlite");
  });

  it("explains what to install when no driver loads", () => {
    expect(() => chooseDriver([{ name: "node:sqlite", load: isMissing("node:sqlite") }])).toThrow(
      /^SQLite is not available: this Node lacks it, so reinstall mockube with its optional packages, or as the archive or platform wheel \(Cannot find module 'node:sqlite'\)$/,
    );
  });
});

describe.each(drivers)("the SQLite driver $name", (sqlite) => {
  it("distinguishes locked, corrupt and unopenable files", async () => {
    const codeOfOpening = (file: string): unknown => {
      try {
        openStore({ file, sqlite });
        return undefined;
      } catch (error) {
        return (error as { code?: unknown }).code;
      }
    };
    const file = folder.path("a.db");
    await openStore({ file, sqlite }).close();
    const other = sqlite.open(file);
    other.exec("BEGIN EXCLUSIVE");
    expect(codeOfOpening(file)).toBe("locked");
    other.exec("ROLLBACK; DROP TABLE log");
    other.close();
    expect(codeOfOpening(file)).toBe("corrupt");
    let db: Database | undefined;
    try {
      db = sqlite.open(folder.path("."));
      db.exec("SELECT * FROM sqlite_schema");
    } catch (error) {
      expect(sqliteErrorCode(error)).toBe("SQLITE_CANTOPEN");
    }
    expect(db).toBeUndefined();
  });

  it("rolls back a transaction and tracks inTransaction", () => {
    const db = sqlite.open(":memory:");
    db.exec("CREATE TABLE t (x); BEGIN");
    expect(db.inTransaction).toBe(true);
    db.exec("INSERT INTO t VALUES (1); ROLLBACK");
    expect([db.inTransaction, db.prepare("SELECT count(*) FROM t").pluck().get()]).toEqual([false, 0]);
    db.close();
  });

  it("returns rows as objects, arrays or single values, and blobs as Buffers", () => {
    const db = sqlite.open(":memory:");
    db.exec("CREATE TABLE t (n, b); INSERT INTO t VALUES (1, x'0aff'), (2, NULL)");
    const all = () => db.prepare("SELECT n, b FROM t ORDER BY n");
    const bytes = Buffer.from([10, 255]);
    expect([all().get(), all().all()]).toEqual([
      { n: 1, b: bytes },
      [
        { n: 1, b: bytes },
        { n: 2, b: null },
      ],
    ]);
    expect([all().raw().get(), all().raw().all()[1]]).toEqual([
      [1, bytes],
      [2, null],
    ]);
    expect([all().pluck().get(), all().pluck().all()]).toEqual([1, [1, 2]]);
    expect(db.prepare("SELECT n FROM t WHERE n > ?").pluck().get(2)).toBeUndefined();
    db.pragma("user_version = 3");
    expect(db.pragma("user_version", { simple: true })).toBe(3);
    db.close();
  });

  it("reloads values that contain separators or non-ASCII text", async () => {
    const file = folder.path("a.db");
    const first = openStore({ file, sqlite });
    const texts = ["plain", "two\nlines", "\x1e", "한국어", "🙂", "\ufffd"];
    for (const [i, text] of texts.entries()) await put(first, `/${i}`, text);
    await put(first, "/0", "changed");
    await remove(first, "/1");
    const { revision } = first;
    const before = contents(first.list("/").entries);
    await first.close();
    const second = openStore({ file, sqlite });
    expect([second.revision, contents(second.list("/").entries)]).toEqual([revision, before]);
    await second.close();
  });
});
