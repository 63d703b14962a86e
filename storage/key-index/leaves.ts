/**
 * Keeps the live keys sorted, in runs of a few hundred ("leaves"), so that inserts and counts are cheap. A leaf is an
 * array of slots, a PackedLeaf (a compact form without slots), or a LazyKeyRange (keys that are counted, but not yet
 * read from the file). The KeyIndex that owns the leaves also finds slots through maps.
 */
import { compareKeys, prefixEnd } from "../keys.js";
import { LazyKeyRange } from "../large/lazy-key-range.js";
import {
  asPackedEntry,
  buildPackedLeaves,
  PACKED_LEAF_LIMIT,
  type PackedEntry,
  PackedLeaf,
} from "../large/packed-leaf.js";
import type { KeyValue } from "../store.js";

/**
 * Holds a key's current entry. The slot is reused when the entry is replaced, so an update needs one map lookup and
 * moves nothing.
 */
export interface KeySlot {
  readonly key: string;
  /**
   * Undefined if the key was deleted. Such a slot belongs to no leaf; it only hides the key's slot in a map that is
   * shared with a fork.
   */
  entry: KeyValue | undefined;
  /** Identifies the KeyIndex that may modify the slot. Slots from before a fork are shared, and read-only. */
  readonly owner: object;
}

/** A non-empty run of entries sorted by key. Leaves are immutable, because forks share them. */
type Leaf = readonly KeySlot[] | PackedLeaf;

/** The index of a leaf, and of a key within that leaf. */
interface Position {
  readonly leaf: number;
  readonly offset: number;
}

/** A leaf with more slots is split in two. */
const LEAF_LIMIT = 512;
/** The number of entries per leaf when keys are loaded in bulk. */
const LEAF_FILL = 384;
/** How many keys are compared one by one before the end of a prefix is found by binary search. */
const LINEAR_SEARCH_LIMIT = 8;

/**
 * Rebuilds a list of leaves to save memory. Call `add` with each existing leaf in key order, then `finish` for the new
 * list. Consecutive entries that can be packed (see `asPackedEntry`) move to packed leaves; others keep their slots.
 */
class LeafRepacker {
  readonly #leaves: (Leaf | LazyKeyRange)[] = [];
  /** Consecutive entries that are waiting to be packed together. They may come from several calls to `add`. */
  #run: PackedEntry[] = [];

  constructor(private readonly onPacked: (key: string) => void) {}

  add(leaf: Leaf | LazyKeyRange): void {
    if (hasSlots(leaf)) {
      this.#addSlots(leaf);
    } else if (leaf instanceof PackedLeaf && leaf.length <= PACKED_LEAF_LIMIT / 2) {
      // Repack a small packed leaf together with its neighbours.
      this.#run.push(...leaf.packedEntries());
    } else {
      this.#packRun();
      this.#leaves.push(leaf);
    }
  }

  finish(): (Leaf | LazyKeyRange)[] {
    this.#packRun();
    return this.#leaves;
  }

  #addSlots(leaf: readonly KeySlot[]): void {
    let unpackedSlots: KeySlot[] = [];
    for (const slot of leaf) {
      const packedEntry = asPackedEntry(slot.entry);
      if (packedEntry) {
        if (unpackedSlots.length > 0) {
          this.#leaves.push(unpackedSlots);
          unpackedSlots = [];
        }
        this.#run.push(packedEntry);
      } else {
        this.#packRun();
        unpackedSlots.push(slot);
      }
    }
    if (unpackedSlots.length === 0) return;
    const isUnchanged = unpackedSlots.length === leaf.length;
    this.#leaves.push(isUnchanged ? leaf : unpackedSlots);
  }

  #packRun(): void {
    for (const leaf of buildPackedLeaves(this.#run)) this.#leaves.push(leaf);
    for (const { entry } of this.#run) this.onPacked(entry.key);
    this.#run = [];
  }
}

export class SortedLeaves {
  #leaves: (Leaf | LazyKeyRange)[] = [];
  readonly #slotFor: (entry: KeyValue) => KeySlot;

  /** `slotFor` creates the slot for an entry. */
  constructor(slotFor: (entry: KeyValue) => KeySlot) {
    this.#slotFor = slotFor;
  }

  /** Adds keys after the last one. */
  append(keys: readonly KeyValue[] | LazyKeyRange): void {
    for (const leaf of keys instanceof LazyKeyRange ? [keys] : this.#leavesFor(keys)) this.#leaves.push(leaf);
  }

  /** Shares the leaves of another index. Loads its lazy ranges first, because a fork cannot read the file. */
  share(other: SortedLeaves): void {
    this.#leaves = [];
    for (let index = 0; index < other.#leaves.length; index++) {
      const leaf = other.#leafAt(index);
      if (leaf) this.#leaves.push(leaf);
    }
  }

  /** The leaf that would contain this key. */
  findLeaf(key: string): Leaf | undefined {
    return this.#leafAt(this.#leafIndexOf(key));
  }

  /**
   * Inserts or replaces an entry, using a new slot. A packed leaf is first converted to slots; `unpackedCount` is the
   * number of converted entries.
   */
  put(entry: KeyValue): { readonly isNew: boolean; readonly unpackedCount: number } {
    const index = this.#leafIndexForInsert(entry.key);
    const existingLeaf = this.#leafAt(index) ?? [];
    const leaf = hasSlots(existingLeaf)
      ? existingLeaf
      : existingLeaf.slice().map((neighbour) => this.#slotFor(neighbour));

    const offset = lowerBound(leaf, entry.key);
    const isNew = leaf[offset]?.key !== entry.key;
    const newLeaf = leaf.toSpliced(offset, isNew ? 0 : 1, this.#slotFor(entry));
    if (newLeaf.length <= LEAF_LIMIT) this.#leaves[index] = newLeaf;
    else this.#leaves.splice(index, 1, newLeaf.slice(0, LEAF_LIMIT / 2), newLeaf.slice(LEAF_LIMIT / 2));
    return { isNew, unpackedCount: hasSlots(existingLeaf) ? 0 : existingLeaf.length };
  }

  /** Deletes a key, which must exist. */
  delete(key: string): void {
    const index = this.#leafIndexOf(key);
    const leaf = this.#leafAt(index);
    if (leaf && leaf.length > 1)
      this.#leaves[index] = hasSlots(leaf) ? leaf.toSpliced(lowerBound(leaf, key), 1) : leaf.without(key);
    else this.#leaves.splice(index, 1);
  }

  /** Returns up to `limit` entries under `prefix`, starting at `first`, and the count of remaining entries. */
  list(prefix: string, first: string, limit: number): { entries: KeyValue[]; remaining: number } {
    const start = this.#position(first);
    const total = this.#distance(start, this.#endNear(start, prefix));
    const wanted = Math.min(limit, total);

    const entries: KeyValue[] = [];
    for (let index = start.leaf; entries.length < wanted; index++) {
      const leaf = this.#leafAt(index) as Leaf;
      const offset = index === start.leaf ? start.offset : 0;
      const stop = Math.min(leaf.length, offset + wanted - entries.length);
      if (hasSlots(leaf)) {
        for (let i = offset; i < stop; i++) entries.push(leaf[i].entry as KeyValue);
      } else {
        entries.push(...leaf.slice(offset, stop));
      }
    }
    return { entries, remaining: total - entries.length };
  }

  count(prefix: string): number {
    return this.#distance(this.#position(prefix), this.#end(prefix));
  }

  /** Returns the entries outside packed leaves and lazy ranges, sorted by key. */
  unpackedEntries(): KeyValue[] {
    const entries: KeyValue[] = [];
    for (const leaf of this.#leaves) {
      if (!hasSlots(leaf)) continue;
      for (const { entry } of leaf) entries.push(entry as KeyValue);
    }
    return entries;
  }

  /** Moves eligible entries into packed leaves, and calls `onPacked` with each key. */
  packLeaves(onPacked: (key: string) => void): void {
    const repacker = new LeafRepacker(onPacked);
    for (const leaf of this.#leaves) repacker.add(leaf);
    this.#leaves = repacker.finish();
  }

  /** Splits entries into leaves. A chunk whose entries are all eligible becomes packed leaves. */
  *#leavesFor(entries: readonly KeyValue[]): Iterable<Leaf> {
    for (let i = 0; i < entries.length; i += LEAF_FILL) {
      const chunk = entries.slice(i, i + LEAF_FILL);
      const packed = chunk.map(asPackedEntry);
      if (packed.every((packedEntry) => packedEntry !== undefined)) yield* buildPackedLeaves(packed);
      else yield chunk.map((entry) => this.#slotFor(entry));
    }
  }

  /** The leaf at this index, if any. A lazy range is loaded, and can become several leaves. */
  #leafAt(index: number): Leaf | undefined {
    const leaf = this.#leaves[index];
    if (!(leaf instanceof LazyKeyRange)) return leaf;
    this.#leaves.splice(index, 1, ...this.#leavesFor(leaf.read()));
    return this.#leafAt(index);
  }

  /**
   * The index of the first leaf whose last key is at least `key`, or the number of leaves. Loads that leaf if it is
   * lazy.
   */
  #leafIndexOf(key: string): number {
    let low = 0;
    let high = this.#leaves.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const leaf = this.#leaves[middle];
      const lastKey = hasSlots(leaf) ? leaf[leaf.length - 1].key : leaf.lastKey;
      if (compareKeys(lastKey, key) < 0) low = middle + 1;
      else high = middle;
    }
    if (!(this.#leaves[low] instanceof LazyKeyRange)) return low;
    // Loading a lazy range can split it into several leaves, so search again afterwards.
    this.#leafAt(low);
    return this.#leafIndexOf(key);
  }

  /** Returns the index of the leaf to insert `key` into. A key greater than all others goes into the last leaf. */
  #leafIndexForInsert(key: string): number {
    const index = this.#leafIndexOf(key);
    if (index === 0 || index < this.#leaves.length) return index;
    // Load the last leaf if it is lazy, which can change the number of leaves.
    this.#leafAt(index - 1);
    return this.#leaves.length - 1;
  }

  /** The position of the first key that is not below `key`. */
  #position(key: string): Position {
    const index = this.#leafIndexOf(key);
    const leaf = this.#leafAt(index);
    return { leaf: index, offset: leaf ? lowerBound(leaf, key) : 0 };
  }

  /** The position after the last key with this prefix. */
  #end(prefix: string): Position {
    const end = prefixEnd(prefix);
    return end === undefined ? { leaf: this.#leaves.length, offset: 0 } : this.#position(end);
  }

  /**
   * Finds the end of a prefix's keys, which begin at `start`. Most prefixes have few keys, so a short linear scan
   * precedes the binary search.
   */
  #endNear(start: Position, prefix: string): Position {
    const leaf = this.#leafAt(start.leaf);
    if (leaf === undefined) return start;
    if (!hasSlots(leaf)) return this.#end(prefix);
    const scanEnd = Math.min(leaf.length, start.offset + LINEAR_SEARCH_LIMIT);
    for (let offset = start.offset; offset < scanEnd; offset++) {
      if (!leaf[offset].key.startsWith(prefix)) return { leaf: start.leaf, offset };
    }
    return this.#end(prefix);
  }

  /** The number of keys between two positions. */
  #distance(from: Position, to: Position): number {
    if (from.leaf > to.leaf) return 0;
    let keys = to.offset - from.offset;
    for (let leaf = from.leaf; leaf < to.leaf; leaf++) keys += this.#leaves[leaf].length;
    return Math.max(0, keys);
  }
}

const hasSlots = (leaf: Leaf | LazyKeyRange): leaf is readonly KeySlot[] => Array.isArray(leaf);

/** The offset of the first key in the leaf that is not below `key`. */
function lowerBound(leaf: Leaf, key: string): number {
  if (!hasSlots(leaf)) return leaf.lowerBound(key);
  let low = 0;
  let high = leaf.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareKeys(leaf[middle].key, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
