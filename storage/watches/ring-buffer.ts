import { entrySize } from "../entries/entry.js";
import type { StoreEvent } from "../store.js";

export interface RingLimits {
  /** The maximum number of events. */
  readonly maxEvents: number;
  /** The maximum number of bytes of new and replaced entries; encodings are not counted. */
  readonly maxBytes: number;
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
    this.#limits = { maxEvents: Math.max(1, limits.maxEvents), maxBytes: limits.maxBytes };
    this.#slots = new Array<StoreEvent | undefined>(this.#limits.maxEvents).fill(undefined);
    this.#floor = revision;
    this.#newest = revision;
  }

  /** The buffer holds every event after this revision. */
  get floorRevision(): number {
    return this.#floor;
  }

  push(event: StoreEvent): void {
    if (this.#newest - this.#floor === this.#limits.maxEvents) this.#evict();
    this.#newest = event.revision;
    this.#slots[event.revision % this.#limits.maxEvents] = event;
    this.#bytes += eventBytes(event);
    while (this.#bytes > this.#limits.maxBytes && this.#floor < this.#newest) this.#evict();
  }

  /** Events after revision `after`, in order; `after` must not be below the floor. */
  eventsAfter(after: number, prefix: string): StoreEvent[] {
    const events: StoreEvent[] = [];
    for (let revision = after + 1; revision <= this.#newest; revision++) {
      const event = this.#slots[revision % this.#limits.maxEvents]!;
      if (event.key.startsWith(prefix)) events.push(event);
    }
    return events;
  }

  /** Drops events up to this revision. */
  dropUpTo(revision: number): void {
    while (this.#floor < revision && this.#floor < this.#newest) this.#evict();
  }

  #evict(): void {
    this.#floor++;
    const slot = this.#floor % this.#limits.maxEvents;
    this.#bytes -= eventBytes(this.#slots[slot]!);
    this.#slots[slot] = undefined;
  }
}

function eventBytes(event: StoreEvent): number {
  return entrySize(event.entry) + entrySize(event.previous);
}
