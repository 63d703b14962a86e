/**
 * Reads tokens as ANTLR's lexer for CEL's grammar does. The longest match wins. Characters that fit no token are
 * reported and dropped.
 * Source: cel-go parser/gen/CEL.g4.
 */
import type { CelSource } from "./source.js";

/** Token types in grammar order, which is also the order in which errors list them. */
export const TOKENS = [
  "==", "!=", "in", "<", "<=", ">=", ">", "&&", "||", "[", "]", "{", "}", "(", ")", ".", ",", "-", "!", "?", ":", "+", "*", "/", "%", "true", "false",
  "null", "NUM_FLOAT", "NUM_INT", "NUM_UINT", "STRING", "BYTES", "IDENTIFIER", "ESC_IDENTIFIER", "EOF",
] as const; // biome-ignore format: a list
export type CelTokenKind = (typeof TOKENS)[number];

export interface CelToken {
  readonly type: CelTokenKind;
  /** The token's source text. Empty for EOF and for tokens that error recovery inserted. */
  readonly text: string;
  readonly offset: number;
}

const SYMBOLS = ["==", "!=", "<=", ">=", "&&", "||", ..."<>[]{}().,-!?:+*/%"];
const KEYWORDS = new Set(["in", "true", "false", "null"]);

/** Matches a uint (group 1), a float (group 2) or an int (group 3). */
const NUMBER =
  /^(?:(0x[0-9a-fA-F]+[uU]|[0-9]+[uU])|([0-9]+\.[0-9]+(?:[eE][+-]?[0-9]+)?|[0-9]+[eE][+-]?[0-9]+|\.[0-9]+(?:[eE][+-]?[0-9]+)?)|(0x[0-9a-fA-F]+|[0-9]+))/;

const ESCAPES: readonly RegExp[] = [
  /^[abfnrtv"'\\?`]/,
  /^[0-3][0-7][0-7]/,
  /^[xX][0-9a-fA-F]{2}/,
  /^u[0-9a-fA-F]{4}/,
  /^U[0-9a-fA-F]{8}/,
];

/**
 * Returns the end of the string literal at `start`. For an invalid literal, returns the bitwise complement of the
 * position of the first bad character.
 */
function endOfString(source: CelSource, start: number, raw: boolean): number {
  const { chars } = source;
  const quote = chars[start];
  const isTripleQuoted = chars[start + 1] === quote && chars[start + 2] === quote;
  const stopsAt = (i: number): boolean =>
    isTripleQuoted ? chars[i] === quote && chars[i + 1] === quote && chars[i + 2] === quote : chars[i] === quote;
  let i = start + (isTripleQuoted ? 3 : 1);
  while (i < chars.length) {
    if (stopsAt(i)) return i + (isTripleQuoted ? 3 : 1);
    const char = chars[i];
    if (!isTripleQuoted && (char === "\n" || char === "\r")) break;
    if (char === "\\" && !raw) {
      // The longest escape sequence, `UXXXXXXXX`, has nine characters.
      const rest = source.slice(i + 1, i + 10);
      const sequence = ESCAPES.map((pattern) => pattern.exec(rest)?.[0]).find((match) => match !== undefined);
      if (sequence === undefined) return isTripleQuoted ? start + 2 : ~findEscapeError(rest, i + 1);
      i += 1 + sequence.length;
    } else i++;
  }
  // An unterminated triple quote lexes as an empty string, followed by a quote.
  return isTripleQuoted ? start + 2 : ~i;
}

/** Returns the position within an escape sequence at which it becomes invalid. */
function findEscapeError(rest: string, offset: number): number {
  const validPrefix = /^[xXuU][0-9a-fA-F]*/.exec(rest)?.[0] ?? /^[0-3][0-7]?/.exec(rest)?.[0] ?? "";
  return offset + validPrefix.length;
}

/**
 * Scans a string or bytes literal, if one starts at `offset`. `end` is negative for an invalid literal (see
 * `endOfString`).
 */
function readString(source: CelSource, offset: number): { end: number; bytes: boolean } | undefined {
  const prefix = /^(?:[bB]?[rR]?)(?=["'])/.exec(source.slice(offset, offset + 3))?.[0];
  if (prefix === undefined) return undefined;
  return { end: endOfString(source, offset + prefix.length, /[rR]/.test(prefix)), bytes: /^[bB]/.test(prefix) };
}

/** Splits the source into tokens, ending with EOF. */
export function tokenize(source: CelSource): CelToken[] {
  const result: CelToken[] = [];
  const { chars } = source;
  let i = 0;
  const push = (type: CelTokenKind, end: number): void => {
    result.push({ type, text: source.slice(i, end), offset: i });
    i = end;
  };
  const reportAndSkip = (errorOffset: number): void => {
    source.report(i, `Syntax error: token recognition error at: '${source.slice(i, errorOffset + 1)}'`);
    source.drop(i, errorOffset + 1);
    i = errorOffset + 1;
  };
  while (i < chars.length) {
    const char = chars[i];
    if (/[\t \r\n\f]/.test(char)) {
      i++;
      continue;
    }
    if (char === "/" && chars[i + 1] === "/") {
      while (i < chars.length && chars[i] !== "\n") i++;
      continue;
    }
    const stringLiteral = readString(source, i);
    if (stringLiteral && stringLiteral.end > 0) {
      push(stringLiteral.bytes ? "BYTES" : "STRING", stringLiteral.end);
      continue;
    }
    // Match against a bounded lookahead. The loop below finds the end of a longer identifier.
    const rest = source.slice(i, i + 512);
    const word = /^[A-Za-z_][A-Za-z0-9_]*/.exec(rest)?.[0];
    if (word !== undefined) {
      let end = i + word.length;
      while (end < chars.length && /[A-Za-z0-9_]/.test(chars[end])) end++;
      const identifier = source.slice(i, end);
      push(KEYWORDS.has(identifier) ? (identifier as CelTokenKind) : "IDENTIFIER", end);
      continue;
    }
    const number = NUMBER.exec(rest);
    if (number) {
      const [literal, uint, float] = number;
      const end = i + literal.length;
      if (uint !== undefined) push("NUM_UINT", end);
      else push(float !== undefined ? "NUM_FLOAT" : "NUM_INT", end);
      continue;
    }
    if (char === "`") {
      let end = i + 1;
      while (end < chars.length && /[A-Za-z0-9_./ -]/.test(chars[end])) end++;
      if (chars[end] === "`" && end > i + 1) push("ESC_IDENTIFIER", end + 1);
      else reportAndSkip(end);
      continue;
    }
    const symbol = SYMBOLS.find((candidate) => rest.startsWith(candidate));
    if (symbol !== undefined) push(symbol as CelTokenKind, i + symbol.length);
    else if (stringLiteral) reportAndSkip(~stringLiteral.end);
    // A lone `=`, `&` or `|` starts a two-character operator, so the error includes the next character.
    else reportAndSkip(char === "=" || char === "&" || char === "|" ? i + 1 : i);
  }
  result.push({ type: "EOF", text: "", offset: chars.length });
  return result;
}
