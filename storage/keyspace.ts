import { compareKeys, firstSegments, prefixEnd } from "./keys.js";
import { RESTING_LIMIT, type Resting, RestingLeaf, restingLeaves, restingOf } from "./restingleaf.js";
import type { KeyValue } from "./store.js";

/** The place of a key. It stays when the entry is replaced, so an update needs one map lookup and moves nothing. */
interface KeySlot {
  readonly key: string;
  /** Undefined: the key was deleted. The slot is then in no leaf, and hides an older one in the shared map. */
  entry: KeyValue | undefined;
  /** The keyspace that may change the slot. Slots from before a fork are shared, and no keyspace may change them. */
  readonly owner: object;
}

/** Sorted by key. */
type Leaf = readonly KeySlot[] | RestingLeaf;

const LEAF_LIMIT = 512;
const LEAF_FILL = 384;
/**
 * How many entries must be packed or woken before the next search for entries that can rest. Small clusters have fewer. The search looks at all that are awake,
 * so it waits for a share of them.
 */
const REST_STEP = 2048;
const REST_PART = 1 / 4;
/** How many keys are compared one by one before the end of a prefix is found by binary search. */
const NEAR = 8;

const NOTHING: ReadonlyMap<string, KeySlot> = new Map();
/** Changes of a shared map are kept in a second map, until that has this share of its size. Then both are merged. */
const NOTED_PART = 1 / 4;

/**
 * The live keys, by name and sorted, for get, list and count. Sorted slots are in leaves of a few hundred, so that an insert moves little, and a count adds up
 * leaf sizes. Forks share what does not change: leaves are never modified, nor is the map from before the fork. Entries that rest have no slots: they are only
 * in leaves of their own type.
 */
export class KeyIndex {
  #owner: object = {};
  /** The slots from before the last fork. */
  #shared = NOTHING;
  /** The slots since then, which hide shared ones with the same key. */
  #slots = new Map<string, KeySlot>();
  #leaves: Leaf[] = [];
  /** The number of keys by their first two segments, because many requests are for resources without objects. */
  #populations = new Map<string, number>();
  /** How many entries were packed or woken since the last search for entries that can rest. */
  #restless = 0;

  /** `entries`: sorted by key, one for each. */
  constructor(entries: readonly KeyValue[] = []) {
    for (let i = 0, next = 0; i < entries.length; i = next) {
      // the keys of a resource follow each other
      const segments = firstSegments(entries[i].key);
      for (next = i + 1; segments !== undefined && next < entries.length && entries[next].key.startsWith(segments); ) next++;
      this.#populate(entries[i].key, next - i);
    }
    for (let i = 0; i < entries.length; i += LEAF_FILL) this.#addLeaves(entries.slice(i, i + LEAF_FILL));
  }

  /** Adds entries after the last key. If all of them can rest, they get no slots. */
  #addLeaves(entries: readonly KeyValue[]): void {
    const resting = entries.map(restingOf);
    if (resting.every((one) => one !== undefined)) this.#leaves.push(...restingLeaves(resting));
    else this.#leaves.push(entries.map((entry) => this.#noted(entry)));
  }

  /** An independent copy. */
  fork(): KeyIndex {
    if (this.#slots.size > this.#shared.size * NOTED_PART) {
      this.#unite();
      this.#shared = this.#slots;
      this.#slots = new Map();
    }
    this.#owner = {};
    const copy = new KeyIndex();
    copy.#shared = this.#shared;
    copy.#slots = new Map(this.#slots);
    copy.#leaves = [...this.#leaves];
    copy.#populations = new Map(this.#populations);
    copy.#restless = this.#restless;
    return copy;
  }

  get(key: string): KeyValue | undefined {
    const slot = this.#find(key);
    return slot ? slot.entry : this.#resting(key)?.get(key);
  }

  put(entry: KeyValue): void {
    const { key } = entry;
    const held = this.#find(key);
    if (held?.entry !== undefined && held.owner === this.#owner) {
      held.entry = entry;
      return;
    }
    // A key after the last leaf is added to that leaf.
    const at = Math.min(this.#leafOf(key), Math.max(0, this.#leaves.length - 1));
    const leaf = this.#wake(at);
    const slot = this.#find(key);
    const added = this.#noted(entry);
    const offset = offsetOf(leaf, key);
    if (slot?.entry !== undefined) {
      this.#leaves[at] = leaf.with(offset, added);
      return;
    }
    this.#populate(key, 1);
    const grown = leaf.toSpliced(offset, 0, added);
    if (grown.length <= LEAF_LIMIT) this.#leaves[at] = grown;
    else this.#leaves.splice(at, 1, grown.slice(0, LEAF_LIMIT >> 1), grown.slice(LEAF_LIMIT >> 1));
  }

  delete(key: string): void {
    const slot = this.#find(key);
    if (slot ? slot.entry === undefined : !this.#resting(key)?.has(key)) return;
    if (this.#shared.has(key)) this.#note(this.#slot(key, undefined));
    else this.#slots.delete(key);
    this.#populate(key, -1);
    const at = this.#leafOf(key);
    const leaf = this.#leaves[at];
    if (leaf.length === 1) this.#leaves.splice(at, 1);
    else this.#leaves[at] = leaf instanceof RestingLeaf ? leaf.without(key) : leaf.toSpliced(offsetOf(leaf, key), 1);
  }

  /** Entries that have slots, sorted by key. */
  awake(): KeyValue[] {
    const entries: KeyValue[] = [];
    for (const leaf of this.#leaves) if (!(leaf instanceof RestingLeaf)) for (const { entry } of leaf) entries.push(entry as KeyValue);
    return entries;
  }

  /** Counts packed entries, and from time to time lets them rest. */
  packed(count: number): void {
    this.#restless += count;
    if (this.#restless >= Math.max(REST_STEP, (this.#shared.size + this.#slots.size) * REST_PART)) this.#rest();
  }

  #rest(): void {
    this.#restless = 0;
    // a slot in the shared map would hide the resting entry
    this.#unite();
    const leaves: Leaf[] = [];
    let resting: Resting[] = [];
    const putAway = (): void => {
      for (const leaf of restingLeaves(resting)) leaves.push(leaf);
      for (const { entry } of resting) this.#slots.delete(entry.key);
      resting = [];
    };
    for (const leaf of this.#leaves) {
      if (leaf instanceof RestingLeaf) {
        // small leaves can be merged
        if (leaf.length <= RESTING_LIMIT / 2) resting.push(...leaf.resting());
        else {
          putAway();
          leaves.push(leaf);
        }
        continue;
      }
      let awake: KeySlot[] = [];
      const endAwake = (): void => {
        if (awake.length > 0) leaves.push(awake.length === leaf.length ? leaf : awake);
        awake = [];
      };
      for (const slot of leaf) {
        const one = restingOf(slot.entry);
        if (one) {
          endAwake();
          resting.push(one);
        } else {
          putAway();
          awake.push(slot);
        }
      }
      endAwake();
    }
    putAway();
    this.#leaves = leaves;
  }

  /** At most `limit` entries under `prefix` with keys from `from` on, and the number of those that follow. */
  list(prefix: string, from?: string, limit = Number.POSITIVE_INFINITY): { entries: KeyValue[]; remaining: number } {
    if (this.#isEmpty(prefix)) return { entries: [], remaining: 0 };
    const start = this.#position(from !== undefined && compareKeys(from, prefix) > 0 ? from : prefix);
    const total = this.#distance(start, this.#endNear(start, prefix));
    const wanted = Math.min(limit, total);
    const entries: KeyValue[] = [];
    for (let { leaf, offset } = start; entries.length < wanted; leaf++, offset = 0) {
      const slots = this.#leaves[leaf];
      const stop = Math.min(slots.length, offset + wanted - entries.length);
      if (slots instanceof RestingLeaf) entries.push(...slots.slice(offset, stop));
      else for (let i = offset; i < stop; i++) entries.push(slots[i].entry as KeyValue);
    }
    return { entries, remaining: total - entries.length };
  }

  count(prefix: string): number {
    return this.#isEmpty(prefix) ? 0 : this.#distance(this.#position(prefix), this.#end(prefix));
  }

  /** The leaf for this key, if it is one of resting entries. */
  #resting(key: string): RestingLeaf | undefined {
    if (this.#isEmpty(key)) return undefined;
    const leaf = this.#leaves[this.#leafOf(key)];
    return leaf instanceof RestingLeaf ? leaf : undefined;
  }

  /** Gives slots to the entries of a resting leaf. */
  #wake(at: number): readonly KeySlot[] {
    const leaf = this.#leaves[at] ?? [];
    if (!(leaf instanceof RestingLeaf)) return leaf;
    this.#restless += leaf.length;
    const slots = leaf.slice().map((entry) => this.#noted(entry));
    this.#leaves[at] = slots;
    return slots;
  }

  #slot(key: string, entry: KeyValue | undefined): KeySlot {
    return { key, entry, owner: this.#owner };
  }

  #noted(entry: KeyValue): KeySlot {
    const slot = this.#slot(entry.key, entry);
    this.#note(slot);
    return slot;
  }

  #find(key: string): KeySlot | undefined {
    return this.#slots.get(key) ?? this.#shared.get(key);
  }

  #note(slot: KeySlot): void {
    this.#slots.set(slot.key, slot);
    // the shared map would keep replaced entries in memory
    if (this.#slots.size > this.#shared.size * NOTED_PART) this.#unite();
  }

  /** Replaces the shared map by a copy that includes the later changes. */
  #unite(): void {
    if (this.#shared === NOTHING) return;
    const slots = new Map(this.#shared);
    for (const [key, slot] of this.#slots) {
      if (slot.entry === undefined) slots.delete(key);
      else slots.set(key, slot);
    }
    this.#slots = slots;
    this.#shared = NOTHING;
  }

  #populate(key: string, change: number): void {
    const segments = firstSegments(key);
    if (segments !== undefined) this.#populations.set(segments, (this.#populations.get(segments) ?? 0) + change);
  }

  /** Whether the prefix certainly has no keys. */
  #isEmpty(prefix: string): boolean {
    const segments = firstSegments(prefix);
    return segments !== undefined && !this.#populations.get(segments);
  }

  #end(prefix: string): Position {
    const end = prefixEnd(prefix);
    return end === undefined ? { leaf: this.#leaves.length, offset: 0 } : this.#position(end);
  }

  /** The end of a prefix whose keys begin at `start`. Usually there are few keys, and comparing them is faster than a search. */
  #endNear(start: Position, prefix: string): Position {
    const leaf = this.#leaves[start.leaf];
    if (leaf === undefined) return start;
    if (leaf instanceof RestingLeaf) return this.#end(prefix);
    for (let offset = start.offset, last = Math.min(leaf.length, offset + NEAR); offset < last; offset++)
      if (!leaf[offset].key.startsWith(prefix)) return { leaf: start.leaf, offset };
    return this.#end(prefix);
  }

  /** The position of the first key that is not below `key`. */
  #position(key: string): Position {
    const leaf = this.#leafOf(key);
    return { leaf, offset: leaf < this.#leaves.length ? offsetOf(this.#leaves[leaf], key) : 0 };
  }

  #distance(from: Position, to: Position): number {
    if (from.leaf > to.leaf) return 0;
    let keys = to.offset - from.offset;
    for (let leaf = from.leaf; leaf < to.leaf; leaf++) keys += this.#leaves[leaf].length;
    return Math.max(0, keys);
  }

  /** The first leaf whose last key is not below `key`; the number of leaves if there is none. */
  #leafOf(key: string): number {
    let low = 0;
    let high = this.#leaves.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const leaf = this.#leaves[middle];
      if (compareKeys(leaf instanceof RestingLeaf ? leaf.last : leaf[leaf.length - 1].key, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

interface Position {
  readonly leaf: number;
  readonly offset: number;
}

function offsetOf(leaf: Leaf, key: string): number {
  if (leaf instanceof RestingLeaf) return leaf.offsetOf(key);
  let low = 0;
  let high = leaf.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareKeys(leaf[middle].key, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
