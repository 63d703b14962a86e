import type { DnsAnswer } from "../../../api/dns-wire/records.js";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";

export interface DnsCacheItem {
  readonly answer: DnsAnswer;
  /** When the answer arrived, in milliseconds. */
  readonly storedAt: number;
  /** The answer's TTL when it was cached, in seconds. */
  readonly ttl: number;
  /** The number of recent queries for this answer. */
  hits: number;
  /** The time of the latest query, in milliseconds. */
  lastHitAt: number;
  /** Whether a background refresh of this answer is in progress. */
  refreshing: boolean;
}

/** The remaining TTL of an item in seconds; negative if it has expired. */
export const remainingTtl = ({ ttl, storedAt }: DnsCacheItem, now: number): number =>
  ttl - Math.floor((now - storedAt) / 1000);

/**
 * Counts a query for the item. The count restarts at 1 if the previous query was more than `windowMs` ago. Source:
 * CoreDNS plugin/cache/freq.
 */
export function recordHit(item: DnsCacheItem, windowMs: number, now: number): void {
  item.hits = item.lastHitAt < now - windowMs ? 1 : item.hits + 1;
  item.lastHitAt = now;
}

/** A cache of DNS answers with a fixed capacity. When the cache is full, the oldest item is evicted. */
export class DnsCache {
  readonly #items: BoundedMap<string, DnsCacheItem>;

  constructor(private readonly capacity: number) {
    this.#items = new BoundedMap(capacity);
  }

  get size(): number {
    return this.#items.size;
  }

  get(key: string): DnsCacheItem | undefined {
    return this.#items.get(key);
  }

  /** Stores an item. Returns true if another item was evicted. */
  put(key: string, item: DnsCacheItem): boolean {
    const needsEviction = this.#items.size >= this.capacity && !this.#items.has(key);
    this.#items.set(key, item);
    return needsEviction;
  }

  delete(key: string): void {
    this.#items.delete(key);
  }
}
