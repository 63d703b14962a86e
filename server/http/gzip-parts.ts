/**
 * Builds a gzip stream from separately compressed parts, so that an unchanged part need not be compressed again. The
 * parts form one gzip member instead of one each, so every client can read the result. Sources: RFC 1951 (deflate), RFC
 * 1952 (gzip).
 */
import * as zlib from "node:zlib";

/** A compressed block that can be placed anywhere in a gzip stream. */
export interface GzipPart {
  /** Whole deflate blocks that end at a byte boundary; none of them is marked as the last. */
  readonly deflated: Buffer;
  /** The CRC of the uncompressed bytes. */
  readonly crc: number;
  readonly length: number;
}

/** Compresses at level 1 in Node's pool of threads. */
export const compressPart = (bytes: Buffer): Promise<GzipPart> =>
  new Promise((resolve, reject) =>
    zlib.deflateRaw(
      bytes,
      { level: 1, finishFlush: zlib.constants.Z_SYNC_FLUSH, chunkSize: Math.max(16 * 1024, bytes.length >> 2) },
      (error, deflated) =>
        error ? reject(error) : resolve({ deflated, crc: zlib.crc32(bytes), length: bytes.length }),
    ),
  );

/** Wraps up to 65,535 bytes in an uncompressed deflate block. */
export function uncompressedPart(bytes: Buffer, last = false): GzipPart {
  // The five-byte header holds the final-block flag, the length, and the length's complement.
  const deflated = Buffer.allocUnsafe(5 + bytes.length);
  deflated[0] = last ? 1 : 0;
  deflated.writeUInt16LE(bytes.length, 1);
  deflated.writeUInt16LE(bytes.length ^ 0xffff, 3);
  bytes.copy(deflated, 5);
  return { deflated, crc: zlib.crc32(bytes), length: bytes.length };
}

/** The gzip header: magic number, deflate, no flags, no mtime, fastest compression, unknown OS. */
const HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 255]);

/** Joins parts into a gzip stream. The last part must be `uncompressedPart(…, true)`. */
export function joinGzipParts(parts: readonly GzipPart[]): Buffer {
  let crc = 0;
  let length = 0;
  for (const part of parts) {
    crc = combineCrc32(crc, part.crc, part.length);
    length += part.length;
  }
  // The trailer holds the CRC and the uncompressed length, modulo 2^32.
  const trailer = Buffer.allocUnsafe(8);
  trailer.writeUInt32LE(crc, 0);
  trailer.writeUInt32LE(length >>> 0, 4);
  return Buffer.concat([HEADER, ...parts.map((part) => part.deflated), trailer]);
}

/** The lengths of the runs of zero bytes that can be skipped in one step. Each is a multiple of the one before. */
const STRIDE_RATIO = 8;
const STRIDES = Array.from({ length: 11 }, (_, level) => STRIDE_RATIO ** level);

/** For each stride, what becomes of each of the 16 values of the register's 8 hex digits. Filled on first use. */
const digitTables: Int32Array[] = [];

/** Returns the CRC register after `STRIDES[level]` zero bytes. Its hex digits contribute independently. */
function skipZeros(register: number, level: number): number {
  digitTables[level] ??= buildDigitTable(level);
  const table = digitTables[level];
  let result = 0;
  for (let place = 0; place < 8; place++) result ^= table[place * 16 + ((register >>> (place * 4)) & 15)];
  return result;
}

/** Observes what Node's CRC does with one zero byte, or repeats the next shorter stride. */
function buildDigitTable(level: number): Int32Array {
  return Int32Array.from({ length: 8 * 16 }, (_, index) => {
    const place = Math.floor(index / 16);
    let register = (index % 16) << (place * 4);
    // A CRC is the inverse of the register.
    if (level === 0) return ~zlib.crc32("\0", ~register >>> 0);
    for (let step = 0; step < STRIDE_RATIO; step++) register = skipZeros(register, level - 1);
    return register;
  });
}

/**
 * Computes the CRC of two concatenated buffers from their individual CRCs.
 */
function combineCrc32(first: number, second: number, secondLength: number): number {
  // The CRC is linear (RFC 1952, section 8), so the second buffer affects `first` just as that many zeros would.
  let register = first;
  let remaining = secondLength;
  for (let level = STRIDES.length - 1; level >= 0; level--) {
    for (; remaining >= STRIDES[level]; remaining -= STRIDES[level]) register = skipZeros(register, level);
  }
  return (register ^ second) >>> 0;
}
