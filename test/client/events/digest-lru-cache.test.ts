import { describe, expect, it } from "vitest";
import { DigestLruCache, digest } from "../../../client/events/digest-lru-cache.js";

describe("DigestLruCache", () => {
  it("matches a reference LRU map under random operations", () => {
    const recent = new DigestLruCache<string>(64);
    const map = new Map<number, { time: number; value: string }>();
    let seed = 5;
    for (let i = 0; i < 20_000; i++) {
      seed = (seed * 1103515245 + 12345) % 2147483648;
      const key = digest(`text ${Math.floor((seed / 2147483648) ** 2 * 200)}`);
      const known = map.get(key);
      expect(recent.get(key)).toEqual(known);
      if (known) map.delete(key);
      if (i % 3 > 0 || known)
        map.set(key, i % 3 > 0 ? { time: i, value: `value ${i}` } : (known as { time: number; value: string }));
      if (i % 3 > 0) recent.set(key, i, `value ${i}`);
      if (map.size > 64) map.delete([...map.keys()][0]);
    }
    expect(map.size).toBe(64);
  });
});
