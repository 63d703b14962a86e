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

/** The polynomial of CRC-32, bits reversed. */
const POLYNOMIAL = 0xedb88320;

/** Multiplies two polynomials over GF(2), modulo the CRC polynomial. */
function multiply(a: number, b: number): number {
  let product = 0;
  let factor = b;
  for (let bit = 0x80000000; bit !== 0; bit >>>= 1) {
    if (a & bit) product ^= factor;
    factor = factor & 1 ? (factor >>> 1) ^ POLYNOMIAL : factor >>> 1;
  }
  return product >>> 0;
}

/** Entry k is the polynomial x^(8·2^k). Multiplying a CRC by it has the effect of appending 2^k zero bytes. */
const POWERS: number[] = [];
{
  // Start with x^8, which stands for one zero byte. The bits are reversed, so the highest bit is x^0.
  let power = 0x00800000;
  for (let bit = 0; bit < 32; bit++) {
    POWERS.push(power);
    power = multiply(power, power);
  }
}

/**
 * Computes the CRC of two concatenated buffers from their individual CRCs. Source: the algebra of zlib's crc32_combine.
 */
function combineCrc32(first: number, second: number, secondLength: number): number {
  // Advance the first CRC over `secondLength` zero bytes, one power of two at a time.
  let shifted = first;
  for (let k = 0, rest = secondLength; rest > 0; k++, rest = Math.floor(rest / 2)) {
    if (rest & 1) shifted = multiply(POWERS[k], shifted);
  }
  return (shifted ^ second) >>> 0;
}
