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
  return char === '"' ? `'"'` : `'${quote(String.fromCharCode(Buffer.from(char)[0])).slice(1, -1)}'`;
}

/**
 * Returns Go's unmarshal error, or "" if the JSON is null or has the `wanted` type. `goType` is the Go type shown in the
 * error.
 */
export function goJSONError(
  text: string,
  wanted: "object" | "array" = "object",
  goType = "map[string]interface {}",
): string {
  let index = 0;
  const fail = (context: string): never => {
    // Take one code point, which may be two UTF-16 units.
    const [char] = text.slice(index, index + 2);
    throw new JsonSyntaxError(
      char === undefined ? "unexpected end of JSON input" : `invalid character ${quoteChar(char)} ${context}`,
    );
  };
  const skipSpace = (): void => {
    while (index < text.length && " \t\r\n".includes(text[index])) index++;
  };
  const skipString = (): void => {
    index++;
    for (;;) {
      const char = text[index];
      if (char === undefined || char < " ") fail("in string literal");
      index++;
      if (char === '"') return;
      if (char !== "\\") continue;
      const code = text[index];
      if (code === undefined || !'bfnrt\\/"u'.includes(code)) fail("in string escape code");
      index++;
      if (code === "u")
        for (let i = 0; i < 4; i++, index++)
          if (!/[0-9a-fA-F]/.test(text[index] ?? "")) fail("in \\u hexadecimal character escape");
    }
  };
  const skipDigits = (context: string): void => {
    if (!/[0-9]/.test(text[index] ?? "")) fail(context);
    while (/[0-9]/.test(text[index] ?? "")) index++;
  };
  const skipNumber = (): void => {
    if (text[index] === "-") index++;
    if (text[index] === "0") index++;
    else skipDigits("in numeric literal");
    if (text[index] === ".") {
      index++;
      skipDigits("after decimal point in numeric literal");
    }
    if (text[index] === "e" || text[index] === "E") {
      index++;
      if (text[index] === "+" || text[index] === "-") index++;
      skipDigits("in exponent of numeric literal");
    }
  };
  const skipLiteral = (word: string): void => {
    for (const expected of word) {
      if (text[index] !== expected) fail(`in literal ${word} (expecting ${quoteChar(expected)})`);
      index++;
    }
  };
  // Skips one value and returns the name of its JSON type.
  const scanValue = (depth: number): string => {
    skipSpace();
    const char = text[index];
    if (depth > MAX_DEPTH && (char === "{" || char === "[")) fail("exceeded max depth");
    if (char === "{") {
      index++;
      skipSpace();
      const isEmpty = text[index] === "}";
      while (!isEmpty) {
        skipSpace();
        if (text[index] !== '"') fail("looking for beginning of object key string");
        skipString();
        skipSpace();
        if (text[index] !== ":") fail("after object key");
        index++;
        scanValue(depth + 1);
        skipSpace();
        if (text[index] === "}") break;
        if (text[index] !== ",") fail("after object key:value pair");
        index++;
      }
      index++;
      return "object";
    }
    if (char === "[") {
      index++;
      skipSpace();
      const isEmpty = text[index] === "]";
      while (!isEmpty) {
        scanValue(depth + 1);
        skipSpace();
        if (text[index] === "]") break;
        if (text[index] !== ",") fail("after array element");
        index++;
      }
      index++;
      return "array";
    }
    if (char === '"') {
      skipString();
      return "string";
    }
    if (char === "-" || /[0-9]/.test(char ?? "")) {
      skipNumber();
      return "number";
    }
    if (char === "t" || char === "f" || char === "n") {
      skipLiteral(char === "t" ? "true" : char === "f" ? "false" : "null");
      return char === "n" ? "null" : "bool";
    }
    return fail("looking for beginning of value");
  };
  try {
    const type = scanValue(1);
    skipSpace();
    if (index < text.length) fail("after top-level value");
    return type === wanted || type === "null" ? "" : `json: cannot unmarshal ${type} into Go value of type ${goType}`;
  } catch (err) {
    if (err instanceof JsonSyntaxError) return err.message;
    throw err;
  }
}

/** The fields of a flat Go struct: their Go names, and their types as errors print them. */
type GoFields = Readonly<Record<string, readonly [name: string, type: string]>>;

/**
 * Parses a JSON list of flat structs like encoding/json, with case-insensitive keys and null as the zero value. Returns
 * Go's error message on failure. `fields` is keyed by JSON name.
 */
export function readGoStructs<T>(text: string, goType: string, fields: GoFields): T[] | string {
  const error = goJSONError(text, "array", `[]${goType}`);
  if (error) return error;
  const result: T[] = [];
  for (const item of (JSON.parse(text) ?? []) as unknown[]) {
    if (item !== null && !isObject(item))
      return `json: cannot unmarshal ${jsonKind(item)} into Go value of type ${goType}`;
    const struct: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(item ?? {})) {
      const found = Object.entries(fields).find(([jsonName]) => jsonName.toLowerCase() === key.toLowerCase());
      if (!found || value === null) continue;
      const [jsonName, [name, type]] = found;
      if (type === "int64" ? !Number.isInteger(value) : typeof value !== "string") {
        const actual = type === "int64" && typeof value === "number" ? `number ${value}` : jsonKind(value);
        return `json: cannot unmarshal ${actual} into Go struct field ${goType.split(".")[1]}.${name} of type ${type}`;
      }
      struct[jsonName] = value;
    }
    result.push(struct as T);
  }
  return result;
}
