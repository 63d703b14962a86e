/**
 * The events of one watch on their way to the client. An event is encoded only when the client has room for it, so
 * waiting events need no additional memory.
 */

import { scheduleTask } from "../cooperative-tasks.js";
import type { WatchItem } from "../pipeline/watch.js";
import type { WatchOutput } from "./watch-output.js";

/** The maximum that is encoded in one turn; other requests are served between the turns. */
const CHUNK_BYTES = 64 * 1024;
const PIECE_OBJECTS = 1000;
/** A client with this much unread data gets more only after it has read. */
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
  item(item: WatchItem): Buffer;
  bookmark(revision: number, initialEventsEnd: boolean): Buffer;
}

interface WatchBatch {
  readonly lines: Iterator<QueuedWatchEvent | undefined>;
  /** The stored size of waiting events; the initial state of the watch does not count. */
  bytes: number;
}

export class WatchQueue {
  readonly #output: WatchOutput;
  readonly #encoder: WatchEncoder;
  readonly #waiting: WatchBatch[] = [];
  #bytes = 0;
  /** Events wait until the answer has begun, and while the client has enough to read. */
  #isHeld = true;
  #hasEnded = false;

  constructor(output: WatchOutput, encoder: WatchEncoder) {
    this.#output = output;
    this.#encoder = encoder;
  }

  /** The size of the events that the client has not read yet. */
  get behind(): number {
    return this.#bytes + this.#output.behind;
  }

  /** Skips `undefined`. */
  add(lines: Iterable<QueuedWatchEvent | undefined>): void {
    const batch: WatchBatch = { lines: lines[Symbol.iterator](), bytes: 0 };
    this.#waiting.push(batch);
    if (!this.#isHeld) this.#send();
    // most events are sent at once, and measuring an entry may have to make its bytes
    if (this.#waiting.at(-1) !== batch || !Array.isArray(lines)) return;
    batch.bytes = lines.reduce((sum, line) => sum + eventSize(line), 0);
    this.#bytes += batch.bytes;
  }

  /** Called when the answer has begun, and when the client has room again. */
  begin(): void {
    if (this.#hasEnded) return;
    this.#isHeld = false;
    this.#send();
  }

  /** Drops all waiting events. */
  end(): void {
    this.#hasEnded = true;
    this.#waiting.length = 0;
  }

  #send(): void {
    const piece = this.#take();
    this.#isHeld = this.#waiting.length > 0;
    if (piece.length === 0) {
      if (this.#isHeld) this.#goOn();
      return;
    }
    const length = piece.reduce((sum, event) => sum + event.length, 0);
    this.#isHeld ||= this.#output.behind + length > HIGH_WATER_MARK;
    this.#output.send(piece, this.#isHeld ? this.#goOn : undefined);
  }

  /** In a later turn, because the socket may have taken the data at once. */
  readonly #goOn = (): void => scheduleTask(() => this.begin());

  #take(): Buffer[] {
    const piece: Buffer[] = [];
    let length = 0;
    for (let objects = 0; length < CHUNK_BYTES && objects < PIECE_OBJECTS; objects++) {
      const batch = this.#waiting[0];
      if (!batch) break;
      const { done, value } = batch.lines.next();
      if (done) {
        this.#waiting.shift();
        this.#bytes -= batch.bytes;
        continue;
      }
      if (!value) continue;
      const event =
        value.type === "BOOKMARK"
          ? this.#encoder.bookmark(value.revision, value.initialEventsEnd)
          : this.#encoder.item(value);
      piece.push(event);
      length += event.length;
    }
    return piece;
  }
}

const eventSize = (line: QueuedWatchEvent | undefined): number =>
  !line || line.type === "BOOKMARK" ? 0 : line.entry.bytes.length;
