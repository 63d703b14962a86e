/**
 * The storage contract. A store knows keys, bytes and revisions; only its callers know what the bytes mean.
 *
 * Invariants
 * - There is one global, strictly increasing revision. Every write takes exactly one, in the order of commit.
 * - A write is decided on the latest state: the committed one with the earlier writes of the same turn. It is committed
 *   only if nothing that its decision read
 * has changed since; otherwise it is decided again. This store decides and commits in one turn, so one decision is
 * enough. So there is no read-modify-write race, and callers need not retry.
 * - Writes that arrive in one turn of the event loop share one commit, up to a limit. A write's promise settles only
 *   after its commit; watchers are notified in that
 * same turn, before the promise settles, in revision order.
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
  /** The same as text, if the store has it, for callers that parse it. */
  readonly content?: Buffer | string;
  /** The bytes are read from the file each time. Only large stores have many such entries. */
  readonly isOnDisk?: boolean;
  /**
   * The parsed object; undefined until the first caller that parses it stores it here. The store does not use it. It is
   * shared, and must not be changed.
   */
  memo: unknown;
}

/** Functions for parsed objects, which the store itself cannot read. */
export interface MemoFormat {
  /** Serializes the parsed object to the stored text. */
  text(memo: unknown): string;
  /**
   * Called once the entry is no longer in active use. `memo` may replace its parts with equal parts of the preceding
   * entry to save memory; its content must not change.
   */
  share?(memo: unknown, neighbour: unknown): void;
}

/** The new content of a write. The encoder is called once, with the revision of the write. */
export interface EncodedValue {
  /** Text is stored as UTF-8. */
  readonly bytes: Buffer | string;
  readonly memo?: unknown;
  /** Functions for `memo`. With them, the store need not keep both forms. */
  readonly form?: MemoFormat;
  /**
   * The object is read by current watchers, but hardly ever later. So its parsed form is dropped soon, and its bytes
   * may be compressed.
   */
  readonly seldomRead?: boolean;
}

/**
 * The decision about one key: store new content, delete it (with the final content for watchers), or change nothing.
 */
export type WriteDecision =
  | { readonly action: "put"; encode(revision: number): EncodedValue }
  | { readonly action: "delete"; encode(revision: number): EncodedValue }
  | { readonly action: "none" };

/** State that can be read. A store shows the committed state, a draft the latest. */
export interface StoreView {
  get(key: string): KeyValue | undefined;
  /** The entries under a prefix, sorted by key. */
  list(prefix: string): { readonly entries: readonly KeyValue[] };
}

/** What a decision has read. The decision is valid while none of it changes. */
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
 * The write that is being decided. It shows the latest state with the changes of this write. It is valid only until the
 * decision returns.
 */
export interface Draft extends StoreView {
  readonly read: ReadSet;
  /**
   * Adds another write: it is decided now and stored just before this one, and dropped if this one fails or changes
   * nothing. Throws what `decide` throws.
   */
  alsoWrite(key: string, decide: DecideWrite): void;
}

/** The result of a write: the current entry (or the tombstone), and whether anything changed. */
export interface WriteOutcome {
  readonly changed: boolean;
  /** After a put: the new entry. After a delete: the tombstone. After "none": the current one. */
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
  /** The new entry; on delete the tombstone (final content at the deletion's revision). */
  readonly entry: KeyValue;
  /** The previous entry; undefined after a creation. */
  readonly previous: KeyValue | undefined;
  /**
   * The encoded event by representation. The first watcher that needs a representation adds it, and the others use it.
   */
  readonly encoded: Map<string, Buffer>;
}

/** Thrown by reads and watches from before the compaction floor. */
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
  /** Returns only keys from this one on; it need not exist. */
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
  /** Only keys that start with this. */
  readonly prefix: string;
  /**
   * Delivers events after this revision: first the past ones, in order, before `watch` returns; then new ones. Throws
   * CompactedError. For a future revision, there are no events until it is reached.
   */
  readonly after: number;
  /** Called with one or more events in revision order, in the turn of their commit. It must not throw or block. */
  onEvents(events: readonly StoreEvent[]): void;
}

export interface Store {
  /** Checks the store's files, and returns an error if one was removed, moved or replaced while it was open. */
  findLoss?(): Error | undefined;
  /** The revision of the last commit. An empty store has revision 1. */
  readonly revision: number;
  /** Reads from before this revision throw CompactedError. */
  readonly compacted: number;
  /** True while more low-priority writes are queued than fit into the next commit. */
  readonly isBehind?: boolean;
  get(key: string): KeyValue | undefined;
  /** Entries sorted by the bytes of their keys. */
  list(prefix: string, options?: StoreListOptions): ListResult;
  /** The number of live keys under the prefix. */
  count(prefix: string): number;
  /** `canWait` marks a low-priority write: when many of these are queued, other writes overtake them. */
  write(key: string, decide: DecideWrite, canWait?: boolean): Promise<WriteOutcome>;
  watch(options: WatchOptions): Watcher;
  /** Drops the history before `revision`: earlier reads and watches fail afterwards. */
  compact(revision: number): Promise<void>;
  /**
   * Creates an independent store in memory with the current state. It shares entries and their parsed forms, so it
   * takes almost no time or memory. Writes that are not committed yet are left out. The fork of a store in memory also
   * has its history; that of a store on disk has none.
   */
  fork(): Store;
  /** Resolves when all accepted writes are committed and the file is released. Later writes are rejected. */
  close(): Promise<void>;
}

/** A store that was opened, as opposed to a fork. */
export interface OpenedStore extends Store {
  /**
   * Writes the committed state into a new file, in this turn, which `openStore` can open. Throws StorageError, always
   * if the store is in memory.
   */
  copyTo(file: string): void;
  findLoss(): Error | undefined;
}
