/**
 * Compresses and decompresses the headers of SPDY frames. All header blocks sent in one direction form a single zlib
 * stream, which is flushed after each frame.
 */
import { constants, inflateRawSync } from "node:zlib";
import { publicMessage } from "../../../api/machinery/engine-errors.js";
import { DICTIONARY, DICTIONARY_ID, encodeWithLength } from "./dictionary.js";

/** A frame that violates the protocol, which ends the connection. */
export class SpdyError extends Error {}

export type SpdyHeaders = ReadonlyMap<string, string>;

/** The maximum size and number of headers in one frame. */
const MAX_BYTES = 64 * 1024;
const MAX_HEADERS = 100;
/** The size of zlib's window. */
const WINDOW_BYTES = 32 * 1024;

/**
 * Decompresses header blocks in frame order. Each flushed block ends on a byte boundary, so it can be inflated
 * synchronously with the previous output as its dictionary.
 */
export class HeaderReader {
  /** The most recent output, which later blocks may refer back to. Undefined before the first block. */
  private window: Buffer | undefined;

  read(block: Buffer): SpdyHeaders {
    const body = this.window ? block : this.readZlibHeader(block);
    let text: Buffer;
    try {
      text = inflateRawSync(body, {
        dictionary: this.window?.length ? this.window : undefined,
        finishFlush: constants.Z_SYNC_FLUSH,
        maxOutputLength: MAX_BYTES,
      });
    } catch (error) {
      throw new SpdyError(`headers: ${publicMessage(error)}`);
    }
    this.window = Buffer.concat([this.window ?? DICTIONARY, text]).subarray(-WINDOW_BYTES);
    return parse(text);
  }

  /** Checks the zlib header at the start of the first block, and returns the bytes after it. Source: RFC 1950. */
  private readZlibHeader(block: Buffer): Buffer {
    // The low 4 bits must be 8 (deflate), and the first two bytes must be a multiple of 31 (a checksum).
    if (block.length < 6 || (block[0] & 15) !== 8 || block.readUInt16BE(0) % 31 !== 0)
      throw new SpdyError("headers: no zlib stream");
    // If the FDICT bit is set, a 4-byte dictionary ID follows.
    const hasDictionary = (block[1] & 32) !== 0;
    if (hasDictionary && block.readUInt32BE(2) !== DICTIONARY_ID) throw new SpdyError("headers: unknown dictionary");
    this.window = hasDictionary ? DICTIONARY : Buffer.alloc(0);
    return block.subarray(hasDictionary ? 6 : 2);
  }
}

function parse(text: Buffer): SpdyHeaders {
  let offset = 0;
  const readUint32 = (): number => {
    if (offset + 4 > text.length) throw new SpdyError("headers: too short");
    offset += 4;
    return text.readUInt32BE(offset - 4);
  };
  const readString = (): string => {
    const length = readUint32();
    if (offset + length > text.length) throw new SpdyError("headers: too short");
    offset += length;
    return text.toString("utf8", offset - length, offset);
  };
  const count = readUint32();
  if (count > MAX_HEADERS) throw new SpdyError("too many headers");
  const headers = new Map<string, string>();
  for (let i = 0; i < count; i++) {
    const name = readString();
    if (name !== name.toLowerCase()) throw new SpdyError("a header is not in lower case");
    if (headers.has(name)) throw new SpdyError("a header comes twice");
    headers.set(name, readString());
  }
  return headers;
}

/**
 * An empty block, which zlib writes at each flush. Without it, Go's reader waits for the next block and then fails
 * permanently.
 */
const FLUSH = Buffer.of(0, 0, 0, 0xff, 0xff);

/** Encodes header blocks as a valid zlib stream. They are short, so it uses uncompressed deflate blocks. */
export class HeaderWriter {
  private isFirst = true;

  write(headers: SpdyHeaders): Buffer {
    const count = Buffer.alloc(4);
    count.writeUInt32BE(headers.size);
    const text = Buffer.concat([
      count,
      ...[...headers].flatMap(([name, value]) => [encodeWithLength(name), encodeWithLength(value)]),
    ]);
    // The header of an uncompressed deflate block: a zero byte, the length, and the length's one's complement.
    const block = Buffer.alloc(5);
    block.writeUInt16LE(text.length, 1);
    block.writeUInt16LE(~text.length & 0xffff, 3);
    const zlibHeader = this.isFirst ? [Buffer.of(0x78, 0x01)] : [];
    this.isFirst = false;
    return Buffer.concat([...zlibHeader, block, text, FLUSH]);
  }
}
