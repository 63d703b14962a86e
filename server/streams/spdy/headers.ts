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

/** The maximum size of one frame's headers after decompression. */
const MAX_BYTES = 64 * 1024;
/** The maximum number of headers in one frame. */
const MAX_HEADERS = 100;
/** The size of zlib's window. */
const WINDOW_BYTES = 32 * 1024;
const ZLIB_HEADER_BYTES = 2;
const DICTIONARY_ID_BYTES = 4;
/** The bits of the zlib header's first byte that hold the compression method. */
const METHOD_MASK = 0x0f;
const METHOD_DEFLATE = 8;
/** The bit of the zlib header's second byte that is set if a dictionary ID follows the header. */
const FDICT_FLAG = 0x20;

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
    return parseHeaderBlock(text);
  }

  /**
   * Checks the zlib header at the start of the first block, and initializes the window. Returns the bytes after the
   * header. Source: RFC 1950.
   */
  private readZlibHeader(block: Buffer): Buffer {
    const dictionaryIdEnd = ZLIB_HEADER_BYTES + DICTIONARY_ID_BYTES;
    // As a checksum, the first two bytes must form a multiple of 31.
    const isZlibStream =
      block.length >= dictionaryIdEnd &&
      (block[0] & METHOD_MASK) === METHOD_DEFLATE &&
      block.readUInt16BE(0) % 31 === 0;
    if (!isZlibStream) throw new SpdyError("headers: no zlib stream");

    const hasDictionary = (block[1] & FDICT_FLAG) !== 0;
    if (hasDictionary && block.readUInt32BE(ZLIB_HEADER_BYTES) !== DICTIONARY_ID)
      throw new SpdyError("headers: unknown dictionary");
    this.window = hasDictionary ? DICTIONARY : Buffer.alloc(0);
    return block.subarray(hasDictionary ? dictionaryIdEnd : ZLIB_HEADER_BYTES);
  }
}

/** Parses a decompressed block: the number of headers, then each name and value as a length-prefixed string. */
function parseHeaderBlock(text: Buffer): SpdyHeaders {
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

/** Starts a zlib stream that uses deflate and no preset dictionary. */
const ZLIB_HEADER = Buffer.of(0x78, 0x01);

/** Encodes header blocks as a zlib stream. Headers are short, so they are stored in uncompressed deflate blocks. */
export class HeaderWriter {
  private isFirstBlock = true;

  write(headers: SpdyHeaders): Buffer {
    const count = Buffer.alloc(4);
    count.writeUInt32BE(headers.size);
    const text = Buffer.concat([
      count,
      ...[...headers].flatMap(([name, value]) => [encodeWithLength(name), encodeWithLength(value)]),
    ]);
    // The header of an uncompressed deflate block: a zero byte, the length, and the length's one's complement.
    const blockHeader = Buffer.alloc(5);
    blockHeader.writeUInt16LE(text.length, 1);
    blockHeader.writeUInt16LE(~text.length & 0xffff, 3);

    const zlibHeader = this.isFirstBlock ? [ZLIB_HEADER] : [];
    this.isFirstBlock = false;
    return Buffer.concat([...zlibHeader, blockHeader, text, FLUSH]);
  }
}
