/**
 * Reproduces the error messages of Go's encoding/json. Validation errors quote them if a Secret or an annotation
 * contains invalid JSON. Source: Go encoding/json scanner.go, decode.go.
 */

import { quote } from "../../machinery/field.js";
import { isObject, jsonKind } from "../go-fmt.js";

class JsonSyntaxError extends Error {}

/**
 * The maximum nesting depth. It is lower than Go's 10,000 because this scanner is recursive. The types that are checked
 * here nest far less deeply.
 */
const MAX_DEPTH = 1000;

/**
 * Quotes a character for an error message. Like Go's scanner, it prints only the first UTF-8 byte, as if that byte were
 * a code point.
 */
function quoteChar(char: string): string {
  if (char === "'") return "'\\''";
  if (char === '"') return `'"'`;
  const firstByte = String.fromCharCode(Buffer.from(char)[0]);
  const withoutDoubleQuotes = quote(firstByte).slice(1, -1);
  return `'${withoutDoubleQuotes}'`;
}

const isDigit = (char: string | undefined): boolean => /[0-9]/.test(char ?? "");

/** Checks the syntax of a JSON text, and throws a `JsonSyntaxError` with Go's message at the first error. */
class GoJsonSyntaxScanner {
  private index = 0;

  constructor(private readonly text: string) {}

  /** Scans the whole text, and returns the name of its JSON type. */
  scan(): string {
    const type = this.scanValue(1);
    this.skipSpace();
    if (this.index < this.text.length) this.fail("after top-level value");
    return type;
  }

  /** Skips one value, and returns the name of its JSON type. */
  private scanValue(depth: number): string {
    this.skipSpace();
    const char = this.peek();
    if (depth > MAX_DEPTH && (char === "{" || char === "[")) this.fail("exceeded max depth");
    switch (char) {
      case "{":
        this.skipObject(depth);
        return "object";
      case "[":
        this.skipArray(depth);
        return "array";
      case '"':
        this.skipString();
        return "string";
      case "t":
        this.skipLiteral("true");
        return "bool";
      case "f":
        this.skipLiteral("false");
        return "bool";
      case "n":
        this.skipLiteral("null");
        return "null";
      default:
        if (char !== "-" && !isDigit(char)) this.fail("looking for beginning of value");
        this.skipNumber();
        return "number";
    }
  }

  private skipObject(depth: number): void {
    this.skipIf("{");
    this.skipSpace();
    if (this.skipIf("}")) return;
    do {
      this.skipSpace();
      if (this.peek() !== '"') this.fail("looking for beginning of object key string");
      this.skipString();
      this.skipSpace();
      if (!this.skipIf(":")) this.fail("after object key");
      this.scanValue(depth + 1);
      this.skipSpace();
    } while (this.skipIf(","));
    if (!this.skipIf("}")) this.fail("after object key:value pair");
  }

  private skipArray(depth: number): void {
    this.skipIf("[");
    this.skipSpace();
    if (this.skipIf("]")) return;
    do {
      this.scanValue(depth + 1);
      this.skipSpace();
    } while (this.skipIf(","));
    if (!this.skipIf("]")) this.fail("after array element");
  }

  private skipString(): void {
    this.skipIf('"');
    while (!this.skipIf('"')) {
      const char = this.peek();
      if (char === undefined || char < " ") this.fail("in string literal");
      this.index++;
      if (char === "\\") this.skipEscapeCode();
    }
  }

  /** Skips what follows the backslash of an escape sequence. */
  private skipEscapeCode(): void {
    const code = this.peek();
    if (code === undefined || !'bfnrt\\/"u'.includes(code)) this.fail("in string escape code");
    this.index++;
    if (code !== "u") return;
    for (let i = 0; i < 4; i++) {
      if (!/[0-9a-fA-F]/.test(this.peek() ?? "")) this.fail("in \\u hexadecimal character escape");
      this.index++;
    }
  }

  private skipNumber(): void {
    this.skipIf("-");
    if (!this.skipIf("0")) this.skipDigits("in numeric literal");
    if (this.skipIf(".")) this.skipDigits("after decimal point in numeric literal");
    if (this.skipIf("e") || this.skipIf("E")) {
      if (this.peek() === "+" || this.peek() === "-") this.index++;
      this.skipDigits("in exponent of numeric literal");
    }
  }

  private skipDigits(context: string): void {
    if (!isDigit(this.peek())) this.fail(context);
    while (isDigit(this.peek())) this.index++;
  }

  private skipLiteral(word: string): void {
    for (const expected of word) {
      if (!this.skipIf(expected)) this.fail(`in literal ${word} (expecting ${quoteChar(expected)})`);
    }
  }

  private skipSpace(): void {
    while (this.index < this.text.length && " \t\r\n".includes(this.text[this.index])) this.index++;
  }

  /** Skips the next character if it is `char`, and returns whether it was. */
  private skipIf(char: string): boolean {
    if (this.peek() !== char) return false;
    this.index++;
    return true;
  }

  private peek(): string | undefined {
    return this.text[this.index];
  }

  private fail(context: string): never {
    // Take one code point, which may be two UTF-16 units.
    const [char] = this.text.slice(this.index, this.index + 2);
    throw new JsonSyntaxError(
      char === undefined ? "unexpected end of JSON input" : `invalid character ${quoteChar(char)} ${context}`,
    );
  }
}

/**
 * Returns Go's unmarshal error, or "" if the JSON is null or has the `wanted` type. `goType` is the Go type shown in
 * the error.
 */
export function goJSONError(
  text: string,
  wanted: "object" | "array" = "object",
  goType = "map[string]interface {}",
): string {
  try {
    const type = new GoJsonSyntaxScanner(text).scan();
    return type === wanted || type === "null" ? "" : `json: cannot unmarshal ${type} into Go value of type ${goType}`;
  } catch (err) {
    if (err instanceof JsonSyntaxError) return err.message;
    throw err;
  }
}

/** The fields of a flat Go struct: their Go names, and their types as errors print them. */
type GoFields = Readonly<Record<string, readonly [name: string, type: string]>>;

/**
 * Describes a value that does not fit a field's Go type, which is int64 or a string type. Returns undefined if the
 * value fits.
 */
function describeMismatch(value: unknown, type: string): string | undefined {
  if (type !== "int64") return typeof value === "string" ? undefined : jsonKind(value);
  if (Number.isInteger(value)) return undefined;
  return typeof value === "number" ? `number ${value}` : jsonKind(value);
}

/** Returns the struct, or Go's error message. */
function readGoStruct(item: unknown, goType: string, fields: GoFields): Record<string, unknown> | string {
  if (item !== null && !isObject(item))
    return `json: cannot unmarshal ${jsonKind(item)} into Go value of type ${goType}`;

  const struct: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(item ?? {})) {
    const found = Object.entries(fields).find(([jsonName]) => jsonName.toLowerCase() === key.toLowerCase());
    if (!found || value === null) continue;
    const [jsonName, [name, type]] = found;
    const mismatch = describeMismatch(value, type);
    if (mismatch !== undefined) {
      const [, structName] = goType.split(".");
      return `json: cannot unmarshal ${mismatch} into Go struct field ${structName}.${name} of type ${type}`;
    }
    struct[jsonName] = value;
  }
  return struct;
}

/**
 * Parses a JSON list of flat structs like encoding/json, with case-insensitive keys and null as the zero value. Returns
 * Go's error message on failure. `fields` is keyed by JSON name.
 */
export function readGoStructs<T>(text: string, goType: string, fields: GoFields): T[] | string {
  const error = goJSONError(text, "array", `[]${goType}`);
  if (error) return error;
  const result: T[] = [];
  for (const item of (JSON.parse(text) ?? []) as unknown[]) {
    const struct = readGoStruct(item, goType, fields);
    if (typeof struct === "string") return struct;
    result.push(struct as T);
  }
  return result;
}
