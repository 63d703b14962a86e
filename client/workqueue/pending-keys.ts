/**
 * Low-priority keys are taken only until a batch has this many keys. Small batches keep event loop turns short, which
 * matters because starting a new pod takes dozens of turns.
 */
const LOW_PRIORITY_BATCH = 32;

/** A FIFO of keys. Low-priority keys come last, like the initial list in controller-runtime's priority queue. */
export class PendingKeys {
  readonly #normal: string[] = [];
  readonly #lowPriority = new Set<string>();

  get isEmpty(): boolean {
    return this.#normal.length + this.#lowPriority.size === 0;
  }

  add(key: string): void {
    this.#normal.push(key);
  }

  addLowPriority(key: string): void {
    this.#lowPriority.add(key);
  }

  /** Removes a low-priority key, and returns whether it was queued. */
  removeLowPriority(key: string): boolean {
    return this.#lowPriority.delete(key);
  }

  /**
   * Removes keys from the queue and passes them to `work`. Before each key, calls `mayTake` with the number taken so
   * far, and stops if it returns false.
   */
  take(mayTake: (taken: number) => boolean, work: (key: string) => unknown): void {
    let taken = 0;
    while (taken < this.#normal.length && mayTake(taken)) {
      work(this.#normal[taken]);
      taken++;
    }
    this.#normal.splice(0, taken);

    for (const key of this.#lowPriority) {
      if (taken >= LOW_PRIORITY_BATCH || !mayTake(taken)) return;
      this.#lowPriority.delete(key);
      work(key);
      taken++;
    }
  }

  clear(): void {
    this.#normal.length = 0;
    this.#lowPriority.clear();
  }
}
