import { statSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openStore, type Store } from "../../../storage/index.js";
import { defaultSqliteDriver } from "../../../storage/sqlite/driver.js";
import { vacuumIfMostlyFree } from "../../../storage/sqlite/vacuum.js";
import { contents, put, remove, scratch } from "../helpers.js";

const MB = 1024 * 1024;

let folder: ReturnType<typeof scratch>;
beforeEach(() => {
  folder = scratch();
});
afterEach(() => folder.remove());

/** Creates and deletes 2 KB objects, and leaves one key. */
async function churn(store: Store, objects: number): Promise<void> {
  const keys = Array.from({ length: objects }, (_, i) => `/gone/${i}`);
  await Promise.all(keys.map((key) => put(store, key, "x".repeat(2000))));
  await put(store, "/stays");
  await Promise.all(keys.map((key) => remove(store, key)));
}

describe("the database file", () => {
  it("shrinks after compaction", async () => {
    const file = folder.path("a.db");
    const store = openStore({ file });
    await churn(store, 8000);
    await store.compact(store.revision);
    expect(statSync(file).size).toBeLessThan(5 * MB);
    expect(statSync(`${file}-wal`).size).toBeLessThan(10_000);
    await store.close();
    const again = openStore({ file });
    expect(contents(again.list("/").entries)).toEqual([`/stays=v@${8002}`]);
    await again.close();
  });

  it("shrinks even if a small write arrives during compaction", async () => {
    const file = folder.path("a.db");
    const store = openStore({ file });
    await churn(store, 4000);
    await Promise.all([store.compact(store.revision), put(store, "/late", "x".repeat(2000))]);
    await store.close();
    expect(statSync(file).size).toBeLessThan(5 * MB);
  });

  it("keeps its free pages if large writes arrive during compaction", async () => {
    const file = folder.path("a.db");
    const store = openStore({ file });
    await churn(store, 12_000);
    await Promise.all([store.compact(store.revision), put(store, "/late", "x".repeat(17 * MB))]);
    await store.close();
    const db = defaultSqliteDriver().open(file);
    expect(db.pragma("freelist_count", { simple: true })).toBeGreaterThan(512);
    db.close();
  });

  it("is converted at the next start if it was created without auto_vacuum", async () => {
    const file = folder.path("old.db");
    await openStore({ file }).close();
    const rewritten = defaultSqliteDriver().open(file);
    rewritten.exec("PRAGMA journal_mode = DELETE; PRAGMA auto_vacuum = NONE; VACUUM; PRAGMA journal_mode = WAL");
    rewritten.close();
    const store = openStore({ file });
    await churn(store, 8000);
    await store.compact(store.revision);
    await store.close();
    expect(statSync(file).size).toBeGreaterThan(15 * MB);
    const again = openStore({ file });
    expect(contents(again.list("/").entries)).toEqual([`/stays=v@${8002}`]);
    await churn(again, 8000);
    await again.compact(again.revision);
    await again.close();
    expect(statSync(file).size).toBeLessThan(5 * MB);
  });
});

describe("vacuumIfMostlyFree", () => {
  it.each([
    ["leaves a file with 512 free pages unchanged", 512, 512],
    ["rewrites a file with 513 free pages", 513, 0],
  ])("%s", (_, before, after) => {
    const db = defaultSqliteDriver().open(":memory:");
    const freePages = (): number => db.pragma("freelist_count", { simple: true }) as number;
    // Each empty table takes one page.
    db.exec("CREATE TABLE filler AS SELECT zeroblob(520 * 4096); DROP TABLE filler");
    for (let i = 0; freePages() > before; i++) db.exec(`CREATE TABLE t${i} (a)`);
    expect(freePages()).toBe(before);
    vacuumIfMostlyFree(db);
    expect(freePages()).toBe(after);
    db.close();
  });
});
