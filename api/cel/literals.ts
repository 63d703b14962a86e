/**
 * Converts the source text of CEL literals to their values. Source: cel-go parser/unescape.go, parser.go VisitInt …
 * VisitBytes.
 */

/** Matches an escape sequence. The lexer has checked its digits. */
const ESCAPE = /\\(?:[xX0-3]..|u.{4}|U.{8}|.)/g;
const CONTROL_CODES: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13 };

function escapedCode(sequence: string): number {
  if (sequence.length === 2) return CONTROL_CODES[sequence[1]] ?? sequence.charCodeAt(1);
  return /\d/.test(sequence[1]) ? Number.parseInt(sequence.slice(1), 8) : Number.parseInt(sequence.slice(2), 16);
}

const isScalarValue = (code: number): boolean => code < 0xd800 || (code > 0xdfff && code <= 0x10ffff);

/** Decodes a string literal, given with its quotes and prefix. A bytes literal yields one character per byte. */
export function decodeTextLiteral(
  literal: string,
  isBytes: boolean,
): { readonly value: string } | { readonly error: string } {
  const [opening, rawMark, quotes] = /^(r?)('{3}|"{3}|.)/i.exec(literal) as RegExpExecArray;
  const text = literal.slice(opening.length, -quotes.length).replace(/\r\n?/g, "\n");
  // Escapes are ASCII, so encoding the text first leaves them as they are.
  const body = isBytes ? Buffer.from(text).toString("latin1") : text;
  if (rawMark) return { value: body };

  const sequences: readonly string[] = body.match(ESCAPE) ?? [];
  if (isBytes && sequences.some((sequence) => /^\\u/i.test(sequence))) return { error: "unable to unescape string" };
  if (!sequences.map(escapedCode).every(isScalarValue)) return { error: "invalid unicode code point" };
  return { value: body.replace(ESCAPE, (sequence) => String.fromCodePoint(escapedCode(sequence))) };
}

const INT64_LIMIT = 2n ** 63n;

/** Parses an int or uint literal, given without its suffix. Returns undefined on overflow. */
export function parseIntegerLiteral(text: string, negative: boolean, unsigned: boolean): bigint | undefined {
  const value = BigInt(text);
  if (unsigned) return value < 2n * INT64_LIMIT ? value : undefined;
  const signed = negative ? -value : value;
  return signed < INT64_LIMIT && signed >= -INT64_LIMIT ? signed : undefined;
}
