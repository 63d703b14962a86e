/**
 * Parses JSON with Go's semantics. JSON.parse handles most input, but loses duplicate keys, number formatting and Go's
 * syntax errors. `countJsonKeys` cheaply detects input that needs the slower `parseExactly`.
 */

import { ExactEntries as AnyEntries, compact, NumberText, RawText, setOwnProperty } from "../../api/machinery/exact.js";
import { quote } from "../../api/machinery/field.js";
import { DecodeError } from "./errors.js";

export { NumberText, RawText };
/** An object's entries in source order, used when a JavaScript object would reorder or deduplicate them. */
export class JsonEntries extends AnyEntries<ExactJson> {}

/**
 * A JSON value that preserves what JSON.parse would lose. `NumberText` keeps a number's spelling, `JsonEntries` keeps
 * key order and duplicates, and `RawText` is unparsed JSON. A bigint is an integer that a double cannot hold.
 */
export type ExactJson =
  | string
  | number
  | bigint
  | boolean
  | null
  | NumberText
  | RawText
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
const APOSTROPHE = 0x27;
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

/** Returns the index of the closing quote of the string whose opening quote is at `i`. `text` must be valid JSON. */
function endOfString(text: string, i: number): number {
  for (let index = i; ; ) {
    index = text.indexOf('"', index + 1);
    let beforeBackslashes = index - 1;
    while (text.charCodeAt(beforeBackslashes) === BACKSLASH) beforeBackslashes--;
    // The quote is unescaped if an even number of backslashes precedes it.
    if ((index - beforeBackslashes) % 2 === 1) return index;
  }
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
    if (code === QUOTE) {
      const start = i + 1;
      i = endOfString(text, i);
      // JSON.parse would lose the position of a numeric key, because JavaScript objects list such keys first.
      if (isDigit(text.charCodeAt(start)) && /^\d+"\s*:/.test(text.slice(start, start + 24))) return -1;
    } else if (code === COLON) keys++;
    else if (code === OPEN_OBJECT || code === OPEN_LIST) {
      if (++depth > MAX_PARSED_DEPTH) return -1;
    } else if (code === CLOSE_OBJECT || code === CLOSE_LIST) depth--;
    else if (isDigit(code)) {
      const start = i;
      while (isDigit(text.charCodeAt(i + 1))) i++;
      const next = text.charCodeAt(i + 1);
      if (next === DOT || next === LOWER_E || next === UPPER_E || i - start >= MAX_SAFE_DIGITS) return -1;
    }
  }
  // A `\uD…` escape may be a lone surrogate. Go replaces those with U+FFFD, but JSON.parse does not.
  return /\\u[dD]/.test(text) ? -1 : keys;
}

/** Quotes a byte for an error message, escaping it if it is unprintable in Latin-1. Source: Go's quoteChar. */
function quoteByte(byte: number): string {
  if (byte === APOSTROPHE) return "'\\''";
  if (byte === QUOTE) return "'\"'";
  const escapes: Record<number, string> = {
    7: "\\a",
    8: "\\b",
    9: "\\t",
    10: "\\n",
    11: "\\v",
    12: "\\f",
    13: "\\r",
    92: "\\\\",
  };
  if (escapes[byte]) return `'${escapes[byte]}'`;
  if (byte < 0x20 || byte === 0x7f) return `'\\x${byte.toString(16).padStart(2, "0")}'`;
  if ((byte >= 0x80 && byte <= 0xa0) || byte === 0xad) return `'\\u${byte.toString(16).padStart(4, "0")}'`;
  return `'${String.fromCharCode(byte)}'`;
}

const LITERALS: Readonly<Record<string, readonly [string, boolean | null]>> = {
  t: ["true", true],
  f: ["false", false],
  n: ["null", null],
};

/** An object or list that is being read. */
interface JsonContainer {
  /** The offset at which its text begins. */
  readonly start: number;
  readonly entries: [string, ExactJson][] | undefined;
  readonly items: ExactJson[];
  key: string;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: they may not stand in a string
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

  skipWhitespace(): void {
    const { text } = this;
    for (
      let code = text.charCodeAt(this.offset);
      code === SPACE || code === LINE_FEED || code === CARRIAGE_RETURN || code === TAB;
      code = text.charCodeAt(this.offset)
    )
      this.offset++;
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
    for (; text[this.offset] !== '"'; this.offset++) {
      if (this.offset >= text.length) throw this.syntaxError("");
      const char = text[this.offset];
      if (char < " ") throw this.syntaxError("in string literal");
      if (char !== "\\") continue;
      hasEscapes = true;
      this.offset++;
      if (this.offset >= text.length || !'bfnrt\\/"u'.includes(text[this.offset]))
        throw this.syntaxError("in string escape code");
      if (text[this.offset] !== "u") continue;
      for (let i = 0; i < 4; i++) {
        this.offset++;
        if (this.offset >= text.length || !/[0-9a-fA-F]/.test(text[this.offset]))
          throw this.syntaxError("in \\u hexadecimal character escape");
      }
    }
    this.offset++;
    return hasEscapes
      ? (JSON.parse(text.slice(start, this.offset)) as string).replace(/[\ud800-\udfff]/gu, "\ufffd")
      : text.slice(start + 1, this.offset - 1);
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

  /** A string, number, boolean or null. */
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
  for (const key in object) if (entries[i++]?.[0] !== key) return new JsonEntries(entries);
  return i === entries.length ? object : new JsonEntries(entries);
}

/** Parses JSON text exactly, without recursion. Throws DecodeError with the message of Go's scanner. */
export function parseExactly(text: string): ExactJson {
  const scanner = new JsonScanner(text);
  const stack: JsonContainer[] = [];
  let root: ExactJson | undefined;

  /** Adds a finished value to its object or list. */
  const addValue = (value: ExactJson): void => {
    const top = stack[stack.length - 1];
    if (!top) root = value;
    else if (top.entries) top.entries.push([top.key, value]);
    else top.items.push(value);
  };
  const closeContainer = (): void => {
    const { entries, items, start } = stack.pop() as JsonContainer;
    scanner.offset++;
    const depth = stack.length + 1;
    // The outermost container beyond the limit becomes raw text. Deeper ones are part of that text, so null stands in
    // for them.
    if (depth > MAX_PARSED_DEPTH)
      addValue(depth === MAX_PARSED_DEPTH + 1 ? new RawText(compact(text.slice(start, scanner.offset))) : null);
    else addValue(entries ? objectFromEntries(entries) : items);
  };
  const readKey = (top: JsonContainer): void => {
    scanner.skipWhitespace();
    if (text[scanner.offset] !== '"') throw scanner.syntaxError("looking for beginning of object key string");
    top.key = scanner.readString();
    scanner.skipWhitespace();
    if (text[scanner.offset] !== ":") throw scanner.syntaxError("after object key");
    scanner.offset++;
  };

  for (;;) {
    scanner.skipWhitespace();
    const char = text[scanner.offset];
    if (char === "{" || char === "[") {
      // Open a container. Unless it is empty, the next iteration reads its first value.
      if (stack.length >= MAX_DEPTH) throw scanner.syntaxError("exceeded max depth");
      const top: JsonContainer = {
        start: scanner.offset++,
        entries: char === "{" ? [] : undefined,
        items: [],
        key: "",
      };
      stack.push(top);
      scanner.skipWhitespace();
      if (text[scanner.offset] !== (char === "{" ? "}" : "]")) {
        if (char === "{") readKey(top);
        continue;
      }
      closeContainer();
    } else addValue(scanner.readScalar());
    // a value is followed by a comma or by the end of its container
    for (;;) {
      scanner.skipWhitespace();
      const top = stack[stack.length - 1];
      if (!top) {
        if (scanner.offset < text.length) throw scanner.syntaxError("after top-level value");
        return root as ExactJson;
      }
      if (text[scanner.offset] === ",") {
        scanner.offset++;
        if (top.entries) readKey(top);
        break;
      }
      if (text[scanner.offset] !== (top.entries ? "}" : "]"))
        throw scanner.syntaxError(top.entries ? "after object key:value pair" : "after array element");
      closeContainer();
    }
  }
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
  return /\d[.eE]|\d{16}/.test(text)
    ? toPlainJson(parseExactly(text), (number) => String(toGoNumber(number)) !== number.text)
    : parseJson(text);
}

/**
 * Returns the text of the first number in a patch that is too large for a float64. Go rejects such a number regardless
 * of the field's type.
 */
export function findFloatOverflow(value: unknown): string | undefined {
  if (value instanceof NumberText) return Number.isFinite(value.value) ? undefined : value.text;
  if (typeof value !== "object" || value === null || value instanceof RawText) return undefined;
  for (const item of Object.values(value)) {
    const found = findFloatOverflow(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Checks, without recursion, whether a value is nested deeper than twice MAX_PARSED_DEPTH. Parsing never produces such
 * a value, but combining parsed values can.
 */
export function nestsTooDeep(value: unknown): boolean {
  let level: unknown[] = [value];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > MAX_PARSED_DEPTH * 2) return true;
    level = level.flatMap((item) =>
      typeof item === "object" && item !== null
        ? Object.values(item).filter((value) => typeof value === "object" && value !== null)
        : [],
    );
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
      if (++depth > MAX_PARSED_DEPTH) return true;
    } else if (code === CLOSE_OBJECT || code === CLOSE_LIST) depth--;
  }
  return false;
}

const INT64_LIMIT = 2n ** 63n;

/** Converts a number as Go does for `interface{}`: to an exact int64 if possible, otherwise to a float. */
function toGoNumber({ value, integer }: NumberText): number | bigint {
  return integer === undefined || Number.isSafeInteger(value) || integer < -INT64_LIMIT || integer >= INT64_LIMIT
    ? value
    : integer;
}

/**
 * Converts a lossless value to plain JSON. Large integers, numbers selected by `keep` and overly nested values are
 * preserved.
 */
export function toPlainJson(value: ExactJson, keep?: (number: NumberText) => boolean): unknown {
  if (value === null || typeof value !== "object" || value instanceof RawText) return value;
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
  if (Array.isArray(value)) for (const item of value) count += countKeysDeep(item);
  else for (const key in value) count += 1 + countKeysDeep((value as Record<string, unknown>)[key]);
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
  const walk = (value: ExactJson, path: string): void => {
    if (value === null || typeof value !== "object" || value instanceof NumberText || value instanceof RawText) return;
    if (Array.isArray(value)) {
      for (const [i, item] of value.entries()) walk(item, `${path}[${i}]`);
      return;
    }
    const seen = new Set<string>();
    for (const [key, item] of value instanceof JsonEntries ? value.list : Object.entries(value)) {
      const fieldPath = path ? `${path}.${key}` : key;
      if (seen.has(key)) found.add(`duplicate field ${quote(fieldPath)}`);
      seen.add(key);
      walk(item, fieldPath);
    }
  };
  walk(parseExactly(text), "");
  return [...found].slice(0, MAX_STRICT_ERRORS);
}

/** Go's limit on the number of strict decoding errors. */
const MAX_STRICT_ERRORS = 100;
