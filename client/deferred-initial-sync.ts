/**
 * In a large cluster that starts again, most objects are as the controllers left them. Their first look at those can
 * wait until new work is done.
 */
import { listPages } from "../storage/pages.js";
import type { KeyValue, Store } from "../storage/store.js";

/** The number of objects in one step. */
const PAGE_SIZE = 256;

export class DeferredInitialSync {
  readonly #store: Pick<Store, "list" | "revision">;
  /** The revision when the cluster began to serve clients. */
  #upTo = 0;
  /** Undefined when all were told. */
  #deferred: { readonly prefix: string; readonly notify: (entry: KeyValue) => void }[] | undefined = [];
  #isReplayingOld = false;

  constructor(store: Pick<Store, "list" | "revision">) {
    this.#store = store;
  }

  /** All that exists now is old. */
  markRevision(): void {
    this.#upTo = this.#store.revision;
  }

  /** Whether a handler is just being told of an old object. Queues put such keys behind all others. */
  readonly isOldWork = (): boolean => this.#isReplayingOld;

  /**
   * Tells a new handler of the entries below a prefix. If it can wait, it hears of the old ones in `replayDeferred`.
   */
  replayExisting(prefix: string, notify: (entry: KeyValue) => void, canWait: boolean): void {
    const waiting = canWait ? this.#deferred : undefined;
    waiting?.push({ prefix, notify });
    const { entries } = this.#store.list(prefix);
    this.#replay(waiting ? entries.filter(({ revision }) => revision > this.#upTo) : entries, notify);
  }

  /** Tells the waiting handlers of all objects, in their present state. It pauses after each step. */
  *replayDeferred(): Generator<void, void> {
    for (const { prefix, notify } of this.#deferred ?? [])
      for (const entries of listPages(this.#store, prefix, PAGE_SIZE)) {
        this.#replay(entries, notify);
        yield;
      }
    this.#deferred = undefined;
  }

  #replay(entries: readonly KeyValue[], notify: (entry: KeyValue) => void): void {
    try {
      for (const entry of entries) {
        this.#isReplayingOld = entry.revision <= this.#upTo;
        notify(entry);
      }
    } finally {
      this.#isReplayingOld = false;
    }
  }
}
