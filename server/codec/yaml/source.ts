/** Decodes the bytes of a YAML document, as libyaml's reader does (readerc.go). */

import { isUtf8 } from "node:buffer";
import { isUtf8Continuation, utf8SequenceLength } from "./chars.js";

export interface YamlSource {
  /** The decoded text, padded with NUL characters so that the parser can look past its end. */
  readonly text: string;
  /** The encoding error, if the text was truncated at an invalid character. */
  readonly encodingError?: string;
}

export const NUL_PADDING = "\0\0\0\0";

const UTF8_BOM_BYTES = 3;
const UTF16_BOM_BYTES = 2;
const UTF16_BIG_ENDIAN_BOM = 0xfeff;
const UTF16_LITTLE_ENDIAN_BOM = 0xfffe;
const UTF16_UNIT_BYTES = 2;
const CONTROL_ERROR = "control characters are not allowed";
/** Control characters except blanks and line ends. */
const CONTROL = /[^\P{Cc}\t\n\r\u0085]|[\ufffe\uffff]/u;
const LONE_SURROGATE = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/;

export function decodeSource(input: string | Uint8Array): YamlSource {
  if (typeof input === "string") return sourceFromText(input);
  const bytes = Buffer.from(input.buffer, input.byteOffset, input.byteLength);
  const byteOrderMark = bytes.length >= UTF16_BOM_BYTES ? bytes.readUInt16BE(0) : undefined;
  const isBigEndian = byteOrderMark === UTF16_BIG_ENDIAN_BOM;
  if (isBigEndian || byteOrderMark === UTF16_LITTLE_ENDIAN_BOM)
    return sourceFromUtf16(bytes.subarray(UTF16_BOM_BYTES), isBigEndian);

  if (isUtf8(bytes)) return sourceFromText(bytes.toString("utf8"));
  const { offset, error } = findInvalidUtf8(bytes);
  return sourceFromText(bytes.toString("utf8", 0, offset), error);
}

function sourceFromText(input: string, error?: string): YamlSource {
  const hasBom = input.startsWith("\ufeff");
  const text = hasBom ? input.slice(1) : input;
  const bomBytes = hasBom ? UTF8_BOM_BYTES : 0;
  const offset = text.search(CONTROL);
  if (offset >= 0) return truncateAtError(text, offset, bomBytes, utf8Size, CONTROL_ERROR);
  return error ? truncateAtError(text, text.length, bomBytes, utf8Size, error) : { text: text + NUL_PADDING };
}

function sourceFromUtf16(bytes: Buffer, isBigEndian: boolean): YamlSource {
  const completeUnits = bytes.subarray(0, bytes.length - (bytes.length % 2));
  const text = (isBigEndian ? Buffer.from(completeUnits).swap16() : completeUnits).toString("utf16le");
  const loneSurrogateIndex = text.isWellFormed() ? -1 : text.search(LONE_SURROGATE);
  const controlIndex = text.search(CONTROL);
  const truncateAt = (offset: number, error: string): YamlSource =>
    truncateAtError(text, offset, UTF16_BOM_BYTES, () => UTF16_UNIT_BYTES, error);

  if (controlIndex >= 0 && (loneSurrogateIndex < 0 || controlIndex < loneSurrogateIndex))
    return truncateAt(controlIndex, CONTROL_ERROR);
  if (loneSurrogateIndex >= 0)
    return truncateAt(
      loneSurrogateIndex,
      text.charCodeAt(loneSurrogateIndex) >= 0xdc00 ? "unexpected low surrogate area" : "expected low surrogate area",
    );
  return bytes.length > completeUnits.length
    ? truncateAt(text.length, "incomplete UTF-16 character")
    : { text: text + NUL_PADDING };
}

/**
 * Returns the number of UTF-8 bytes for a UTF-16 code unit. For a surrogate pair, the first half counts as 4 and the
 * second as 0.
 */
const utf8Size = (code: number): number => {
  if (code < 0x80) return 1;
  if (code < 0x800) return 2;
  if (code < 0xd800 || code > 0xdfff) return 3;
  return code < 0xdc00 ? 4 : 0;
};

/** libyaml decodes input in chunks of this size, so one invalid byte rejects its entire chunk. */
const CHUNK_BYTES = 512;

/**
 * Truncates the input before the chunk that contains the encoding error at `offset`. `bomBytes` is the size of the byte
 * order mark, which counts toward the first chunk.
 */
function truncateAtError(
  text: string,
  offset: number,
  bomBytes: number,
  byteSize: (code: number) => number,
  encodingError: string,
): YamlSource {
  let chunkStart = 0;
  let chunkBytes = bomBytes;
  for (let i = 0; i <= offset; i++) {
    const bytes = i < text.length ? byteSize(text.charCodeAt(i)) : 1;
    chunkBytes += bytes;
    if (chunkBytes <= CHUNK_BYTES) continue;
    chunkStart = i;
    chunkBytes = bytes;
  }
  return { text: text.slice(0, chunkStart) + NUL_PADDING, encodingError };
}

/** The smallest code point for each length of a UTF-8 sequence. A smaller value is an overlong encoding. */
const MIN_CODE_POINT_BY_WIDTH = [0, 0, 0x80, 0x800, 0x10000];

/** Returns libyaml's error if the UTF-8 sequence at `offset` is invalid. */
function utf8SequenceError(bytes: Buffer, offset: number): string | undefined {
  const first = bytes[offset];
  const width = utf8SequenceLength(first);
  if (width === 0) return "invalid leading UTF-8 octet";
  if (offset + width > bytes.length) return "incomplete UTF-8 octet sequence";

  // The code point consists of the first byte's bits after its length marker, and six bits of each further byte.
  let value = width === 1 ? first : first & (0x7f >> width);
  for (let i = 1; i < width; i++) {
    if (!isUtf8Continuation(bytes[offset + i])) return "invalid trailing UTF-8 octet";
    value = (value << 6) | (bytes[offset + i] & 0x3f);
  }

  if (value < MIN_CODE_POINT_BY_WIDTH[width]) return "invalid length of a UTF-8 sequence";
  const isSurrogate = value >= 0xd800 && value <= 0xdfff;
  return isSurrogate || value > 0x10ffff ? "invalid Unicode character" : undefined;
}

/** Finds the first invalid UTF-8 sequence. The input must contain one. */
function findInvalidUtf8(bytes: Buffer): { offset: number; error: string } {
  for (let offset = 0; ; offset += utf8SequenceLength(bytes[offset])) {
    const error = utf8SequenceError(bytes, offset);
    if (error) return { offset, error };
  }
}
