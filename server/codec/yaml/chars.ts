/** Character classes of libyaml (yamlprivateh.go). The text ends with NULs, which valid YAML cannot contain. */
export const END = 0;
export const TAB = 9;
export const NEWLINE = 10;
export const RETURN = 13;
export const SPACE = 32;
export const EXCLAMATION = 33;
export const QUOTE = 34;
export const HASH = 35;
export const PERCENT = 37;
export const AMPERSAND = 38;
export const APOSTROPHE = 39;
export const ASTERISK = 42;
export const COMMA = 44;
export const DASH = 45;
export const DOT = 46;
export const NINE = 57;
export const COLON = 58;
export const GREATER_THAN = 62;
export const QUESTION = 63;
export const AT_SIGN = 64;
export const OPEN_BRACKET = 91;
export const BACKSLASH = 92;
export const CLOSE_BRACKET = 93;
export const BACKTICK = 96;
export const OPEN_BRACE = 123;
export const PIPE = 124;
export const CLOSE_BRACE = 125;

export const isBlank = (c: number): boolean => c === SPACE || c === TAB;
/** Whether a character is a line break: LF, CR, NEL (0x85), or Unicode's line or paragraph separator. */
export const isBreak = (c: number): boolean =>
  c === NEWLINE || c === RETURN || c === 0x85 || c === 0x2028 || c === 0x2029;
export const isBlankOrEnd = (c: number): boolean => c <= SPACE || c === 0x85 || c === 0x2028 || c === 0x2029;
/** The characters that end an unquoted scalar in `{}` and `[]`: `,` `?` `[` `]` `{` `}`. */
export const isFlowIndicator = (c: number): boolean =>
  c === COMMA || c === QUESTION || c === OPEN_BRACKET || c === CLOSE_BRACKET || c === OPEN_BRACE || c === CLOSE_BRACE;

/** The length in bytes of the UTF-8 sequence that starts with this byte, or 0 if none can. */
export function utf8SequenceLength(byte: number): number {
  if (byte < 0x80) return 1;
  if (byte >> 5 === 0b110) return 2;
  if (byte >> 4 === 0b1110) return 3;
  return byte >> 3 === 0b11110 ? 4 : 0;
}

export const isUtf8Continuation = (byte: number): boolean => byte >> 6 === 0b10;
