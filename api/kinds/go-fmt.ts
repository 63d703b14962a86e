/** Formats JSON values like Go's fmt package, for error messages about patches and custom objects. */

import { isRecord, NumberText, RawJson } from "../machinery/exact.js";
import { type FieldError, quote } from "../machinery/field.js";
import { goFloat } from "../machinery/go-json.js";

/** Whether a value is a JSON object. `RawJson` and `NumberText`, which hold source text, do not count. */
export const isObject = (value: unknown): value is Record<string, unknown> =>
  isRecord(value) && !(value instanceof RawJson) && !(value instanceof NumberText);

/** Whether Go would decode a number as an int64. Numbers written with a fraction or exponent are floats. */
export function isInt(value: unknown): boolean {
  if (!(value instanceof NumberText)) return typeof value === "bigint" || Number.isSafeInteger(value);
  const { integer } = value;
  return integer !== undefined && BigInt.asIntN(64, integer) === integer;
}

/** Formats a non-string scalar, for which Go's `%v` and `%#v` agree. */
function goScalar(value: unknown): string {
  if (value instanceof RawJson) return value.text;
  if (value instanceof NumberText) return isInt(value) ? String(BigInt(value.text)) : goFloat(value.value);
  // `value === 0` is also true for -0, which is printed as 0.
  return typeof value === "number" && !isInt(value) ? goFloat(value) : String(value === 0 ? 0 : value);
}

/** Formats a JSON value like Go's `%v`, as in `map[a:1 b:[x y]]`. */
export function formatGoValue(value: unknown): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return `[${value.map(formatGoValue).join(" ")}]`;
  if (isObject(value)) {
    const keys = Object.keys(value).sort();
    const entries = keys.map((key) => `${key}:${formatGoValue(value[key])}`);
    return `map[${entries.join(" ")}]`;
  }
  return goScalar(value);
}

/** Formats a JSON value like Go's `%#v`. */
export function formatGoSyntax(value: unknown): string {
  if (value === null || value === undefined) return "interface {}(nil)";
  if (Array.isArray(value)) return `[]interface {}{${value.map(formatGoSyntax).join(", ")}}`;
  if (isObject(value)) {
    const keys = Object.keys(value).sort();
    const entries = keys.map((key) => `${quote(key)}:${formatGoSyntax(value[key])}`);
    return `map[string]interface {}{${entries.join(", ")}}`;
  }
  return typeof value === "string" ? quote(value) : goScalar(value);
}

/** Returns the Go type of a decoded JSON value (integers are int64), as reflection prints it, or undefined for null. */
export function goTypeOf(value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  if (Array.isArray(value) || (value instanceof RawJson && value.isArray)) return "[]interface {}";
  if (value instanceof NumberText) return isInt(value) ? "int64" : "float64";
  if (typeof value === "object") return "map[string]interface {}";
  if (typeof value === "bigint" || typeof value === "number") return isInt(value) ? "int64" : "float64";
  return typeof value === "boolean" ? "bool" : "string";
}

/** Returns the name of a value's type in errors of encoding/json, such as `cannot unmarshal array into …`. */
export function jsonKind(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value) || (value instanceof RawJson && value.isArray)) return "array";
  if (typeof value === "boolean") return "bool";
  return typeof value === "bigint" || value instanceof NumberText ? "number" : typeof value;
}

/** Whether both values are held as source text of the same kind, and that text is equal. */
function haveSameSourceText(a: unknown, b: unknown): boolean {
  if (a instanceof RawJson) return b instanceof RawJson && a.text === b.text;
  return a instanceof NumberText && b instanceof NumberText && a.text === b.text;
}

export function countDefinedKeys(object: Record<string, unknown>): number {
  let count = 0;
  for (const key in object) {
    if (object[key] !== undefined) count++;
  }
  return count;
}

/** Structural equality of JSON values; a key whose value is undefined counts as absent. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    for (let i = 0; i < a.length; i++) if (!sameJson(a[i], b[i])) return false;
    return true;
  }
  if (!isObject(a) || !isObject(b)) return haveSameSourceText(a, b);

  let matchedKeyCount = 0;
  for (const key in a) {
    const value = a[key];
    if (value === undefined) continue;
    if (!sameJson(value, b[key])) return false;
    matchedKeyCount++;
  }
  // Every key of `a` has matched, so the objects are equal if `b` has the same number of keys.
  return matchedKeyCount === countDefinedKeys(b);
}

/** Joins field errors into one message. Source: field.ErrorList ToAggregate. */
export const aggregateFieldErrors = (errors: readonly FieldError[]): string =>
  aggregateMessages(errors.map(({ field, message }) => `${field}: ${message}`));

/** Joins distinct error messages, in brackets if there are several. Source: apimachinery pkg/util/errors aggregate. */
export function aggregateMessages(errors: readonly string[]): string {
  const unique = [...new Set(errors)];
  return unique.length === 1 ? unique[0] : `[${unique.join(", ")}]`;
}
