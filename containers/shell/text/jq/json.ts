/**
 * jq's JSON values, with parsing, formatting and ordering. Objects are Maps, because a plain object would reorder
 * integer keys.
 */

import { compareValues } from "../../../../api/machinery/compare.js";
import { TextScanner } from "../scanner.js";

export type JqJson = null | boolean | number | string | readonly JqJson[] | JsonObject;
export type JsonObject = ReadonlyMap<string, JqJson>;
export const objectOf = (values: Readonly<Record<string, JqJson>>): JsonObject => new Map(Object.entries(values));

/** The text is not JSON. */
export class JsonError extends Error {}

const MAX_DEPTH = 500;
const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  t: "\t",
  r: "\r",
  b: "\b",
  f: "\f",
  "/": "/",
  "\\": "\\",
  '"': '"',
};
const SPACES = /[ \t\r\n]*/y;
const NUMBER = /-?\d+(?:\.\d*)?(?:[eE][-+]?\d+)?|nan|NaN/y;
const WORD_AND_NEXT_CHAR = /[^\s,:"[\]{}]*[\s\S]?/y;
const UNESCAPED_TEXT = /[^"\\]*/y;

/** Parses a sequence of JSON values from a string. */
export class JsonReader extends TextScanner {
  /** Parses the next value, or returns undefined at EOF. Throws JsonError. */
  next(): JqJson | undefined {
    this.match(SPACES);
    return this.position >= this.source.length ? undefined : this.parseValue(0);
  }

  /** The one-based line number of the current position. */
  get line(): number {
    return this.source.slice(0, this.position).split("\n").length;
  }

  private fail(text: string): never {
    const lines = this.source.slice(0, this.position).split("\n");
    throw new JsonError(`${text} at line ${lines.length}, column ${(lines.at(-1) as string).length}`);
  }

  private accept(char: string): boolean {
    this.match(SPACES);
    if (this.source[this.position] !== char) return false;
    this.position++;
    return true;
  }

  private parseValue(depth: number): JqJson {
    if (depth > MAX_DEPTH) this.fail("Exceeds depth limit for parsing");
    this.match(SPACES);
    if (this.accept("{")) return this.parseObject(depth);
    if (this.accept("[")) return this.parseArray(depth);
    if (this.accept('"')) return this.parseString();

    const number = this.match(NUMBER);
    if (number !== "") return /n/i.test(number) ? Number.NaN : Number(number);
    const constant = this.match(/true|false|null/y);
    if (constant !== "") return JSON.parse(constant);

    if (this.position >= this.source.length) this.fail("Unfinished JSON term");
    // Skip the invalid word and the character after it, to get the column for the error message.
    this.match(WORD_AND_NEXT_CHAR);
    return this.fail("Invalid numeric literal");
  }

  private parseObject(depth: number): JsonObject {
    const object = new Map<string, JqJson>();
    while (!this.accept("}")) {
      if (object.size > 0 && !this.accept(",")) this.fail("Objects must consist of key:value pairs");
      if (!this.accept('"')) this.fail("Object keys must be strings");
      const key = this.parseString();
      if (!this.accept(":")) this.fail("Objects must consist of key:value pairs");
      object.set(key, this.parseValue(depth + 1));
    }
    return object;
  }

  private parseArray(depth: number): JqJson[] {
    const array: JqJson[] = [];
    while (!this.accept("]")) {
      if (array.length > 0 && !this.accept(",")) this.fail("Expected separator between values");
      array.push(this.parseValue(depth + 1));
    }
    return array;
  }

  private parseString(): string {
    let text = "";
    for (;;) {
      text += this.match(UNESCAPED_TEXT);
      const quoteOrBackslash = this.source[this.position++];
      if (quoteOrBackslash === undefined) this.fail("Unfinished string");
      if (quoteOrBackslash === '"') return text;
      const escaped = this.source[this.position++] ?? "";
      if (escaped === "u") {
        const codeUnit = Number.parseInt(this.source.slice(this.position, this.position + 4), 16);
        text += String.fromCharCode(Number.isNaN(codeUnit) ? 0xfffd : codeUnit);
        this.position += 4;
      } else text += ESCAPES[escaped] ?? this.fail("Invalid escape");
    }
  }
}

export interface JsonLayout {
  /** The indentation of each level; undefined for a single line. */
  readonly indent?: string;
  /** Whether object keys are sorted (`-S`). */
  readonly sortsKeys?: boolean;
  /** Whether non-ASCII characters are escaped. */
  readonly escapesNonAscii?: boolean;
}

function formatJsonNumber(value: number): string {
  if (Number.isNaN(value)) return "null";
  if (!Number.isFinite(value)) return value > 0 ? "1.7976931348623157e+308" : "-1.7976931348623157e+308";
  // Pad the exponent to two digits, as C does: 1e-07.
  return String(value).replace(/e([-+])(\d)$/, "e$10$2");
}

function formatJsonString(value: string, ascii: boolean | undefined): string {
  const text = JSON.stringify(value).replaceAll("\x7f", "\\u007f");
  return ascii
    ? text.replace(/[\u0080-\uffff]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`)
    : text;
}

/**
 * Formats a value as JSON. In recursive calls, `outerLineBreak` is a newline followed by the indentation of the current
 * level.
 */
export function stringifyJson(value: JqJson, layout: JsonLayout = {}, outerLineBreak = ""): string {
  if (value === null || typeof value === "boolean") return String(value);
  if (typeof value === "number") return formatJsonNumber(value);
  if (typeof value === "string") return formatJsonString(value, layout.escapesNonAscii);

  const itemLineBreak = layout.indent === undefined ? "" : `\n${outerLineBreak.slice(1)}${layout.indent}`;
  const closingLineBreak = layout.indent === undefined ? "" : `\n${outerLineBreak.slice(1)}`;
  const afterColon = layout.indent === undefined ? "" : " ";
  const items = isArray(value)
    ? value.map((element) => stringifyJson(element, layout, itemLineBreak))
    : keysOf(value, layout.sortsKeys ?? false).map((key) => {
        const member = stringifyJson(value.get(key) as JqJson, layout, itemLineBreak);
        return `${formatJsonString(key, layout.escapesNonAscii)}:${afterColon}${member}`;
      });

  const [open, close] = isArray(value) ? "[]" : "{}";
  return items.length === 0
    ? open + close
    : `${open}${itemLineBreak}${items.join(`,${itemLineBreak}`)}${closingLineBreak}${close}`;
}

export const keysOf = (object: JsonObject, sorted = true): string[] =>
  sorted ? [...object.keys()].sort(compareValues) : [...object.keys()];

export const isObject = (value: JqJson): value is JsonObject => value instanceof Map;
export const isArray = (value: JqJson): value is readonly JqJson[] => Array.isArray(value);
export const typeOf = (value: JqJson): string => {
  if (value === null) return "null";
  if (isArray(value)) return "array";
  return isObject(value) ? "object" : typeof value;
};

const TYPE_ORDER = ["null", "boolean", "number", "string", "array", "object"];

/** jq's order of all values: null, false, true, numbers, strings, arrays, objects. */
export function compare(left: JqJson, right: JqJson): number {
  const typeOrder = TYPE_ORDER.indexOf(typeOf(left)) - TYPE_ORDER.indexOf(typeOf(right));
  if (typeOrder !== 0) return typeOrder;
  if (typeof left === "string") return compareValues(left, right as string);
  if (isArray(left)) {
    const rightItems = right as readonly JqJson[];
    for (let i = 0; i < Math.min(left.length, rightItems.length); i++) {
      const order = compare(left[i], rightItems[i]);
      if (order !== 0) return order;
    }
    return left.length - rightItems.length;
  }
  if (isObject(left)) {
    const leftKeys = keysOf(left);
    const rightKeys = keysOf(right as JsonObject);
    const order = compare(leftKeys, rightKeys);
    if (order !== 0) return order;
    return compare(
      leftKeys.map((key) => left.get(key) as JqJson),
      rightKeys.map((key) => (right as JsonObject).get(key) as JqJson),
    );
  }
  return compareValues(Number(left), Number(right));
}
