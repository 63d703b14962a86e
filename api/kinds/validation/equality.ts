import { byEntryKey } from "../../machinery/compare.js";

/**
 * Compares canonical JSON like apiequality.Semantic.DeepEqual. Key order is ignored, and missing, null and empty lists
 * are equal. An empty object differs from a missing one, because it may be a set pointer (`emptyDir: {}`). Use
 * `internalEqual` for values that can contain maps.
 */
export function semanticEqual(a: unknown, b: unknown): boolean {
  const x = isAbsentOrEmptyList(a) ? undefined : a;
  const y = isAbsentOrEmptyList(b) ? undefined : b;
  if (x === y) return true;
  if (typeof x !== "object" || typeof y !== "object" || x === undefined || y === undefined) return false;
  if (Array.isArray(x) || Array.isArray(y)) {
    return (
      Array.isArray(x) && Array.isArray(y) && x.length === y.length && x.every((item, i) => semanticEqual(item, y[i]))
    );
  }
  const left = x as Record<string, unknown>;
  const right = y as Record<string, unknown>;
  for (const key of Object.keys(left)) if (!semanticEqual(left[key], right[key])) return false;
  for (const key of Object.keys(right)) if (!(key in left) && !isAbsentOrEmptyList(right[key])) return false;
  return true;
}

/** Equality as in reflect.DeepEqual, which a few strategies use: an empty list differs from a missing one. */
export function reflectEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  const left = a as Record<string, unknown>;
  const right = b as Record<string, unknown>;
  const allKeys = new Set([...Object.keys(left), ...Object.keys(right)]);
  return [...allKeys].every((key) => reflectEqual(left[key], right[key]));
}

const isAbsentOrEmptyList = (value: unknown): boolean =>
  value === undefined || value === null || (Array.isArray(value) && value.length === 0);

/** Sorts a map's keys to match Go's output. A missing map yields undefined, which prints as null. */
export const sortedMap = <T>(map: Readonly<Record<string, T>> | null | undefined): Record<string, T> | undefined =>
  map ? Object.fromEntries(Object.entries(map).sort(byEntryKey)) : undefined;
