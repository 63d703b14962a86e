/** A cache whose entries expire. Concurrent lookups of a key share one load. */
export class TtlCache<T> {
  private readonly entries = new Map<string, { readonly value: Promise<T>; expiresAt: number }>();
  /** Bounds memory, because clients control the keys. The oldest entries are evicted first. */
  static readonly MAX_ENTRIES = 1000;

  constructor(private readonly now: () => number) {}

  getOrLoad(key: string, load: () => Promise<T>, ttlMs: number | ((value: T) => number)): Promise<T> {
    const cached = this.entries.get(key);
    if (cached && this.now() < cached.expiresAt) return cached.value;
    this.entries.delete(key);
    const entry = { value: load(), expiresAt: Number.POSITIVE_INFINITY };
    this.entries.set(key, entry);
    entry.value.then(
      (value) => {
        entry.expiresAt = this.now() + (typeof ttlMs === "number" ? ttlMs : ttlMs(value));
      },
      () => {
        if (this.entries.get(key) === entry) this.entries.delete(key);
      },
    );
    if (this.entries.size > TtlCache.MAX_ENTRIES) this.entries.delete(this.entries.keys().next().value as string);
    return entry.value;
  }
}
