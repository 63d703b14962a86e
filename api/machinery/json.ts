/**
 * Parses JSON with Go's semantics. JSON.parse handles most input, but loses duplicate keys, number formatting and Go's
 * syntax errors. `countJsonKeys` cheaply detects input that needs the slower `parseExactly`.
 */

import { DecodeError } from "./decode-error.js";
import { ExactEntries as AnyEntries, compactJson, NumberText, RawJson, setOwnProperty } from "./exact.js";
import { quote } from "./field.js";

export { NumberText, RawJson };
/** An object's entries in source order, used when a JavaScript object would reorder or deduplicate them. */
export class JsonEntries extends AnyEntries<ExactJson> {}

/**
 * A JSON value that preserves what JSON.parse would lose. `NumberText` keeps a number's spelling, `JsonEntries` keeps
 * key order and duplicates, and `RawJson` is unparsed JSON. A bigint is an integer that a double cannot hold.
 */
export type ExactJson =
  | string
  | number
  | bigint
  | boolean
  | null
  | NumberText
  | RawJson
  | JsonEntries
  | ExactJson[]
  | { [key: string]: ExactJson };

/** Go's limit on nesting. */
const MAX_DEPTH = 10_000;

/**
 * Values nested deeper than this stay unparsed, so that recursive code cannot overflow the stack. An overflow during
 * regex compilation would crash the process.
 */
export const MAX_PARSED_DEPTH = 500;

/** A double holds every integer with up to this many digits exactly. */
const MAX_SAFE_DIGITS = 15;

// Character codes.
const TAB = 0x09;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
const QUOTE = 0x22;
const DOT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const UPPER_E = 0x45;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const LOWER_E = 0x65;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

const isDigit = (code: number): boolean => code >= ZERO && code <= NINE;
const isWhitespace = (code: number): boolean =>
  code === SPACE || code === LINE_FEED || code === CARRIAGE_RETURN || code === TAB;

/** Returns the index of the closing quote of the string whose opening quote is at `i`. `text` must be valid JSON. */
function endOfString(text: string, i: number): number {
  for (let index = i; ;) {
    index = text.indexOf('"', index + 1);
    let beforeBackslashes = index - 1;
    while (text.charCodeAt(beforeBackslashes) === BACKSLASH) beforeBackslashes--;
    // The quote is unescaped if an even number of backslashes precedes it.
    if ((index - beforeBackslashes) % 2 === 1) return index;
  }
}

/** Whether the string whose content begins at `start` is an object key that consists of digits. */
const isNumericKeyAt = (text: string, start: number): boolean =>
  isDigit(text.charCodeAt(start)) && /^\d+"\s*:/.test(text.slice(start, start + 24));

/**
 * Returns the index of the last digit of the integer at `start`. Returns -1 if the number has a fraction, an exponent
 * or too many digits for a double.
 */
function endOfSafeInteger(text: string, start: number): number {
  let i = start;
  while (isDigit(text.charCodeAt(i + 1))) i++;
  const next = text.charCodeAt(i + 1);
  if (next === DOT || next === LOWER_E || next === UPPER_E || i - start >= MAX_SAFE_DIGITS) return -1;
  return i;
}

/**
 * Counts the keys in valid JSON, or returns -1 if the text needs `parseExactly`. Callers detect duplicates by comparing
 * the count with that of the parsed value.
 */
export function countJsonKeys(text: string): number {
  let keys = 0;
  let depth = 0;
  const length = text.length;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    switch (code) {
      case QUOTE:
        // JSON.parse would lose the position of a numeric key, because JavaScript objects list such keys first.
        if (isNumericKeyAt(text, i + 1)) return -1;
        i = endOfString(text, i);
        break;
      case COLON:
        keys++;
        break;
      case OPEN_OBJECT:
      case OPEN_LIST:
        depth++;
        if (depth > MAX_PARSED_DEPTH) return -1;
        break;
      case CLOSE_OBJECT:
      case CLOSE_LIST:
        depth--;
        break;
      default:
        if (!isDigit(code)) break;
        i = endOfSafeInteger(text, i);
        if (i < 0) return -1;
    }
  }
  // A `\uD…` escape may be a lone surrogate. Go replaces those with U+FFFD, but JSON.parse does not.
  return /\\u[dD]/.test(text) ? -1 : keys;
}

/** Quotes a byte for an error message, escaping it if it is unprintable in Latin-1. Source: Go's quoteChar. */
function quoteByte(byte: number): string {
  const inDoubleQuotes = quote(String.fromCharCode(byte)).slice(1, -1);
  return `'${inDoubleQuotes.replace('\\"', '"').replace("'", "\\'")}'`;
}

/** The literals by their first character. */
const LITERALS: Readonly<Record<string, readonly [word: string, value: boolean | null]>> = {
  t: ["true", true],
  f: ["false", false],
  n: ["null", null],
};

/** An object or list that is being read. */
interface JsonContainer {
  /** The offset at which its text begins. */
  readonly start: number;
  /** An object's entries so far. Undefined for a list. */
  readonly entries: [string, ExactJson][] | undefined;
  /** A list's items so far. */
  readonly items: ExactJson[];
  /** The key of the object's value that is being read. */
  key: string;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON forbids control characters in strings
const ESCAPE_OR_CONTROL = /[\\\x00-\x1f]/;

/** Reads tokens, with the errors of Go's scanner. */
class JsonScanner {
  offset = 0;
  constructor(readonly text: string) {}

  syntaxError(context: string): DecodeError {
    const { text, offset: index } = this;
    // At the end of the text, Go's scanner feeds itself a space (scanner.eof). Inside an unfinished token, it therefore
    // reports that space as an invalid character.
    const isInsideToken = /^in |decimal/.test(context);
    if (index >= text.length)
      return new DecodeError(isInsideToken ? `invalid character ' ' ${context}` : "unexpected end of JSON input");
    // Go reads bytes, so its error shows the first byte of a character beyond ASCII.
    const byte = Buffer.from(String.fromCodePoint(text.codePointAt(index) as number))[0];
    return new DecodeError(`invalid character ${quoteByte(byte)} ${context}`);
  }

  /**
   * Skips whitespace, and returns the next character without consuming it. Returns undefined at the end of the text.
   */
  skipToToken(): string | undefined {
    while (isWhitespace(this.text.charCodeAt(this.offset))) this.offset++;
    return this.text[this.offset];
  }

  /** Reads an object's key and the colon after it. */
  readKey(): string {
    if (this.skipToToken() !== '"') throw this.syntaxError("looking for beginning of object key string");
    const key = this.readString();
    if (this.skipToToken() !== ":") throw this.syntaxError("after object key");
    this.offset++;
    return key;
  }

  readString(): string {
    const { text } = this;
    const start = this.offset++;
    // Fast path: most strings have no escapes or control characters, and can be returned as they are.
    const end = text.indexOf('"', this.offset);
    const untilNextQuote = text.slice(this.offset, Math.max(end, this.offset));
    if (end >= 0 && !ESCAPE_OR_CONTROL.test(untilNextQuote)) {
      this.offset = end + 1;
      return untilNextQuote;
    }

    let hasEscapes = false;
    while (text[this.offset] !== '"') {
      if (this.offset >= text.length) throw this.syntaxError("");
      const char = text[this.offset];
      if (char < " ") throw this.syntaxError("in string literal");
      this.offset++;
      if (char === "\\") {
        hasEscapes = true;
        this.skipEscapeCode();
      }
    }
    this.offset++;
    if (!hasEscapes) return text.slice(start + 1, this.offset - 1);

    const unescaped: string = JSON.parse(text.slice(start, this.offset));
    // Go replaces lone surrogates with U+FFFD.
    return unescaped.replace(/[\ud800-\udfff]/gu, "\ufffd");
  }

  /** Skips what follows the backslash of an escape sequence. */
  private skipEscapeCode(): void {
    const { text } = this;
    if (this.offset >= text.length || !'bfnrt\\/"u'.includes(text[this.offset]))
      throw this.syntaxError("in string escape code");
    const hexDigitCount = text[this.offset] === "u" ? 4 : 0;
    this.offset++;
    for (let i = 0; i < hexDigitCount; i++) {
      if (this.offset >= text.length || !/[0-9a-fA-F]/.test(text[this.offset]))
        throw this.syntaxError("in \\u hexadecimal character escape");
      this.offset++;
    }
  }

  private skipDigits(context: string): void {
    if (!isDigit(this.text.charCodeAt(this.offset))) throw this.syntaxError(context);
    while (isDigit(this.text.charCodeAt(this.offset))) this.offset++;
  }

  readNumber(): number | NumberText {
    const { text } = this;
    const start = this.offset;
    if (text[this.offset] === "-") this.offset++;
    if (text[this.offset] === "0") this.offset++;
    else this.skipDigits("in numeric literal");
    if (text[this.offset] === ".") {
      this.offset++;
      this.skipDigits("after decimal point in numeric literal");
    }
    if (text[this.offset] === "e" || text[this.offset] === "E") {
      this.offset++;
      if (text[this.offset] === "+" || text[this.offset] === "-") this.offset++;
      this.skipDigits("in exponent of numeric literal");
    }
    const literal = text.slice(start, this.offset);
    return /^-?\d{1,15}$/.test(literal) ? Number(literal) : new NumberText(literal);
  }

  /** Reads a string, number, boolean or null. */
  readScalar(): ExactJson {
    const char = this.text[this.offset];
    if (char === '"') return this.readString();
    if (char === "-" || isDigit(this.text.charCodeAt(this.offset))) return this.readNumber();
    const literal = char === undefined ? undefined : LITERALS[char];
    if (!literal) throw this.syntaxError("looking for beginning of value");
    const [word, value] = literal;
    for (let i = 1; i < word.length; i++) {
      this.offset++;
      if (this.text[this.offset] !== word[i]) throw this.syntaxError(`in literal ${word} (expecting '${word[i]}')`);
    }
    this.offset++;
    return value;
  }
}

/** Builds a plain object, or JsonEntries if an object would reorder or merge the keys. */
function objectFromEntries(entries: [string, ExactJson][]): ExactJson {
  // fromEntries defines own properties, so "__proto__" is an ordinary key.
  const object: { [key: string]: ExactJson } = Object.fromEntries(entries);
  let i = 0;
  for (const key in object) {
    if (entries[i]?.[0] !== key) return new JsonEntries(entries);
    i++;
  }
  return i === entries.length ? object : new JsonEntries(entries);
}

const closingBracketOf = ({ entries }: JsonContainer): string => (entries ? "}" : "]");

/** Parses one JSON text. It keeps a stack of the open objects and lists instead of recursing. */
class ExactJsonParser {
  private readonly stack: JsonContainer[] = [];
  private root: ExactJson = null;

  constructor(private readonly scanner: JsonScanner) {}

  parse(): ExactJson {
    do {
      this.readToFirstLeaf();
      this.advanceToNextValue();
    } while (this.stack.length > 0);
    if (this.scanner.skipToToken() !== undefined) throw this.scanner.syntaxError("after top-level value");
    return this.root;
  }

  /** Opens containers until it has read a scalar or has opened an empty container. */
  private readToFirstLeaf(): void {
    const { scanner } = this;
    let char = scanner.skipToToken();
    while (char === "{" || char === "[") {
      const container = this.openContainer(char);
      if (scanner.skipToToken() === closingBracketOf(container)) return;
      if (container.entries) container.key = scanner.readKey();
      char = scanner.skipToToken();
    }
    this.addValue(scanner.readScalar());
  }

  /** Closes the containers that end here. If one stays open, reads the comma and any key before its next value. */
  private advanceToNextValue(): void {
    const { scanner, stack } = this;
    while (stack.length > 0) {
      const top = stack[stack.length - 1];
      const char = scanner.skipToToken();
      if (char === ",") {
        scanner.offset++;
        if (top.entries) top.key = scanner.readKey();
        return;
      }
      if (char !== closingBracketOf(top))
        throw scanner.syntaxError(top.entries ? "after object key:value pair" : "after array element");
      this.closeContainer(top);
    }
  }

  private openContainer(bracket: "{" | "["): JsonContainer {
    const { scanner, stack } = this;
    if (stack.length >= MAX_DEPTH) throw scanner.syntaxError("exceeded max depth");
    const container: JsonContainer = {
      start: scanner.offset,
      entries: bracket === "{" ? [] : undefined,
      items: [],
      key: "",
    };
    scanner.offset++;
    stack.push(container);
    return container;
  }

  private closeContainer({ entries, items, start }: JsonContainer): void {
    const { scanner, stack } = this;
    const depth = stack.length;
    stack.pop();
    scanner.offset++;

    if (depth <= MAX_PARSED_DEPTH) {
      this.addValue(entries ? objectFromEntries(entries) : items);
    } else if (depth === MAX_PARSED_DEPTH + 1) {
      // The outermost container beyond the limit becomes raw text.
      this.addValue(new RawJson(compactJson(scanner.text.slice(start, scanner.offset))));
    } else {
      // Deeper containers are part of that raw text, so null stands in for them.
      this.addValue(null);
    }
  }

  /** Adds a finished value to its object or list. */
  private addValue(value: ExactJson): void {
    const top = this.stack.at(-1);
    if (!top) this.root = value;
    else if (top.entries) top.entries.push([top.key, value]);
    else top.items.push(value);
  }
}

/** Parses JSON text exactly, without recursion. Throws DecodeError with the message of Go's scanner. */
export function parseExactly(text: string): ExactJson {
  return new ExactJsonParser(new JsonScanner(text)).parse();
}

/**
 * Parses JSON without reporting duplicate keys, of which the last one wins. Used for patches and reviews. Throws a
 * DecodeError with Go's wording.
 */
export function parseJson(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    // JSON.parse suffices unless the text may have a large integer or a surrogate escape, or is too deep.
    if (!/\d{16}|\\u[dD]/.test(text) && !isTextTooDeep(text)) return value;
  } catch {
    // Ignore this error. `parseExactly` below will throw one with Go's wording.
  }
  return toPlainJson(parseExactly(text));
}

/**
 * Parses a patch, preserving how numbers are written. Go rejects `1.0` for an integer field, so the difference must
 * survive until the patched document is decoded.
 */
export function parsePatch(text: string): unknown {
  // Only a fraction, an exponent or a large integer needs the lossless parser.
  if (!/\d[.eE]|\d{16}/.test(text)) return parseJson(text);
  const wouldLoseSpelling = (number: NumberText): boolean => String(toGoNumber(number)) !== number.text;
  return toPlainJson(parseExactly(text), wouldLoseSpelling);
}

/**
 * Returns the text of the first number in a patch that is too large for a float64. Go rejects such a number regardless
 * of the field's type.
 */
export function findFloatOverflow(value: unknown): string | undefined {
  if (value instanceof NumberText) return Number.isFinite(value.value) ? undefined : value.text;
  if (typeof value !== "object" || value === null || value instanceof RawJson) return undefined;
  for (const item of Object.values(value)) {
    const found = findFloatOverflow(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

const isContainer = (value: unknown): value is object => typeof value === "object" && value !== null;

/**
 * Checks, without recursion, whether a value is nested deeper than twice MAX_PARSED_DEPTH. Parsing never produces such
 * a value, but combining parsed values can.
 */
export function nestsTooDeep(value: unknown): boolean {
  let level: unknown[] = [value];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > MAX_PARSED_DEPTH * 2) return true;
    level = level.flatMap((item) => (isContainer(item) ? Object.values(item).filter(isContainer) : []));
  }
  return false;
}

/** Whether valid JSON text is nested deeper than the limit. */
function isTextTooDeep(text: string): boolean {
  // Each level of nesting takes two brackets, so a short text cannot exceed the limit.
  if (text.length <= 2 * MAX_PARSED_DEPTH) return false;
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === QUOTE) i = endOfString(text, i);
    else if (code === OPEN_OBJECT || code === OPEN_LIST) {
      depth++;
      if (depth > MAX_PARSED_DEPTH) return true;
    } else if (code === CLOSE_OBJECT || code === CLOSE_LIST) depth--;
  }
  return false;
}

const INT64_LIMIT = 2n ** 63n;

/** Converts a number as Go does for `interface{}`: to an exact int64 if possible, otherwise to a float. */
function toGoNumber({ value, integer }: NumberText): number | bigint {
  if (integer === undefined || Number.isSafeInteger(value)) return value;
  const fitsInt64 = integer >= -INT64_LIMIT && integer < INT64_LIMIT;
  return fitsInt64 ? integer : value;
}

/**
 * Converts a lossless value to plain JSON. Large integers, numbers selected by `keep` and overly nested values are
 * preserved.
 */
export function toPlainJson(value: ExactJson, keep?: (number: NumberText) => boolean): unknown {
  if (value === null || typeof value !== "object" || value instanceof RawJson) return value;
  if (value instanceof NumberText) return keep?.(value) ? value : toGoNumber(value);
  if (Array.isArray(value)) return value.map((item) => toPlainJson(item, keep));
  if (value instanceof JsonEntries)
    return Object.fromEntries(value.list.map(([key, item]) => [key, toPlainJson(item, keep)]));
  const result: Record<string, unknown> = {};
  for (const key in value) setOwnProperty(result, key, toPlainJson(value[key], keep));
  return result;
}

/** Returns the number of keys at all levels of a value. */
export function countKeysDeep(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  let count = 0;
  if (Array.isArray(value)) {
    for (const item of value) count += countKeysDeep(item);
  } else {
    for (const key in value) count += 1 + countKeysDeep((value as Record<string, unknown>)[key]);
  }
  return count;
}

/**
 * Returns one strict decoding error per duplicate field, such as `duplicate field "metadata.labels.a"`. The JSON must
 * be valid. Pass `value` if it is already parsed. Source: sigs.k8s.io/json UnmarshalStrict.
 */
export function duplicateFields(text: string, value?: unknown): string[] {
  const keys = countJsonKeys(text);
  if (keys >= 0 && keys === countKeysDeep(value ?? JSON.parse(text))) return [];
  const found = new Set<string>();
  collectDuplicateFields(parseExactly(text), "", found);
  return [...found].slice(0, MAX_STRICT_ERRORS);
}

function collectDuplicateFields(value: ExactJson, path: string, found: Set<string>): void {
  if (value === null || typeof value !== "object" || value instanceof NumberText || value instanceof RawJson) return;
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) collectDuplicateFields(item, `${path}[${i}]`, found);
    return;
  }

  const seen = new Set<string>();
  for (const [key, item] of value instanceof JsonEntries ? value.list : Object.entries(value)) {
    const fieldPath = path ? `${path}.${key}` : key;
    if (seen.has(key)) found.add(`duplicate field ${quote(fieldPath)}`);
    seen.add(key);
    collectDuplicateFields(item, fieldPath, found);
  }
}

/** Go's limit on the number of strict decoding errors. */
const MAX_STRICT_ERRORS = 100;
