import { isShrinkableEntry, StoredEntry } from "./entries/entry.js";
import type { ChangeEvent } from "./entries/event.js";
import { StorageError } from "./errors.js";
import { KeyIndex } from "./key-index/index.js";
import { EntryShrinker } from "./large/entry-shrinker.js";
import { Packer } from "./large/pack.js";
import type { RevisionLog } from "./revision-log.js";
import {
  type ChangedKey,
  type ChangeLog,
  CompactedError,
  type DecideWrite,
  FutureRevisionError,
  type KeyValue,
  type ListResult,
  type OpenedStore,
  type SavedHistory,
  type Store,
  type StoreEvent,
  type StoreListOptions,
  type Watcher,
  type WatchOptions,
  type WriteOutcome,
} from "./store.js";
import { EventRingBuffer, type RingLimits } from "./watches/ring-buffer.js";
import { Watchers } from "./watches/watchers.js";
import { decideBatch, type PendingWrite } from "./writes/batch.js";
import { noSpaceError, rejectCreates } from "./writes/reserve.js";
import { WriteQueue } from "./writes/write-queue.js";

export interface LogStoreOptions {
  readonly fsync?: boolean;
  /** The name of the store in messages. */
  readonly name: string;
  /** Limits the buffer of recent events, from which watches are served without reading the log. */
  readonly ringLimits: RingLimits;
  /** Called if a watcher's callback throws, which is a bug. */
  onWatcherError(error: unknown): void;
}

/** The maximum number of events that are read at once when a watch starts in the past. */
const CATCH_UP_LIMIT = 512;

/**
 * A store with an append-only log: the live state is in memory, the history in the log. Writes are queued and committed
 * in batches. To save memory after a commit, the packer stores seldom-read entries compactly, and the shrinker drops
 * the bytes of entries that can be encoded again.
 */
export class LogStore implements OpenedStore {
  readonly #log: RevisionLog;
  readonly #options: LogStoreOptions;
  readonly #keys: KeyIndex;
  #ring: EventRingBuffer;
  readonly #watchers: Watchers;
  readonly #packer = new Packer((count) => this.#keys.notePacked(count));
  readonly #shrinker = new EntryShrinker();
  #revision: number;
  readonly #queue = new WriteQueue();
  /**
   * Entries whose cached parsed objects are dropped at the next commit: replaced entries, tombstones and unwatched
   * entries.
   */
  #parsedToDrop: KeyValue[] = [];
  /** Entries up to this revision may be shared with a fork, so their parsed objects are kept. */
  #forkRevision = 0;
  pagedRevision = 0;
  onCommit: ChangeLog["onCommit"];
  #isCommitScheduled = false;
  /** Set while the disk is full. Creating objects is rejected during that time. */
  #isDiskFull = false;
  /** Set if the next commit retries writes that failed because the disk was full. */
  #isRetry = false;
  #closing: Promise<void> | undefined;
  #sweeping: Promise<void> | undefined;

  /** Pass `keys` to start from an existing index instead of loading the log. */
  constructor(log: RevisionLog, options: LogStoreOptions, keys?: KeyIndex) {
    const { revision, entries } = log.load();
    this.#log = log;
    this.#options = options;
    this.#revision = revision;
    this.#keys = keys ?? new KeyIndex(entries);
    this.#ring = new EventRingBuffer(options.ringLimits, revision);
    this.#watchers = new Watchers(options.onWatcherError);
  }

  get revision(): number {
    return this.#revision;
  }

  get compacted(): number {
    return this.#log.compacted;
  }

  get savedHistory(): SavedHistory | undefined {
    return this.#log.savedHistory;
  }

  get hasQueuedWrites(): boolean {
    return this.#queue.length > 0;
  }

  get hasWriteBacklog(): boolean {
    return this.#queue.hasWriteBacklog;
  }

  get(key: string): KeyValue | undefined {
    return this.#keys.get(key);
  }

  count(prefix: string): number {
    return this.#keys.count(prefix);
  }

  list(prefix: string, options: StoreListOptions = {}): ListResult {
    const { from, limit, at = this.#revision } = options;
    if (at > this.#revision) throw new FutureRevisionError(at, this.#revision);
    if (at < this.compacted) throw new CompactedError(at, this.compacted);
    // The live state stays readable after closing, but past revisions need the log.
    if (at !== this.#revision) this.#checkOpen();
    const { entries, remaining } =
      at === this.#revision
        ? this.#keys.list(prefix, from, limit)
        : this.#log.listAt(prefix, at, from, limit, this.#keys);
    if (remaining > 0) this.pagedRevision = Math.max(this.pagedRevision, at);
    return { entries, remaining, revision: at };
  }

  write(key: string, decide: DecideWrite, canWait = false): Promise<WriteOutcome> {
    if (this.#closing !== undefined) return Promise.reject(this.#closedError());
    return new Promise((resolve, reject) => {
      this.#queue.add({ key, decide, resolve, reject }, canWait);
      this.#scheduleCommit();
    });
  }

  watch({ prefix, afterRevision, onEvents }: WatchOptions): Watcher {
    this.#checkOpen();
    if (afterRevision < this.compacted) throw new CompactedError(afterRevision, this.compacted);
    // Replaying past events and subscribing happen synchronously, so no commit can come between them.
    let deliveredRevision = afterRevision;
    // Events that are too old for the ring buffer are read from the log, in batches.
    while (deliveredRevision < this.#ring.floorRevision) {
      const batch = this.#log.events(prefix, deliveredRevision, this.#ring.floorRevision, CATCH_UP_LIMIT, this.#keys);
      if (batch.length > 0) onEvents(batch);
      deliveredRevision = batch.length < CATCH_UP_LIMIT ? this.#ring.floorRevision : batch[batch.length - 1].revision;
    }
    const recentEvents = this.#ring.eventsAfter(deliveredRevision, prefix);
    if (recentEvents.length > 0) onEvents(recentEvents);
    return this.#watchers.add(prefix, Math.max(afterRevision, this.#revision), onEvents);
  }

  listChanges(prefix: string, afterRevision: number): ChangedKey[] {
    this.#checkOpen();
    if (afterRevision < this.compacted) throw new CompactedError(afterRevision, this.compacted);
    return this.#log.changedKeys(prefix, afterRevision);
  }

  readChange(revision: number): StoreEvent {
    return this.#log.events("", revision - 1, revision, 1, this.#keys)[0];
  }

  async compact(revision: number): Promise<void> {
    this.#checkOpen();
    if (revision > this.#revision) throw new FutureRevisionError(revision, this.#revision);
    if (revision > this.compacted) {
      this.#log.compact(revision);
      this.#ring.dropUpTo(revision);
    }
    this.#sweeping ??= this.#sweep().finally(() => {
      this.#sweeping = undefined;
    });
    await this.#sweeping;
  }

  fork(): Store {
    this.#checkOpen();
    // Fork the index before the log. Forking the index loads its lazy key ranges, and forking the log reads values only
    // for keys that are loaded.
    const keys = this.#keys.fork();
    const fork = new LogStore(this.#log.fork(), { ...this.#options, fsync: false }, keys);
    this.#forkRevision = this.#revision;
    fork.#forkRevision = this.#revision;
    return fork;
  }

  skipTo(revision: number): void {
    this.#checkOpen();
    if (revision <= this.#revision || !this.#log.skipTo) return;
    this.#log.skipTo(revision);
    this.#ring = new EventRingBuffer(this.#options.ringLimits, revision);
    this.#revision = revision;
  }

  copyTo(file: string): void {
    this.#checkOpen();
    this.#log.copyTo(file);
  }

  get fsync(): boolean {
    return this.#options.fsync === true;
  }

  findLoss(): StorageError | undefined {
    return this.#log.monitor?.findLoss();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    // Wait one event loop turn, because a commit may be in progress.
    await new Promise<void>((resolve) => setImmediate(resolve));
    try {
      while (this.#queue.length > 0) this.#commit();
    } finally {
      this.#watchers.clear();
      this.#shrinker.stop();
      this.#log.close();
    }
  }

  /**
   * Schedules a commit for the end of this event loop turn, after all sockets have been read. Writes that arrive
   * together then share one commit, while a single write is barely delayed.
   */
  #scheduleCommit(): void {
    if (this.#isCommitScheduled) return;
    this.#isCommitScheduled = true;
    setImmediate(() => {
      this.#isCommitScheduled = false;
      if (this.#queue.length > 0) this.#commit();
      if (this.#queue.length > 0) this.#scheduleCommit();
    });
  }

  /** Synchronously evaluates the queued writes, commits them, notifies watchers and settles the callers' promises. */
  #commit(): void {
    const writes = this.#queue.takeBatch();
    // The disk counts as full until there is room to restore the reserved space.
    if (this.#isDiskFull && !this.#isRetry) this.#isDiskFull = !this.#log.reserve?.refill();
    this.#isRetry = false;

    const batch = this.#isDiskFull ? writes.map(rejectCreates(this.#options.name)) : writes;
    const { events, outcomes } = decideBatch(batch, this.#keys, this.#revision);
    if (events.length > 0) {
      try {
        this.#log.append(events);
      } catch (error) {
        this.#retryOrReject(writes, error);
        return;
      }
      this.#dropParsedForms();
      this.#applyEvents(events);
      this.onCommit?.(events[0].revision);
      const unwatched = this.#watchers.publish(events);
      this.#reclaimMemory(events, unwatched);
    }

    for (let i = 0; i < writes.length; i++) {
      const result = outcomes[i];
      if ("outcome" in result) writes[i].resolve(result.outcome);
      else writes[i].reject(result.error);
    }
  }

  /** Handles a batch that could not be appended to the log. */
  #retryOrReject(writes: readonly PendingWrite[], error: unknown): void {
    const { name } = this.#options;
    const reserve = this.#log.reserve;
    const isFull = reserve?.isFull(error) ?? false;
    if (isFull && !this.#isDiskFull) {
      this.#isDiskFull = true;
      // Release the reserve and retry. That makes room for updates and deletions.
      if (reserve?.release()) {
        this.#queue.requeue(writes);
        this.#isRetry = true;
        return;
      }
    }

    // Writes in a batch may depend on each other, so they all fail together.
    const failure = isFull
      ? noSpaceError(name, error)
      : new StorageError("failed", `${name}: the write could not be committed: ${errorMessage(error)}`, error);
    for (const write of writes) write.reject(this.findLoss() ?? failure);
  }

  /** Drops the previous commit's parsed forms, which watchers and callers have finished with. */
  #dropParsedForms(): void {
    for (const entry of this.#parsedToDrop) {
      if (entry.revision > this.#forkRevision) dropParsedForm(entry);
    }
  }

  /** Updates the live state with committed events. */
  #applyEvents(events: readonly ChangeEvent[]): void {
    for (const event of events) {
      if (event.type === "put") this.#keys.put(event.entry);
      else this.#keys.delete(event.key);
      this.#ring.push(event);
    }
    this.#revision = events[events.length - 1].revision;
  }

  /** Chooses the parsed forms to drop at the next commit, and hands the new entries to the packer and the shrinker. */
  #reclaimMemory(events: readonly ChangeEvent[], unwatched: readonly StoreEvent[]): void {
    // Shrinkable entries keep their parsed form: the shrinker drops their bytes instead.
    this.#parsedToDrop = unwatched.map((event) => event.entry).filter((entry) => !isShrinkableEntry(entry));
    for (const { type, entry, previous } of events) {
      if (previous) this.#parsedToDrop.push(previous);
      const seldomRead = entry instanceof StoredEntry && entry.seldomRead;
      if (type === "delete" || seldomRead) this.#parsedToDrop.push(entry);
      if (type === "put" && seldomRead) this.#packer.add(entry);
    }
    this.#shrinker.onCommit(events, () => this.#keys.unpackedEntries());
  }

  /**
   * Deletes compacted records in small batches, so that requests are served in between. If the store closes first, the
   * remaining records are left for the next compaction.
   */
  async #sweep(): Promise<void> {
    let done = false;
    while (!done) {
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (this.#closing !== undefined) return;
      done = this.#log.sweep();
    }
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw this.#closedError();
  }

  #closedError(): StorageError {
    return new StorageError("closed", `${this.#options.name} is closed`);
  }
}

function dropParsedForm(entry: KeyValue): void {
  if (entry instanceof StoredEntry) entry.dropParsed();
  else entry.memo = undefined;
}

function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
