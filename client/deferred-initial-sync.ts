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
  #waiting: { readonly prefix: string; readonly tell: (entry: KeyValue) => void }[] | undefined = [];
  #isTelling = false;

  constructor(store: Pick<Store, "list" | "revision">) {
    this.#store = store;
  }

  /** All that exists now is old. */
  markRevision(): void {
    this.#upTo = this.#store.revision;
  }

  /** Whether a handler is just being told of an old object. Queues put such keys behind all others. */
  readonly isOldWork = (): boolean => this.#isTelling;

  /**
   * Tells a new handler of the entries below a prefix. If it can wait, it hears of the old ones in `replayDeferred`.
   */
  replayExisting(prefix: string, tell: (entry: KeyValue) => void, canWait: boolean): void {
    const waiting = canWait ? this.#waiting : undefined;
    waiting?.push({ prefix, tell });
    const { entries } = this.#store.list(prefix);
    this.#tell(waiting ? entries.filter(({ revision }) => revision > this.#upTo) : entries, tell);
  }

  /** Tells the waiting handlers of all objects, in their present state. It pauses after each step. */
  *replayDeferred(): Generator<void, void> {
    for (const { prefix, tell } of this.#waiting ?? [])
      for (const entries of listPages(this.#store, prefix, PAGE_SIZE)) {
        this.#tell(entries, tell);
        yield;
      }
    this.#waiting = undefined;
  }

  #tell(entries: readonly KeyValue[], tell: (entry: KeyValue) => void): void {
    try {
      for (const entry of entries) {
        this.#isTelling = entry.revision <= this.#upTo;
        tell(entry);
      }
    } finally {
      this.#isTelling = false;
    }
  }
}
