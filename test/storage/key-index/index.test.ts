import { describe, expect, it } from "vitest";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { StoredEntry } from "../../../storage/entries/entry.js";
import { KeyIndex } from "../../../storage/key-index/index.js";
import { LazyKeyRange } from "../../../storage/large/lazy-key-range.js";
import { DiskEntries } from "../../../storage/sqlite/disk-entries.js";

const EVENTS = "/registry/events/";
const keyAt = (i: number): string => `${EVENTS}${10_000 + i}`;

function filed(key: string, revision: number): StoredEntry {
  const pack = new DiskEntries({ read: () => ({ created: 1, bytes: Buffer.from(key) }) });
  return new StoredEntry(key, revision, 0, { pack, index: pack.add(revision), seldomRead: true });
}

/** An index of every second key, in three unloaded chunks. Each chunk ends with a deleted key. */
function unreadIndex(firstRevision: number): { index: KeyIndex; revisions: Map<string, number>; reads: number[] } {
  const revisions = new Map<string, number>();
  const reads: number[] = [];
  const pieces = [0, 1, 2].map((piece) => {
    const entries = Array.from({ length: 500 }, (_, i) =>
      filed(keyAt(piece * 1000 + 2 * i), firstRevision + piece * 500 + i),
    );
    for (const { key, revision } of entries) revisions.set(key, revision);
    return new LazyKeyRange(entries.length, keyAt(piece * 1000 + 999), () => {
      reads.push(piece);
      return entries;
    });
  });
  return { index: new KeyIndex(pieces), revisions, reads };
}

describe.each([
  ["32-bit revisions", 1],
  ["revisions too large to pack", 2 ** 32],
])("KeyIndex with lazily loaded keys and %s", (_, firstRevision) => {
  it("loads only the key's chunk on the first get", () => {
    const { index, revisions, reads } = unreadIndex(firstRevision);
    expect(index.get(keyAt(1500))?.revision).toBe(revisions.get(keyAt(1500)));
    expect(index.get(keyAt(1501))).toBeUndefined();
    expect(reads).toEqual([1]);
  });

  it("deletes a key that is not loaded yet", () => {
    const { index } = unreadIndex(firstRevision);
    index.delete(keyAt(1500));
    expect([index.get(keyAt(1500)), index.count(EVENTS)]).toEqual([undefined, 1499]);
  });

  it("matches a reference map for any order of operations", () => {
    const random = seededRandom(7);
    const below = (limit: number): number => Math.floor(random() * limit);
    for (let round = 0; round < 40; round++) {
      const { index, revisions } = unreadIndex(firstRevision);
      const sorted = (): string[] => [...revisions.keys()].sort();
      for (let step = 0; step < 8; step++) {
        // some keys come after the last piece
        const key = keyAt(below(3300));
        const uses = [
          () => expect(index.get(key)?.revision).toBe(revisions.get(key)),
          () =>
            expect(index.count(key.slice(0, -2))).toBe(
              sorted().filter((candidate) => candidate.startsWith(key.slice(0, -2))).length,
            ),
          () => {
            const following = sorted().filter((candidate) => candidate >= key);
            const { entries, remaining } = index.list(EVENTS, key, 600);
            expect([entries.map((entry) => entry.key).join(), remaining]).toEqual([
              following.slice(0, 600).join(),
              Math.max(0, following.length - 600),
            ]);
          },
          () => {
            index.put(filed(key, firstRevision + 2000 + step));
            revisions.set(key, firstRevision + 2000 + step);
          },
          () => {
            index.delete(key);
            revisions.delete(key);
          },
          () => index.notePacked(10_000),
        ];
        uses[below(uses.length)]();
      }
      const { entries } = (round % 2 === 0 ? index : index.fork()).list(EVENTS);
      expect(entries.map(({ key, revision }) => [key, revision]).join()).toBe(
        sorted()
          .map((key) => [key, revisions.get(key)])
          .join(),
      );
    }
  });
});
