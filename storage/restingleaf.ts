/** Entries whose bytes are in a pack. Of their keys there is only what sets each apart from the one before it. */
import { type Packed, StoredEntry } from "./entry.js";
import { rank } from "./keys.js";
import type { EntryBytes } from "./pack.js";
import type { KeyValue } from "./store.js";

/** The number of entries in a leaf: finding or removing one takes a few microseconds. */
export const RESTING_LIMIT = 64;

/** The numbers that are stored for each entry: two revisions, the place of its bytes, and the lengths of the parts of its key. */
const NUMBERS = 4;
const HALF = 2 ** 16;
const WHOLE = 2 ** 32;

/** An entry whose bytes are in a pack. */
export interface Resting {
  readonly entry: StoredEntry;
  readonly packed: Packed;
}

/** Undefined if the entry cannot rest: its bytes are not in a pack yet, or its numbers are too large. */
export function restingOf(entry: KeyValue | undefined): Resting | undefined {
  if (!(entry instanceof StoredEntry && entry.seldomRead) || entry.revision >= WHOLE || entry.key.length >= HALF) return undefined;
  const { packed } = entry;
  return packed && { entry, packed };
}

/**
 * Neighbouring entries that are not in use, in a form that takes some tens of bytes for each instead of hundreds. Of each key, it stores only the part that
 * differs from the key before. Reading an entry makes a new object. Immutable.
 */
export class RestingLeaf {
  readonly length: number;
  readonly last: string;
  readonly #text: string;
  readonly #numbers: Uint32Array;
  readonly #packs: readonly EntryBytes[];

  /** Sorted by key; at least one. */
  constructor(resting: readonly Resting[]) {
    this.length = resting.length;
    this.last = resting[resting.length - 1].entry.key;
    this.#numbers = new Uint32Array(resting.length * NUMBERS);
    const packs = new Map<EntryBytes, number>();
    let text = "";
    let before = "";
    for (let i = 0; i < resting.length; i++) {
      const { entry, packed } = resting[i];
      const { key, revision } = entry;
      const shared = sharedLength(before, key);
      const pack = packs.get(packed.pack) ?? packs.size;
      packs.set(packed.pack, pack);
      this.#numbers[i * NUMBERS] = revision;
      this.#numbers[i * NUMBERS + 1] = packed.pack.createdOf ? 0 : entry.created;
      this.#numbers[i * NUMBERS + 2] = pack * HALF + packed.place;
      this.#numbers[i * NUMBERS + 3] = shared * HALF + key.length - shared;
      text += key.slice(shared);
      before = key;
    }
    this.#packs = [...packs.keys()];
    // copied into one string, because V8 would otherwise keep all parts
    this.#text = Buffer.from(text).toString();
  }

  get(key: string): StoredEntry | undefined {
    const { offset, isThere } = this.#search(key);
    return isThere ? this.slice(offset, offset + 1)[0] : undefined;
  }

  /** The entries from which the leaf was made. */
  resting(): Resting[] {
    return this.slice().flatMap((entry) => restingOf(entry) ?? []);
  }

  /** A leaf without this key; at least one entry must remain. */
  without(key: string): RestingLeaf {
    return new RestingLeaf(this.resting().filter(({ entry }) => entry.key !== key));
  }

  /** The index of the first key that is not below this one. */
  offsetOf(key: string): number {
    return this.#search(key).offset;
  }

  slice(start = 0, end = this.length): StoredEntry[] {
    const entries: StoredEntry[] = [];
    let key = "";
    for (let i = 0, at = 0; i < end; i++) {
      const name = this.#numbers[i * NUMBERS + 3];
      const next = at + (name % HALF);
      key = key.slice(0, Math.floor(name / HALF)) + this.#text.slice(at, next);
      at = next;
      if (i < start) continue;
      const place = this.#numbers[i * NUMBERS + 2];
      entries.push(
        new StoredEntry(key, this.#numbers[i * NUMBERS], this.#numbers[i * NUMBERS + 1], { pack: this.#packs[Math.floor(place / HALF)], place: place % HALF }),
      );
    }
    return entries;
  }

  /** Searches without building the keys, by comparing only their different parts. */
  #search(key: string): { readonly offset: number; readonly isThere: boolean } {
    /** How many characters the previous key, which is smaller, has in common with the wanted one. */
    let common = 0;
    for (let i = 0, at = 0; i < this.length; i++) {
      const name = this.#numbers[i * NUMBERS + 3];
      const shared = Math.floor(name / HALF);
      const end = at + (name % HALF);
      if (shared < common) return { offset: i, isThere: false };
      if (shared === common) {
        while (at < end && this.#text.charCodeAt(at) === key.charCodeAt(common)) {
          at++;
          common++;
        }
        if (common === key.length) return { offset: i, isThere: at === end };
        if (at < end && rank(this.#text.charCodeAt(at)) > rank(key.charCodeAt(common))) return { offset: i, isThere: false };
      }
      at = end;
    }
    return { offset: this.length, isThere: false };
  }
}

/** As many leaves as these entries need. */
export function restingLeaves(resting: readonly Resting[]): RestingLeaf[] {
  const leaves: RestingLeaf[] = [];
  for (let i = 0; i < resting.length; i += RESTING_LIMIT) leaves.push(new RestingLeaf(resting.slice(i, i + RESTING_LIMIT)));
  return leaves;
}

function sharedLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a.charCodeAt(length) === b.charCodeAt(length)) length++;
  return length;
}
