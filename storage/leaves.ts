/**
 * The order of the live keys. They are in leaves of a few hundred, so that an insert moves little, and a count adds up
 * the sizes of leaves.
 */
import { compareKeys, prefixEnd } from "./keys.js";
import { LazyKeyRange } from "./lazy-key-range.js";
import { asPackedEntry, buildPackedLeaves, PACKED_LEAF_LIMIT, type PackedEntry, PackedLeaf } from "./packed-leaf.js";
import type { KeyValue } from "./store.js";

/** The place of a key. It stays when the entry is replaced, so an update needs one map lookup and moves nothing. */
export interface KeySlot {
  readonly key: string;
  /** Undefined: the key was deleted. The slot is then in no leaf, and hides an older one in the shared map. */
  entry: KeyValue | undefined;
  /** The keyspace that may change the slot. Slots from before a fork are shared, and no keyspace may change them. */
  readonly owner: object;
}

/** Sorted by key, and never empty. Forks share leaves, so none is modified. Entries that rest have no slots. */
type Leaf = readonly KeySlot[] | PackedLeaf;

interface Position {
  readonly leaf: number;
  readonly offset: number;
}

const LEAF_LIMIT = 512;
const LEAF_FILL = 384;
/** How many keys are compared one by one before the end of a prefix is found by binary search. */
const LINEAR_SEARCH_LIMIT = 8;

export class SortedLeaves {
  #leaves: (Leaf | LazyKeyRange)[] = [];
  readonly #slotFor: (entry: KeyValue) => KeySlot;

  /** `slotFor`: is asked for each entry that gets a slot. */
  constructor(slotFor: (entry: KeyValue) => KeySlot) {
    this.#slotFor = slotFor;
  }

  /** Adds keys after the last one. */
  append(keys: readonly KeyValue[] | LazyKeyRange): void {
    for (const leaf of keys instanceof LazyKeyRange ? [keys] : this.#leavesFor(keys)) this.#leaves.push(leaf);
  }

  /**
   * Takes the leaves of another keyspace. That one reads its unread keys first, because a fork does not have the file.
   */
  share(other: SortedLeaves): void {
    this.#leaves = [];
    for (let leaf = other.#at(0); leaf; leaf = other.#at(this.#leaves.length)) this.#leaves.push(leaf);
  }

  /** The leaf that has this key, if any has. */
  findLeaf(key: string): Leaf | undefined {
    return this.#at(this.#placeOf(key));
  }

  /** Gives the entry a new slot. `unpacked`: how many resting neighbours got slots, too. */
  put(entry: KeyValue): { readonly isNew: boolean; readonly unpacked: number } {
    const at = this.#placeFor(entry.key);
    const found = this.#at(at) ?? [];
    const leaf = hasSlots(found) ? found : found.slice().map((one) => this.#slotFor(one));
    const offset = lowerBound(leaf, entry.key);
    const isNew = leaf[offset]?.key !== entry.key;
    const changed = leaf.toSpliced(offset, isNew ? 0 : 1, this.#slotFor(entry));
    if (changed.length <= LEAF_LIMIT) this.#leaves[at] = changed;
    else this.#leaves.splice(at, 1, changed.slice(0, LEAF_LIMIT >> 1), changed.slice(LEAF_LIMIT >> 1));
    return { isNew, unpacked: leaf === found ? 0 : found.length };
  }

  /** The key must be there. */
  delete(key: string): void {
    const at = this.#placeOf(key);
    const leaf = this.#at(at);
    if (leaf && leaf.length > 1)
      this.#leaves[at] = hasSlots(leaf) ? leaf.toSpliced(lowerBound(leaf, key), 1) : leaf.without(key);
    else this.#leaves.splice(at, 1);
  }

  /** At most `limit` entries under `prefix` from the key `first` on, and the number of those that follow. */
  list(prefix: string, first: string, limit: number): { entries: KeyValue[]; remaining: number } {
    const start = this.#position(first);
    const total = this.#distance(start, this.#endNear(start, prefix));
    const wanted = Math.min(limit, total);
    const entries: KeyValue[] = [];
    for (let { leaf: at, offset } = start; entries.length < wanted; at++, offset = 0) {
      const leaf = this.#at(at) as Leaf;
      const stop = Math.min(leaf.length, offset + wanted - entries.length);
      if (hasSlots(leaf)) for (let i = offset; i < stop; i++) entries.push(leaf[i].entry as KeyValue);
      else entries.push(...leaf.slice(offset, stop));
    }
    return { entries, remaining: total - entries.length };
  }

  count(prefix: string): number {
    return this.#distance(this.#position(prefix), this.#end(prefix));
  }

  /** Entries that have slots, sorted by key. */
  unpackedEntries(): KeyValue[] {
    const entries: KeyValue[] = [];
    for (const leaf of this.#leaves) if (hasSlots(leaf)) for (const { entry } of leaf) entries.push(entry as KeyValue);
    return entries;
  }

  /** Moves the entries that can rest into resting leaves. `rests` is told of their keys. */
  packLeaves(rests: (key: string) => void): void {
    const leaves: (Leaf | LazyKeyRange)[] = [];
    let resting: PackedEntry[] = [];
    const putAway = (): void => {
      for (const leaf of buildPackedLeaves(resting)) leaves.push(leaf);
      for (const { entry } of resting) rests(entry.key);
      resting = [];
    };
    for (const leaf of this.#leaves) {
      if (!hasSlots(leaf)) {
        // small leaves can be merged
        if (leaf instanceof PackedLeaf && leaf.length <= PACKED_LEAF_LIMIT / 2) resting.push(...leaf.packedEntries());
        else {
          putAway();
          leaves.push(leaf);
        }
        continue;
      }
      let unpackedEntries: KeySlot[] = [];
      const endAwake = (): void => {
        if (unpackedEntries.length > 0) leaves.push(unpackedEntries.length === leaf.length ? leaf : unpackedEntries);
        unpackedEntries = [];
      };
      for (const slot of leaf) {
        const one = asPackedEntry(slot.entry);
        if (one) {
          endAwake();
          resting.push(one);
        } else {
          putAway();
          unpackedEntries.push(slot);
        }
      }
      endAwake();
    }
    putAway();
    this.#leaves = leaves;
  }

  /** Neighbours that can all rest get no slots. */
  *#leavesFor(entries: readonly KeyValue[]): Iterable<Leaf> {
    for (let i = 0; i < entries.length; i += LEAF_FILL) {
      const some = entries.slice(i, i + LEAF_FILL);
      const resting = some.map(asPackedEntry);
      if (resting.every((one) => one !== undefined)) yield* buildPackedLeaves(resting);
      else yield some.map((entry) => this.#slotFor(entry));
    }
  }

  /** The leaf at this place; undefined after the last one. Unread keys are read now, and can become several leaves. */
  #at(place: number): Leaf | undefined {
    const leaf = this.#leaves[place];
    if (!(leaf instanceof LazyKeyRange)) return leaf;
    this.#leaves.splice(place, 1, ...this.#leavesFor(leaf.read()));
    return this.#at(place);
  }

  /** The first leaf whose last key is not below `key`, which is read; the number of leaves if there is none. */
  #placeOf(key: string): number {
    let low = 0;
    let high = this.#leaves.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const leaf = this.#leaves[middle];
      if (compareKeys(hasSlots(leaf) ? leaf[leaf.length - 1].key : leaf.last, key) < 0) low = middle + 1;
      else high = middle;
    }
    if (!(this.#leaves[low] instanceof LazyKeyRange)) return low;
    this.#at(low);
    return this.#placeOf(key);
  }

  /** The same for a key that may be new: one after all others goes into the last leaf. */
  #placeFor(key: string): number {
    const place = this.#placeOf(key);
    if (place === 0 || place < this.#leaves.length) return place;
    this.#at(place - 1);
    return this.#leaves.length - 1;
  }

  /** The position of the first key that is not below `key`. */
  #position(key: string): Position {
    const place = this.#placeOf(key);
    const leaf = this.#at(place);
    return { leaf: place, offset: leaf ? lowerBound(leaf, key) : 0 };
  }

  #end(prefix: string): Position {
    const end = prefixEnd(prefix);
    return end === undefined ? { leaf: this.#leaves.length, offset: 0 } : this.#position(end);
  }

  /**
   * The end of a prefix whose keys begin at `start`. Usually there are few keys, and comparing them is faster than a
   * search.
   */
  #endNear(start: Position, prefix: string): Position {
    const leaf = this.#at(start.leaf);
    if (leaf === undefined) return start;
    if (!hasSlots(leaf)) return this.#end(prefix);
    for (let offset = start.offset, last = Math.min(leaf.length, offset + LINEAR_SEARCH_LIMIT); offset < last; offset++)
      if (!leaf[offset].key.startsWith(prefix)) return { leaf: start.leaf, offset };
    return this.#end(prefix);
  }

  #distance(from: Position, to: Position): number {
    if (from.leaf > to.leaf) return 0;
    let keys = to.offset - from.offset;
    for (let leaf = from.leaf; leaf < to.leaf; leaf++) keys += this.#leaves[leaf].length;
    return Math.max(0, keys);
  }
}

const hasSlots = (leaf: Leaf | LazyKeyRange): leaf is readonly KeySlot[] => Array.isArray(leaf);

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
