import { entrySize } from "../entries/entry.js";
import { ChangeEvent } from "../entries/event.js";
import { StorageError } from "../errors.js";
import { compareKeys } from "../keys.js";
import type { LiveView, LogState, RevisionLog } from "../revision-log.js";
import { type ChangedKey, FIRST_REVISION, type KeyValue, type StoreEvent } from "../store.js";

/** A write and the entry it replaced. The event object is not retained, so that its cached encodings can be freed. */
interface MemoryChange {
  readonly type: StoreEvent["type"];
  readonly entry: KeyValue;
  readonly previous: KeyValue | undefined;
}

/** The number of changes in a chunk. Forks share full chunks, and history is dropped by whole chunks. */
const CHUNK_SIZE = 64;
/** The estimated memory of a change in addition to its entries' bytes. */
const CHANGE_OVERHEAD_BYTES = 300;
/**
 * The memory limit for history. It is enough for at least 5,000 changes, far more than occur between a list and the
 * following watch or page. A watch from a dropped revision gets 410 Gone, as in kube-apiserver.
 */
const HISTORY_BYTES = 16 * 1024 * 1024;

interface MemoryLogOptions {
  /** The revision before the first change. */
  readonly revision?: number;
  /** The revision up to which history was compacted. */
  readonly compacted?: number;
  /** The maximum number of bytes that history may keep in memory. */
  readonly limit?: number;
}

/** The revision log of an in-memory store. It refers to the store's entry objects instead of copying them. */
export class MemoryLog implements RevisionLog {
  #chunks: MemoryChange[][] = [];
  /**
   * The revision of the oldest retained change. Revisions are consecutive, so a change's index is its revision minus
   * this value.
   */
  #start: number;
  #revision: number;
  #compacted: number;
  readonly #limit: number;
  /** The bytes that are retained only for history. */
  #bytes = 0;

  constructor({ revision = FIRST_REVISION, compacted = 0, limit = HISTORY_BYTES }: MemoryLogOptions = {}) {
    this.#start = revision + 1;
    this.#revision = revision;
    this.#compacted = compacted;
    this.#limit = limit;
  }

  get compacted(): number {
    return this.#compacted;
  }

  load(): LogState {
    return { revision: this.#revision, entries: [] };
  }

  append(events: readonly StoreEvent[]): void {
    for (const { type, entry, previous } of events) {
      const change: MemoryChange = { type, entry, previous };
      if ((entry.revision - this.#start) % CHUNK_SIZE === 0) this.#chunks.push([]);
      this.#chunks[this.#chunks.length - 1].push(change);
      this.#bytes += retainedBytes(change);
      this.#revision = entry.revision;
    }

    while (this.#bytes > this.#limit && this.#chunks.length > 1) {
      this.#dropFirstChunk();
      this.#compacted = Math.max(this.#compacted, this.#start - 1);
    }
  }

  /** Lists entries as of revision `atRevision`, by undoing later changes to the live state. */
  listAt(prefix: string, atRevision: number, from: string | undefined, limit: number | undefined, live: LiveView) {
    const pastEntries = this.#entriesChangedSince(atRevision, prefix, from);
    // Fetch one extra entry per changed key, because changed keys are filtered out below.
    const current = live.list(prefix, from, limit === undefined ? undefined : limit + pastEntries.size);
    if (pastEntries.size === 0) return current;

    const historical = [...pastEntries.values()].filter((entry) => entry !== undefined);
    const unchanged = current.entries.filter(({ key }) => !pastEntries.has(key));
    const entries = [...unchanged, ...historical].sort((a, b) => compareKeys(a.key, b.key)).slice(0, limit);

    const liveCount = current.entries.length + current.remaining;
    const changedLiveCount = [...pastEntries.keys()].filter((key) => live.get(key)).length;
    const total = liveCount - changedLiveCount + historical.length;
    return { entries, remaining: total - entries.length };
  }

  /**
   * For each key that has changed since `atRevision`, returns the entry that it had then, or undefined if it did not
   * exist.
   */
  #entriesChangedSince(
    atRevision: number,
    prefix: string,
    from: string | undefined,
  ): Map<string, KeyValue | undefined> {
    const pastEntries = new Map<string, KeyValue | undefined>();
    for (let revision = this.#revision; revision > atRevision && revision >= this.#start; revision--) {
      const { entry, previous } = this.#changeAt(revision);
      if (entry.key.startsWith(prefix) && (from === undefined || compareKeys(entry.key, from) >= 0))
        pastEntries.set(entry.key, previous);
    }
    return pastEntries;
  }

  events(prefix: string, after: number, upTo: number, limit: number): StoreEvent[] {
    const events: StoreEvent[] = [];
    for (let revision = Math.max(after + 1, this.#start); revision <= upTo && events.length < limit; revision++) {
      const { type, entry, previous } = this.#changeAt(revision);
      if (entry.key.startsWith(prefix)) events.push(new ChangeEvent(type, entry, previous));
    }
    return events;
  }

  changedKeys(prefix: string, after: number): ChangedKey[] {
    const changes: ChangedKey[] = [];
    for (let revision = Math.max(after + 1, this.#start); revision <= this.#revision; revision++) {
      const { key } = this.#changeAt(revision).entry;
      if (key.startsWith(prefix)) changes.push({ key, revision });
    }
    return changes;
  }

  compact(revision: number): void {
    this.#compacted = revision;
  }

  /** Drops one chunk of compacted history. Returns true if no such chunk is left. */
  sweep(): boolean {
    if (this.#isFirstChunkCompacted()) this.#dropFirstChunk();
    return !this.#isFirstChunkCompacted();
  }

  fork(): RevisionLog {
    const copy = new MemoryLog({ revision: this.#revision, compacted: this.#compacted, limit: this.#limit });
    copy.#chunks = this.#chunks.map((chunk) => (chunk.length < CHUNK_SIZE ? [...chunk] : chunk));
    copy.#start = this.#start;
    copy.#bytes = this.#bytes;
    return copy;
  }

  skipTo(revision: number): void {
    this.#chunks = [];
    this.#bytes = 0;
    this.#start = revision + 1;
    this.#revision = revision;
    this.#compacted = revision;
  }

  copyTo(): never {
    throw new StorageError("unwritable", "a store in memory has no file to copy");
  }

  close(): void {
    this.#chunks = [];
  }

  #isFirstChunkCompacted(): boolean {
    if (this.#chunks.length === 0) return false;
    const lastRevisionInChunk = this.#start + this.#chunks[0].length - 1;
    return lastRevisionInChunk <= this.#compacted;
  }

  #changeAt(revision: number): MemoryChange {
    const index = revision - this.#start;
    return this.#chunks[Math.floor(index / CHUNK_SIZE)][index % CHUNK_SIZE];
  }

  #dropFirstChunk(): void {
    const chunk = this.#chunks.shift() ?? [];
    this.#start += chunk.length;
    for (const change of chunk) this.#bytes -= retainedBytes(change);
  }
}

/** Estimates the memory retained only for history. Live entries do not count, because the store holds them anyway. */
const retainedBytes = ({ type, entry, previous }: MemoryChange): number =>
  CHANGE_OVERHEAD_BYTES + entrySize(previous) + (type === "delete" ? entrySize(entry) : 0);
