import { compareKeys, resourcePrefix } from "../keys.js";
import { LazyKeyRange } from "../large/lazy-key-range.js";
import { PackedLeaf } from "../large/packed-leaf.js";
import type { KeyValue } from "../store.js";
import { type KeySlot, SortedLeaves } from "./leaves.js";

/**
 * The leaves are repacked only after this many entries were packed or unpacked, which never happens in a small cluster.
 */
const PACK_SCAN_THRESHOLD = 2048;
/** Repacking visits every slot, so the number of changes must also reach this fraction of all slots. */
const PACK_SCAN_RATIO = 1 / 4;

const NO_SLOTS: ReadonlyMap<string, KeySlot> = new Map();
/**
 * An index merges its own slots (the overlay) with the slots shared with forks once it has more than this many own
 * slots per shared slot.
 */
const OVERLAY_MERGE_RATIO = 1 / 4;

/**
 * Indexes the current entries twice: in a map of slots for `get`, and in sorted chunks (leaves) for `list` and `count`.
 * A slot is a mutable reference to a key's entry. To save memory, keys in compressed (packed) leaves and in ranges that
 * are not loaded yet have no slot, and are found through the leaves.
 */
export class KeyIndex {
  /**
   * A token that marks the slots which this index may modify in place. `fork` creates a new token, so that all existing
   * slots become copy-on-write.
   */
  #owner: object = {};
  /** The read-only slots that this index shares with its forks. */
  #shared = NO_SLOTS;
  /** This index's own slots, which shadow shared ones. A slot without an entry marks a shared key as deleted. */
  #overlay = new Map<string, KeySlot>();
  readonly #leaves = new SortedLeaves((entry) => this.#newSlot(entry.key, entry));
  /**
   * The number of keys per resource prefix. Many requests are for resources that have no objects, and this answers them
   * without a search.
   */
  #keyCounts = new Map<string, number>();
  /** The number of entries that were packed or unpacked since the last scan. */
  #changesSinceScan = 0;

  /** `entries` must be sorted by key, without duplicates. */
  constructor(entries: readonly (KeyValue | LazyKeyRange)[] = []) {
    let loadedEntries: KeyValue[] = [];
    for (const entry of entries) {
      if (entry instanceof LazyKeyRange) {
        this.#append(loadedEntries);
        loadedEntries = [];
        this.#leaves.append(entry);
        this.#adjustCount(entry.lastKey, entry.length);
      } else {
        loadedEntries.push(entry);
      }
    }
    this.#append(loadedEntries);
  }

  #append(entries: readonly KeyValue[]): void {
    // Count each resource's keys in one run, since sorting makes them adjacent.
    let runStart = 0;
    while (runStart < entries.length) {
      const { key } = entries[runStart];
      const resource = resourcePrefix(key);
      let runEnd = runStart + 1;
      while (resource !== undefined && runEnd < entries.length && entries[runEnd].key.startsWith(resource)) runEnd++;
      this.#adjustCount(key, runEnd - runStart);
      runStart = runEnd;
    }
    this.#leaves.append(entries);
  }

  /** An independent copy. */
  fork(): KeyIndex {
    const copy = new KeyIndex();
    // Share the leaves first, because that loads lazy ranges, which can create slots.
    copy.#leaves.share(this.#leaves);
    if (this.#overlay.size > this.#shared.size * OVERLAY_MERGE_RATIO) {
      this.#mergeOverlay();
      this.#shared = this.#overlay;
      this.#overlay = new Map();
    }

    this.#owner = {};
    copy.#shared = this.#shared;
    copy.#overlay = new Map(this.#overlay);
    copy.#keyCounts = new Map(this.#keyCounts);
    copy.#changesSinceScan = this.#changesSinceScan;
    return copy;
  }

  get(key: string): KeyValue | undefined {
    const slot = this.#find(key);
    if (slot) return slot.entry;
    if (this.#isEmpty(key)) return undefined;
    const leaf = this.#leaves.findLeaf(key);
    // `findLeaf` may have loaded a lazy range and created the slot.
    return leaf instanceof PackedLeaf ? leaf.get(key) : this.#find(key)?.entry;
  }

  put(entry: KeyValue): void {
    const slot = this.#find(entry.key);
    if (slot?.entry !== undefined && slot.owner === this.#owner) {
      slot.entry = entry;
      return;
    }
    const { isNew, unpackedCount } = this.#leaves.put(entry);
    this.#changesSinceScan += unpackedCount;
    if (isNew) this.#adjustCount(entry.key, 1);
  }

  delete(key: string): void {
    if (!this.get(key)) return;
    // The shared map is read-only, so hide its slot behind an empty one.
    if (this.#shared.has(key)) this.#newSlot(key, undefined);
    else this.#overlay.delete(key);
    this.#adjustCount(key, -1);
    this.#leaves.delete(key);
  }

  /** Returns up to `limit` entries under `prefix`, starting at `from`, and the count of remaining entries. */
  list(prefix: string, from?: string, limit = Number.POSITIVE_INFINITY): { entries: KeyValue[]; remaining: number } {
    const first = from !== undefined && compareKeys(from, prefix) > 0 ? from : prefix;
    if (this.#isEmpty(prefix) || !first.startsWith(prefix)) return { entries: [], remaining: 0 };
    return this.#leaves.list(prefix, first, limit);
  }

  count(prefix: string): number {
    if (prefix === resourcePrefix(prefix)) return this.#keyCounts.get(prefix) ?? 0;
    return this.#isEmpty(prefix) ? 0 : this.#leaves.count(prefix);
  }

  /** Returns the entries outside packed leaves and lazy ranges, sorted by key. */
  unpackedEntries(): KeyValue[] {
    return this.#leaves.unpackedEntries();
  }

  /** Counts newly packed entries, and moves them into packed leaves once there are enough. */
  notePacked(count: number): void {
    this.#changesSinceScan += count;
    const slotCount = this.#shared.size + this.#overlay.size;
    if (this.#changesSinceScan < Math.max(PACK_SCAN_THRESHOLD, slotCount * PACK_SCAN_RATIO)) return;

    this.#changesSinceScan = 0;
    // Merge first, because a slot left in the shared map would shadow the packed entry.
    this.#mergeOverlay();
    this.#leaves.packLeaves((key) => this.#overlay.delete(key));
  }

  #find(key: string): KeySlot | undefined {
    return this.#overlay.get(key) ?? this.#shared.get(key);
  }

  #newSlot(key: string, entry: KeyValue | undefined): KeySlot {
    const slot = { key, entry, owner: this.#owner };
    this.#overlay.set(key, slot);
    // Merge once the overlay is large. Until then, the shared map keeps the old versions of replaced entries in memory.
    if (this.#overlay.size > this.#shared.size * OVERLAY_MERGE_RATIO) this.#mergeOverlay();
    return slot;
  }

  /** Copies the shared slots into the overlay, and stops using the shared map. */
  #mergeOverlay(): void {
    if (this.#shared === NO_SLOTS) return;
    const slots = new Map(this.#shared);
    for (const [key, slot] of this.#overlay) {
      if (slot.entry === undefined) slots.delete(key);
      else slots.set(key, slot);
    }
    this.#overlay = slots;
    this.#shared = NO_SLOTS;
  }

  #adjustCount(key: string, change: number): void {
    const resource = resourcePrefix(key);
    if (resource !== undefined) this.#keyCounts.set(resource, (this.#keyCounts.get(resource) ?? 0) + change);
  }

  /**
   * Whether the resource that this key or prefix belongs to has no keys. A false result does not prove that the prefix
   * has any.
   */
  #isEmpty(prefix: string): boolean {
    const resource = resourcePrefix(prefix);
    return resource !== undefined && !this.#keyCounts.get(resource);
  }
}
