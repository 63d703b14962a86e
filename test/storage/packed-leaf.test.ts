import { describe, expect, it } from "vitest";
import { type KeyValue, openStore, type Store } from "../../storage/index.js";
import { contents, nextTurn, record } from "./helpers.js";

const filler = "what all of them say ".repeat(50);

const write = async (store: Store, key: string): Promise<string> => {
  const encode = (revision: number) => ({ bytes: `${filler}${key}@${revision}`, memo: {}, seldomRead: true });
  const { entry } = await store.write(key, () => ({ action: "put", encode }));
  return `${key}=${entry?.bytes}`;
};
const remove = (store: Store, key: string): Promise<unknown> =>
  store.write(key, () => ({ action: "delete", encode: () => ({ bytes: "gone" }) }));

/** Whether the key is in a packed leaf, which creates a new entry object for each read. */
function isPacked(store: Store, key: string): boolean {
  const entry = store.get(key);
  return store.get(key) !== entry;
}

const random = (seed: number) => (below: number) => {
  seed = (seed * 1103515245 + 12345) % 2147483648;
  return Math.floor((seed / 2147483648) * below);
};

/** Event-like keys, including similar prefixes and non-Latin names. */
const nameOf = (i: number): string =>
  `/registry/events/${["a", "ab", "b"][i % 3]}/web-${(i * 7919) % 4001}${["", ".1", ".12", "-é", "-\u{1f600}", "-\ufffd"][i % 6]}`;

describe("a store with thousands of packed entries", () => {
  it("gets, lists, updates and deletes them correctly, independently in each fork", async () => {
    const draw = random(11);
    const family = [{ store: openStore({ file: ":memory:" }) as Store, state: new Map<string, string>() }];
    const [origin] = family;
    const neighbours = ["/registry/endpoints/a/x", "/registry/flowschemas/x"];
    for (const key of neighbours) origin.state.set(key, await write(origin.store, key));
    for (let round = 0; round < 8; round++) {
      for (const { store, state } of family) {
        const keys = Array.from({ length: 1000 }, () => nameOf(draw(6000)));
        await Promise.all(
          keys.map(async (key) => {
            if (draw(4) > 0) state.set(key, await write(store, key));
            else {
              state.delete(key);
              await remove(store, key);
            }
          }),
        );
        // a key can be written twice in one batch, so take its final value from the store
        for (const key of keys) {
          const entry = store.get(key);
          if (entry) state.set(key, `${key}=${entry.bytes}`);
          else state.delete(key);
        }
        for (let turn = 0; turn < 20; turn++) await nextTurn();
      }
      if (round % 4 === 3) family.push({ store: origin.store.fork(), state: new Map(origin.state) });
    }
    expect([...origin.state.keys()].filter((key) => isPacked(origin.store, key)).length).toBeGreaterThan(1000);
    for (const { store, state } of family) {
      const order = [...state.keys()].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
      const expected = order.map((key) => state.get(key));
      expect(contents(store.list("/").entries)).toEqual(expected);
      expect(contents(order.flatMap((key) => store.get(key) ?? []))).toEqual(expected);
      expect(store.get("/registry/events/a/web-")).toBeUndefined();
      for (const prefix of ["/registry/events/a/", "/registry/events/ab/web-1", "/registry/events/"]) {
        const there = order.filter((key) => key.startsWith(prefix));
        expect(store.count(prefix)).toBe(there.length);
        // page by page, as clients do it
        const pages: KeyValue[] = [];
        for (let from: string | undefined = prefix; from;) {
          const { entries, remaining }: { entries: readonly KeyValue[]; remaining: number } = store.list(prefix, {
            from,
            limit: 97,
          });
          pages.push(...entries);
          expect(remaining).toBe(there.length - pages.length);
          from = remaining > 0 ? `${entries[entries.length - 1].key}\0` : undefined;
        }
        expect(pages.map(({ key }) => key)).toEqual(there);
      }
    }
    await Promise.all(family.map(({ store }) => store.close()));
  });

  it("keeps their previous values for past revisions and watch events", async () => {
    const store = openStore({ file: ":memory:" });
    const keys = Array.from({ length: 6000 }, (_, i) => `/events/${10_000 + i}`);
    const written = await Promise.all(keys.map((key) => write(store, key)));
    while (!isPacked(store, keys[100])) {
      await nextTurn();
      await write(store, "/events/0");
    }
    const { revision } = store;
    const watch = record(store, "/events/1");
    const second = await write(store, keys[100]);
    await remove(store, keys[101]);
    expect(contents(store.list(keys[100]).entries)).toEqual([second]);
    expect(contents(store.list("/events/101", { at: revision, limit: 3 }).entries)).toEqual(written.slice(100, 103));
    const before = written.slice(100, 102).map((line) => line.split("=")[1]);
    expect(watch.lines()).toEqual([
      `${revision + 1} put ${second.replace("=", " ")}<${before[0]}`,
      `${revision + 2} delete ${keys[101]} gone<${before[1]}`,
    ]);
    await store.close();
  });
});
