import type { WireType } from "@bufbuild/protobuf/wire";

const INITIAL_SIZE = 16 * 1024;
/** A buffer that has grown beyond this size is not kept for the next message. */
const MAX_RETAINED_SIZE = 256 * 1024;
/** Strings up to this length are copied character by character. For longer ones, Buffer's native `write` is faster. */
const MAX_SHORT_STRING = 40;
const UINT32_RANGE = 0x1_0000_0000;

/** Returns the size of a number as a varint, which holds 7 bits per byte. */
export function varintLength(value: number): number {
  let length = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 128)) length++;
  return length;
}

/**
 * A protobuf writer with the methods of the library's BinaryWriter, but with one reusable buffer instead of an array
 * per message. A nested message is written in place: one byte is reserved for its length, and the content is shifted if
 * the length needs more.
 */
export class ProtobufSink {
  #data: Buffer;
  #pos = 0;
  /** For each unfinished nested message, the offset of the byte reserved for its length. */
  readonly #open: number[] = [];

  /** While a list is written, this has each field's last value, with its bytes once the value has occurred twice. */
  lastValues: Map<object, { readonly value: unknown; bytes?: Buffer }> | undefined;

  constructor(initialSize = INITIAL_SIZE) {
    this.#data = Buffer.allocUnsafe(initialSize);
  }

  /** Starts a new message, discarding any partial output. */
  reset(): this {
    if (this.#data.length > MAX_RETAINED_SIZE) this.#data = Buffer.allocUnsafe(INITIAL_SIZE);
    this.#pos = 0;
    this.#open.length = 0;
    this.lastValues = undefined;
    return this;
  }

  /** The number of written bytes. */
  get length(): number {
    return this.#pos;
  }

  /** A copy of the bytes that were written after `start`. */
  finish(start = 0): Buffer {
    const result = Buffer.allocUnsafeSlow(this.#pos - start);
    this.#data.copy(result, 0, start, this.#pos);
    return result;
  }

  #reserve(bytes: number): void {
    if (this.#pos + bytes <= this.#data.length) return;
    const larger = Buffer.allocUnsafe(Math.max(this.#data.length * 2, this.#pos + bytes));
    this.#data.copy(larger, 0, 0, this.#pos);
    this.#data = larger;
  }

  /** Writes an integer from 0 to 2^53 as a varint. */
  #varint(value: number): void {
    this.#reserve(8);
    let rest = value;
    // Each byte holds 7 bits, and 0x80 means that more follow. Bitwise operators work only below 2^32.
    for (; rest >= UINT32_RANGE; rest = Math.floor(rest / 128)) this.#data[this.#pos++] = (rest % 128) | 0x80;
    for (rest >>>= 0; rest > 0x7f; rest >>>= 7) this.#data[this.#pos++] = (rest & 0x7f) | 0x80;
    this.#data[this.#pos++] = rest;
  }

  tag(fieldNumber: number, type: WireType): this {
    this.#varint(fieldNumber * 8 + type);
    return this;
  }

  /** Starts a nested message. Call `join` to end it and write its length. */
  fork(): this {
    this.#reserve(1);
    this.#open.push(this.#pos++);
    return this;
  }

  join(): this {
    const start = this.#open.pop() as number;
    const length = this.#pos - start - 1;
    if (length < 0x80) {
      this.#data[start] = length;
      return this;
    }

    const lengthSize = varintLength(length);
    // Grow the buffer before rewinding `#pos`, because growing keeps only the bytes before `#pos`.
    this.#reserve(lengthSize - 1);
    const end = this.#pos;
    this.#pos = start;
    this.#data.copyWithin(start + lengthSize, start + 1, end);
    this.#varint(length);
    this.#pos = end + lengthSize - 1;
    return this;
  }

  string(text: string): this {
    if (text.length <= MAX_SHORT_STRING && this.#tryWriteShortAscii(text)) return this;
    const bytes = Buffer.byteLength(text);
    this.#varint(bytes);
    this.#reserve(bytes);
    this.#pos += this.#data.write(text, this.#pos, "utf8");
    return this;
  }

  /** The fast path of `string`. Returns false, without advancing, if the text is not ASCII. */
  #tryWriteShortAscii(text: string): boolean {
    const { length } = text;
    this.#reserve(1 + length);
    const data = this.#data;
    let offset = this.#pos;
    data[offset++] = length;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0x7f) return false;
      data[offset++] = unit;
    }
    this.#pos = offset;
    return true;
  }

  bytes(value: Uint8Array): this {
    this.#varint(value.length);
    return this.raw(value);
  }

  /** Appends already encoded bytes. */
  raw(value: Uint8Array): this {
    this.#reserve(value.length);
    this.#data.set(value, this.#pos);
    this.#pos += value.length;
    return this;
  }

  /** Like `raw`, but faster for a few bytes. */
  short(value: Uint8Array): void {
    const { length } = value;
    if (length === 0) return;
    this.#reserve(length);
    const data = this.#data;
    const start = this.#pos;
    for (let i = 0; i < length; i++) data[start + i] = value[i];
    this.#pos = start + length;
  }

  bool(value: boolean): this {
    this.#varint(value ? 1 : 0);
    return this;
  }

  uint32(value: number): this {
    this.#varint(value);
    return this;
  }

  /** Negative numbers take ten bytes, like int64. */
  int32(value: number): this {
    return this.int64(value);
  }

  int64(value: number | bigint): this {
    if (typeof value === "number" && value >= 0) {
      this.#varint(value);
      return this;
    }
    this.#reserve(10);
    let rest = BigInt.asUintN(64, BigInt(value));
    for (; rest > 0x7fn; rest >>= 7n) this.#data[this.#pos++] = Number(rest & 0x7fn) | 0x80;
    this.#data[this.#pos++] = Number(rest);
    return this;
  }

  double(value: number): this {
    this.#reserve(8);
    this.#pos = this.#data.writeDoubleLE(value, this.#pos);
    return this;
  }
}
