/** The backslash escapes that Go, YAML, awk and the shell have taken from C, by the character after the backslash. */
export const C_ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  "\\": "\\",
};

/** The reverse of `C_ESCAPES`: the escape sequence of each character that has one. */
export const C_ESCAPE_SEQUENCES: ReadonlyMap<string, string> = new Map(
  Object.entries(C_ESCAPES).map(([letter, char]) => [char, `\\${letter}`]),
);
