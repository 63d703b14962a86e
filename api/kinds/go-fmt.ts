/** Prints JSON values as Go's fmt does: errors of patches and custom objects quote them. */

import { NumberText, RawText } from "../machinery/exact.js";
import { type FieldError, quote } from "../machinery/field.js";

const isMap = (v: unknown): v is Record<string, unknown> =>
  typeof v === "object" && v !== null && !Array.isArray(v) && !(v instanceof RawText) && !(v instanceof NumberText);

/** Whether Go would decode a number as an int64. Numbers written with a fraction or exponent are floats. */
export function isInt(v: unknown): boolean {
  if (!(v instanceof NumberText)) return typeof v === "bigint" || Number.isSafeInteger(v);
  const { whole } = v;
  return whole !== undefined && BigInt.asIntN(64, whole) === whole;
}

/** Formats a float like Go's `%v`, with an exponent below 1e-04 and from 1e+06 upward. */
export function goFloat(v: number): string {
  if (v === 0) return Object.is(v, -0) ? "-0" : "0";
  const [digits, exponent] = v.toExponential().split("e") as [string, string];
  const size = Number(exponent);
  if (size >= -4 && size < 6) return String(v);
  return `${digits}e${size < 0 ? "-" : "+"}${String(Math.abs(size)).padStart(2, "0")}`;
}

/** Formats a non-string scalar, for which Go's `%v` and `%#v` agree. */
function goScalar(v: unknown): string {
  if (v instanceof RawText) return v.text;
  if (v instanceof NumberText) return isInt(v) ? String(BigInt(v.text)) : goFloat(v.value);
  return typeof v === "number" && !isInt(v) ? goFloat(v) : String(v === 0 ? 0 : v);
}

/** Formats a JSON value like Go's `%v`, as in `map[a:1 b:[x y]]`. */
export function goPlain(v: unknown): string {
  if (v === null || v === undefined) return "<nil>";
  if (Array.isArray(v)) return `[${v.map(goPlain).join(" ")}]`;
  if (isMap(v)) {
    return `map[${Object.keys(v)
      .sort()
      .map((k) => `${k}:${goPlain(v[k])}`)
      .join(" ")}]`;
  }
  return goScalar(v);
}

/** Formats a JSON value like Go's `%#v`. */
export function goSyntax(v: unknown): string {
  if (v === null || v === undefined) return "interface {}(nil)";
  if (Array.isArray(v)) return `[]interface {}{${v.map(goSyntax).join(", ")}}`;
  if (isMap(v)) {
    return `map[string]interface {}{${Object.keys(v)
      .sort()
      .map((k) => `${quote(k)}:${goSyntax(v[k])}`)
      .join(", ")}}`;
  }
  return typeof v === "string" ? quote(v) : goScalar(v);
}

/** Returns the Go type of a decoded JSON value (integers are int64), as reflection prints it, or undefined for null. */
export function goTypeOf(v: unknown): string | undefined {
  if (v === null || v === undefined) return undefined;
  if (Array.isArray(v) || (v instanceof RawText && v.isArray)) return "[]interface {}";
  if (v instanceof NumberText) return isInt(v) ? "int64" : "float64";
  if (typeof v === "object") return "map[string]interface {}";
  if (typeof v === "bigint" || typeof v === "number") return isInt(v) ? "int64" : "float64";
  return typeof v === "boolean" ? "bool" : "string";
}

/** Returns the name of a value's type in errors of encoding/json, such as `cannot unmarshal array into …`. */
export function jsonKind(v: unknown): string {
  if (v === null) return "null";
  if (Array.isArray(v) || (v instanceof RawText && v.isArray)) return "array";
  return typeof v === "boolean" ? "bool" : typeof v === "bigint" || v instanceof NumberText ? "number" : typeof v;
}

/** A JSON object: not null, not an array. */
export const isObject = isMap;

/** Structural equality of JSON values; a key whose value is undefined counts as absent. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    for (let i = 0; i < a.length; i++) if (!sameJson(a[i], b[i])) return false;
    return true;
  }
  if (Array.isArray(b)) return false;
  if (a instanceof RawText || b instanceof RawText)
    return a instanceof RawText && b instanceof RawText && a.text === b.text;
  if (a instanceof NumberText || b instanceof NumberText)
    return a instanceof NumberText && b instanceof NumberText && a.text === b.text;
  const left = a as Record<string, unknown>;
  const right = b as Record<string, unknown>;
  let count = 0;
  for (const k in left) {
    const l = left[k];
    if (l === undefined) continue;
    const r = right[k];
    if (r === undefined || !sameJson(l, r)) return false;
    count++;
  }
  for (const k in right) if (right[k] !== undefined) count--;
  return count === 0;
}

/** Joins field errors into one message. Source: field.ErrorList ToAggregate. */
export const aggregateFieldErrors = (errors: readonly FieldError[]): string =>
  aggregate(errors.map(({ field, message }) => `${field}: ${message}`));

/** Joins distinct error messages, in brackets if there are several. Source: apimachinery pkg/util/errors aggregate. */
export function aggregate(errors: readonly string[]): string {
  const unique = [...new Set(errors)];
  return unique.length === 1 ? unique[0] : `[${unique.join(", ")}]`;
}
