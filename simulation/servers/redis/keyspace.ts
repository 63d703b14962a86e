/** One Redis database. It tracks its size, so that memory limits can be enforced. */
import { RedisError } from "./protocol.js";

export class Hash extends Map<string, string> {}
/** A sorted set, which maps each member to its score. */
export class RedisSortedSet extends Map<string, number> {}
export type RedisData = string | string[] | Set<string> | Hash | RedisSortedSet;

export interface RedisEntry {
  data: RedisData;
  /** The expiry time, in milliseconds. */
  until?: number | undefined;
  /** The server's count of all uses of keys when this one was last used. */
  lastUse: number;
  useCount: number;
}

const WRONG_TYPE = "WRONGTYPE Operation against a key holding the wrong kind of value";

export const typeOf = (data: RedisData): string => {
  if (typeof data === "string") return "string";
  if (Array.isArray(data)) return "list";
  if (data instanceof Set) return "set";
  return data instanceof Hash ? "hash" : "zset";
};

/** The estimated overhead per value, in bytes. */
const OVERHEAD = 16;

/** Estimates the memory that the values use, in bytes. */
export function estimateBytes(words: Iterable<string | number>): number {
  let bytes = 0;
  for (const word of words) bytes += OVERHEAD + (typeof word === "string" ? word.length : 0);
  return bytes;
}

function sizeOf(data: RedisData): number {
  if (typeof data === "string") return data.length;
  if (Array.isArray(data) || data instanceof Set) return estimateBytes(data);
  return estimateBytes(data.keys()) + estimateBytes(data.values());
}

const isEmpty = (data: RedisData): boolean =>
  typeof data !== "string" && (Array.isArray(data) ? data.length : data.size) === 0;

/**
 * What a lookup does with a key whose time has passed. A master removes it. A replica hides it from readers until its
 * master deletes it, and keeps it for the master's commands, which may have run before that time.
 */
export type ExpiryPolicy = "remove" | "hide" | "keep";

interface KeyspaceOwner {
  now(): number;
  expiryPolicy(): ExpiryPolicy;
  onExpired(key: string): void;
}

export class RedisKeyspace {
  private readonly items = new Map<string, RedisEntry>();
  private expiringKeyCount = 0;
  /** No key expires before this time. */
  private earliestExpiry = Number.POSITIVE_INFINITY;
  /** The estimated memory use in bytes. */
  usedBytes = 0;
  /** The number of changed keys and elements, as the `save` rules count them. */
  changeCount = 0;
  /** Whether any key has had an expiry time since the server started. */
  hasUsedExpiry = false;

  constructor(private readonly owner: KeyspaceOwner) {}

  now = (): number => this.owner.now();

  hasExpired(until: number | undefined): boolean {
    return until !== undefined && until <= this.now() && this.owner.expiryPolicy() !== "keep";
  }

  /** Returns a key's entry, unless it has expired. */
  find(key: string): RedisEntry | undefined {
    const item = this.items.get(key);
    if (!item || !this.hasExpired(item.until)) return item;
    if (this.owner.expiryPolicy() === "remove") {
      this.removeEntry(key, item);
      this.owner.onExpired(key);
    }
    return undefined;
  }

  removeExpired(): void {
    if (!this.hasExpired(this.earliestExpiry) || this.owner.expiryPolicy() !== "remove") return;
    this.earliestExpiry = Number.POSITIVE_INFINITY;
    // The lookup removes the key if it has expired.
    for (const key of this.items.keys()) this.noteExpiry(this.find(key)?.until);
  }

  private noteExpiry(until: number | undefined): void {
    if (until === undefined) return;
    this.hasUsedExpiry = true;
    this.earliestExpiry = Math.min(this.earliestExpiry, until);
  }

  /** All entries, including expired ones that have not been removed yet. */
  get storedEntries(): ReadonlyMap<string, RedisEntry> {
    return this.items;
  }

  /** Returns the entries that have not expired. */
  entries(): ReadonlyMap<string, RedisEntry> {
    if (this.expiringKeyCount > 0 && this.owner.expiryPolicy() === "hide")
      return new Map([...this.items].filter(([, { until }]) => !this.hasExpired(until)));
    this.removeExpired();
    return this.items;
  }

  /** The number of keys with an expiry. */
  get volatileKeyCount(): number {
    const visibleCount = this.entries().size;
    return this.expiringKeyCount - (this.items.size - visibleCount);
  }

  private getTyped<T extends RedisData>(key: string, type: new () => T): T | undefined {
    const data = this.find(key)?.data;
    if (data === undefined || data instanceof type) return data;
    throw new RedisError(WRONG_TYPE);
  }

  getString(key: string): string | undefined {
    const data = this.find(key)?.data;
    if (data === undefined || typeof data === "string") return data;
    throw new RedisError(WRONG_TYPE);
  }

  getList = (key: string): string[] | undefined => this.getTyped(key, Array<string>);
  getSet = (key: string): Set<string> | undefined => this.getTyped(key, Set<string>);
  getHash = (key: string): Hash | undefined => this.getTyped(key, Hash);
  getSortedSet = (key: string): RedisSortedSet | undefined => this.getTyped(key, RedisSortedSet);

  /** Stores a value, replacing any existing value and expiry time. */
  put(key: string, data: RedisData, until?: number): void {
    const old = this.items.get(key);
    if (old) this.removeEntry(key, old);
    this.items.set(key, { data, until, lastUse: old?.lastUse ?? 0, useCount: old?.useCount ?? 0 });
    this.noteExpiry(until);
    if (until !== undefined) this.expiringKeyCount++;
    this.usedBytes += estimateBytes([key]) + sizeOf(data);
    this.changeCount++;
  }

  /** Stores a new, empty collection for the caller to fill. */
  createCollection<T extends RedisData>(key: string, data: T): T {
    this.countAs(0, () => this.put(key, data));
    return data;
  }

  /** Counts everything that `change` does as `count` changes. */
  countAs(count: number, change: () => void): void {
    const before = this.changeCount;
    change();
    this.changeCount = before + count;
  }

  /** Records an in-place change of `count` elements, and removes the key if its collection is now empty. */
  recordChange(key: string, deltaBytes: number, count = 1): void {
    const item = this.items.get(key);
    this.usedBytes += deltaBytes;
    this.changeCount += count;
    if (item && isEmpty(item.data)) this.removeEntry(key, item);
  }

  /** Sets a key's expiry time, or clears it if `until` is undefined. Returns whether the key exists. */
  expire(key: string, until: number | undefined): boolean {
    const item = this.find(key);
    if (!item) return false;
    if (item.until !== undefined) this.expiringKeyCount--;
    if (until !== undefined) this.expiringKeyCount++;
    this.noteExpiry(until);
    item.until = until;
    this.changeCount++;
    return true;
  }

  /** Removes a key, and returns whether it existed. */
  drop(key: string): boolean {
    const item = this.find(key);
    if (!item) return false;
    this.removeEntry(key, item);
    this.changeCount++;
    return true;
  }

  clear(): void {
    this.changeCount += this.items.size;
    this.items.clear();
    this.usedBytes = 0;
    this.expiringKeyCount = 0;
  }

  private removeEntry(key: string, { data, until }: RedisEntry): void {
    this.items.delete(key);
    this.usedBytes -= estimateBytes([key]) + sizeOf(data);
    if (until !== undefined) this.expiringKeyCount--;
  }
}
