/** Values that people write by accident, and that Node's sockets, files, timers and patterns treat specially. */
export type FieldValue = string | number;

/** Marks a field. It returns the working value, unless this field is the one under test. */
export type Field = (name: string, working: FieldValue, suspects?: readonly FieldValue[]) => FieldValue;

const NUMBERS = [0, -1, 99, 65_535, 94_433, 2_147_484, 2 ** 31 - 1, Number.MAX_SAFE_INTEGER];
const SUFFIXES = ["\n", "\r\nX: y", " x", "\t", "\0", "한글", "é", "%zz", "?a#b", "/../..", ":94433", "[", "\\"];

/** The headers that Node interprets. */
export const HEADER_NAMES = [
  "Trailer",
  "Content-Length",
  "Transfer-Encoding",
  "Connection",
  "Upgrade",
  "Expect",
  "Host",
];
/** These take exponential time on `NEAR_MATCH` in a backtracking matcher. */
export const PATTERNS = ["^/?([a-z-]+/?)+$", "^/?(a|a?)+$", "^/?(?=(a+)+$)", "^/?(a*)*\\1$", "((a{99}){99}){99}"];
export const NEAR_MATCH = `${"a".repeat(50)}.png`;

export function awkwardValues(working: FieldValue): FieldValue[] {
  if (typeof working === "number") return NUMBERS;
  const extended = [...SUFFIXES, "x".repeat(300), "x".repeat(70_000)].map((suffix) => working + suffix);
  return ["", " ", "__proto__", ...extended];
}
