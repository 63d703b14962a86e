import { isAscii } from "node:buffer";
import type { EncodedValue, KeyValue } from "../store.js";

/**
 * `dropBytes` skips entries above this size. They have less in common with other entries, and serializing them again
 * would delay requests.
 */
const MAX_SHRINK_BYTES = 64 * 1024;

/**
 * A live entry, or the tombstone of a deleted one. Its value is held as a string, in a "pack", or only as a parsed
 * object that is serialized on demand. A pack holds the values of many entries, either compressed or on disk. Strings
 * are preferred to buffers because V8 compacts its heap, while freed buffers fragment native memory.
 */
export class StoredEntry implements KeyValue {
  /** The cached parsed object, which is opaque to the store. */
  memo: unknown;
  /** Whether the entry is rarely read, so that its parsed object is not worth keeping in place of its bytes. */
  readonly seldomRead: boolean;
  /**
   * For an entry whose value is in a pack (`EntryBytes`), `#size` and `#created` are loaded on first use, and are 0
   * until then.
   */
  #size = 0;
  #created: number;
  /** The value itself, or the pack that holds it together with other entries. Undefined after `dropBytes`. */
  #bytes: Buffer | string | EntryBytes | undefined;
  /** The entry's position in its pack. */
  #index = 0;
  /** Functions that serialize `memo` and deduplicate its subtrees. */
  readonly #memoFormat: EncodedValue["memoFormat"];

  constructor(
    readonly key: string,
    readonly revision: number,
    created: number,
    content: EncodedValue | (PackLocation & Pick<EncodedValue, "seldomRead">),
  ) {
    this.#created = created;
    if ("pack" in content) {
      this.seldomRead = content.seldomRead ?? true;
      this.moveTo(content);
      return;
    }

    const { bytes, memo, seldomRead = false, memoFormat } = content;
    this.#size = Buffer.byteLength(bytes);
    // Store non-ASCII values as a Buffer, because V8 may use two bytes per character for such strings.
    const isBufferOrAscii = this.#size === bytes.length;
    this.#bytes = isBufferOrAscii ? bytes : Buffer.from(bytes as string);
    this.#memoFormat = memoFormat;
    this.memo = memo;
    this.seldomRead = seldomRead;
  }

  /** The revision at which the key was created. */
  get created(): number {
    this.#created ||= this.#pack?.createRevisionAt?.(this.#index) ?? 0;
    return this.#created;
  }

  /** The number of bytes, which is known even if the bytes are not kept. */
  get size(): number {
    this.#size ||= this.#pack?.sizeAt(this.#index) ?? 0;
    return this.#size;
  }

  get isOnDisk(): boolean {
    return this.#pack?.isOnDisk === true;
  }

  get bytes(): Buffer {
    const bytes = this.#bytes ?? this.#serialize();
    if (typeof bytes === "string") return Buffer.from(bytes);
    return Buffer.isBuffer(bytes) ? bytes : bytes.bytesAt(this.#index);
  }

  /** The value as a string if it is held as one, and otherwise as a Buffer. */
  get content(): Buffer | string {
    return typeof this.#bytes === "string" ? this.#bytes : this.bytes;
  }

  /** The location of the bytes, if they are in a pack. */
  get packLocation(): PackLocation | undefined {
    const pack = this.#pack;
    return pack && { pack, index: this.#index };
  }

  get #pack(): EntryBytes | undefined {
    const pack = this.#bytes;
    return typeof pack === "string" || Buffer.isBuffer(pack) ? undefined : pack;
  }

  /** Whether the bytes can be dropped because the parsed object is also in memory. False for rarely read entries. */
  get isShrinkable(): boolean {
    return (
      !this.seldomRead &&
      this.#memoFormat !== undefined &&
      this.#size <= MAX_SHRINK_BYTES &&
      this.#bytes !== undefined &&
      this.memo !== undefined
    );
  }

  /** Drops the bytes and keeps only the parsed object, which shares identical subtrees with other entries. */
  dropBytes(neighbour: unknown): void {
    if (!this.isShrinkable) return;
    this.#bytes = undefined;
    this.#memoFormat?.shareEqualSubtrees?.(this.memo, neighbour);
  }

  /** Drops the cached parsed object, unless it is the only copy of the value. */
  dropParsed(): void {
    if (this.#bytes !== undefined) this.memo = undefined;
  }

  /**
   * Loads the bytes into memory. Call this before the entry is replaced or deleted, because watchers can still read it.
   */
  loadFromDisk(): void {
    if (!this.isOnDisk) return;
    // Both getters read from the pack, so call them before replacing it.
    const { bytes, created } = this;
    this.#created = created;
    this.#size = bytes.length;
    this.#bytes = isAscii(bytes) ? bytes.toString("latin1") : Buffer.from(bytes);
  }

  #serialize(): string {
    return this.#memoFormat?.serialize(this.memo) ?? "";
  }

  /** Replaces the entry's own bytes with a reference to their location in a pack. */
  moveTo({ pack, index }: PackLocation): void {
    this.#bytes = pack;
    this.#index = index;
  }
}

/** The location of an entry's bytes. */
export interface PackLocation {
  readonly pack: EntryBytes;
  readonly index: number;
}

export const entrySize = (entry: KeyValue | undefined): number =>
  entry instanceof StoredEntry ? entry.size : (entry?.bytes.length ?? 0);

export const isShrinkableEntry = (entry: KeyValue | undefined): boolean =>
  entry instanceof StoredEntry && entry.isShrinkable;

/** Provides the bytes of several entries on demand. */
export interface EntryBytes {
  bytesAt(index: number): Buffer;
  sizeAt(index: number): number;
  /**
   * Whether the bytes are read from the database file. If so, compaction can delete them after the entry has been
   * replaced.
   */
  readonly isOnDisk?: boolean;
  /** An entry's create revision, for entries that load it lazily. */
  createRevisionAt?(index: number): number;
}
