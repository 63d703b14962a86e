import type { StoreEvent, Watcher, WatchOptions } from "../store.js";

interface Subscription {
  readonly onEvents: WatchOptions["onEvents"];
  /** Only events after this revision are delivered. */
  readonly after: number;
}

/** The subscriptions for one prefix. `batch` collects the matching events of the current commit. */
interface PrefixWatchers {
  readonly prefix: string;
  readonly subscriptions: Set<Subscription>;
  batch: StoreEvent[];
}

/** A summary of the watched prefixes that have the same length. */
interface PrefixLengthBucket {
  readonly length: number;
  prefixCount: number;
  /** The last characters of the prefixes. */
  readonly lastCharCodes: number[];
}

/**
 * Dispatches events to watchers. Each event costs one map lookup per distinct prefix length, regardless of the number
 * of watchers. Watchers of the same prefix share one event array.
 */
export class Watchers {
  readonly #groups = new Map<string, PrefixWatchers>();
  /** One bucket for each length that a watched prefix has, shortest first. */
  readonly #lengths: PrefixLengthBucket[] = [];
  readonly #onError: (error: unknown) => void;

  /** `onError` is called if a watcher throws; the watcher is stopped. */
  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
  }

  add(prefix: string, after: number, onEvents: WatchOptions["onEvents"]): Watcher {
    const subscription: Subscription = { onEvents, after };
    let group = this.#groups.get(prefix);
    if (group === undefined) {
      group = { prefix, subscriptions: new Set(), batch: [] };
      this.#groups.set(prefix, group);
      this.#countLength(prefix, 1);
    }
    group.subscriptions.add(subscription);
    return { stop: () => this.#remove(prefix, subscription) };
  }

  /** Delivers a commit's events, which have consecutive revisions. Returns the events that had no watcher. */
  publish(events: readonly StoreEvent[]): StoreEvent[] {
    const groupsWithEvents: PrefixWatchers[] = [];
    const unwatched: StoreEvent[] = [];
    for (const event of events) {
      const isWatched = this.#addToBatches(event, groupsWithEvents);
      if (!isWatched) unwatched.push(event);
    }
    for (const group of groupsWithEvents) this.#flushBatch(group);
    return unwatched;
  }

  clear(): void {
    for (const group of this.#groups.values()) group.subscriptions.clear();
    this.#groups.clear();
    this.#lengths.length = 0;
  }

  /**
   * Adds an event to the batch of each matching prefix, and returns whether there was any. A group is appended to
   * `groupsWithEvents` when it gets its first event.
   */
  #addToBatches(event: StoreEvent, groupsWithEvents: PrefixWatchers[]): boolean {
    const key = event.key;
    let isWatched = false;
    for (const { length, lastCharCodes } of this.#lengths) {
      if (length > key.length) break;
      // Compare the last character first, to avoid allocating a substring. Most prefixes end with a slash, so this
      // rules out most lengths.
      if (length > 0 && !lastCharCodes.includes(key.charCodeAt(length - 1))) continue;
      const group = this.#groups.get(key.slice(0, length));
      if (group === undefined) continue;
      isWatched = true;
      if (group.batch.length === 0) groupsWithEvents.push(group);
      group.batch.push(event);
    }
    return isWatched;
  }

  #flushBatch(group: PrefixWatchers): void {
    const batch = group.batch;
    group.batch = [];
    const firstRevision = batch[0].revision;
    const lastRevision = batch[batch.length - 1].revision;
    // Callbacks may add or remove subscriptions. Removed ones are skipped, and so are new ones, which start after
    // this commit.
    for (const subscription of group.subscriptions) {
      if (subscription.after >= lastRevision) continue;
      const newEvents =
        subscription.after < firstRevision ? batch : batch.filter((event) => event.revision > subscription.after);
      this.#deliver(group.prefix, subscription, newEvents);
    }
  }

  #deliver(prefix: string, subscription: Subscription, batch: readonly StoreEvent[]): void {
    try {
      subscription.onEvents(batch);
    } catch (error) {
      // Do not rethrow: the commit has succeeded, and the remaining watchers and writers must still be notified.
      this.#remove(prefix, subscription);
      this.#onError(error);
    }
  }

  #remove(prefix: string, subscription: Subscription): void {
    const group = this.#groups.get(prefix);
    if (group === undefined) return;
    const wasSubscribed = group.subscriptions.delete(subscription);
    if (!wasSubscribed || group.subscriptions.size > 0) return;
    this.#groups.delete(prefix);
    this.#countLength(prefix, -1);
  }

  /** Updates `#lengths` after a watched prefix is added (`delta` 1) or removed (`delta` -1). */
  #countLength(prefix: string, delta: number): void {
    const { length } = prefix;
    const lastCharCode = prefix.charCodeAt(length - 1);
    const lengths = this.#lengths;
    let index = 0;
    while (index < lengths.length && lengths[index].length < length) index++;
    const bucket = lengths[index];
    if (bucket?.length !== length) {
      lengths.splice(index, 0, { length, prefixCount: delta, lastCharCodes: [lastCharCode] });
      return;
    }

    bucket.prefixCount += delta;
    if (bucket.prefixCount === 0) lengths.splice(index, 1);
    else if (!bucket.lastCharCodes.includes(lastCharCode)) bucket.lastCharCodes.push(lastCharCode);
  }
}
