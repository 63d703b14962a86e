import { entrySize } from "./entry.js";
import type { StoreEvent } from "./store.js";

export interface RingLimits {
  /** The maximum number of events. */
  readonly events: number;
  /** The maximum number of bytes of new and replaced entries; encodings are not counted. */
  readonly bytes: number;
}

/**
 * A bounded buffer of recent events, so that a watch that starts slightly in the past need not read the log. An event's
 * slot is its revision modulo the capacity. Only this buffer keeps replaced entries in memory.
 */
export class EventRingBuffer {
  readonly #slots: (StoreEvent | undefined)[];
  readonly #limits: RingLimits;
  #floor: number;
  #newest: number;
  #bytes = 0;

  constructor(limits: RingLimits, revision: number) {
    this.#limits = { events: Math.max(1, limits.events), bytes: limits.bytes };
    this.#slots = new Array<StoreEvent | undefined>(this.#limits.events).fill(undefined);
    this.#floor = revision;
    this.#newest = revision;
  }

  /** The buffer holds every event after this revision. */
  get floor(): number {
    return this.#floor;
  }

  push(event: StoreEvent): void {
    if (this.#newest - this.#floor === this.#limits.events) this.#evict();
    this.#newest = event.revision;
    this.#slots[event.revision % this.#limits.events] = event;
    this.#bytes += eventBytes(event);
    while (this.#bytes > this.#limits.bytes && this.#floor < this.#newest) this.#evict();
  }

  /** Events after revision `after`, in order; `after` must not be below the floor. */
  since(after: number, prefix: string): StoreEvent[] {
    const events: StoreEvent[] = [];
    for (let revision = after + 1; revision <= this.#newest; revision++) {
      const event = this.#slots[revision % this.#limits.events]!;
      if (event.key.startsWith(prefix)) events.push(event);
    }
    return events;
  }

  /** Drops events up to this revision. */
  drop(revision: number): void {
    while (this.#floor < revision && this.#floor < this.#newest) this.#evict();
  }

  #evict(): void {
    this.#floor++;
    const slot = this.#floor % this.#limits.events;
    this.#bytes -= eventBytes(this.#slots[slot]!);
    this.#slots[slot] = undefined;
  }
}

function eventBytes(event: StoreEvent): number {
  return entrySize(event.entry) + entrySize(event.previous);
}
