import { deflateRaw, inflateRawSync } from "node:zlib";

/** A write to a key, and when it expires (milliseconds since the epoch). */
export interface ExpiryItem {
  readonly key: string;
  readonly revision: number;
  /** The expiry time, or NaN if it has not been computed yet. */
  readonly expiresAt: number;
}

/** The number of items per compressed block. Compressing a block takes 0.5 ms and saves 90% of its memory. */
const BLOCK_SIZE = 512;
/**
 * The number of blocks that one `cleanUp` call processes. This is enough to remove stale items faster than new ones
 * arrive.
 */
const BLOCKS_PER_CLEANUP = 2;

/** A block's items as parallel arrays, the form in which they are compressed. JSON turns NaN into null. */
type ExpiryColumns = [keys: string[], revisions: number[], expiryTimes: (number | null)[]];

/** A run of consecutive queue items, which can be compressed while they wait. */
class ExpiryBlock {
  /** The items or, once compression has finished, their compressed bytes as a Latin-1 string. */
  #items: readonly ExpiryItem[] | string;

  constructor(items: readonly ExpiryItem[]) {
    this.#items = items;
  }

  get items(): readonly ExpiryItem[] {
    if (typeof this.#items !== "string") return this.#items;
    const json = inflateRawSync(Buffer.from(this.#items, "latin1")).toString();
    const [keys, revisions, expiryTimes] = JSON.parse(json) as ExpiryColumns;
    return keys.map((key, i) => ({ key, revision: revisions[i], expiresAt: expiryTimes[i] ?? Number.NaN }));
  }

  /** Compresses the block in Node's thread pool. */
  compress(): void {
    const { items } = this;
    const columns: ExpiryColumns = [
      items.map(({ key }) => key),
      items.map(({ revision }) => revision),
      items.map(({ expiresAt }) => expiresAt),
    ];
    deflateRaw(JSON.stringify(columns), { level: 3 }, (error, bytes) => {
      // Store the bytes as a string. Unlike Buffers, strings are on V8's heap, which does not fragment.
      if (!error) this.#items = bytes.toString("latin1");
    });
  }
}

function compressBlock(items: readonly ExpiryItem[]): ExpiryBlock {
  const block = new ExpiryBlock(items);
  block.compress();
  return block;
}

/**
 * A FIFO of items in expiry order. Tens of thousands may wait for an hour, so only the front and back are plain arrays,
 * and the middle is held in compressed blocks.
 */
export class ExpiryQueue {
  /** The head of the queue. Items before `#next` are already dequeued. */
  #front: readonly ExpiryItem[] = [];
  #next = 0;
  #blocks: ExpiryBlock[] = [];
  /** The last items. */
  #back: ExpiryItem[] = [];
  #length = 0;
  /** The next block to clean up. */
  #cleanupIndex = 0;

  get length(): number {
    return this.#length;
  }

  get first(): ExpiryItem | undefined {
    if (this.#next === this.#front.length) {
      this.#front = this.#blocks.shift()?.items ?? this.#back.splice(0);
      this.#next = 0;
    }
    return this.#front[this.#next];
  }

  add(item: ExpiryItem): void {
    this.#length++;
    this.#back.push(item);
    if (this.#back.length < BLOCK_SIZE) return;
    this.#blocks.push(compressBlock(this.#back));
    this.#back = [];
  }

  shift(): void {
    if (!this.first) return;
    this.#next++;
    this.#length--;
  }

  /**
   * Removes the items for which `isLive` is false from one part of the queue. Successive calls cycle through the whole
   * queue.
   */
  cleanUp(isLive: (key: string, revision: number) => boolean): void {
    const keepLive = (items: readonly ExpiryItem[]): ExpiryItem[] => {
      const kept = items.filter(({ key, revision }) => isLive(key, revision));
      this.#length -= items.length - kept.length;
      return kept;
    };
    if (this.#cleanupIndex < this.#blocks.length) {
      const removedBlocks = this.#blocks.splice(this.#cleanupIndex, BLOCKS_PER_CLEANUP);
      const kept = keepLive(removedBlocks.flatMap(({ items }) => items));
      for (let i = 0; i < kept.length; i += BLOCK_SIZE) {
        this.#blocks.splice(this.#cleanupIndex, 0, compressBlock(kept.slice(i, i + BLOCK_SIZE)));
        this.#cleanupIndex++;
      }
      return;
    }

    // All blocks have been visited. Finish the cycle with the two uncompressed ends.
    this.#cleanupIndex = 0;
    this.#front = keepLive(this.#front.slice(this.#next));
    this.#next = 0;
    this.#back = keepLive(this.#back);
  }
}
