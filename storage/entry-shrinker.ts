/**
 * Where there are many entries, those that rest are kept in one form only: parsed, and with the parts in common that
 * others have, too. Their bytes are made when a client asks for them.
 */
import { entrySize, isShrinkableEntry, type StoredEntry } from "./entry.js";
import type { ChangeEvent } from "./event.js";
import { resourcePrefix } from "./keys.js";
import type { KeyValue } from "./store.js";

/** How many bytes of open entries must be added before the next search for entries to close. */
const STEP_BYTES = 4 * 1024 * 1024;

/** Entries that are closed in one turn of the event loop, which takes about a millisecond. */
const ENTRIES_PER_TURN = 64;
/**
 * Waits for a pause in the client's requests before closing entries: this long without a write, with the process idle
 * for most of the time. If the open entries grow by this many steps, it does not wait.
 */
const IDLE_MS = 100;
const IDLE_UTILIZATION = 0.5;
const BUSY_STEPS = 2;
/** When this many entries have been closed, the store counts as large. */
const LARGE_STORE_ENTRIES = 5000;
/** Entries of one resource whose sizes differ less than this are taken for alike, such as pods in the same stage. */
const SIZE_BUCKET_BYTES = 256;

/** Closes entries in the order of their keys, because neighbours have the most in common. */
async function shrinkAll(
  entries: readonly (readonly [entry: StoredEntry, neighbour: KeyValue | undefined])[],
): Promise<void> {
  for (const [i, [entry, neighbour]] of entries.entries()) {
    if (i % ENTRIES_PER_TURN === 0) await new Promise<void>((resolve) => setImmediate(resolve));
    entry.shrink(neighbour?.memo);
  }
}

const shrinkableBytes = (entry: KeyValue | undefined): number => (isShrinkableEntry(entry) ? entrySize(entry) : 0);

/**
 * Saves memory by closing entries: only their parsed form is kept, and their bytes are made on demand. This happens
 * when there are many open entries, and only to those that were not written since the last search. A small store closes
 * none, and entries that change often stay open.
 *
 * A large store closes each entry one commit after its own. V8 frees such young garbage almost for nothing, but would
 * keep older garbage until it has looked at the whole heap, which takes seconds.
 */
export class EntryShrinker {
  #bytes = 0;
  #limit: number;
  /** The revision at the last search, and the newest one. */
  #scannedRevision = 0;
  #newestRevision = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  #shrunkCount = 0;
  /** The changes of the last commit, in a large store. */
  #lastCommit: readonly ChangeEvent[] = [];
  /** The parsed form that was closed last, by resource and size. */
  readonly #lastShrunk = new Map<string, unknown>();

  constructor(
    private readonly step = STEP_BYTES,
    private readonly largeStoreEntries = LARGE_STORE_ENTRIES,
  ) {
    this.#limit = step;
  }

  take(events: readonly ChangeEvent[], live: () => readonly KeyValue[]): void {
    if (this.#shrunkCount >= this.largeStoreEntries) {
      this.#shrinkLastCommit();
      this.#lastCommit = events;
      return;
    }
    for (const { type, entry, previous } of events)
      this.#bytes += (type === "put" ? shrinkableBytes(entry) : 0) - shrinkableBytes(previous);
    this.#newestRevision = events[events.length - 1].revision;
    if (this.#bytes <= this.#limit) return;
    if (this.#bytes > this.#limit + BUSY_STEPS * this.step) this.#scan(live());
    else if (!this.#idleTimer) this.#scanWhenIdle(live);
  }

  /** In a process that is never idle, the wait for a pause would keep a closed store in memory. */
  stop(): void {
    clearTimeout(this.#idleTimer);
  }

  #shrinkLastCommit(): void {
    for (const { type, entry } of this.#lastCommit) {
      const size = type === "put" ? shrinkableBytes(entry) : 0;
      if (size === 0) continue;
      const bucket = `${resourcePrefix(entry.key)}${Math.floor(size / SIZE_BUCKET_BYTES)}`;
      (entry as StoredEntry).shrink(this.#lastShrunk.get(bucket));
      this.#lastShrunk.set(bucket, entry.memo);
    }
  }

  #scanWhenIdle(live: () => readonly KeyValue[]): void {
    const since = this.#newestRevision;
    const before = performance.eventLoopUtilization();
    this.#idleTimer = setTimeout(() => {
      this.#idleTimer = undefined;
      const isNew = this.#newestRevision > this.#scannedRevision;
      const isQuiet =
        this.#newestRevision === since && performance.eventLoopUtilization(before).utilization < IDLE_UTILIZATION;
      if (isQuiet) this.#scan(live());
      // entries that were written since the last search are closed by the next one if they no longer change
      if (isNew || !isQuiet) this.#scanWhenIdle(live);
    }, IDLE_MS).unref();
  }

  #scan(live: readonly KeyValue[]): void {
    this.#bytes = 0;
    const cold: [StoredEntry, KeyValue | undefined][] = [];
    let neighbour: KeyValue | undefined;
    for (const entry of live) {
      const size = shrinkableBytes(entry);
      if (entry.revision > this.#scannedRevision) this.#bytes += size;
      else {
        if (size > 0) cold.push([entry as StoredEntry, neighbour]);
        neighbour = entry;
      }
    }
    void shrinkAll(cold);
    this.#shrunkCount += cold.length;
    this.#scannedRevision = this.#newestRevision;
    this.#limit = this.#bytes + this.step;
  }
}
