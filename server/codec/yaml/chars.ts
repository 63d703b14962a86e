/** Character codes and classes for reading YAML. The text ends with NULs, which valid YAML cannot contain. */
export const END = 0;
export const TAB = 9;
export const SPACE = 32;
export const HASH = 35;
export const DOT = 46;
export const NINE = 57;
export const COLON = 58;
export const AT_SIGN = 64;
export const BACKTICK = 96;

/** The line breaks: LF, CR, NEL, and Unicode's line and paragraph separators. */
export const BREAKS = "\n\r\x85\u2028\u2029";

export const isBlankOrEnd = (c: number): boolean => c <= SPACE || c === 0x85 || c === 0x2028 || c === 0x2029;
export const isBreakOrEnd = (c: number): boolean => isBlankOrEnd(c) && c !== SPACE && c !== TAB;

/** The length in bytes of the UTF-8 sequence that starts with this byte, or 0 if none can. */
export function utf8SequenceLength(byte: number): number {
  if (byte < 0x80) return 1;
  if (byte >> 5 === 0b110) return 2;
  if (byte >> 4 === 0b1110) return 3;
  return byte >> 3 === 0b11110 ? 4 : 0;
}

export const isUtf8Continuation = (byte: number): boolean => byte >> 6 === 0b10;
