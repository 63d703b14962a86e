/**
 * Converts the source text of CEL literals to their values. Source: cel-go parser/unescape.go, parser.go VisitInt …
 * VisitBytes.
 */

const SIMPLE_ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

/** Whether a number is a valid code point, and not a UTF-16 surrogate. */
const isUnicodeScalar = (code: number): boolean => code <= 0x10ffff && !(code >= 0xd800 && code <= 0xdfff);

/** Decodes an escape sequence, given without its backslash. Returns the value or an error. */
function unescapeOne(sequence: string, isBytes: boolean): string | { readonly error: string } {
  const [char] = sequence;
  if (char === undefined) return { error: "unable to unescape string, found '\\' as last character" };
  if (SIMPLE_ESCAPES[char] !== undefined) return SIMPLE_ESCAPES[char];
  if ("\\'\"`?".includes(char)) return char;
  if ((char === "u" || char === "U") && isBytes) return { error: "unable to unescape string" };
  const isHex = /[xXuU]/.test(char);
  const code = isHex ? Number.parseInt(sequence.slice(1), 16) : Number.parseInt(sequence, 8);
  if (!isBytes && !isUnicodeScalar(code)) return { error: "invalid unicode code point" };
  // This also works for bytes literals, which are represented as strings with one character (0 to 255) per byte.
  return String.fromCodePoint(code);
}

/** Captures a backslash followed by a hex byte, a 4- or 8-digit code point, an octal byte, or any one character. */
const ESCAPE_SEQUENCE = /(\\(?:[xX][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|[0-3][0-7]{2}|[\s\S]?))/u;

function stripQuotes(quoted: string): string {
  const isTripleQuoted = /^("""|''')/.test(quoted) && quoted.length >= 6;
  return isTripleQuoted ? quoted.slice(3, -3) : quoted.slice(1, -1);
}

/** Decodes a string literal, given with its quotes and prefix. A bytes literal yields one character per byte. */
export function decodeTextLiteral(
  literal: string,
  isBytes: boolean,
): { readonly value: string } | { readonly error: string } {
  const normalized = literal.replace(/\r\n?/g, "\n");
  const isRaw = /^[rR]/.test(normalized);
  const text = stripQuotes(isRaw ? normalized.slice(1) : normalized);
  const encode = (s: string): string => (isBytes ? Buffer.from(s, "utf8").toString("latin1") : s);
  if (isRaw || !text.includes("\\")) return { value: encode(text) };

  let value = "";
  // The capture group puts the escape sequences at the odd indexes, between pieces of plain text.
  for (const [i, part] of text.split(ESCAPE_SEQUENCE).entries()) {
    const decoded = i % 2 === 1 ? unescapeOne(part.slice(1), isBytes) : encode(part);
    if (typeof decoded !== "string") return { error: decoded.error };
    value += decoded;
  }
  return { value };
}

const INT64_LIMIT = 2n ** 63n;

/** Parses an int or uint literal, given without its suffix. Returns undefined on overflow. */
export function parseIntegerLiteral(text: string, negative: boolean, unsigned: boolean): bigint | undefined {
  const value = BigInt(text);
  if (unsigned) return value < 2n * INT64_LIMIT ? value : undefined;
  const signed = negative ? -value : value;
  return signed < INT64_LIMIT && signed >= -INT64_LIMIT ? signed : undefined;
}
