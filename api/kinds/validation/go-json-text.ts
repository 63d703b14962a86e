/**
 * The errors of encoding/json for invalid JSON, which errors about Secrets and annotations contain. Source: Go
 * encoding/json scanner.go, decode.go.
 */

import { quote } from "../../machinery/field.js";
import { isObject, jsonKind } from "../go-fmt.js";

class JsonSyntaxError extends Error {}

/** Go's limit is 10,000, but this scanner is recursive, and no type that it reads nests anywhere near this deep. */
const MAX_DEPTH = 1000;

/** Go's scanner reads bytes, and prints the first byte of a character as if it were a code point. */
function quoteChar(char: string): string {
  if (char === "'") return "'\\''";
  return char === '"' ? `'"'` : `'${quote(String.fromCharCode(Buffer.from(char)[0])).slice(1, -1)}'`;
}

/**
 * Returns Go's unmarshal error, or "" if the JSON is null or has the `wanted` type. `go` is the Go type shown in the
 * error.
 */
export function goJSONError(
  text: string,
  wanted: "object" | "array" = "object",
  go = "map[string]interface {}",
): string {
  let at = 0;
  const fail = (where: string): never => {
    const [char] = text.slice(at, at + 2);
    throw new JsonSyntaxError(
      char === undefined ? "unexpected end of JSON input" : `invalid character ${quoteChar(char)} ${where}`,
    );
  };
  const space = (): void => {
    while (at < text.length && " \t\r\n".includes(text[at])) at++;
  };
  const string = (): void => {
    at++;
    for (;;) {
      const char = text[at];
      if (char === undefined || char < " ") fail("in string literal");
      at++;
      if (char === '"') return;
      if (char !== "\\") continue;
      const code = text[at];
      if (code === undefined || !'bfnrt\\/"u'.includes(code)) fail("in string escape code");
      at++;
      if (code === "u")
        for (let i = 0; i < 4; i++, at++)
          if (!/[0-9a-fA-F]/.test(text[at] ?? "")) fail("in \\u hexadecimal character escape");
    }
  };
  const digits = (where: string): void => {
    if (!/[0-9]/.test(text[at] ?? "")) fail(where);
    while (/[0-9]/.test(text[at] ?? "")) at++;
  };
  const number = (): void => {
    if (text[at] === "-") at++;
    if (text[at] === "0") at++;
    else digits("in numeric literal");
    if (text[at] === ".") {
      at++;
      digits("after decimal point in numeric literal");
    }
    if (text[at] === "e" || text[at] === "E") {
      at++;
      if (text[at] === "+" || text[at] === "-") at++;
      digits("in exponent of numeric literal");
    }
  };
  const literal = (word: string): void => {
    for (const expected of word) {
      if (text[at] !== expected) fail(`in literal ${word} (expecting ${quoteChar(expected)})`);
      at++;
    }
  };
  const value = (depth: number): string => {
    space();
    const char = text[at];
    if (depth > MAX_DEPTH && (char === "{" || char === "[")) fail("exceeded max depth");
    if (char === "{") {
      at++;
      space();
      for (let first = true; !(first && text[at] === "}"); first = false) {
        space();
        if (text[at] !== '"') fail("looking for beginning of object key string");
        string();
        space();
        if (text[at] !== ":") fail("after object key");
        at++;
        value(depth + 1);
        space();
        if (text[at] === "}") break;
        if (text[at] !== ",") fail("after object key:value pair");
        at++;
      }
      at++;
      return "object";
    }
    if (char === "[") {
      at++;
      space();
      for (let first = true; !(first && text[at] === "]"); first = false) {
        value(depth + 1);
        space();
        if (text[at] === "]") break;
        if (text[at] !== ",") fail("after array element");
        at++;
      }
      at++;
      return "array";
    }
    if (char === '"') {
      string();
      return "string";
    }
    if (char === "-" || /[0-9]/.test(char ?? "")) {
      number();
      return "number";
    }
    if (char === "t" || char === "f" || char === "n") {
      literal(char === "t" ? "true" : char === "f" ? "false" : "null");
      return char === "n" ? "null" : "bool";
    }
    return fail("looking for beginning of value");
  };
  try {
    const type = value(1);
    space();
    if (at < text.length) fail("after top-level value");
    return type === wanted || type === "null" ? "" : `json: cannot unmarshal ${type} into Go value of type ${go}`;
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
export function readGoStructs<T>(text: string, go: string, fields: GoFields): T[] | string {
  const error = goJSONError(text, "array", `[]${go}`);
  if (error) return error;
  const result: T[] = [];
  for (const item of (JSON.parse(text) ?? []) as unknown[]) {
    if (item !== null && !isObject(item)) return `json: cannot unmarshal ${jsonKind(item)} into Go value of type ${go}`;
    const read: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(item ?? {})) {
      const found = Object.entries(fields).find(([json]) => json.toLowerCase() === key.toLowerCase());
      if (!found || value === null) continue;
      const [json, [name, type]] = found;
      if (type === "int64" ? !Number.isInteger(value) : typeof value !== "string") {
        const actual = type === "int64" && typeof value === "number" ? `number ${value}` : jsonKind(value);
        return `json: cannot unmarshal ${actual} into Go struct field ${go.split(".")[1]}.${name} of type ${type}`;
      }
      read[json] = value;
    }
    result.push(read as T);
  }
  return result;
}
