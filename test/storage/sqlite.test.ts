import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SqliteLog } from "../../storage/sqlite/log.js";
import { openDatabase, toStorageError } from "../../storage/sqlite/open.js";
import { schema } from "../../storage/sqlite/schema.js";

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "mockube-sqlite-"));
  file = path.join(folder, "state.db");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("toStorageError", () => {
  it.each([
    ["SQLITE_BUSY_RECOVERY", "locked"],
    ["SQLITE_LOCKED_SHAREDCACHE", "locked"],
    ["SQLITE_NOTADB", "not-ours"],
    ["SQLITE_CORRUPT_INDEX", "corrupt"],
    ["SQLITE_READONLY_DBMOVED", "unwritable"],
    ["SQLITE_IOERR_WRITE", "unwritable"],
  ])("maps %s to '%s', and names the file", (code, expected) => {
    const cause = Object.assign(new Error("no"), { code });
    expect(toStorageError(file, cause)).toMatchObject({
      code: expected,
      cause,
      message: expect.stringContaining(file),
    });
  });

  it("passes through errors unrelated to the file", () => {
    const error = Object.assign(new Error("no"), { code: "SQLITE_MISUSE" });
    expect(toStorageError(file, error)).toBe(error);
  });
});

describe("SqliteLog", () => {
  it("rolls back a sweep that fails halfway, and can repeat it", () => {
    const opened = openDatabase(":memory:", schema);
    const { db } = opened;
    const log = new SqliteLog(opened);
    const revisions = () => db.prepare("SELECT revision FROM log ORDER BY revision").pluck().all();
    db.exec(
      "INSERT INTO log (revision, key, created, previous, deleted, value) VALUES (2, '/a', 2, 0, 0, x'01'), (3, '/a', 2, 2, 0, x'02')",
    );
    log.compact(3);
    db.exec("CREATE TRIGGER refuse BEFORE UPDATE ON meta BEGIN SELECT RAISE(ABORT, 'refused'); END");
    expect(() => log.sweep()).toThrow("refused");
    expect(revisions()).toEqual([2, 3]);
    db.exec("DROP TRIGGER refuse");
    log.sweep();
    expect(revisions()).toEqual([3]);
    log.close();
  });

  it("does not copy itself over a file of another program", () => {
    const log = new SqliteLog(openDatabase(":memory:", schema));
    writeFileSync(file, "text ".repeat(1000));
    expect(() => log.copyTo(file)).toThrow(file);
    expect(statSync(file).size).toBe(5000);
    log.close();
  });
});

it("the disk reserve is refilled after a crash truncated it, and can be released once", async () => {
  writeFileSync(`${file}-reserve`, "short");
  const { reserve, close } = openDatabase(file, schema);
  try {
    await reserve?.fill();
    expect(statSync(`${file}-reserve`).size).toBeGreaterThan(1024 * 1024);
    expect([reserve?.release(), reserve?.release()]).toEqual([true, false]);
  } finally {
    close();
  }
});
