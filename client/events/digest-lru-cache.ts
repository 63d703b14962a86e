/**
 * A hash that stands in for a string key. It uses a fifth of the memory, which matters with thousands of cached Events.
 */
export type Digest = number;

/** Computes a 52-bit hash. The chance of a collision among 10,000 strings is about 1 in 100 million. */
export function digest(text: string): Digest {
  let a = 0x811c9dc5;
  let b = 0x9747b28c;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    a = Math.imul(a ^ unit, 0x01000193);
    b = Math.imul(b ^ unit, 0x85ebca6b);
    b ^= b >>> 13;
  }
  // Concatenate all 32 bits of the first hash (FNV-1a) and the top 20 bits of the second.
  return (a >>> 0) * 2 ** 20 + (b >>> 12);
}

interface DigestLruEntry<V> {
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly value: V;
}

/** The value of a link that points to no slot. */
const NONE = -1;
const INITIAL_SLOTS = 8;

/** Each slot has this many consecutive entries in `#links`, at the offsets below. */
const LINKS_PER_SLOT = 4;
/** The next slot in the same hash bucket. */
const NEXT_IN_BUCKET = 0;
/** The slot's neighbours in the LRU list. */
const OLDER = 1;
const NEWER = 2;
/** The first slot of the hash bucket that has the same index as this slot. */
const BUCKET_HEAD = 3;

/** Returns the index in `#links` of one of a slot's links. */
const linkIndex = (slot: number, offset: number): number => slot * LINKS_PER_SLOT + offset;

/**
 * An LRU cache stored in flat arrays. It takes a quarter of the memory of a Map, which matters because a cluster can
 * have tens of thousands of entries.
 */
export class DigestLruCache<V> {
  readonly #keys: Digest[] = [];
  readonly #times: number[] = [];
  readonly #values: V[] = [];
  #links = new Int16Array(0);
  #oldest = NONE;
  #newest = NONE;

  /**
   * Creates a cache of at most `limit` entries. `limit` should be a power of two, because the table grows by doubling.
   */
  constructor(private readonly limit: number) {}

  get(key: Digest): DigestLruEntry<V> | undefined {
    const slot = this.#findSlot(key);
    if (slot === NONE) return undefined;
    this.#unlink(slot);
    this.#linkAsNewest(slot);
    return { time: this.#times[slot], value: this.#values[slot] };
  }

  set(key: Digest, time: number, value: V): void {
    let slot = this.#findSlot(key);
    if (slot !== NONE) this.#unlink(slot);
    else {
      slot = this.#allocateSlot();
      this.#keys[slot] = key;
      this.#addToBucket(slot);
    }
    this.#linkAsNewest(slot);
    this.#times[slot] = time;
    this.#values[slot] = value;
  }

  /** The number of slots that `#links` has room for, which is also the number of buckets. */
  get #capacity(): number {
    return this.#links.length / LINKS_PER_SLOT;
  }

  /** Returns the index in `#links` of the head of a key's bucket. */
  #bucketHeadIndex(key: Digest): number {
    return linkIndex(key % this.#capacity, BUCKET_HEAD);
  }

  #findSlot(key: Digest): number {
    if (this.#links.length === 0) return NONE;
    let slot = this.#links[this.#bucketHeadIndex(key)];
    while (slot !== NONE && this.#keys[slot] !== key) slot = this.#links[linkIndex(slot, NEXT_IN_BUCKET)];
    return slot;
  }

  #addToBucket(slot: number): void {
    const bucket = this.#bucketHeadIndex(this.#keys[slot]);
    this.#links[linkIndex(slot, NEXT_IN_BUCKET)] = this.#links[bucket];
    this.#links[bucket] = slot;
  }

  #removeFromBucket(slot: number): void {
    // Find the link that points to the slot, and make it skip the slot.
    let link = this.#bucketHeadIndex(this.#keys[slot]);
    while (this.#links[link] !== slot) link = linkIndex(this.#links[link], NEXT_IN_BUCKET);
    this.#links[link] = this.#links[linkIndex(slot, NEXT_IN_BUCKET)];
  }

  /** Returns a free slot, evicting the least recently used entry if needed. */
  #allocateSlot(): number {
    const size = this.#keys.length;
    if (size < this.limit) {
      if (size === this.#capacity) this.#grow();
      return size;
    }
    const slot = this.#oldest;
    this.#unlink(slot);
    this.#removeFromBucket(slot);
    return slot;
  }

  /** Doubles the capacity. The LRU list is copied, and the buckets are rebuilt. */
  #grow(): void {
    const before = this.#links;
    this.#links = new Int16Array(Math.max(INITIAL_SLOTS, this.#capacity * 2) * LINKS_PER_SLOT).fill(NONE);
    for (let slot = 0; slot < this.#keys.length; slot++) {
      this.#links[linkIndex(slot, OLDER)] = before[linkIndex(slot, OLDER)];
      this.#links[linkIndex(slot, NEWER)] = before[linkIndex(slot, NEWER)];
      this.#addToBucket(slot);
    }
  }

  /** Removes a slot from the LRU list. */
  #unlink(slot: number): void {
    const older = this.#links[linkIndex(slot, OLDER)];
    const newer = this.#links[linkIndex(slot, NEWER)];
    if (older === NONE) this.#oldest = newer;
    else this.#links[linkIndex(older, NEWER)] = newer;
    if (newer === NONE) this.#newest = older;
    else this.#links[linkIndex(newer, OLDER)] = older;
  }

  #linkAsNewest(slot: number): void {
    this.#links[linkIndex(slot, OLDER)] = this.#newest;
    this.#links[linkIndex(slot, NEWER)] = NONE;
    if (this.#newest === NONE) this.#oldest = slot;
    else this.#links[linkIndex(this.#newest, NEWER)] = slot;
    this.#newest = slot;
  }
}
