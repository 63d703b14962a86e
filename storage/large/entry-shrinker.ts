/**
 * Saves memory in large stores by "shrinking" entries: dropping their encoded bytes, and keeping only the parsed
 * object.
 */
import { entrySize, isShrinkableEntry, type StoredEntry } from "../entries/entry.js";
import type { ChangeEvent } from "../entries/event.js";
import { resourcePrefix } from "../keys.js";
import type { KeyValue } from "../store.js";

/** Taken now, because the idle timer can fire while a test fakes `performance`. */
const { eventLoopUtilization } = performance;

/** The next scan is due when the entries that could be shrunk have grown by this many bytes. */
const STEP_BYTES = 4 * 1024 * 1024;

/** Shrinking this many entries blocks the event loop for about a millisecond. */
const ENTRIES_PER_TURN = 64;
/**
 * A due scan waits until the store has been idle for this long. Idle means no writes, and event loop utilization below
 * IDLE_UTILIZATION.
 */
const IDLE_MS = 100;
const IDLE_UTILIZATION = 0.5;
/** A due scan stops waiting for idle time once BUSY_STEPS * STEP_BYTES more bytes have accumulated. */
const BUSY_STEPS = 2;
/** When this many entries have been shrunk, the store counts as large. */
const LARGE_STORE_ENTRIES = 5000;
/**
 * Entries are grouped by size, in buckets of this width. Entries of one resource in the same bucket are probably
 * similar, such as pods in the same phase.
 */
const SIZE_BUCKET_BYTES = 256;

interface ShrinkCandidate {
  readonly entry: StoredEntry;
  /** The closest preceding entry, in key order, that has not changed since the previous scan. */
  readonly neighbour: KeyValue | undefined;
}

/**
 * Shrinks the entries, a few per event loop turn. Each shares parts with its predecessor in key order, because adjacent
 * entries have the most in common.
 */
async function shrinkAll(candidates: readonly ShrinkCandidate[]): Promise<void> {
  for (const [i, { entry, neighbour }] of candidates.entries()) {
    if (i % ENTRIES_PER_TURN === 0) await new Promise<void>((resolve) => setImmediate(resolve));
    entry.dropBytes(neighbour?.memo);
  }
}

const shrinkableBytes = (entry: KeyValue | undefined): number => (isShrinkableEntry(entry) ? entrySize(entry) : 0);

/**
 * Shrinks entries: a shrunk entry keeps only its parsed form, which shares identical parts with other entries, and
 * re-encodes its bytes on demand. A scan shrinks the entries that have not changed since the previous scan. A small
 * store never scans.
 *
 * A large store instead shrinks each entry at the next commit. V8 collects young garbage cheaply, whereas old garbage
 * stays until a full collection, which takes seconds.
 */
export class EntryShrinker {
  /** The total size of the entries that could be shrunk. */
  #bytes = 0;
  /** A scan is due when `#bytes` exceeds this value. */
  #limit: number;
  /** The revision at the last scan. */
  #scannedRevision = 0;
  #newestRevision = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  #shrunkCount = 0;
  /** The changes of the last commit, in a large store. */
  #lastCommit: readonly ChangeEvent[] = [];
  /** The most recently shrunk object, by resource and size bucket. */
  readonly #lastShrunk = new Map<string, unknown>();

  constructor(
    private readonly stepBytes = STEP_BYTES,
    private readonly largeStoreEntries = LARGE_STORE_ENTRIES,
  ) {
    this.#limit = stepBytes;
  }

  onCommit(events: readonly ChangeEvent[], liveEntries: () => readonly KeyValue[]): void {
    if (this.#shrunkCount >= this.largeStoreEntries) {
      this.#shrinkLastCommit();
      this.#lastCommit = events;
      return;
    }

    for (const { type, entry, previous } of events) {
      if (type === "put") this.#bytes += shrinkableBytes(entry);
      this.#bytes -= shrinkableBytes(previous);
    }
    this.#newestRevision = events[events.length - 1].revision;
    if (this.#bytes <= this.#limit) return;

    const isOverdue = this.#bytes > this.#limit + BUSY_STEPS * this.stepBytes;
    if (isOverdue) this.#scan(liveEntries());
    else if (!this.#idleTimer) this.#scanWhenIdle(liveEntries);
  }

  /** Cancels the idle timer, which would keep a closed store in memory in a process that is never idle. */
  stop(): void {
    clearTimeout(this.#idleTimer);
  }

  #shrinkLastCommit(): void {
    for (const { type, entry } of this.#lastCommit) {
      const size = type === "put" ? shrinkableBytes(entry) : 0;
      if (size === 0) continue;
      const bucket = `${resourcePrefix(entry.key)}${Math.floor(size / SIZE_BUCKET_BYTES)}`;
      (entry as StoredEntry).dropBytes(this.#lastShrunk.get(bucket));
      this.#lastShrunk.set(bucket, entry.memo);
    }
  }

  #scanWhenIdle(liveEntries: () => readonly KeyValue[]): void {
    const revisionAtStart = this.#newestRevision;
    const utilizationAtStart = eventLoopUtilization();
    this.#idleTimer = setTimeout(() => {
      this.#idleTimer = undefined;
      const hasUnscannedWrites = this.#newestRevision > this.#scannedRevision;
      const isQuiet =
        this.#newestRevision === revisionAtStart &&
        eventLoopUtilization(utilizationAtStart).utilization < IDLE_UTILIZATION;
      if (isQuiet) this.#scan(liveEntries());
      // A scan skips the entries written since the previous scan, so they need one more. Also try again if the store
      // was busy.
      if (hasUnscannedWrites || !isQuiet) this.#scanWhenIdle(liveEntries);
    }, IDLE_MS).unref();
  }

  /** Shrinks the entries that are unchanged since the previous scan, and sets the limit for the next scan. */
  #scan(liveEntries: readonly KeyValue[]): void {
    this.#bytes = 0;
    const unchangedEntries: ShrinkCandidate[] = [];
    let neighbour: KeyValue | undefined;
    for (const entry of liveEntries) {
      const size = shrinkableBytes(entry);
      if (entry.revision > this.#scannedRevision) {
        this.#bytes += size;
        continue;
      }
      if (size > 0) unchangedEntries.push({ entry: entry as StoredEntry, neighbour });
      neighbour = entry;
    }

    void shrinkAll(unchangedEntries);
    this.#shrunkCount += unchangedEntries.length;
    this.#scannedRevision = this.#newestRevision;
    this.#limit = this.#bytes + this.stepBytes;
  }
}
