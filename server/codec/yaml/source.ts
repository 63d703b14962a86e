/** Decodes the bytes of a YAML document, as libyaml's reader does (readerc.go). */
import { isUtf8 } from "node:buffer";

export interface YamlSource {
  /** Ends with NULs, so that the scanner can look ahead. */
  readonly text: string;
  /** The error where the text ends early, because of an invalid character. */
  readonly error?: string;
}

const END = "\0\0\0\0";

const CONTROLS = "control characters are not allowed";
/** Control characters except blanks and line ends. */
const CONTROL = /[^\P{Cc}\t\n\r\u0085]|[\ufffe\uffff]/u;
const LONE = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/;

export function decodeSource(input: string | Uint8Array): YamlSource {
  if (typeof input === "string") return sourceFromText(input);
  const bytes = Buffer.from(input.buffer, input.byteOffset, input.byteLength);
  const mark = bytes.length >= 2 ? bytes.readUInt16BE(0) : 0;
  if (mark === 0xfffe || mark === 0xfeff) return sourceFromUtf16(bytes.subarray(2), mark === 0xfeff);
  if (isUtf8(bytes)) return sourceFromText(bytes.toString("utf8"));
  const { at, error } = badUtf8(bytes);
  return sourceFromText(bytes.toString("utf8", 0, at), error);
}

function sourceFromText(input: string, error?: string): YamlSource {
  const marked = input.startsWith("\ufeff");
  const text = marked ? input.slice(1) : input;
  const at = text.search(CONTROL);
  if (at >= 0) return cutOff(text, at, marked ? 3 : 0, utf8Size, CONTROLS);
  return error ? cutOff(text, text.length, marked ? 3 : 0, utf8Size, error) : { text: text + END };
}

function sourceFromUtf16(bytes: Buffer, big: boolean): YamlSource {
  const whole = bytes.subarray(0, bytes.length & ~1);
  const text = (big ? Buffer.from(whole).swap16() : whole).toString("utf16le");
  const lone = text.isWellFormed() ? -1 : text.search(LONE);
  const control = text.search(CONTROL);
  const cut = (at: number, error: string): YamlSource => cutOff(text, at, 2, () => 2, error);
  if (control >= 0 && (lone < 0 || control < lone)) return cut(control, CONTROLS);
  if (lone >= 0)
    return cut(lone, text.charCodeAt(lone) >= 0xdc00 ? "unexpected low surrogate area" : "expected low surrogate area");
  return bytes.length > whole.length ? cut(text.length, "incomplete UTF-16 character") : { text: text + END };
}

/** Returns the length of a character in UTF-8; all bytes of a surrogate pair count for its first half. */
const utf8Size = (c: number): number => {
  if (c < 0x80) return 1;
  if (c < 0x800) return 2;
  if (c < 0xd800 || c > 0xdfff) return 3;
  return c < 0xdc00 ? 4 : 0;
};

/** libyaml decodes input in chunks of this size, so one invalid byte rejects its entire chunk. */
const CHUNK = 512;

/** Truncates the input before the chunk that contains the encoding error at offset `at`. */
function cutOff(text: string, at: number, taken: number, size: (c: number) => number, error: string): YamlSource {
  let start = 0;
  for (let i = 0; i <= at; i++) {
    const bytes = i < text.length ? size(text.charCodeAt(i)) : 1;
    taken += bytes;
    if (taken <= CHUNK) continue;
    start = i;
    taken = bytes;
  }
  return { text: text.slice(0, start) + END, error };
}

/** Finds the position of the first byte that is not valid UTF-8, and the error. */
function badUtf8(bytes: Buffer): { at: number; error: string } {
  for (let at = 0; ; ) {
    const first = bytes[at];
    const width = first < 0x80 ? 1 : first >> 5 === 6 ? 2 : first >> 4 === 14 ? 3 : first >> 3 === 30 ? 4 : 0;
    if (width === 0) return { at, error: "invalid leading UTF-8 octet" };
    if (at + width > bytes.length) return { at, error: "incomplete UTF-8 octet sequence" };
    let value = width === 1 ? first : first & (0x7f >> width);
    for (let i = 1; i < width; i++) {
      if (bytes[at + i] >> 6 !== 2) return { at, error: "invalid trailing UTF-8 octet" };
      value = (value << 6) | (bytes[at + i] & 0x3f);
    }
    if (value < [0, 0, 0x80, 0x800, 0x10000][width]) return { at, error: "invalid length of a UTF-8 sequence" };
    if ((value >= 0xd800 && value <= 0xdfff) || value > 0x10ffff) return { at, error: "invalid Unicode character" };
    at += width;
  }
}
