/** Compact leaves for entries whose bytes are in a pack. Their keys are prefix-compressed. */
import { type PackLocation, StoredEntry } from "../entry.js";
import { utf8SortRank } from "../keys.js";
import type { KeyValue } from "../store.js";
import type { EntryBytes } from "./pack.js";

/** The number of entries in a leaf: finding or removing one takes a few microseconds. */
export const PACKED_LEAF_LIMIT = 64;

/**
 * The numbers that are stored for each entry: two revisions, the location of its bytes, and the lengths of the parts of
 * its key.
 */
const WORDS_PER_ENTRY = 4;
const UINT16_RANGE = 2 ** 16;
const UINT32_RANGE = 2 ** 32;

/** An entry whose bytes are in a pack. */
export interface PackedEntry {
  readonly entry: StoredEntry;
  readonly packed: PackLocation;
}

/**
 * Pairs an entry with its pack location. Returns undefined if the entry is not in a pack, or its revision or key is too
 * large for a packed leaf.
 */
export function asPackedEntry(entry: KeyValue | undefined): PackedEntry | undefined {
  if (
    !(entry instanceof StoredEntry && entry.seldomRead) ||
    entry.revision >= UINT32_RANGE ||
    entry.key.length >= UINT16_RANGE
  )
    return undefined;
  const { packed } = entry;
  return packed && { entry, packed };
}

/**
 * An immutable run of adjacent cold entries, using tens of bytes per entry instead of hundreds. Keys are
 * prefix-compressed. Each read allocates a new entry object.
 */
export class PackedLeaf {
  readonly length: number;
  readonly last: string;
  readonly #keySuffixes: string;
  readonly #numbers: Uint32Array;
  readonly #packs: readonly EntryBytes[];

  /** `packedEntries` must be non-empty and sorted by key. */
  constructor(packedEntries: readonly PackedEntry[]) {
    this.length = packedEntries.length;
    this.last = packedEntries[packedEntries.length - 1].entry.key;
    this.#numbers = new Uint32Array(packedEntries.length * WORDS_PER_ENTRY);
    const packs = new Map<EntryBytes, number>();
    let text = "";
    let previousKey = "";
    for (let i = 0; i < packedEntries.length; i++) {
      const { entry, packed } = packedEntries[i];
      const { key, revision } = entry;
      const shared = commonPrefixLength(previousKey, key);
      const pack = packs.get(packed.pack) ?? packs.size;
      packs.set(packed.pack, pack);
      this.#numbers[i * WORDS_PER_ENTRY] = revision;
      this.#numbers[i * WORDS_PER_ENTRY + 1] = packed.pack.createRevisionAt ? 0 : entry.created;
      this.#numbers[i * WORDS_PER_ENTRY + 2] = pack * UINT16_RANGE + packed.index;
      this.#numbers[i * WORDS_PER_ENTRY + 3] = shared * UINT16_RANGE + key.length - shared;
      text += key.slice(shared);
      previousKey = key;
    }
    this.#packs = [...packs.keys()];
    // Flatten the string, or V8 would retain every concatenated part.
    this.#keySuffixes = Buffer.from(text).toString();
  }

  get(key: string): StoredEntry | undefined {
    const { offset, found } = this.#search(key);
    return found ? this.slice(offset, offset + 1)[0] : undefined;
  }

  /** The entries from which the leaf was made. */
  packedEntries(): PackedEntry[] {
    return this.slice().flatMap((entry) => asPackedEntry(entry) ?? []);
  }

  /** Returns a copy of the leaf without `key`. At least one entry must remain. */
  without(key: string): PackedLeaf {
    return new PackedLeaf(this.packedEntries().filter(({ entry }) => entry.key !== key));
  }

  /** Returns the index of the first key that is >= `key`. */
  lowerBound(key: string): number {
    return this.#search(key).offset;
  }

  slice(start = 0, end = this.length): StoredEntry[] {
    const entries: StoredEntry[] = [];
    let key = "";
    for (let i = 0, cursor = 0; i < end; i++) {
      const keyLengths = this.#numbers[i * WORDS_PER_ENTRY + 3];
      const next = cursor + (keyLengths % UINT16_RANGE);
      key = key.slice(0, Math.floor(keyLengths / UINT16_RANGE)) + this.#keySuffixes.slice(cursor, next);
      cursor = next;
      if (i < start) continue;
      const location = this.#numbers[i * WORDS_PER_ENTRY + 2];
      entries.push(
        new StoredEntry(key, this.#numbers[i * WORDS_PER_ENTRY], this.#numbers[i * WORDS_PER_ENTRY + 1], {
          pack: this.#packs[Math.floor(location / UINT16_RANGE)],
          index: location % UINT16_RANGE,
        }),
      );
    }
    return entries;
  }

  /** Searches for a key by comparing the stored suffixes, without reconstructing full keys. */
  #search(key: string): { readonly offset: number; readonly found: boolean } {
    /** The length of the prefix that the previous key shares with the search key. */
    let common = 0;
    for (let i = 0, cursor = 0; i < this.length; i++) {
      const keyLengths = this.#numbers[i * WORDS_PER_ENTRY + 3];
      const shared = Math.floor(keyLengths / UINT16_RANGE);
      const end = cursor + (keyLengths % UINT16_RANGE);
      if (shared < common) return { offset: i, found: false };
      if (shared === common) {
        while (cursor < end && this.#keySuffixes.charCodeAt(cursor) === key.charCodeAt(common)) {
          cursor++;
          common++;
        }
        if (common === key.length) return { offset: i, found: cursor === end };
        if (cursor < end && utf8SortRank(this.#keySuffixes.charCodeAt(cursor)) > utf8SortRank(key.charCodeAt(common)))
          return { offset: i, found: false };
      }
      cursor = end;
    }
    return { offset: this.length, found: false };
  }
}

/** Splits the entries into packed leaves. */
export function buildPackedLeaves(packedEntries: readonly PackedEntry[]): PackedLeaf[] {
  const leaves: PackedLeaf[] = [];
  for (let i = 0; i < packedEntries.length; i += PACKED_LEAF_LIMIT)
    leaves.push(new PackedLeaf(packedEntries.slice(i, i + PACKED_LEAF_LIMIT)));
  return leaves;
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a.charCodeAt(length) === b.charCodeAt(length)) length++;
  return length;
}
