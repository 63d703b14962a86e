/** Old work keeps the turns of the event loop short, because a new pod needs dozens of them. */
const LOW_PRIORITY_BATCH = 32;

/**
 * The keys that wait in a queue, first come, first served. Old work comes last, as the first list does in
 * controller-runtime's priority queue.
 */
export class PendingKeys {
  readonly #fresh: string[] = [];
  readonly #old = new Set<string>();

  get isEmpty(): boolean {
    return this.#fresh.length + this.#old.size === 0;
  }

  add(key: string): void {
    this.#fresh.push(key);
  }

  addLowPriority(key: string): void {
    this.#old.add(key);
  }

  /** Returns whether the key waited as old work. */
  removeLowPriority(key: string): boolean {
    return this.#old.delete(key);
  }

  /** Hands keys to `work` while `mayTake` allows it, which is told how many were taken so far. */
  take(mayTake: (taken: number) => boolean, work: (key: string) => unknown): void {
    let taken = 0;
    while (taken < this.#fresh.length && mayTake(taken)) work(this.#fresh[taken++]);
    this.#fresh.splice(0, taken);
    for (const key of this.#old) {
      if (taken >= LOW_PRIORITY_BATCH || !mayTake(taken++)) return;
      this.#old.delete(key);
      work(key);
    }
  }

  clear(): void {
    this.#fresh.length = 0;
    this.#old.clear();
  }
}
