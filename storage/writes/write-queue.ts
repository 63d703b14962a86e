import type { PendingWrite } from "./batch.js";

/** The maximum number of urgent writes in one commit, so that the commit does not block the event loop for long. */
const MAX_URGENT_WRITES = 512;
/** The maximum number of background writes in one commit. This many delay a client's request by a few milliseconds. */
const MAX_BACKGROUND_WRITES = 48;

interface QueuedWrite {
  readonly write: PendingWrite;
  /** The order of arrival. */
  readonly sequence: number;
}

/** Writes that wait for a commit. Each commit takes both urgent and background writes, so neither kind starves. */
export class WriteQueue {
  readonly #urgent: QueuedWrite[] = [];
  readonly #background: QueuedWrite[] = [];
  #retries: readonly PendingWrite[] = [];
  #arrived = 0;

  get length(): number {
    return this.#urgent.length + this.#background.length + this.#retries.length;
  }

  get hasWriteBacklog(): boolean {
    return this.#background.length > MAX_BACKGROUND_WRITES;
  }

  add(write: PendingWrite, canWait: boolean): void {
    const queue = canWait ? this.#background : this.#urgent;
    queue.push({ write, sequence: this.#arrived++ });
  }

  /** Removes and returns the writes for the next commit, in the order of their arrival. */
  takeBatch(): readonly PendingWrite[] {
    const retries = this.#retries;
    if (retries.length > 0) {
      this.#retries = [];
      return retries;
    }
    const taken = this.#urgent.splice(0, MAX_URGENT_WRITES).concat(this.#background.splice(0, MAX_BACKGROUND_WRITES));
    return taken.sort((a, b) => a.sequence - b.sequence).map(({ write }) => write);
  }

  /** Makes these writes the next batch, to retry them. */
  requeue(writes: readonly PendingWrite[]): void {
    this.#retries = writes;
  }
}
