import { afterAll, describe, expect, it } from "vitest";
import { CompactedError, openStore, type Store } from "../../../storage/index.js";
import { DiskEntries } from "../../../storage/sqlite/disk-entries.js";
import { findDrivers } from "../drivers.js";
import { contents, put, record, remove, scratch, text } from "../helpers.js";

const folder = scratch();
afterAll(() => folder.remove());

describe("lazy loading from SQLite after a restart", () => {
  it.each(findDrivers())(
    "reads rarely used entries on demand, including for forks and watches ($name)",
    async (sqlite) => {
      const file = folder.path(`${sqlite.name.replace(":", "-")}.db`);
      const first = openStore({ file, sqlite });
      // more than one read batch, followed by a binary value
      const keys = Array.from({ length: 300 }, (_, i) => `/events/${1000 + i}`);
      for (const key of [...keys, "/eventsof", "/pods/a"]) void put(first, key, `${key} é`);
      await first.write("/pods/b", () => ({ action: "put", encode: () => ({ bytes: Buffer.from([0xff, 0]) }) }));
      await remove(first, keys[7]);
      const before = contents(first.list("/").entries);
      await first.close();

      const store = openStore({ file, sqlite, seldomReadPrefix: "/events/" });
      expect(contents(store.list("/").entries)).toEqual(before);
      const fork = store.fork();
      const late = store.get(keys[2]);
      const watch = record(store, "/");
      await remove(store, keys[0]);
      await put(store, keys[1], "new");
      await remove(store, keys[2]);
      await store.compact(store.revision);
      expect(watch.lines()).toEqual([
        `306 delete ${keys[0]} gone@306<${keys[0]} é@2`,
        `307 put ${keys[1]} new@307<${keys[1]} é@3`,
        `308 delete ${keys[2]} gone@308<${keys[2]} é@4`,
      ]);
      expect(contents(fork.list("/").entries)).toEqual(before);
      expect(late?.bytes.toString()).toBe(`${keys[2]} é@4`);
      await Promise.all([store.close(), fork.close()]);
    },
  );

  it("keeps the previous value of a watch event readable after compaction", async () => {
    const file = folder.path("previous.db");
    const first = openStore({ file });
    // Two keys, because the reader caches the last row.
    const keys = ["/events/a", "/events/b"];
    for (const key of keys) await put(first, key, "old");
    await first.close();

    const store = openStore({ file, seldomReadPrefix: "/events/" });
    const watch = record(store, "/");
    for (const key of keys) await put(store, key, "new");
    await store.compact(store.revision);
    expect(watch.lines()).toEqual(["4 put /events/a new@4<old@2", "5 put /events/b new@5<old@3"]);
    await store.close();
  });

  it.each(findDrivers())(
    "leaves all values of a large store on disk, and keeps their create revisions ($name)",
    async (sqlite) => {
      const file = folder.path(`large-${sqlite.name.replace(":", "-")}.db`);
      const first = openStore({ file, sqlite });
      // more keys than are read at once, with characters that could be taken for separators
      const keys = Array.from(
        { length: 4200 },
        (_, i) => `/${i % 2 ? "events" : "pods"}/${i}${i % 100 ? "" : '\n"é😀'}`,
      );
      await Promise.all([...keys, ...keys.slice(0, 50)].map((key) => put(first, key, key)));
      await first.write("/pods/1000.", () => ({ action: "put", encode: () => ({ bytes: Buffer.from([1, 0, 0xff]) }) }));
      await remove(first, keys[8]);
      const all = (store: Store): string =>
        store
          .list("/")
          .entries.map(({ key, revision, created, bytes }) => `${key} ${revision} ${created} ${bytes.toString("hex")}`)
          .join();
      const before = all(first);
      await first.close();

      const store = openStore({ file, sqlite, seldomReadPrefix: "/events/", readAtOnce: 100 });
      const [old, other] = [store.get(keys[2]), store.get(keys[4])];
      expect(old?.isOnDisk).toBe(true);
      expect(store.get(keys[2])).toBe(old);
      expect(all(store)).toBe(before);
      const written = await put(store, keys[2], "new");
      expect(written.entry?.created).toBe(4);
      await store.compact(store.revision);
      expect(text(old)).toBe(`${keys[2]}@4204`);
      await store.close();
      expect(() => other?.bytes).toThrow("closed");
    },
  );

  it("loads only the first megabytes at startup, even with few entries", async () => {
    const file = folder.path("few-large.db");
    const first = openStore({ file });
    const keys = Array.from({ length: 12 }, (_, i) => `/pods/${10 + i}`);
    await Promise.all(keys.map((key) => put(first, key, "x".repeat(1024 * 1024))));
    const texts = keys.map((key) => text(first.get(key)));
    await first.close();
    const store = openStore({ file });
    expect([store.get(keys[0])?.isOnDisk, store.get(keys[11])?.isOnDisk]).toEqual([false, true]);
    const fork = store.fork();
    await store.close();
    expect(keys.every((key, i) => text(fork.get(key)) === texts[i])).toBe(true);
    await fork.close();
  });

  it.each(findDrivers())(
    "counts, gets, lists and writes correctly before the keys are loaded ($name)",
    async (sqlite) => {
      const file = folder.path(`unread-${sqlite.name.replace(":", "-")}.db`);
      const prefix = "/registry/events/";
      const first = openStore({ file, sqlite });
      const keys = Array.from({ length: 9000 }, (_, i) => `${prefix}${10_000 + i}${i === 8191 ? '\0"é' : ""}`);
      await Promise.all(
        [...keys, prefix, "/registry/endpoints/a", "/registry/events0"].map((key) => put(first, key, "a")),
      );
      // the last key of the first piece, and the last of all
      await Promise.all([4095, 8999].map((i) => remove(first, keys[i])));
      const all = (store: Store): string[] => store.list("/").entries.map(({ key, revision }) => `${key} ${revision}`);
      const before = all(first);
      await first.close();

      const uses: ((store: Store) => unknown)[] = [
        (store) =>
          expect([store.count(prefix), store.count(`${prefix}15`), store.count("")]).toEqual([8999, 1000, 9001]),
        (store) =>
          expect([4095, 4096, 8191].map((i) => store.get(keys[i])?.key)).toEqual([undefined, keys[4096], keys[8191]]),
        (store) =>
          expect(store.list(prefix, { from: keys[4094], limit: 2 })).toMatchObject({
            entries: [{ key: keys[4094] }, { key: keys[4096] }],
            remaining: 4902,
          }),
        (store) => expect(store.list(`${prefix}11`, { from: keys[8500] }).entries).toEqual([]),
        (store) => expect(text(store.fork().get(keys[5000]))).toBe("a@5002"),
        (store) =>
          Promise.all(
            [keys[4095], keys[8999], "/registry/eventsa", "/registry/eve/a"].map((key) =>
              put(store, key, "b").then(() => remove(store, key)),
            ),
          ),
      ];
      for (const use of uses) {
        const store = openStore({ file, sqlite, seldomReadPrefix: prefix });
        await use(store);
        expect(all(store).join()).toBe(before.join());
        await store.close();
      }
    },
  );

  it("throws CompactedError for an entry whose row was removed", () => {
    const entries = new DiskEntries({ read: () => undefined });
    expect(() => entries.bytesAt(entries.add(5))).toThrow(CompactedError);
  });
});
