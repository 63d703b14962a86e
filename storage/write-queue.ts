import type { PendingWrite } from "./batch.js";

/** The most writes in one commit, so that it does not block the event loop for long. */
const MAX_URGENT_WRITES = 512;
/**
 * The same for writes that can wait. They take some milliseconds, which is what a client's request loses in each turn
 * of the event loop.
 */
const MAX_BACKGROUND_WRITES = 48;

interface QueuedWrite {
  readonly write: PendingWrite;
  /** The order of arrival. */
  readonly sequence: number;
}

/** The writes that wait for their commit. A commit takes some of both sorts, so neither waits for the other. */
export class WriteQueue {
  readonly #urgent: QueuedWrite[] = [];
  readonly #background: QueuedWrite[] = [];
  #retries: readonly PendingWrite[] = [];
  #arrived = 0;

  get length(): number {
    return this.#urgent.length + this.#background.length + this.#retries.length;
  }

  get isBehind(): boolean {
    return this.#background.length > MAX_BACKGROUND_WRITES;
  }

  add(write: PendingWrite, canWait: boolean): void {
    (canWait ? this.#background : this.#urgent).push({ write, sequence: this.#arrived++ });
  }

  /** The writes of the next commit, in the order of their arrival. */
  take(): readonly PendingWrite[] {
    const retries = this.#retries;
    if (retries.length > 0) {
      this.#retries = [];
      return retries;
    }
    const taken = this.#urgent.splice(0, MAX_URGENT_WRITES).concat(this.#background.splice(0, MAX_BACKGROUND_WRITES));
    return taken.sort((a, b) => a.sequence - b.sequence).map(({ write }) => write);
  }

  /** The writes that were taken last are the next commit once more. */
  requeue(writes: readonly PendingWrite[]): void {
    this.#retries = writes;
  }
}
