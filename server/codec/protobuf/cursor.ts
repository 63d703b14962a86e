import { BinaryReader } from "@bufbuild/protobuf/wire";
import { DecodeError } from "../../../api/machinery/decode-error.js";

export const unexpectedEofError = (): DecodeError => new DecodeError("unexpected EOF");

/** Strings up to this many bytes are decoded in a JavaScript loop. For longer ones, `Buffer.toString` is faster. */
const MAX_SHORT_STRING = 16;

/**
 * Extends the protobuf library's reader to track where the current message ends. This lets nested messages share one
 * reader, which matters because creating a reader costs more than reading a small message. Length errors have Go's
 * wording.
 */
export class ProtobufCursor extends BinaryReader {
  /** The end of the current message. */
  end: number;

  constructor(readonly data: Buffer) {
    super(data);
    this.end = data.length;
  }

  /**
   * Rereads the varint at offset `start` as a 64-bit value, as Go does. The library's `uint32` drops the upper bits.
   */
  readWideVarint(start: number): bigint {
    this.pos = start;
    return BigInt(this.uint64());
  }

  /** Reads a length, and checks that this many bytes follow. */
  length(): number {
    const start = this.pos;
    let length = this.data[start];
    // A varint below 0x80 is a single byte.
    if (length < 0x80) this.pos++;
    else {
      length = this.uint32();
      // A varint of five or more bytes may exceed 32 bits.
      if (this.pos - start > 4) {
        const wideValue = BigInt.asIntN(64, this.readWideVarint(start));
        if (wideValue < 0n) throw new DecodeError("proto: negative length found during unmarshaling");
        if (wideValue > BigInt(this.end - this.pos)) throw unexpectedEofError();
        length = Number(wideValue);
      }
    }
    if (length > this.end - this.pos) throw unexpectedEofError();
    return length;
  }

  /** Reads length-prefixed bytes. Throws DecodeError. */
  readLengthDelimited(): Buffer {
    const length = this.length();
    const start = this.pos;
    this.pos += length;
    return this.data.subarray(start, this.pos);
  }

  /** Reads a length-prefixed UTF-8 string. */
  readString(): string {
    const length = this.length();
    const start = this.pos;
    const end = start + length;
    this.pos = end;
    const { data } = this;
    if (length > MAX_SHORT_STRING) return data.toString("utf8", start, end);
    // A short ASCII string is built byte by byte.
    let text = "";
    for (let i = start; i < end; i++) {
      const byte = data[i];
      if (byte > 0x7f) return data.toString("utf8", start, end);
      text += String.fromCharCode(byte);
    }
    return text;
  }

  /** Reads the length of a nested message, and makes it the current one. Pass the result to `leave` after reading it. */
  enter(): number {
    const outerEnd = this.end;
    const length = this.length();
    this.end = this.pos + length;
    return outerEnd;
  }

  leave(outerEnd: number): void {
    if (this.pos > this.end) throw unexpectedEofError();
    this.end = outerEnd;
  }

  /** Calls `read` between `enter` and `leave`. Code that runs for every field avoids this, as a closure is allocated. */
  readNested<T>(read: () => T): T {
    const outerEnd = this.enter();
    const value = read();
    this.leave(outerEnd);
    return value;
  }
}
