import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { openStore, StorageError, type Store } from "../../../storage/index.js";
import type { Database } from "../../../storage/sqlite/database.js";
import { defaultSqliteDriver } from "../../../storage/sqlite/driver.js";
import { openDatabase } from "../../../storage/sqlite/open.js";
import { schema } from "../../../storage/sqlite/schema.js";
import { bundle } from "../../crash/child.js";
import { findDrivers } from "../drivers.js";
import { contents, put, record, remove, scratch } from "../helpers.js";

const drivers = findDrivers();

const programs = scratch();
const other = programs.path("other.cjs");
beforeAll(() => bundle(new URL("other.ts", import.meta.url), other));
afterAll(() => programs.remove());

let folder: ReturnType<typeof scratch>;
let stores: Store[];
beforeEach(() => {
  folder = scratch();
  stores = [];
});
afterEach(async () => {
  for (const store of stores) await store.close();
  folder.remove();
});

function open(file: string): Store {
  const store = openStore({ file });
  stores.push(store);
  return store;
}

/** The error that opening ends with. */
function refusal(file: string): StorageError {
  try {
    open(file);
  } catch (error) {
    expect(error).toBeInstanceOf(StorageError);
    expect((error as Error).message).not.toContain("\n");
    return error as StorageError;
  }
  throw new Error(`${file} was opened`);
}

/**
 * Every file of the folder with its digest: equal before and after means that nothing was altered, added or removed.
 */
function fingerprint(): string[] {
  return readdirSync(folder.path("")).map(
    (name) =>
      `${name} ${createHash("sha256")
        .update(readFileSync(folder.path(name)))
        .digest("hex")}`,
  );
}

async function filled(file: string): Promise<void> {
  const store = openStore({ file });
  await put(store, "/a", "one");
  await put(store, "/b", "one");
  await put(store, "/a", "two");
  await remove(store, "/b");
  await store.close();
}

function edit(file: string, work: (db: Database) => void): void {
  const db = defaultSqliteDriver().open(file);
  work(db);
  db.close();
}

describe("a SQLite store across restarts", () => {
  it("keeps state, revisions and history", async () => {
    const file = folder.path("a.db");
    await filled(file);
    const store = open(file);
    expect(store.revision).toBe(5);
    expect(contents(store.list("/").entries)).toEqual(["/a=two@4"]);
    expect(store.get("/a")).toMatchObject({ revision: 4, created: 2 });
    expect(contents(store.list("/", { at: 3 }).entries)).toEqual(["/a=one@2", "/b=one@3"]);
    const watch = record(store, "/", 1);
    await put(store, "/c");
    expect(watch.lines()).toEqual([
      "2 put /a one@2<",
      "3 put /b one@3<",
      "4 put /a two@4<one@2",
      "5 delete /b gone@5<one@3",
      "6 put /c v@6<",
    ]);
  });

  it("keeps the compacted revision, and reuses no revision after all rows are compacted away", async () => {
    const file = folder.path("a.db");
    await filled(file);
    const store = openStore({ file });
    await remove(store, "/a");
    await store.compact(store.revision);
    await store.close();
    const again = open(file);
    expect([again.revision, again.compacted, again.count("")]).toEqual([6, 6, 0]);
    expect(() => again.list("/", { at: 5 })).toThrow("has been compacted");
    expect(await put(again, "/a")).toMatchObject({ revision: 7, entry: { created: 7 } });
  });

  it("deletes only superseded rows and tombstones at or below the compacted revision", async () => {
    const file = folder.path("a.db");
    const store = openStore({ file });
    await put(store, "/kept");
    for (let i = 0; i < 700; i++) {
      await put(store, `/k/${i % 7}`);
      if (i % 10 === 0) await remove(store, `/k/${i % 7}`);
    }
    const floor = store.revision - 50;
    const atFloor = contents(store.list("/", { at: floor }).entries);
    const since = record(store, "/", floor).lines();
    await store.compact(floor);
    await store.close();
    edit(file, (db) => {
      // At or below the floor: one row per key that was live then, no tombstones. Above it: everything.
      expect(db.prepare("SELECT count(*) FROM log WHERE revision <= ?").pluck().get(floor)).toBe(atFloor.length);
      expect(db.prepare("SELECT count(*) FROM log WHERE revision > ?").pluck().get(floor)).toBe(50);
    });
    const again = open(file);
    expect(contents(again.list("/", { at: floor }).entries)).toEqual(atFloor);
    expect(record(again, "/", floor).lines()).toEqual(since);
    expect(again.get("/kept")).toMatchObject({ revision: 2 });
  });

  it("resumes a compaction that close interrupted", async () => {
    const file = folder.path("a.db");
    const store = openStore({ file });
    for (let i = 0; i < 10; i++) await Promise.all(Array.from({ length: 200 }, () => put(store, "/a")));
    const interrupted = store.compact(store.revision);
    await store.close();
    await interrupted;
    const rows = () => {
      let count: unknown;
      edit(file, (db) => {
        count = db.prepare("SELECT count(*) FROM log").pluck().get();
      });
      return count;
    };
    expect(rows()).toBeGreaterThan(1);
    const again = openStore({ file });
    expect(again.compacted).toBe(2001);
    await again.compact(2001);
    await again.close();
    expect(rows()).toBe(1);
  });

  it.each(drivers)("preserves binary and invalid UTF-8 values with $name", async (sqlite) => {
    const file = folder.path("a.db");
    const store = openStore({ file, sqlite });
    const values = [
      "fffe008041",
      "e282",
      "f09f98",
      "00",
      "7b7d00",
      "1e",
      "0a",
      "efbfbd",
      "",
      "7b22c3a4227d",
      "ff".repeat(3000),
    ];
    const encode = (hex: string) => () => ({
      action: "put" as const,
      encode: () => ({ bytes: Buffer.from(hex, "hex") }),
    });
    // one in each group of rows that are read together, and all of them in one
    for (const [i, hex] of values.entries()) {
      await Promise.all(Array.from({ length: 130 }, (_, j) => store.write(`/json/${i}/${j}`, encode("7b7d"))));
      await store.write(`/own/${i}`, encode(hex));
    }
    await Promise.all(values.map((hex, i) => store.write(`/together/${i}`, encode(hex))));
    await store.close();
    const again = openStore({ file, sqlite });
    const read = (prefix: string) => values.map((_, i) => again.get(`${prefix}/${i}`)?.bytes.toString("hex"));
    expect([read("/own"), read("/together")]).toEqual([values, values]);
    await again.close();
  });

  it("creates the folder, and files that only the owner can access", async () => {
    const file = folder.path("not/there/yet.db");
    await put(open(file), "/a");
    expect(statSync(file).mode & 0o077).toBe(0);
    expect(statSync(`${file}-wal`).mode & 0o077).toBe(0);
  });

  it("leaves one file behind after a close", async () => {
    await filled(folder.path("a.db"));
    expect(readdirSync(folder.path(""))).toEqual(["a.db"]);
  });
});

describe("SQLite store locking", () => {
  it("refuses a second store in the same process, and the first keeps its lock against others", async () => {
    const file = folder.path("a.db");
    const store = open(file);
    await put(store, "/a");
    const error = refusal(file);
    expect(error.code).toBe("locked");
    expect(error.message).toBe(`${file} is in use by another mockube: stop that one or choose another file`);
    // Checked from another process: POSIX would have dropped the lock if the rejected attempt had opened and closed
    // the file.
    expect(execFileSync(process.execPath, [other, file, "read"], { encoding: "utf8" }).trim()).toBe("SQLITE_BUSY");
    await put(store, "/b");
  });

  it("keeps its lock when it has read a large file ahead", async () => {
    const file = folder.path("a.db");
    await filled(file);
    // more than a start reads
    truncateSync(file, 200e6);
    const bytesRead = (): number =>
      existsSync("/proc/self/io") ? Number(/\d+/.exec(readFileSync("/proc/self/io", "utf8"))) : Number.NaN;
    const before = bytesRead();
    const database = openDatabase(file, schema, { readAheadFrom: 100e6 });
    try {
      if (!Number.isNaN(before)) await expect.poll(() => bytesRead() - before).toBeGreaterThan(200e6);
      expect(execFileSync(process.execPath, [other, file, "read"], { encoding: "utf8" }).trim()).toBe("SQLITE_BUSY");
    } finally {
      database.close();
    }
  });

  it("rejects an empty file that another connection has locked", () => {
    const file = folder.path("a.db");
    edit(file, (db) => {
      db.pragma("locking_mode = EXCLUSIVE");
      db.exec("BEGIN EXCLUSIVE");
      expect(refusal(file).code).toBe("locked");
    });
  });

  it("releases the lock on close", async () => {
    const file = folder.path("a.db");
    const store = open(file);
    await put(store, "/a");
    await store.close();
    expect(open(file).count("/")).toBe(1);
  });
});

describe("opening an unrecognized file", () => {
  it.each([0, 3, 1000, -1])("rejects schema version %i without changing the file", async (version) => {
    const file = folder.path("a.db");
    await filled(file);
    edit(file, (db) => db.pragma(`user_version = ${version}`));
    const before = fingerprint();
    const error = refusal(file);
    expect(error.code).toBe("unknown-version");
    expect(error.message).toBe(
      `${file} has schema version ${version}, and this mockube knows versions up to 2: the file was left unchanged; use the mockube version that wrote it`,
    );
    expect(fingerprint()).toEqual(before);
  });

  it("rejects a crashed newer release's file without changing its WAL", async () => {
    const file = folder.path("a.db");
    expect(() => execFileSync(process.execPath, [other, file, "newer"], { stdio: "ignore" })).toThrow();
    expect(existsSync(`${file}-wal`)).toBe(true);
    const before = fingerprint();
    expect(refusal(file).code).toBe("unknown-version");
    expect(fingerprint()).toEqual(before);
  });

  it("accepts a file whose creator crashed before creating the tables", async () => {
    const file = folder.path("a.db");
    edit(file, (db) => db.pragma("auto_vacuum = INCREMENTAL"));
    expect(statSync(file).size).toBeGreaterThan(0);
    expect(await put(open(file), "/a", "1")).toBeDefined();
  });

  it.each([
    [
      "another program's database",
      (file: string) => edit(file, (db) => db.exec("CREATE TABLE log (x); INSERT INTO log VALUES (1)")),
    ],
    ["an empty database", (file: string) => edit(file, (db) => db.exec("VACUUM"))],
    [
      "another program's database in WAL mode",
      (file: string) =>
        edit(file, (db) => db.exec("PRAGMA journal_mode = WAL; PRAGMA user_version = 2; CREATE TABLE t (x)")),
    ],
    ["a text file", (file: string) => writeFileSync(file, "apiVersion: v1\nkind: Config\n".repeat(20))],
    ["a one-byte file", (file: string) => writeFileSync(file, "x")],
  ])("rejects %s without changing it", (_, make) => {
    const file = folder.path("a.db");
    make(file);
    const before = fingerprint();
    const error = refusal(file);
    expect(error.code).toBe("not-ours");
    expect(error.message).toBe(`${file} was not written by mockube: the file was left unchanged; choose another one`);
    expect(fingerprint()).toEqual(before);
  });
});

describe("opening a SQLite store", () => {
  it.each([
    ["its parent is a file", "plain/a.db"],
    ["it is a folder", "folder"],
    ["its folder is read-only", "/proc/self/a.db"],
  ])("reports the path as unwritable if %s", (_, name) => {
    writeFileSync(folder.path("plain"), "");
    mkdirSync(folder.path("folder"));
    const file = name.startsWith("/") ? name : folder.path(name);
    const error = refusal(file);
    expect(error.code).toBe("unwritable");
    expect(error.message).toContain(`${file} cannot be written: `);
  });

  it.each([
    [false, 1],
    [true, 2],
  ])("maps fsync: %s to PRAGMA synchronous = %i", (fsync, synchronous) => {
    const { db, close } = openDatabase(folder.path("fsync.db"), schema, { fsync });
    expect(db.pragma("synchronous", { simple: true })).toBe(synchronous);
    close();
  });
  it("keeps fsync on after a checkpoint", () => {
    const { db, wal, close } = openDatabase(folder.path("fsync.db"), schema, { fsync: true });
    onTestFinished(close);
    wal?.beforeWrite();
    expect(db.pragma("synchronous", { simple: true })).toBe(2);
  });

  it("stops reading ahead at the end of the file", async () => {
    const file = folder.path("a.db");
    await filled(file);
    onTestFinished(openDatabase(file, schema, { readAheadFrom: 0 }).close);
    expect(process.getActiveResourcesInfo()).toContain("FSReqCallback");
    await expect.poll(() => process.getActiveResourcesInfo()).not.toContain("FSReqCallback");
  });

  it("reports a truncated file or a missing table as corrupt", async () => {
    const file = folder.path("a.db");
    await filled(file);
    truncateSync(file, 8192);
    expect(refusal(file).code).toBe("corrupt");
    const other = folder.path("b.db");
    await filled(other);
    edit(other, (db) => db.exec("DROP TABLE log"));
    const error = refusal(other);
    expect(error.code).toBe("corrupt");
    expect(error.message).toContain(`${other} is damaged: no such table: log. Restore it from a backup`);
    // The failed open has released the lock.
    edit(other, (db) => db.exec("CREATE TABLE probe (x)"));
  });
});

describe("schema creation", () => {
  it.each([
    ["OFF without fsync", false, 0],
    ["NORMAL with fsync", true, 1],
  ])("uses synchronous=%s", (_, fsync, expected) => {
    let synchronous: unknown;
    const create = (db: Database): void => {
      synchronous = db.pragma("synchronous", { simple: true });
      schema.create(db);
    };
    openDatabase(folder.path("new.db"), { ...schema, create }, { fsync }).close();
    expect(synchronous).toBe(expected);
  });
});
