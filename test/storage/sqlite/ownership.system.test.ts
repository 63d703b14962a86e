/**
 * The items of sqlite.org/howtocorrupt.html that can apply to a store. copy-check.test.ts has 1.2 (backups during a
 * transaction), 1.3 and 1.4 (missing or mispaired journals at the start), and test/crash has 8.2 (journal mode
 * switches). The others concern hardware, other operating systems, C code or fixed bugs.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import fs from "node:fs";
import path from "node:path";
import { text } from "node:stream/consumers";
import { Worker } from "node:worker_threads";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { isStoreLocked, lockStore, openStore } from "../../../storage/index.js";
import { openDatabase } from "../../../storage/sqlite/open.js";
import { schema } from "../../../storage/sqlite/schema.js";
import { bundle } from "../../crash/child.js";
import { hashFiles } from "../../support/hash-files.js";
import { findDrivers } from "../drivers.js";
import { put, scratch } from "../helpers.js";

const home = scratch();
const other = home.path("other.cjs");
beforeAll(() => bundle(new URL("other.ts", import.meta.url), other));
afterAll(() => home.remove());

const runOther = (...args: string[]) => execFileSync(process.execPath, [other, ...args], { encoding: "utf8" }).trim();

describe.each(findDrivers())("a store on $name", (sqlite) => {
  let folder: string;
  let file: string;
  beforeEach(() => {
    folder = fs.mkdtempSync(home.path("state-"));
    file = path.join(folder, "store.db");
  });

  function open(at = file) {
    const store = openStore({ file: at, sqlite });
    onTestFinished(() => store.close());
    return store;
  }
  /** Copies the folder as `kill -9` would leave it, and returns the copy's database. */
  function copyFolder() {
    const copy = fs.mkdtempSync(home.path("copy-"));
    fs.cpSync(folder, copy, { recursive: true });
    return path.join(copy, "store.db");
  }

  it.skipIf(process.platform === "win32")("releases its lock if its WAL does not fit into its file", async () => {
    const store = open();
    await put(store, "/first", "x".repeat(400_000));
    await store.close();
    // As on a full disk, the last checkpoint fails, because no file may exceed 512 KiB.
    const limited = ["-c", 'ulimit -f 512; exec "$@"', "bash", process.execPath, other, file, "grow", sqlite.name];
    expect(execFileSync("bash", limited, { encoding: "utf8" })).toBe("free\n");
    expect(fs.existsSync(`${file}-wal`)).toBe(true);
    expect(open().count("/")).toBe(2);
  });

  it("releases its lock if the handler of a notice throws", async () => {
    await put(open(), "/a", "1");
    const copy = copyFolder();
    const replacement = path.join(folder, "replacement.db");
    await openStore({ file: replacement, sqlite }).close();
    fs.renameSync(replacement, copy);
    const onNotice = (): never => {
      throw new Error("the handler failed");
    };
    expect(() => openStore({ file: copy, sqlite, onNotice })).toThrow("the handler failed");
    expect(isStoreLocked(copy, sqlite)).toBe(false);
  });
  const keysIn = (at: string) =>
    open(at)
      .list("")
      .entries.map(({ key }) => key);

  it("refuses other processes after its own has closed a descriptor of the file (2.1, 2.2)", async () => {
    const store = open();
    await put(store, "/a");
    copyFolder();
    expect(runOther(file, "store")).toBe("locked");
    await put(store, "/b");
    expect(keysIn(copyFolder())).toEqual(["/a", "/b"]);
  });

  it("refuses another thread, which may have another copy of SQLite, and keeps SQLite's lock (2.2.1)", async () => {
    await put(open(), "/a");
    expect(await text(new Worker(other, { argv: [file, "store"], stdout: true }).stdout)).toBe("locked\n");
    expect(runOther(file, "read")).toBe("SQLITE_BUSY");
  });

  it("respects a process that holds only SQLite's lock, until it is killed (2.3)", async () => {
    await open().close();
    const holder = spawn(process.execPath, [other, file, "hold"]);
    onTestFinished(() => void holder.kill());
    await once(holder.stdout, "data");
    expect(isStoreLocked(file, sqlite)).toBe(true);
    expect(() => open()).toThrow("is in use");
    holder.kill("SIGKILL");
    await once(holder, "exit");
    expect(isStoreLocked(file, sqlite)).toBe(false);
  });

  it.each([
    ["hard link", fs.linkSync],
    ["symbolic link", fs.symlinkSync],
  ])("refuses a second owner through a %s (2.5)", async (_, link) => {
    await put(open(), "/a");
    copyFolder();
    link(file, `${folder}.db`);
    expect(runOther(`${folder}.db`, "store")).toBe("locked");
  });

  it("finds the WAL of a file that is opened through a symbolic link (2.5)", async () => {
    await put(open(), "/a");
    fs.symlinkSync(copyFolder(), `${folder}.db`);
    const notices: string[] = [];
    const store = openStore({ file: `${folder}.db`, sqlite, onNotice: (notice) => notices.push(notice) });
    expect([store.count(""), notices]).toEqual([1, []]);
    await store.close();
  });

  it("does not pass its locks on to a child process (2.6)", async () => {
    const store = open();
    const child = spawn(process.execPath, ["-e", "process.stdin.resume()"]);
    onTestFinished(() => void child.kill());
    await once(child, "spawn");
    await store.close();
    expect(runOther(file, "store")).toBe("open");
  });

  it("is not overwritten by the output of a process that starts without standard streams (1.1)", async () => {
    const store = open();
    await put(store, "/a");
    await store.close();
    execFileSync("sh", ["-c", '"$@" <&- >&- 2>&-', "sh", process.execPath, other, file, "store"]);
    expect(keysIn(file)).toEqual(["/a"]);
  });

  it("syncs checkpoints, keeps a journal and maps no memory (3, 5, 7)", () => {
    const { db, close } = openDatabase(file, schema, { sqlite });
    onTestFinished(close);
    const expected = { synchronous: 1, checkpoint_fullfsync: 1, journal_mode: "wal", mmap_size: 0, writable_schema: 0 };
    for (const [name, value] of Object.entries(expected)) expect(db.pragma(name, { simple: true }), name).toBe(value);
  });

  it.each([
    ["removed", () => fs.rmSync(folder, { recursive: true })],
    ["moved", () => fs.renameSync(folder, `${folder}-moved`)],
  ])("refuses writes after its folder is %s, and leaves its successor alone (2.4)", async (_, takeAway) => {
    const store = open();
    await put(store, "/old");
    takeAway();
    await put(open(), "/new");
    const before = hashFiles(folder);
    await expect(put(store, "/lost")).rejects.toThrow(`${file} was replaced while it was in use`);
    await expect(store.compact(store.revision)).rejects.toMatchObject({ code: "lost" });
    await store.close();
    expect(hashFiles(folder)).toEqual(before);
  });

  it("leaves exactly the acknowledged writes in a folder that was moved (2.4)", async () => {
    const store = open();
    await put(store, "/a");
    fs.renameSync(folder, `${folder}-moved`);
    await expect(put(store, "/b")).rejects.toThrow("was removed or moved");
    await store.close();
    expect(fs.existsSync(folder)).toBe(false);
    folder += "-moved";
    expect(keysIn(copyFolder())).toEqual(["/a"]);
  });

  it("refuses writes after its WAL is removed, and saves the earlier ones when it closes (1.3)", async () => {
    const store = open();
    await put(store, "/a");
    fs.rmSync(`${file}-wal`);
    await expect(put(store, "/b")).rejects.toThrow(`${file}-wal was removed or moved`);
    await store.close();
    expect(keysIn(file)).toEqual(["/a"]);
  });

  it("refuses writes after an older backup has overwritten its WAL in place (1, 1.2)", async () => {
    const store = open();
    await put(store, "/a");
    const backup = fs.readFileSync(`${file}-wal`);
    await put(store, "/b");
    fs.writeFileSync(`${file}-wal`, backup);
    await expect(put(store, "/c")).rejects.toThrow("was overwritten");
  });

  it.each(["closed", "killed", "emptied"])(
    "isStoreLocked does not modify the files of a store that was %s",
    async (state) => {
      const store = open();
      await put(store, "/a");
      if (state === "closed") await store.close();
      const copy = copyFolder();
      if (state === "emptied") fs.truncateSync(copy);
      const before = hashFiles(path.dirname(copy));
      expect(isStoreLocked(copy, sqlite)).toBe(false);
      expect(hashFiles(path.dirname(copy))).toEqual(before);
      expect(keysIn(copy)).toEqual(state === "emptied" ? [] : ["/a"]);
    },
  );

  it("cannot be opened while it is claimed for deletion", async () => {
    await open().close();
    onTestFinished(lockStore(file, sqlite));
    expect(runOther(file, "store")).toBe("locked");
  });
});
