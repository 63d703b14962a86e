import { describe, expect, it } from "vitest";
import { type KeyValue, openStore } from "../../storage/index.js";
import { contents, lines, nextTurn, put, record, remove } from "./helpers.js";

const filler = "what all of them say ".repeat(50);

describe("a rarely read entry", () => {
  it("is compressed in the background, and reads back unchanged", async () => {
    const store = openStore({ file: ":memory:" });
    const watch = record(store, "/");
    const write = async (key: string): Promise<KeyValue> => {
      const encode = (revision: number) => ({
        bytes: Buffer.from(`${filler}${key}@${revision}`),
        memo: {},
        seldomRead: true,
      });
      return (await store.write(key, () => ({ action: "put", encode }))).entry as KeyValue;
    };
    const keys = Array.from({ length: 300 }, (_, i) => `/${1000 + i}`);
    const first = await write(keys[0]);
    const written = first.bytes;
    for (const key of keys.slice(1)) await write(key);
    expect([first.memo, store.get(keys[299])?.memo]).toEqual([undefined, {}]);
    // wait until the original buffer is released
    while (first.bytes === written) await nextTurn();
    const expected = keys.map((key, i) => `${filler}${key}@${i + 2}`);
    expect(contents(store.list("/").entries)).toEqual(keys.map((key, i) => `${key}=${expected[i]}`));
    // adjacent entries share one decompressed buffer
    expect(store.get(keys[1])?.bytes.buffer).toBe(first.bytes.buffer);
    const fork = store.fork();
    await put(store, keys[0], "new");
    await remove(store, keys[1]);
    expect(contents(fork.list("/").entries.slice(0, 2))).toEqual([
      `${keys[0]}=${expected[0]}`,
      `${keys[1]}=${expected[1]}`,
    ]);
    expect(watch.lines().slice(300)).toEqual([
      `302 put ${keys[0]} new@302<${expected[0]}`,
      `303 delete ${keys[1]} gone@303<${expected[1]}`,
    ]);
    expect(lines(record(store, "/", 1).runs.flat())).toEqual(watch.lines());
    await Promise.all([store.close(), fork.close()]);
  });
});
