/**
 * Compact leaves (sorted chunks of the key index) for entries whose bytes are in a pack (see pack.ts). Keys are
 * prefix-compressed: each stores the length of the prefix that it shares with the previous key, and the remaining
 * suffix.
 */

import { type EntryBytes, type PackLocation, StoredEntry } from "../entries/entry.js";
import { utf8SortRank } from "../keys.js";
import type { KeyValue } from "../store.js";

/**
 * The maximum number of entries in a packed leaf. At this size, finding or removing an entry takes a few microseconds.
 */
export const PACKED_LEAF_LIMIT = 64;

/** Each entry takes four 32-bit words, at the offsets below. */
const WORDS_PER_ENTRY = 4;
const REVISION_WORD = 0;
/** The create revision, or 0 if the pack loads it lazily. */
const CREATED_WORD = 1;
/** The high 16 bits are an index into `#packs`, and the low 16 bits the position in that pack. */
const LOCATION_WORD = 2;
/** The high 16 bits are the length of the shared prefix, and the low 16 bits that of the suffix. */
const KEY_LENGTHS_WORD = 3;
const UINT16_RANGE = 2 ** 16;
const UINT32_RANGE = 2 ** 32;

const joinHalves = (high: number, low: number): number => high * UINT16_RANGE + low;
const highHalf = (word: number): number => Math.floor(word / UINT16_RANGE);
const lowHalf = (word: number): number => word % UINT16_RANGE;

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
  if (!(entry instanceof StoredEntry) || !entry.seldomRead) return undefined;
  if (entry.revision >= UINT32_RANGE || entry.key.length >= UINT16_RANGE) return undefined;
  const { packLocation } = entry;
  return packLocation && { entry, packed: packLocation };
}

/**
 * An immutable, compact list of seldom-read entries with adjacent keys. It uses tens of bytes per entry instead of
 * hundreds, but each read has to allocate a new entry object.
 */
export class PackedLeaf {
  readonly length: number;
  /** The greatest key. */
  readonly lastKey: string;
  /** The suffixes of all keys, concatenated. */
  readonly #keySuffixes: string;
  readonly #numbers: Uint32Array;
  readonly #packs: readonly EntryBytes[];

  /** `packedEntries` must be non-empty and sorted by key. */
  constructor(packedEntries: readonly PackedEntry[]) {
    this.length = packedEntries.length;
    this.lastKey = packedEntries[packedEntries.length - 1].entry.key;
    this.#numbers = new Uint32Array(packedEntries.length * WORDS_PER_ENTRY);
    const packs = new Map<EntryBytes, number>();
    let suffixes = "";
    let previousKey = "";
    for (let i = 0; i < packedEntries.length; i++) {
      const { entry, packed } = packedEntries[i];
      const { key, revision } = entry;
      const sharedLength = commonPrefixLength(previousKey, key);
      const packIndex = packs.getOrInsert(packed.pack, packs.size);

      const base = i * WORDS_PER_ENTRY;
      this.#numbers[base + REVISION_WORD] = revision;
      this.#numbers[base + CREATED_WORD] = packed.pack.createRevisionAt ? 0 : entry.created;
      this.#numbers[base + LOCATION_WORD] = joinHalves(packIndex, packed.index);
      this.#numbers[base + KEY_LENGTHS_WORD] = joinHalves(sharedLength, key.length - sharedLength);
      suffixes += key.slice(sharedLength);
      previousKey = key;
    }
    this.#packs = [...packs.keys()];
    // Flatten the string, or V8 would retain every concatenated part.
    this.#keySuffixes = Buffer.from(suffixes).toString();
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
    // Each key is built from the previous one, so the keys before `start` must be decoded too.
    for (let i = 0, suffixOffset = 0; i < end; i++) {
      const keyLengths = this.#word(i, KEY_LENGTHS_WORD);
      const suffixEnd = suffixOffset + lowHalf(keyLengths);
      key = key.slice(0, highHalf(keyLengths)) + this.#keySuffixes.slice(suffixOffset, suffixEnd);
      suffixOffset = suffixEnd;
      if (i >= start) entries.push(this.#entryAt(i, key));
    }
    return entries;
  }

  #word(entryIndex: number, wordOffset: number): number {
    return this.#numbers[entryIndex * WORDS_PER_ENTRY + wordOffset];
  }

  #entryAt(index: number, key: string): StoredEntry {
    const locationWord = this.#word(index, LOCATION_WORD);
    const location = { pack: this.#packs[highHalf(locationWord)], index: lowHalf(locationWord) };
    return new StoredEntry(key, this.#word(index, REVISION_WORD), this.#word(index, CREATED_WORD), location);
  }

  /** Searches for a key by comparing the stored suffixes, without reconstructing full keys. */
  #search(key: string): { readonly offset: number; readonly found: boolean } {
    /** The length of the prefix that the previous key shares with the search key. */
    let matchedLength = 0;
    let suffixEnd = 0;
    for (let i = 0; i < this.length; i++) {
      const keyLengths = this.#word(i, KEY_LENGTHS_WORD);
      const sharedLength = highHalf(keyLengths);
      let position = suffixEnd;
      suffixEnd += lowHalf(keyLengths);

      // The previous key was smaller than the search key. If this key shares fewer than `matchedLength` characters with
      // the previous one, it is greater than the search key. If it shares more, it is still smaller.
      if (sharedLength < matchedLength) return { offset: i, found: false };
      if (sharedLength > matchedLength) continue;

      while (position < suffixEnd && this.#keySuffixes.charCodeAt(position) === key.charCodeAt(matchedLength)) {
        position++;
        matchedLength++;
      }
      if (matchedLength === key.length) return { offset: i, found: position === suffixEnd };
      const isGreater =
        position < suffixEnd &&
        utf8SortRank(this.#keySuffixes.charCodeAt(position)) > utf8SortRank(key.charCodeAt(matchedLength));
      if (isGreater) return { offset: i, found: false };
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
