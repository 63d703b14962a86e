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

/** The length of the longest escape sequence, `UXXXXXXXX`, without its backslash. */
const MAX_ESCAPE_LENGTH = 9;
/** How many characters are examined to match a number or a symbol. */
const LOOKAHEAD = 512;

/** The result of scanning for one token: its type and end, or the position of the first character that does not fit. */
type CelTokenScan = { readonly type: CelTokenKind; readonly end: number } | { readonly errorOffset: number };

interface CelStringStyle {
  readonly type: "STRING" | "BYTES";
  /** Whether backslashes are ordinary characters. */
  readonly isRaw: boolean;
  /** One quote, or three. */
  readonly delimiter: string;
}

/** Scans a string or bytes literal from `start`, which follows its opening delimiter. */
function scanStringBody(source: CelSource, start: number, { type, isRaw, delimiter }: CelStringStyle): CelTokenScan {
  const { chars } = source;
  const isSingleLine = delimiter.length === 1;
  let i = start;
  while (i < chars.length) {
    const char = chars[i];
    if (char === delimiter[0] && source.slice(i, i + delimiter.length) === delimiter)
      return { type, end: i + delimiter.length };
    if (isSingleLine && (char === "\n" || char === "\r")) break;
    i++;
    if (char !== "\\" || isRaw) continue;

    const rest = source.slice(i, i + MAX_ESCAPE_LENGTH);
    const sequence = ESCAPES.map((pattern) => pattern.exec(rest)?.[0]).find((match) => match !== undefined);
    if (sequence === undefined) return { errorOffset: findEscapeError(rest, i) };
    i += sequence.length;
  }
  return { errorOffset: i };
}

/** Returns the position within an escape sequence at which it becomes invalid. */
function findEscapeError(rest: string, offset: number): number {
  const validPrefix = /^[xXuU][0-9a-fA-F]*/.exec(rest)?.[0] ?? /^[0-3][0-7]?/.exec(rest)?.[0] ?? "";
  return offset + validPrefix.length;
}

/** Scans a string or bytes literal, if one starts at `offset`. */
function scanString(source: CelSource, offset: number): CelTokenScan | undefined {
  // The opening quote may follow a `b` for bytes and an `r` for a raw literal.
  const prefix = /^(?:[bB]?[rR]?)(?=["'])/.exec(source.slice(offset, offset + 3))?.[0];
  if (prefix === undefined) return undefined;
  const type = /^[bB]/.test(prefix) ? "BYTES" : "STRING";
  const isRaw = /[rR]/.test(prefix);

  const { chars } = source;
  const start = offset + prefix.length;
  const quote = chars[start];
  const isTripleQuoted = chars[start + 1] === quote && chars[start + 2] === quote;
  const delimiter = isTripleQuoted ? quote.repeat(3) : quote;
  const scan = scanStringBody(source, start + delimiter.length, { type, isRaw, delimiter });
  // If a triple-quoted literal is unterminated or invalid, its first two quotes form an empty literal.
  return isTripleQuoted && "errorOffset" in scan ? { type, end: start + 2 } : scan;
}

/** Returns the first position from `start` whose character does not match `pattern`, or the end of the source. */
function skipMatching({ chars }: CelSource, start: number, pattern: RegExp): number {
  let end = start;
  while (end < chars.length && pattern.test(chars[end])) end++;
  return end;
}

function scanIdentifierOrKeyword(source: CelSource, offset: number): CelTokenScan {
  const end = skipMatching(source, offset, /[A-Za-z0-9_]/);
  const word = source.slice(offset, end);
  return { type: KEYWORDS.has(word) ? (word as CelTokenKind) : "IDENTIFIER", end };
}

/** Scans a non-empty identifier in backticks. */
function scanEscapedIdentifier(source: CelSource, offset: number): CelTokenScan {
  const nameStart = offset + 1;
  const nameEnd = skipMatching(source, nameStart, /[A-Za-z0-9_./ -]/);
  const isValid = source.chars[nameEnd] === "`" && nameEnd > nameStart;
  return isValid ? { type: "ESC_IDENTIFIER", end: nameEnd + 1 } : { errorOffset: nameEnd };
}

function scanNumberOrSymbol(source: CelSource, offset: number): CelTokenScan {
  const rest = source.slice(offset, offset + LOOKAHEAD);
  const number = NUMBER.exec(rest);
  if (number) {
    const [literal, uint, float] = number;
    const end = offset + literal.length;
    if (uint !== undefined) return { type: "NUM_UINT", end };
    return { type: float !== undefined ? "NUM_FLOAT" : "NUM_INT", end };
  }

  const symbol = SYMBOLS.find((candidate) => rest.startsWith(candidate));
  if (symbol !== undefined) return { type: symbol as CelTokenKind, end: offset + symbol.length };
  // A lone `=`, `&` or `|` starts a two-character operator, so the error includes the next character.
  const char = source.chars[offset];
  return { errorOffset: char === "=" || char === "&" || char === "|" ? offset + 1 : offset };
}

function scanToken(source: CelSource, offset: number): CelTokenScan {
  const stringScan = scanString(source, offset);
  if (stringScan && "type" in stringScan) return stringScan;

  // The prefix of an invalid string literal, such as `b`, is still a valid identifier.
  const char = source.chars[offset];
  if (/[A-Za-z_]/.test(char)) return scanIdentifierOrKeyword(source, offset);
  if (char === "`") return scanEscapedIdentifier(source, offset);
  return stringScan ?? scanNumberOrSymbol(source, offset);
}

/** Splits the source into tokens, ending with EOF. */
export function tokenize(source: CelSource): CelToken[] {
  const result: CelToken[] = [];
  const { chars } = source;
  let i = 0;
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

    const scan = scanToken(source, i);
    if ("type" in scan) {
      result.push({ type: scan.type, text: source.slice(i, scan.end), offset: i });
      i = scan.end;
    } else {
      const end = scan.errorOffset + 1;
      source.reportError(i, `Syntax error: token recognition error at: '${source.slice(i, end)}'`);
      source.drop(i, end);
      i = end;
    }
  }
  result.push({ type: "EOF", text: "", offset: chars.length });
  return result;
}
