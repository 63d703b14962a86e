import { compareKeys, firstSegments, prefixEnd } from "./keys.js";
import { RESTING_LIMIT, type Resting, RestingLeaf, restingLeaves, restingOf } from "./restingleaf.js";
import type { KeyValue } from "./store.js";
import { UnreadKeys } from "./unreadkeys.js";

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
  #leaves: (Leaf | UnreadKeys)[] = [];
  /** The number of keys by their first two segments, because many requests are for resources without objects. */
  #populations = new Map<string, number>();
  /** How many entries were packed or woken since the last search for entries that can rest. */
  #restless = 0;

  /** `entries`: sorted by key, one for each. */
  constructor(entries: readonly (KeyValue | UnreadKeys)[] = []) {
    let run: KeyValue[] = [];
    for (const entry of entries) {
      if (entry instanceof UnreadKeys) {
        this.#append(run);
        run = [];
        this.#leaves.push(entry);
        this.#populate(entry.last, entry.length);
      } else run.push(entry);
    }
    this.#append(run);
  }

  #append(entries: readonly KeyValue[]): void {
    for (let i = 0, next = 0; i < entries.length; i = next) {
      // the keys of a resource follow each other
      const segments = firstSegments(entries[i].key);
      for (next = i + 1; segments !== undefined && next < entries.length && entries[next].key.startsWith(segments); ) next++;
      this.#populate(entries[i].key, next - i);
    }
    for (const leaf of this.#leavesFor(entries)) this.#leaves.push(leaf);
  }

  /** Neighbours that can all rest get no slots. */
  *#leavesFor(entries: readonly KeyValue[]): Iterable<Leaf> {
    for (let i = 0; i < entries.length; i += LEAF_FILL) {
      const some = entries.slice(i, i + LEAF_FILL);
      const resting = some.map(restingOf);
      if (resting.every((one) => one !== undefined)) yield* restingLeaves(resting);
      else yield some.map((entry) => this.#noted(entry));
    }
  }

  /** The leaf at this place; undefined after the last one. Unread keys are read now, and can become several leaves. */
  #leafAt(at: number): Leaf | undefined {
    const leaf = this.#leaves[at];
    if (!(leaf instanceof UnreadKeys)) return leaf;
    this.#leaves.splice(at, 1, ...this.#leavesFor(leaf.read()));
    return this.#leafAt(at);
  }

  /** An independent copy. */
  fork(): KeyIndex {
    // the copy does not have the file
    for (let at = 0; this.#leafAt(at); ) at++;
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
    let at = this.#leafOf(key);
    if (at > 0 && at === this.#leaves.length) {
      this.#leafAt(at - 1);
      at = this.#leaves.length - 1;
    }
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
    const leaf = this.#leaves[at] as Leaf;
    if (leaf.length === 1) this.#leaves.splice(at, 1);
    else this.#leaves[at] = leaf instanceof RestingLeaf ? leaf.without(key) : leaf.toSpliced(offsetOf(leaf, key), 1);
  }

  /** Entries that have slots, sorted by key. */
  awake(): KeyValue[] {
    const entries: KeyValue[] = [];
    for (const leaf of this.#leaves) if (hasSlots(leaf)) for (const { entry } of leaf) entries.push(entry as KeyValue);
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
    const leaves: (Leaf | UnreadKeys)[] = [];
    let resting: Resting[] = [];
    const putAway = (): void => {
      for (const leaf of restingLeaves(resting)) leaves.push(leaf);
      for (const { entry } of resting) this.#slots.delete(entry.key);
      resting = [];
    };
    for (const leaf of this.#leaves) {
      if (!hasSlots(leaf)) {
        // small leaves can be merged
        if (leaf instanceof RestingLeaf && leaf.length <= RESTING_LIMIT / 2) resting.push(...leaf.resting());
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
    const first = from !== undefined && compareKeys(from, prefix) > 0 ? from : prefix;
    if (this.#isEmpty(prefix) || !first.startsWith(prefix)) return { entries: [], remaining: 0 };
    const start = this.#position(first);
    const total = this.#distance(start, this.#endNear(start, prefix));
    const wanted = Math.min(limit, total);
    const entries: KeyValue[] = [];
    for (let { leaf, offset } = start; entries.length < wanted; leaf++, offset = 0) {
      const slots = this.#leafAt(leaf) as Leaf;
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
    const at = this.#leafOf(key);
    const leaf = this.#leaves[at];
    return leaf instanceof RestingLeaf ? leaf : undefined;
  }

  /** Gives slots to the entries of a resting leaf. */
  #wake(at: number): readonly KeySlot[] {
    const leaf = this.#leafAt(at) ?? [];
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
    const leaf = this.#leafAt(start.leaf);
    if (leaf === undefined) return start;
    if (leaf instanceof RestingLeaf) return this.#end(prefix);
    for (let offset = start.offset, last = Math.min(leaf.length, offset + NEAR); offset < last; offset++)
      if (!leaf[offset].key.startsWith(prefix)) return { leaf: start.leaf, offset };
    return this.#end(prefix);
  }

  /** The position of the first key that is not below `key`. */
  #position(key: string): Position {
    const leaf = this.#leafOf(key);
    return { leaf, offset: leaf < this.#leaves.length ? offsetOf(this.#leaves[leaf] as Leaf, key) : 0 };
  }

  #distance(from: Position, to: Position): number {
    if (from.leaf > to.leaf) return 0;
    let keys = to.offset - from.offset;
    for (let leaf = from.leaf; leaf < to.leaf; leaf++) keys += this.#leaves[leaf].length;
    return Math.max(0, keys);
  }

  /** The first leaf whose last key is not below `key`, which is read; the number of leaves if there is none. */
  #leafOf(key: string): number {
    let low = 0;
    let high = this.#leaves.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const leaf = this.#leaves[middle];
      if (compareKeys(hasSlots(leaf) ? leaf[leaf.length - 1].key : leaf.last, key) < 0) low = middle + 1;
      else high = middle;
    }
    if (!(this.#leaves[low] instanceof UnreadKeys)) return low;
    this.#leafAt(low);
    return this.#leafOf(key);
  }
}

const hasSlots = (leaf: Leaf | UnreadKeys): leaf is readonly KeySlot[] => Array.isArray(leaf);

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
