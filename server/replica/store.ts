/**
 * A replica's proxy for the main thread's store. Writes are evaluated locally and committed with optimistic
 * concurrency.
 */

import { StoredEntry } from "../../storage/entries/entry.js";
import { ChangeEvent } from "../../storage/entries/event.js";
import type {
  DecideWrite,
  KeyValue,
  ListResult,
  Store,
  StoreEvent,
  StoreListOptions,
  StoreView,
  Watcher,
  WatchOptions,
  WriteOutcome,
} from "../../storage/store.js";
import { decideBatch } from "../../storage/writes/batch.js";
import { listFingerprint } from "../replica-pool/fingerprint.js";
import {
  type ReplicaChange,
  type ReplicaWrite,
  type SerializedEntry,
  type SerializedEvent,
  textAtRevision,
  type WatchMessage,
} from "../replica-pool/messages.js";
import type { ReplicaChannel } from "./channel.js";

/** The maximum number of cached entries and lists, with their parsed objects. */
const MAX_CACHED = 1000;

/**
 * Returns a temporary 15-digit revision for encoding a write whose real revision is not known yet. The placeholder is
 * later found by searching the JSON. It is random so that user data cannot match it.
 */
const createPlaceholderRevision = (): number => 1e14 + Math.floor(Math.random() * 8e14);

const deserializeEntry = ({ key, revision, created, text }: SerializedEntry): KeyValue =>
  new StoredEntry(key, revision, created, { bytes: text });

export class RemoteStore implements Store {
  readonly #entries = new Map<string, KeyValue>();
  readonly #lists = new Map<string, { readonly fingerprint: string; readonly entries: readonly KeyValue[] }>();
  readonly #watchers = new Map<number, WatchOptions["onEvents"]>();
  #lastWatchId = 0;

  constructor(private readonly channel: Pick<ReplicaChannel, "callSync" | "call" | "notify">) {}

  get revision(): number {
    return this.channel.callSync("revisions").revision;
  }

  get compacted(): number {
    return this.channel.callSync("revisions").compacted;
  }

  get(key: string): KeyValue | undefined {
    const cached = this.#entries.get(key);
    const response = this.channel.callSync("get", key, cached?.revision);
    // "known" means that the cached entry is still current.
    if (response === "known") return cached;
    this.#entries.delete(key);
    if (!response) return undefined;
    return cachePut(this.#entries, key, deserializeEntry(response));
  }

  list(prefix: string, options?: StoreListOptions): ListResult {
    // Only complete lists are cached.
    if (options && Object.values(options).some((value) => value !== undefined)) {
      const page = this.channel.callSync("page", prefix, options);
      return { ...page, entries: page.entries.map(deserializeEntry) };
    }
    const cached = this.#lists.get(prefix);
    const response = this.channel.callSync("list", prefix, cached?.fingerprint);
    const { entries } =
      response === "known" && cached
        ? cached
        : this.#cacheList(prefix, response as readonly SerializedEntry[], cached?.entries);
    return { entries, revision: this.revision, remaining: 0 };
  }

  /** Caches a list, reusing unchanged entries so that they need not be parsed again. */
  #cacheList(prefix: string, response: readonly SerializedEntry[], previousEntries: readonly KeyValue[] = []) {
    const previousByKey = new Map(previousEntries.map((entry) => [entry.key, entry]));
    const entries = response.map((serialized) => {
      const entry = previousByKey.get(serialized.key);
      return entry?.revision === serialized.revision ? entry : deserializeEntry(serialized);
    });
    return cachePut(this.#lists, prefix, { fingerprint: listFingerprint(entries), entries });
  }

  count(prefix: string): number {
    return this.channel.callSync("count", prefix);
  }

  async write(key: string, decide: DecideWrite): Promise<WriteOutcome> {
    for (;;) {
      const view = new RecordingView(this);
      const placeholderRevision = createPlaceholderRevision();
      const { events, outcomes } = decideBatch([{ key, decide, resolve() {}, reject() {} }], view, placeholderRevision);
      const [result] = outcomes;
      if (!result || "error" in result) throw result?.error;
      const { outcome } = result;
      if (!outcome.changed) return { ...outcome, revision: 0 };

      const changes = events.map(toReplicaChange);
      const revision = await this.channel.call("commit", {
        ...view.recordedReads,
        changes: changes as unknown as ReplicaWrite["changes"],
      });
      // The commit is refused if any data that this attempt read has changed. In that case, evaluate the write again.
      if (revision === undefined) continue;

      const primaryChange = changes[changes.length - 1];
      const created = outcome.previous?.created ?? revision;
      return {
        ...outcome,
        revision,
        entry: deserializeEntry({ key, revision, created, text: textAtRevision(primaryChange, revision) }),
      };
    }
  }

  watch({ prefix, afterRevision, onEvents }: WatchOptions): Watcher {
    const id = ++this.#lastWatchId;
    const missedEvents = this.channel.callSync("watch", id, prefix, afterRevision);
    if (missedEvents.length > 0) onEvents(missedEvents.map(deserializeEvent));
    this.#watchers.set(id, onEvents);
    return {
      stop: () => {
        if (this.#watchers.delete(id)) this.channel.notify("unwatch", id);
      },
    };
  }

  /** Delivers events from the main thread to the watcher that they belong to. */
  dispatch({ watch, events }: WatchMessage): void {
    this.#watchers.get(watch)?.(events.map(deserializeEvent));
  }

  compact(): never {
    throw new Error("only the server that has the store compacts it");
  }

  fork(): never {
    throw new Error("only the server that has the store copies it");
  }

  async close(): Promise<void> {}
}

const deserializeEvent = ({ type, entry }: SerializedEvent): StoreEvent =>
  new ChangeEvent(type, deserializeEntry(entry), undefined);

function cachePut<T>(cache: Map<string, T>, key: string, value: T): T {
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(key, value);
  return value;
}

/**
 * Records the keys and prefixes that a write attempt reads. The main thread can commit between two reads of the same
 * data. Only the first read is recorded, so that such a change makes the attempt's commit fail.
 */
class RecordingView implements StoreView {
  readonly #keys = new Map<string, number>();
  readonly #prefixes = new Map<string, string>();

  constructor(private readonly store: Store) {}

  get(key: string): KeyValue | undefined {
    const entry = this.store.get(key);
    if (!this.#keys.has(key)) this.#keys.set(key, entry?.revision ?? 0);
    return entry;
  }

  list(prefix: string): ListResult {
    const result = this.store.list(prefix);
    if (!this.#prefixes.has(prefix)) this.#prefixes.set(prefix, listFingerprint(result.entries));
    return result;
  }

  get recordedReads(): Omit<ReplicaWrite, "changes"> {
    return { keys: [...this.#keys], prefixes: [...this.#prefixes] };
  }
}

function toReplicaChange({ type, key, revision, entry }: StoreEvent): ReplicaChange {
  const text = (entry.content ?? entry.bytes).toString();
  const fieldPrefix = '"resourceVersion":"';
  const offset = text.indexOf(`${fieldPrefix}${revision}"`);
  if (offset < 0) throw new Error(`${key} has no resourceVersion`);
  return {
    type,
    key,
    text,
    placeholder: [offset + fieldPrefix.length, String(revision).length],
    seldomRead: (entry as StoredEntry).seldomRead,
  };
}
