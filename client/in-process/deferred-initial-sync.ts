/**
 * Defers the initial sync when a large cluster restarts. Most existing objects are already reconciled, so new work goes
 * first.
 */
import { listPages } from "../../storage/pages.js";
import type { KeyValue, Store } from "../../storage/store.js";

/** The number of objects that `replayDeferred` replays before it yields. */
const PAGE_SIZE = 256;

export class DeferredInitialSync {
  readonly #store: Pick<Store, "list" | "revision">;
  /** The revision when the cluster began to serve clients. */
  #startRevision = 0;
  /** The handlers that await a replay. Undefined after `replayDeferred` has finished. */
  #deferred: { readonly prefix: string; readonly notify: (entry: KeyValue) => void }[] | undefined = [];
  #isReplayingOld = false;

  constructor(store: Pick<Store, "list" | "revision">) {
    this.#store = store;
  }

  /**
   * Records the current revision. Objects that have not changed since then count as "old", and their sync can be
   * deferred.
   */
  markRevision(): void {
    this.#startRevision = this.#store.revision;
  }

  /**
   * Whether a handler is being called for an object that has not changed since the restart. Keys enqueued during that
   * call get low priority.
   */
  readonly isInitialSync = (): boolean => this.#isReplayingOld;

  /** Replays the entries under a prefix to a new handler. With `canWait`, old entries are left to `replayDeferred`. */
  replayExisting(prefix: string, notify: (entry: KeyValue) => void, canWait: boolean): void {
    const defersOldEntries = canWait && this.#deferred !== undefined;
    if (defersOldEntries) this.#deferred?.push({ prefix, notify });
    const { entries } = this.#store.list(prefix);
    const replayedNow = defersOldEntries ? entries.filter(({ revision }) => revision > this.#startRevision) : entries;
    this.#replay(replayedNow, notify);
  }

  /** Replays the current state of all objects to the deferred handlers, yielding after each page. */
  *replayDeferred(): Generator<void, void> {
    for (const { prefix, notify } of this.#deferred ?? []) {
      for (const entries of listPages(this.#store, prefix, PAGE_SIZE)) {
        this.#replay(entries, notify);
        yield;
      }
    }
    this.#deferred = undefined;
  }

  #replay(entries: readonly KeyValue[], notify: (entry: KeyValue) => void): void {
    try {
      for (const entry of entries) {
        this.#isReplayingOld = entry.revision <= this.#startRevision;
        notify(entry);
      }
    } finally {
      this.#isReplayingOld = false;
    }
  }
}
