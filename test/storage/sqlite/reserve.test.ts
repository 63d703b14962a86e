import { existsSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type OpenedStore, openStore } from "../../../storage/index.js";
import type { Database } from "../../../storage/sqlite/database.js";
import { defaultSqliteDriver } from "../../../storage/sqlite/driver.js";
import { FileReserve } from "../../../storage/sqlite/reserve.js";
import { waitFor } from "../../support/wait-for.js";
import { contents, put, remove, scratch } from "../helpers.js";

let folder: ReturnType<typeof scratch>;
let store: OpenedStore;
let db: Database;
let file: string;

/** Simulates a disk with room for `pages` more pages. Releasing the reserve frees 64. */
const leave = (pages: number): void =>
  void db.pragma(`max_page_count = ${(db.pragma("page_count", { simple: true }) as number) + pages}`);
const isFull = { code: "full", message: expect.stringContaining("there is no space left on the disk") };

beforeEach(async () => {
  folder = scratch();
  file = folder.path("a.db");
  const open = (name: string): Database => {
    db = defaultSqliteDriver().open(name);
    return db;
  };
  const { release: spend } = FileReserve.prototype;
  vi.spyOn(FileReserve.prototype, "release").mockImplementation(function (this: FileReserve) {
    const isSpent = spend.call(this);
    if (isSpent) leave(64);
    return isSpent;
  });
  store = openStore({ file, sqlite: { ...defaultSqliteDriver(), open } });
  for (let i = 0; i < 20; i++) await put(store, `/${i}`, "x".repeat(1000));
  await store.compact(store.revision);
  await waitFor(() => expect(existsSync(`${file}-reserve`)).toBe(true));
});
/** Stops the reserve from being refilled, which the real disk would allow. */
const stayFull = () => vi.spyOn(FileReserve.prototype, "refill").mockReturnValue(false);
afterEach(async () => {
  vi.restoreAllMocks();
  await store.close();
  folder.remove();
});

it("opens a store although there is no room for a rollback journal", async () => {
  await store.close();
  const open = (name: string): Database => {
    const database = defaultSqliteDriver().open(name);
    const pragma: Database["pragma"] = database.pragma.bind(database);
    vi.spyOn(database, "pragma").mockImplementation((text, options) => {
      if (text === "journal_mode = WAL" && pragma("journal_mode", { simple: true }) !== "memory")
        throw Object.assign(new Error("database or disk is full"), { code: "SQLITE_FULL" });
      return pragma(text, options);
    });
    db = database;
    return database;
  };
  store = openStore({ file, sqlite: { ...defaultSqliteDriver(), open } });
  expect([store.count("/"), db.pragma("journal_mode", { simple: true })]).toEqual([20, "wal"]);
});

describe("a store on a full disk", () => {
  it("rejects creates, but allows reads, updates and deletes", async () => {
    stayFull();
    leave(0);
    await expect(put(store, "/new", "x".repeat(50_000))).rejects.toMatchObject(isFull);
    expect(existsSync(`${file}-reserve`)).toBe(false);
    const results = await Promise.allSettled([put(store, "/1", "changed"), remove(store, "/2"), put(store, "/new")]);
    expect(results.map(({ status }) => status)).toEqual(["fulfilled", "fulfilled", "rejected"]);
    expect(contents(store.list("/1").entries)[0]).toMatch(/^\/1=changed/);
    expect(store.get("/2")).toBeUndefined();
  });
  it("rejects all writes once the reserve is used up, and loses no acknowledged write", async () => {
    stayFull();
    leave(0);
    const answered: string[] = [];
    let refused: unknown;
    for (let i = 0; refused === undefined && i < 10_000; i++)
      await put(store, "/1", `${i}-${"x".repeat(20_000)}`).then(
        () => answered.push(String(i)),
        (error: unknown) => {
          refused = error;
        },
      );
    expect(refused).toMatchObject(isFull);
    expect(answered.length).toBeGreaterThan(10);
    const { revision } = store;
    await store.close();
    store = openStore({ file });
    expect([store.revision, store.get("/1")?.bytes.toString().split("-")[0]]).toEqual([revision, answered.at(-1)]);
  });
  it("recovers and refills the reserve when space is freed", async () => {
    leave(0);
    await expect(put(store, "/new", "x".repeat(50_000))).rejects.toMatchObject(isFull);
    leave(10_000);
    await put(store, "/new");
    expect(store.get("/new")).toBeDefined();
    await waitFor(() => expect(existsSync(`${file}-reserve`)).toBe(true));
  });
});
