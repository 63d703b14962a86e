/**
 * The storage contract. A store deals in keys, bytes and revisions, and never interprets the bytes.
 *
 * Invariants:
 * - There is one global, strictly increasing revision. Every write uses exactly one, in commit order.
 * - A write's `decide` callback sees the committed state plus the earlier writes of the same turn. If anything it read
 *   changes before the commit, it runs again. So there is no read-modify-write race, and callers need not retry. This
 *   store runs the callback and commits in one turn, so one run is enough.
 * - Writes that arrive in one event loop turn share a commit, up to a limit. Watchers are notified in revision order in
 *   the turn of the commit, and the write's promise settles after that.
 * - Readers (get, list) see only committed state.
 */

/** The revision of an empty store. */
export const FIRST_REVISION = 1;

/** A live object, or the tombstone that a deletion leaves (in events only). */
export interface KeyValue {
  readonly key: string;
  /** The revision of the last write to the key; the same as the resourceVersion inside `bytes`. */
  readonly revision: number;
  /** The revision of the write that created the object. */
  readonly created: number;
  /** The stored JSON, without kind and apiVersion. It is shared, and must not be changed. */
  readonly bytes: Buffer;
  /** The stored JSON, as a string if available, which saves decoding before parsing. */
  readonly content?: Buffer | string;
  /** The bytes are read from the file each time. Only large stores have many such entries. */
  readonly isOnDisk?: boolean;
  /**
   * A cache for the parsed object, filled by the first caller that parses it. It is shared, and must not be modified.
   */
  memo: unknown;
}

/** Operations on parsed objects, which are opaque to the store. */
export interface MemoFormat {
  /** Serializes the parsed object to the stored text. */
  serialize(memo: unknown): string;
  /**
   * Saves memory by replacing parts of `memo` with equal parts of `neighbour`, the parsed object of the preceding
   * entry. The content of `memo` must not change. Called once the entry is no longer in active use.
   */
  shareEqualSubtrees?(memo: unknown, neighbour: unknown): void;
}

/** The new content of a write. The encoder is called once, with the revision of the write. */
export interface EncodedValue {
  /** The value to store. A string is stored as UTF-8. */
  readonly bytes: Buffer | string;
  /** The parsed form of `bytes`, if the writer has it. */
  readonly memo?: unknown;
  /** Serializes `memo`, which lets the store drop the bytes. */
  readonly memoFormat?: MemoFormat;
  /**
   * Marks an object that is rarely read after watchers have seen it. The store drops the parsed object early, and may
   * compress the bytes.
   */
  readonly seldomRead?: boolean;
}

/** The action to take on a key: put a value, delete it (with a final value for watchers), or do nothing. */
export type WriteDecision =
  | { readonly action: "put"; encode(revision: number): EncodedValue }
  | { readonly action: "delete"; encode(revision: number): EncodedValue }
  | { readonly action: "none" };

/** Read access to entries. A Store shows committed state, while a Draft also includes uncommitted writes. */
export interface StoreView {
  get(key: string): KeyValue | undefined;
  /** The entries under a prefix, sorted by key. */
  list(prefix: string): { readonly entries: readonly KeyValue[] };
}

/** The keys and prefixes that a write has read. The write's result stays valid until one of them changes. */
export interface ReadSet {
  readonly keys: readonly string[];
  /** The prefixes that were listed. A new key under one of them counts as a change, too. */
  readonly prefixes: readonly string[];
}

/**
 * Decides what a write changes. It is synchronous and may be called more than once for a write, so it must only change
 * data through `draft`. If it throws, only this write fails, with that error.
 */
export type DecideWrite = (current: KeyValue | undefined, draft: Draft) => WriteDecision;

/**
 * A view of the latest state that includes the current write's changes. It is valid only during the `DecideWrite`
 * callback.
 */
export interface Draft extends StoreView {
  readonly read: ReadSet;
  /**
   * Adds a dependent write, which is evaluated immediately and committed just before the main write. It is discarded if
   * the main write fails or is a no-op. Errors from `decide` propagate.
   */
  alsoWrite(key: string, decide: DecideWrite): void;
}

/** The result of a write: the current entry (or the tombstone), and whether anything changed. */
export interface WriteOutcome {
  readonly changed: boolean;
  /** The new entry for a put, the tombstone for a delete, or the current entry for a no-op. */
  readonly entry: KeyValue | undefined;
  readonly previous: KeyValue | undefined;
  /** The store's revision after the write. */
  readonly revision: number;
}

/** One change as watchers see it. */
export interface StoreEvent {
  readonly type: "put" | "delete";
  readonly revision: number;
  readonly key: string;
  /**
   * The new entry. For a deletion, this is a tombstone: the object's final content, with the revision of the deletion.
   */
  readonly entry: KeyValue;
  /** The previous entry; undefined after a creation. */
  readonly previous: KeyValue | undefined;
  /**
   * Caches the encoded event for each wire format, so that all watchers of that format share one encoding.
   */
  readonly encodingCache: Map<string, Buffer>;
}

/** Thrown if a read or watch asks for a revision that compaction has already discarded. */
export class CompactedError extends Error {
  constructor(
    readonly requested: number,
    readonly compacted: number,
  ) {
    super(`revision ${requested} has been compacted (floor ${compacted})`);
    this.name = "CompactedError";
  }
}

/** Thrown by reads at a revision that does not exist yet. */
export class FutureRevisionError extends Error {
  constructor(
    readonly requested: number,
    readonly current: number,
  ) {
    super(`revision ${requested} is in the future (current ${current})`);
    this.name = "FutureRevisionError";
  }
}

export interface StoreListOptions {
  /** The first key to return, inclusive. The key need not exist. */
  readonly from?: string;
  /** The maximum number of entries to return. */
  readonly limit?: number;
  /** The revision of the state to read; default: the current one. Throws CompactedError or FutureRevisionError. */
  readonly at?: number;
}

export interface ListResult {
  readonly entries: readonly KeyValue[];
  /** The revision of the returned state. */
  readonly revision: number;
  /** The number of further keys under the prefix after the last returned one. */
  readonly remaining: number;
}

export interface Watcher {
  stop(): void;
}

export interface WatchOptions {
  /** The prefix of the keys to watch. */
  readonly prefix: string;
  /**
   * The revision after which events are delivered. Past events are replayed in order before `watch` returns. A
   * compacted revision throws CompactedError. A future revision delivers nothing until it is reached.
   */
  readonly afterRevision: number;
  /** Called with one or more events in revision order, in the turn of their commit. It must not throw or block. */
  onEvents(events: readonly StoreEvent[]): void;
}

/** A write, without its value. */
export type ChangedKey = Pick<StoreEvent, "key" | "revision">;

/** Read access to the writes that compaction has not discarded. */
export interface ChangeLog {
  /** Lists the writes under a prefix after a revision, in order. It reads no values. Throws CompactedError. */
  listChanges(prefix: string, afterRevision: number): ChangedKey[];
  /** Reads one of the writes that `listChanges` has returned in this turn. */
  readChange(revision: number): StoreEvent;
  /** Called with the first revision of each commit, before the watchers are. A fork does not inherit it. */
  onCommit: ((revision: number) => void) | undefined;
}

export interface Store extends Partial<ChangeLog> {
  /** Whether each commit is flushed to the disk. Files that belong to the objects should then be flushed too. */
  readonly fsync?: boolean;
  /** Checks the store's files, and returns an error if one was removed, moved or replaced while it was open. */
  findLoss?(): Error | undefined;
  /** The revision of the last commit. An empty store has revision 1. */
  readonly revision: number;
  /** Reads from before this revision throw CompactedError. */
  readonly compacted: number;
  /** The latest revision at which a list has returned only a page, and so may be continued. */
  readonly pagedRevision?: number;
  /** Absent for a store in memory. */
  readonly savedHistory?: SavedHistory | undefined;
  /** True while more low-priority writes are queued than fit into the next commit. */
  readonly hasWriteBacklog?: boolean;
  /** True while any write waits for its commit. */
  readonly hasQueuedWrites?: boolean;
  get(key: string): KeyValue | undefined;
  /** Entries sorted by the bytes of their keys. */
  list(prefix: string, options?: StoreListOptions): ListResult;
  /** The number of live keys under the prefix. */
  count(prefix: string): number;
  /** Queues a write. `canWait` marks it as low priority, so that other writes overtake it when there is a backlog. */
  write(key: string, decide: DecideWrite, canWait?: boolean): Promise<WriteOutcome>;
  watch(options: WatchOptions): Watcher;
  /** Drops the history before `revision`: earlier reads and watches fail afterwards. */
  compact(revision: number): Promise<void>;
  /**
   * Creates an independent in-memory copy of the committed state. Entries are shared, so this is nearly free. History
   * is inherited only from an in-memory store.
   */
  fork(): Store;
  /** Continues at a higher revision, and drops all history. Watchers go on. It has no effect on a store with a file. */
  skipTo?(revision: number): void;
  /** Resolves when all accepted writes are committed and the file is released. Later writes are rejected. */
  close(): Promise<void>;
}

/** The revision that a store had at a time, in milliseconds since the epoch. */
export interface RevisionMark {
  readonly revision: number;
  readonly time: number;
}

/** What compaction needs to continue after a restart. */
export interface SavedHistory {
  /** The bytes of the file that objects and their history use. */
  usedBytes(): number;
  readMark(): RevisionMark | undefined;
  writeMark(mark: RevisionMark): void;
}

/** A store that was opened, as opposed to a fork. */
export interface OpenedStore extends Store {
  /**
   * Synchronously writes the committed state to a new file that `openStore` can open. Throws StorageError on failure,
   * or if the store is in memory.
   */
  copyTo(file: string): void;
  findLoss(): Error | undefined;
}
