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

export class RedisKeyspace {
  private readonly items = new Map<string, RedisEntry>();
  private expiringKeyCount = 0;
  /** The estimated memory use in bytes. */
  usedBytes = 0;
  /** Incremented by every change. */
  changeCount = 0;

  constructor(readonly now: () => number) {}

  /** Returns a key's entry. An expired entry is removed instead. */
  find(key: string): RedisEntry | undefined {
    const item = this.items.get(key);
    if (item?.until === undefined || item.until > this.now()) return item;
    this.removeEntry(key, item);
    return undefined;
  }

  private removeExpired(): void {
    if (this.expiringKeyCount === 0) return;
    // The lookup removes the key if it has expired.
    for (const key of this.items.keys()) this.find(key);
  }

  /** Removes the expired entries, and returns the rest. */
  entries(): Map<string, RedisEntry> {
    this.removeExpired();
    return this.items;
  }

  /** The number of keys with an expiry. */
  get volatileKeyCount(): number {
    this.removeExpired();
    return this.expiringKeyCount;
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
    this.drop(key);
    this.items.set(key, { data, until });
    if (until !== undefined) this.expiringKeyCount++;
    this.usedBytes += estimateBytes([key]) + sizeOf(data);
    this.changeCount++;
  }

  /** Stores a new, empty collection for the caller to fill. */
  createCollection<T extends RedisData>(key: string, data: T): T {
    this.put(key, data);
    return data;
  }

  /** Records an in-place change of `deltaBytes` bytes, and removes the key if its collection is now empty. */
  recordChange(key: string, deltaBytes: number): void {
    const item = this.items.get(key);
    this.usedBytes += deltaBytes;
    this.changeCount++;
    if (item && isEmpty(item.data)) this.removeEntry(key, item);
  }

  /** Sets a key's expiry time, or clears it if `until` is undefined. Returns whether the key exists. */
  expire(key: string, until: number | undefined): boolean {
    const item = this.find(key);
    if (!item) return false;
    if (item.until !== undefined) this.expiringKeyCount--;
    if (until !== undefined) this.expiringKeyCount++;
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
