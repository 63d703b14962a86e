/** Character classes of libyaml (yamlprivateh.go). The text ends with NULs, which valid YAML cannot contain. */
export const END = 0;
export const TAB = 9;
export const NEWLINE = 10;
export const RETURN = 13;
export const SPACE = 32;
export const QUOTE = 34;
export const HASH = 35;
export const APOSTROPHE = 39;
export const DASH = 45;
export const DOT = 46;
export const COLON = 58;
export const QUESTION = 63;
export const BACKSLASH = 92;

export const isBlank = (c: number): boolean => c === SPACE || c === TAB;
/** Includes CR, NEL and the line separators of Unicode. */
export const isBreak = (c: number): boolean =>
  c === NEWLINE || c === RETURN || c === 0x85 || c === 0x2028 || c === 0x2029;
export const isBlankOrEnd = (c: number): boolean => c <= SPACE || c === 0x85 || c === 0x2028 || c === 0x2029;
/** The characters that end an unquoted scalar in `{}` and `[]`: `,` `?` `[` `]` `{` `}`. */
export const isFlowIndicator = (c: number): boolean =>
  c === 44 || c === QUESTION || c === 91 || c === 93 || c === 123 || c === 125;
