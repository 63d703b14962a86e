/**
 * Scripts may contain invalid UTF-8. Each invalid byte is decoded to a lone surrogate from U+DC80 up, and encoded back
 * to the same byte.
 */

const SURROGATE_BASE = 0xdc00;
const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const lenientDecoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Returns the length of the UTF-8 sequence that starts with this byte, or 0 if no sequence can. */
function sequenceLength(leadByte: number): number {
  if (leadByte < 0x80) return 1;
  if (leadByte < 0xc2) return 0;
  if (leadByte < 0xe0) return 2;
  if (leadByte < 0xf0) return 3;
  return leadByte < 0xf5 ? 4 : 0;
}

/** Returns the byte length of the UTF-8 sequence at an offset, or 0 if the sequence is invalid. */
function lengthAt(bytes: Uint8Array, offset: number): number {
  const length = sequenceLength(bytes[offset]);
  if (length < 2) return length;
  return lenientDecoder.decode(bytes.subarray(offset, offset + length)).includes("\ufffd") ? 0 : length;
}

function decodeWithInvalidBytes(bytes: Uint8Array): string {
  let text = "";
  let validRunStart = 0;
  let offset = 0;
  while (offset < bytes.length) {
    const length = lengthAt(bytes, offset);
    if (length > 0) {
      offset += length;
      continue;
    }
    text +=
      lenientDecoder.decode(bytes.subarray(validRunStart, offset)) +
      String.fromCharCode(SURROGATE_BASE + bytes[offset]);
    offset++;
    validRunStart = offset;
  }
  return text + lenientDecoder.decode(bytes.subarray(validRunStart));
}

export function decode(bytes: Uint8Array): string {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return decodeWithInvalidBytes(bytes);
  }
}

export function encode(text: string): Uint8Array {
  if (text.isWellFormed()) return Buffer.from(text);
  // Split the text at the lone surrogates that stand for invalid bytes. They end up at the odd indexes of `parts`. The
  // lookbehind skips the second half of a valid surrogate pair.
  const parts = text.split(/([\udc80-\udcff])(?<![\ud800-\udbff]\1)/);
  return Buffer.concat(
    parts.map((part, i) => (i % 2 === 1 ? Buffer.of(part.charCodeAt(0) - SURROGATE_BASE) : Buffer.from(part))),
  );
}

/** Represents one byte as a character, escaping non-ASCII bytes as lone surrogates. */
export const byteText = (byte: number): string =>
  String.fromCharCode(byte < 0x80 ? byte : SURROGATE_BASE + (byte & 0xff));
/** Replaces adjacent escaped bytes that form valid UTF-8 with the character that they encode. */
export const mergeEscapedBytes = (text: string): string => (text.isWellFormed() ? text : decode(encode(text)));
