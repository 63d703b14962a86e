/**
 * Queues a watch's events. They are encoded only when the client can accept them, so a backlog needs no extra memory.
 */

import { scheduleTask } from "../cooperative-tasks.js";
import type { WatchItem } from "../pipeline/verbs/watch.js";
import type { WatchOutput } from "./watch-output.js";

/** Limits on how much is encoded before yielding to other requests. */
const CHUNK_BYTES = 64 * 1024;
const CHUNK_OBJECTS = 1000;
/** Sending pauses while a client has more than this many unread bytes. */
const HIGH_WATER_MARK = 256 * 1024;

/** Tells the client up to which revision it has all events. */
interface Bookmark {
  readonly type: "BOOKMARK";
  readonly revision: number;
  /** Whether it marks the end of the watch's initial state. */
  readonly initialEventsEnd: boolean;
}

export type QueuedWatchEvent = WatchItem | Bookmark;

/** Encodes events in the client's format, in the order in which they are sent. */
export interface WatchEncoder {
  encodeItem(item: WatchItem): Buffer;
  encodeBookmark(revision: number, initialEventsEnd: boolean): Buffer;
}

interface WatchBatch {
  readonly events: Iterator<QueuedWatchEvent | undefined>;
  /**
   * The total size of the batch's events in the store. It is 0 for the objects that a watch sends as its initial state.
   */
  bytes: number;
}

export class WatchQueue {
  readonly #output: WatchOutput;
  readonly #encoder: WatchEncoder;
  readonly #waiting: WatchBatch[] = [];
  #bytes = 0;
  /** True until the response starts, and during backpressure. */
  #isPaused = true;
  #hasEnded = false;

  constructor(output: WatchOutput, encoder: WatchEncoder) {
    this.#output = output;
    this.#encoder = encoder;
  }

  /** The size of the events that the client has not read yet. */
  get bufferedBytes(): number {
    return this.#bytes + this.#output.bufferedBytes;
  }

  /** Queues the events, skipping `undefined` items. */
  add(events: Iterable<QueuedWatchEvent | undefined>): void {
    const batch: WatchBatch = { events: events[Symbol.iterator](), bytes: 0 };
    this.#waiting.push(batch);
    if (!this.#isPaused) this.#send();
    // Measure only events that stay queued, because measuring may require serializing them.
    const isStillQueued = this.#waiting.at(-1) === batch;
    if (!isStillQueued || !Array.isArray(events)) return;
    batch.bytes = events.reduce((sum, event) => sum + eventSize(event), 0);
    this.#bytes += batch.bytes;
  }

  /** Starts or resumes sending. Called after the response headers are sent, and whenever the socket drains. */
  begin(): void {
    if (this.#hasEnded) return;
    this.#isPaused = false;
    this.#send();
  }

  /** Drops all waiting events. */
  end(): void {
    this.#hasEnded = true;
    this.#waiting.length = 0;
  }

  #send(): void {
    const chunk = this.#encodeNextChunk();
    this.#isPaused = this.#waiting.length > 0;
    if (chunk.length === 0) {
      if (this.#isPaused) this.#resumeLater();
      return;
    }
    const length = chunk.reduce((sum, event) => sum + event.length, 0);
    this.#isPaused ||= this.#output.bufferedBytes + length > HIGH_WATER_MARK;
    this.#output.send(chunk, this.#isPaused ? this.#resumeLater : undefined);
  }

  /** Continues in a later turn, so that a fast client does not block other requests. */
  readonly #resumeLater = (): void => scheduleTask(() => this.begin());

  #encodeNextChunk(): Buffer[] {
    const chunk: Buffer[] = [];
    let length = 0;
    for (let objects = 0; length < CHUNK_BYTES && objects < CHUNK_OBJECTS; objects++) {
      const batch = this.#waiting[0];
      if (!batch) break;
      const { done, value } = batch.events.next();
      if (done) {
        this.#waiting.shift();
        this.#bytes -= batch.bytes;
        continue;
      }
      if (!value) continue;
      const event =
        value.type === "BOOKMARK"
          ? this.#encoder.encodeBookmark(value.revision, value.initialEventsEnd)
          : this.#encoder.encodeItem(value);
      chunk.push(event);
      length += event.length;
    }
    return chunk;
  }
}

const eventSize = (event: QueuedWatchEvent | undefined): number =>
  !event || event.type === "BOOKMARK" ? 0 : event.entry.bytes.length;
