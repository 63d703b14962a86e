/** Keeps a server within `maxmemory`, by evicting keys in the order of `maxmemory-policy`. */
import type { RedisInstance } from "./instance.js";
import type { RedisEntry, RedisKeyspace } from "./keyspace.js";
import { RedisError } from "./protocol.js";

type EvictionHost = RedisInstance & { propagate(db: number, words: readonly string[]): void };

/** The maximum data size of one server in bytes, regardless of `maxmemory`. */
const MAX_DATA_BYTES = 64 * 1024 * 1024;
/** The share of the keys that one sort selects, so that a full cache does not sort at every write. */
const CANDIDATE_SHARE = 1 / 16;
const OUT_OF_MEMORY = "OOM command not allowed when used memory > 'maxmemory'.";

interface EvictionCandidate {
  readonly db: number;
  readonly key: string;
  readonly rank: number;
}

/** The lowest rank is evicted first. A key without a rank is never evicted. */
function rankOf(policy: string, entry: RedisEntry | undefined): number | undefined {
  if (!entry || (policy.startsWith("volatile") && entry.until === undefined)) return undefined;
  if (policy.endsWith("ttl")) return entry.until;
  if (policy.endsWith("lfu")) return entry.useCount;
  return policy.endsWith("lru") ? entry.lastUse : 0;
}

export class RedisEviction {
  private totalUses = 0;
  /** The last one is evicted first. */
  private candidates: EvictionCandidate[] = [];

  constructor(private readonly server: EvictionHost) {}

  recordUse(db: RedisKeyspace, keys: readonly string[]): void {
    for (const key of keys) {
      const entry = db.storedEntries.get(key);
      if (!entry) continue;
      entry.lastUse = ++this.totalUses;
      entry.useCount++;
    }
  }

  /** Evicts keys until the server is within its limits. Returns the error for writes if that is impossible. */
  makeRoom(maxmemory: number): RedisError | undefined {
    const { server } = this;
    const exceedsSetting = (): boolean => maxmemory > 0 && server.totalMemory > maxmemory;
    const isFull = (): boolean => exceedsSetting() || server.dataSize > MAX_DATA_BYTES;
    if (!isFull()) return undefined;
    server.removeExpiredKeys();
    while (isFull()) {
      if (this.evictOne()) continue;
      const remark = ` This is mockube's own limit of ${MAX_DATA_BYTES / 2 ** 20} MiB, which cannot be raised.`;
      return new RedisError(OUT_OF_MEMORY + (exceedsSetting() ? "" : remark));
    }
    return undefined;
  }

  private evictOne(): boolean {
    const { databases, config } = this.server;
    const policy = config.get("maxmemory-policy").toLowerCase();
    if (policy === "noeviction") return false;
    for (;;) {
      if (this.candidates.length === 0) this.candidates = this.selectCandidates(policy);
      const candidate = this.candidates.pop();
      if (!candidate) return false;
      const { db, key, rank } = candidate;
      // The key may have been used or deleted since it was selected.
      if (rankOf(policy, databases[db].find(key)) !== rank) continue;
      databases[db].drop(key);
      this.server.propagate(db, ["DEL", key]);
      return true;
    }
  }

  private selectCandidates(policy: string): EvictionCandidate[] {
    const all: EvictionCandidate[] = [];
    for (const [db, keyspace] of this.server.databases.entries()) {
      if (policy.startsWith("volatile") && keyspace.volatileKeyCount === 0) continue;
      for (const [key, entry] of keyspace.entries()) {
        const rank = rankOf(policy, entry);
        if (rank !== undefined) all.push({ db, key, rank });
      }
    }
    return all
      .sort((a, b) => a.rank - b.rank)
      .slice(0, Math.ceil(all.length * CANDIDATE_SHARE))
      .reverse();
  }
}
