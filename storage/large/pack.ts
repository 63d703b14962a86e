/**
 * Kubernetes Events are written by the thousand and seldom read, so their bytes are compressed in groups called packs.
 */
import { brotliCompress, brotliDecompressSync, constants } from "node:zlib";
import type { EntryBytes, StoredEntry } from "../entries/entry.js";

/** The bytes of several entries, compressed together, so that common parts are stored once. */
class Pack implements EntryBytes {
  /** The end offset of each entry in the decompressed bytes. */
  readonly #ends: Uint32Array;
  /** The compressed bytes. They are kept in a Latin-1 string, because many Buffers would fragment native memory. */
  readonly #compressed: string;
  /** Caches the decompressed bytes, because adjacent entries are usually read together. */
  #unpacked: WeakRef<Buffer> | undefined;

  constructor(compressed: Buffer, ends: Uint32Array) {
    this.#compressed = compressed.toString("latin1");
    this.#ends = ends;
  }

  bytesAt(index: number): Buffer {
    let unpacked = this.#unpacked?.deref();
    if (!unpacked) {
      unpacked = brotliDecompressSync(Buffer.from(this.#compressed, "latin1"));
      this.#unpacked = new WeakRef(unpacked);
    }
    return unpacked.subarray(this.#start(index), this.#ends[index]);
  }

  sizeAt(index: number): number {
    return this.#ends[index] - this.#start(index);
  }

  #start(index: number): number {
    return index === 0 ? 0 : this.#ends[index - 1];
  }
}

/**
 * The uncompressed size of a pack. At this size, a pack compresses about 15:1, and reading one entry from it takes
 * under a millisecond.
 */
const PACK_BYTES = 128 * 1024;
/** Brotli settings that are fast, with output 25% smaller than deflate's fastest level. */
const PARAMS = { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 18 };

/** Compresses entries that are seldom read into packs, outside of the event loop. */
export class Packer {
  #waiting: StoredEntry[] = [];
  #bytes = 0;

  /** `onPacked` is called with the number of packed entries. */
  constructor(private readonly onPacked: (count: number) => void) {}

  add(entry: StoredEntry): void {
    this.#waiting.push(entry);
    this.#bytes += entry.size;
    if (this.#bytes >= PACK_BYTES) this.#pack();
  }

  #pack(): void {
    const entries = this.#waiting;
    this.#waiting = [];
    this.#bytes = 0;

    const ends = new Uint32Array(entries.length);
    let totalBytes = 0;
    for (let i = 0; i < entries.length; i++) {
      totalBytes += entries[i].size;
      ends[i] = totalBytes;
    }
    const uncompressed = Buffer.concat(
      entries.map(({ bytes }) => bytes),
      totalBytes,
    );

    brotliCompress(uncompressed, { params: PARAMS }, (error, compressed) => {
      // If compression fails, for example for lack of memory, leave the entries uncompressed.
      if (error) return;
      const pack = new Pack(compressed, ends);
      for (const [index, entry] of entries.entries()) entry.moveTo({ pack, index });
      this.onPacked(entries.length);
    });
  }
}
