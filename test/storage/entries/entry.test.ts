import { describe, expect, it } from "vitest";
import type { StoredEntry } from "../../../storage/entries/entry.js";
import { openStore, type Store } from "../../../storage/index.js";
import { waitFor } from "../../support/wait-for.js";
import { contents, nextTurn, record } from "../helpers.js";

const KILOBYTE = "x".repeat(1024);
/** Writes in one turn of the event loop. On a busy machine, a turn for each would take too long. */
const TOGETHER = 50;

/**
 * A store with `count` 1 KB entries whose bytes can be regenerated from the parsed value. `createdCount` counts regenerations.
 */
async function filled(
  count: number,
): Promise<{ store: Store; createdCount(): number; write(key: string, word: string): Promise<unknown> }> {
  const store = openStore({ file: ":memory:" });
  let createdCount = 0;
  const form = {
    serialize(memo: unknown): string {
      createdCount++;
      return String(memo);
    },
  };
  const write = (key: string, word: string): Promise<unknown> =>
    store.write(key, () => ({
      action: "put",
      encode(revision) {
        const text = `${word}@${revision}${KILOBYTE}`;
        return { bytes: text, memo: text, memoFormat: form };
      },
    }));
  // the parsed values of unwatched entries would be dropped
  record(store, "/");
  for (let i = 0; i < count; i += TOGETHER)
    await Promise.all(Array.from({ length: TOGETHER }, (_, n) => write(`/${10_000 + i + n}`, "first")));
  return { store, createdCount: () => createdCount, write };
}

describe("StoredEntry", () => {
  it("keeps both its bytes and its parsed value in a small store", async () => {
    const { store, createdCount } = await filled(1000);
    expect(contents(store.list("/").entries)[0]).toBe(`/10000=first@2${KILOBYTE}`);
    expect(createdCount()).toBe(0);
    await store.close();
  });

  it("drops its bytes when cold in a large store, and regenerates them unchanged", async () => {
    const { store, createdCount, write } = await filled(10_000);
    const { entries } = store.list("/");
    // shrinking is deferred, so that it does not delay writers
    expect(entries.every((entry) => (entry as StoredEntry).isShrinkable)).toBe(true);
    await waitFor(() => expect((entries[1500] as StoredEntry).isShrinkable).toBe(false));
    expect(contents(entries)).toEqual(entries.map(({ key }, i) => `${key}=first@${i + 2}${KILOBYTE}`));
    expect(createdCount()).toBeGreaterThan(1500);
    const fork = store.fork();
    await write("/10000", "second");
    await write("/10001", "second");
    await nextTurn();
    expect(store.get("/10000")?.bytes.toString()).toBe(`second@10002${KILOBYTE}`);
    // a replaced entry is still readable at its old revision and in the fork
    expect(store.list("/10000", { at: 10_001 }).entries[0]?.bytes.toString()).toBe(`first@2${KILOBYTE}`);
    expect(fork.get("/10000")?.bytes.toString()).toBe(`first@2${KILOBYTE}`);
    await Promise.all([store.close(), fork.close()]);
  });
});
