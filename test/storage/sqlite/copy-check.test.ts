import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type OpenedStore, openStore } from "../../../storage/index.js";
import type { Database } from "../../../storage/sqlite/database.js";
import { defaultSqliteDriver, type SqliteDriver } from "../../../storage/sqlite/driver.js";
import { parseSealPage, readSeal } from "../../../storage/sqlite/seal.js";
import { waitFor } from "../../support/wait-for.js";
import { contents, put, scratch } from "../helpers.js";
import { openFolding } from "./folding.js";

/** Large enough to trigger a checkpoint with the small WAL limit of a full disk. */
const LARGE = "x".repeat(300_000);

let folder: ReturnType<typeof scratch>;
let stores: OpenedStore[];
beforeEach(() => {
  folder = scratch();
  stores = [];
});
afterEach(async () => {
  for (const store of stores) await store.close();
  folder.remove();
});

function open(
  file: string,
  sqlite?: SqliteDriver,
): { readonly store: OpenedStore; readonly notices: readonly string[] } {
  const notices: string[] = [];
  const store = openFolding(file, { sqlite, onNotice: (notice) => notices.push(notice) });
  stores.push(store);
  return { store, notices };
}
const stateOf = (store: OpenedStore): string[] => contents(store.list("/").entries);

/** What `kill -9` leaves at this moment: the files as they are. */
function killed(file: string, name: string): string {
  mkdirSync(folder.path(name));
  const copy = path.join(folder.path(name), "store.db");
  for (const end of ["", "-wal"]) if (existsSync(file + end)) copyFileSync(file + end, copy + end);
  return copy;
}

async function closedCopy(file: string, key: string): Promise<string> {
  const store = openStore({ file });
  await put(store, key);
  await store.close();
  const copy = folder.path(`copy of ${key.slice(1)}`);
  copyFileSync(file, copy);
  return copy;
}

describe("restoring a backup over a crashed database", () => {
  it("opens the backup's state, and moves the stale WAL aside", async () => {
    const file = folder.path("a.db");
    const copy = await closedCopy(file, "/a");
    const { store } = open(file);
    for (let i = 0; i < 50; i++) await put(store, `/later/${i}`);
    await put(store, "/a", "changed");
    const left = killed(file, "killed");
    copyFileSync(copy, left);
    const { store: back, notices } = open(left);
    expect(stateOf(back)).toEqual(["/a=v@2"]);
    expect(notices).toEqual([
      `${left} replaced another database file: the old store.db-wal was moved to ${left}-wal-old`,
    ]);
    await put(back, "/b");
    await back.close();
    expect(readdirSync(path.dirname(left)).sort()).toEqual(["store.db", "store.db-wal-old"]);
    expect(open(left).notices).toEqual([]);
  });

  it("detects the stale WAL for a VACUUM backup and for a copy of a running store", async () => {
    const file = folder.path("a.db");
    await closedCopy(file, "/a");
    const { store } = open(file);
    await put(store, "/b");
    store.copyTo(folder.path("vacuumed"));
    const running = killed(file, "running");
    await put(store, "/c", LARGE);
    await put(store, "/d");
    for (const [name, copy, expected] of [
      ["1", folder.path("vacuumed"), ["/a=v@2", "/b=v@3"]],
      ["2", running, ["/a=v@2"]],
    ] as const) {
      const left = killed(file, name);
      copyFileSync(copy, left);
      const { store: back, notices } = open(left);
      expect(stateOf(back)).toEqual(expected);
      expect(notices[0]).toContain("replaced another database file");
    }
  });
});

describe("a database file copied from a running store without its WAL", () => {
  const alone = (name: string): string => {
    copyFileSync(folder.path("a.db"), folder.path(name));
    return folder.path(name);
  };

  it("opens at its last checkpoint, and warns that later writes are missing", async () => {
    const { store } = open(folder.path("a.db"));
    await put(store, "/a");
    await store.compact(store.revision);
    await waitFor(() => expect(readFileSync(folder.path("a.db")).includes("v@2")).toBe(true));
    await put(store, "/b");
    const { store: copy, notices } = open(alone("copy.db"));
    expect(stateOf(copy)).toEqual(["/a=v@2"]);
    expect(notices).toEqual([
      expect.stringMatching(
        /copy\.db was copied while mockube was running, without copy\.db-wal: writes after 20.*Z are missing\. /,
      ),
    ]);
    await put(copy, "/c");
    await copy.close();
    expect(open(folder.path("copy.db")).notices).toEqual([]);
  });

  it("warns only once, even if it is closed without a write", async () => {
    await put(open(folder.path("a.db")).store, "/a", LARGE);
    const { store: copy, notices } = open(alone("copy.db"));
    expect(notices).toHaveLength(1);
    await copy.close();
    expect(open(folder.path("copy.db")).notices).toEqual([]);
  });

  it("is rejected and left unchanged if it has no data yet", async () => {
    const { store } = open(folder.path("a.db"));
    await put(store, "/a");
    const copy = alone("copy.db");
    const before = readFileSync(copy);
    expect(() => open(copy)).toThrow(
      /copy\.db was copied while mockube was running, without copy\.db-wal, and is empty: copy the whole folder while mockube is stopped/,
    );
    // SQLite's header can say that the file was closed
    expect(readFileSync(copy).subarray(100).equals(before.subarray(100))).toBe(true);
    expect(() => open(copy)).toThrow("and is empty");
  });

  it("is rejected as damaged if the copy is torn", async () => {
    const { store } = open(folder.path("a.db"));
    const write = (content: string) =>
      Promise.all(Array.from({ length: 500 }, (_, i) => put(store, `/${i}/${"k".repeat(200)}`, content)));
    await write("1");
    await put(store, "/large", LARGE);
    const early = readFileSync(folder.path("a.db"));
    await write("2");
    await put(store, "/large", LARGE);
    const late = readFileSync(folder.path("a.db"));
    const cut = 20 * 8192;
    writeFileSync(folder.path("torn.db"), Buffer.concat([early.subarray(0, cut), late.subarray(cut)]));
    expect(() => open(folder.path("torn.db"))).toThrow(/torn\.db is damaged: .* Restore it from a backup/);
  });
});

describe("a crash after any SQLite call", () => {
  it.each(["a file that was there", "a new file"])(
    "loses no acknowledged write and causes no warning with %s",
    async (kind) => {
      const file = folder.path("a.db");
      const before = kind === "a new file" ? undefined : await closedCopy(file, "/a");
      const moments: { readonly left: string; readonly answered: number }[] = [];
      let answered = 0;
      const moment = (): void => void moments.push({ left: killed(file, String(moments.length)), answered });
      /** Copies the files after each SQLite call. */
      const watched = (db: Database): Database => {
        const { exec, pragma, prepare } = db;
        const then =
          <A extends unknown[], T>(work: (...args: A) => T, self: unknown) =>
          (...args: A): T => {
            const result = work.apply(self, args);
            moment();
            return result;
          };
        db.exec = then(exec, db);
        db.pragma = then(pragma, db);
        db.prepare = (sql) => {
          const statement = prepare.call(db, sql);
          if (/^(INSERT|UPDATE|COMMIT)/.test(sql)) statement.run = then(statement.run, statement);
          return statement;
        };
        return db;
      };
      const { store } = open(file, {
        ...defaultSqliteDriver(),
        open: (name) => watched(defaultSqliteDriver().open(name)),
      });
      for (const content of ["1", LARGE, "3"]) {
        await put(store, "/b", content);
        answered = store.revision;
      }
      await store.close();
      moment();
      expect(moments.length).toBeGreaterThan(20);
      for (const { left, answered: revision } of moments) {
        const copied = killed(left, `${path.basename(path.dirname(left))}-copied`);
        const { store: again, notices } = open(left);
        expect(notices).toEqual([]);
        expect(again.revision).toBeGreaterThanOrEqual(revision);
        await again.close();
        if (!before) continue;
        // restoring an older backup must also be detected at this point
        copyFileSync(before, copied);
        expect(stateOf(open(copied).store)).toEqual(["/a=v@2"]);
      }
    },
  );
});

describe("a crash during a WAL restart", () => {
  // SQLite writes the WAL header, the frame header and the page separately. Linux can also interrupt a write at each
  // 4 KiB boundary, and the last of these is in the middle of the seal.
  it.each([32, 56, 4096, 8192])("loses nothing and causes no warning after %i bytes were written", async (written) => {
    const file = folder.path("a.db");
    const { store } = open(file);
    await put(store, "/a");
    const oldWal = readFileSync(`${file}-wal`);
    await put(store, "/large", LARGE);
    const left = killed(file, "killed");
    const newWal = readFileSync(`${left}-wal`);
    expect(newWal.subarray(0, 32)).not.toEqual(oldWal.subarray(0, 32));
    writeFileSync(`${left}-wal`, Buffer.concat([newWal.subarray(0, written), oldWal.subarray(written)]));

    const { store: again, notices } = open(left);
    expect(notices).toEqual([]);
    expect(stateOf(again)).toEqual(stateOf(store));
    await put(again, "/b");
    const next = open(killed(left, "killed again"));
    expect([stateOf(next.store), next.notices]).toEqual([stateOf(again), []]);
  });
});

describe("a database of an earlier release, without a seal", () => {
  /** Creates the files that such a release leaves after a crash. */
  async function earlier(): Promise<string> {
    const file = folder.path("a.db");
    await closedCopy(file, "/a");
    const db = defaultSqliteDriver().open(file);
    db.pragma("journal_mode = DELETE");
    db.exec("DROP TABLE seal");
    db.pragma("journal_mode = WAL");
    db.exec("INSERT INTO log VALUES (3, '/b', 3, 0, 0, CAST('old@3' AS BLOB))");
    const left = killed(file, "earlier");
    db.close();
    return left;
  }

  it("recovers its WAL, and is sealed by the first write", async () => {
    const left = await earlier();
    const { store, notices } = open(left);
    expect([stateOf(store), notices]).toEqual([["/a=v@2", "/b=old@3"], []]);
    await put(store, "/c");
    const again = killed(left, "again");
    expect(stateOf(open(again).store)).toEqual(["/a=v@2", "/b=old@3", "/c=v@4"]);
    const strange = killed(left, "strange");
    copyFileSync(folder.path("copy of a"), strange);
    expect(stateOf(open(strange).store)).toEqual(["/a=v@2"]);
  });

  it("is rejected if a mismatched WAL has corrupted it", async () => {
    const left = await earlier();
    const other = folder.path("other.db");
    const store = openStore({ file: other });
    for (let i = 0; i < 300; i++) await put(store, `/${i}`, "x".repeat(500));
    await store.close();
    copyFileSync(other, left);
    expect(() => open(left)).toThrow(/store\.db is damaged: /);
  });
});

describe("a WAL checkpoint", () => {
  /** A driver that calls `onCheckpoint` before each checkpoint. */
  const intercepting = (onCheckpoint: (db: Database) => void): SqliteDriver => ({
    ...defaultSqliteDriver(),
    open(name) {
      const db = defaultSqliteDriver().open(name);
      const { pragma } = db;
      db.pragma = (source, ...options) => {
        if (source.startsWith("wal_checkpoint")) onCheckpoint(db);
        return pragma.call(db, source, ...options);
      };
      return db;
    },
  });
  const failingCheckpoints = () =>
    intercepting(() => {
      throw new Error("database or disk is full");
    });

  it("skips fsync only while the WAL holds nothing but the seal", async () => {
    const file = await closedCopy(folder.path("a.db"), "/a");
    const levels: unknown[] = [];
    const { store } = open(
      file,
      intercepting((db) => levels.push(db.pragma("synchronous", { simple: true }))),
    );
    await put(store, "/b", LARGE);
    expect(levels).toEqual([0, 1]);
  });

  it("leaves a valid seal if it fails", async () => {
    const file = await closedCopy(folder.path("a.db"), "/a");
    const { store } = open(file, failingCheckpoints());
    await put(store, "/b");
    await store.close();
    const db = defaultSqliteDriver().open(file);
    const seal = readSeal(db);
    db.close();
    expect(seal).toMatchObject({ isWhole: true });
  });

  it("can fail without losing acknowledged writes in a later crash", async () => {
    const file = await closedCopy(folder.path("a.db"), "/a");
    const { store } = open(file, failingCheckpoints());
    await put(store, "/b");
    await put(store, "/c");
    const { store: recovered, notices } = open(killed(file, "killed"));
    expect([stateOf(recovered), notices]).toEqual([["/a=v@2", "/b=v@3", "/c=v@4"], []]);
  });
});

describe("parseSealPage", () => {
  it("returns undefined for a truncated page", () => {
    expect(parseSealPage(Buffer.from([0x0d]))).toBeUndefined();
  });
});
