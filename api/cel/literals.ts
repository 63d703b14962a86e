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

const isUnicodeScalar = (code: number): boolean => code <= 0x10ffff && !(code >= 0xd800 && code <= 0xdfff);

/** Decodes an escape sequence, given without its backslash. Returns the value or an error. */
function unescapeOne(sequence: string, isBytes: boolean): string | { readonly error: string } {
  const [char] = sequence;
  if (char === undefined) return { error: "unable to unescape string, found '\\' as last character" };
  if (SIMPLE_ESCAPES[char] !== undefined) return SIMPLE_ESCAPES[char];
  if ("\\'\"`?".includes(char)) return char;
  if ((char === "u" || char === "U") && isBytes) return { error: "unable to unescape string" };
  const code = /[xXuU]/.test(char) ? Number.parseInt(sequence.slice(1), 16) : Number.parseInt(sequence, 8);
  if (!isBytes && !isUnicodeScalar(code)) return { error: "invalid unicode code point" };
  // This also works for bytes literals, which are represented as strings with one character (0 to 255) per byte.
  return String.fromCodePoint(code);
}

/** Decodes a string literal, given with its quotes and prefix. A bytes literal yields one character per byte. */
export function decodeTextLiteral(
  literal: string,
  isBytes: boolean,
): { readonly value: string } | { readonly error: string } {
  let text = literal.replace(/\r\n?/g, "\n");
  const isRaw = /^[rR]/.test(text);
  if (isRaw) text = text.slice(1);
  text = /^("""|''')/.test(text) && text.length >= 6 ? text.slice(3, -3) : text.slice(1, -1);
  const encode = (s: string): string => (isBytes ? Buffer.from(s, "utf8").toString("latin1") : s);
  if (isRaw || !text.includes("\\")) return { value: encode(text) };
  let error: string | undefined;
  // The capture group puts the escape sequences at the odd indexes, between pieces of plain text.
  const parts = text.split(/(\\(?:[xX][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|[0-3][0-7]{2}|[\s\S]?))/u);
  const value = parts.map((part, i) => {
    if (i % 2 === 0) return encode(part);
    const unescaped = unescapeOne(part.slice(1), isBytes);
    if (typeof unescaped === "string") return unescaped;
    error ??= unescaped.error;
    return "";
  });
  return error === undefined ? { value: value.join("") } : { error };
}

const INT64_LIMIT = 2n ** 63n;

/** Parses an int or uint literal, given without its suffix. Returns undefined on overflow. */
export function parseIntegerLiteral(text: string, negative: boolean, unsigned: boolean): bigint | undefined {
  const value = BigInt(text);
  if (unsigned) return value < 2n * INT64_LIMIT ? value : undefined;
  const signed = negative ? -value : value;
  return signed < INT64_LIMIT && signed >= -INT64_LIMIT ? signed : undefined;
}
