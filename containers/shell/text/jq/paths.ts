/** Reads and changes values by paths. */
import { compare, isArray, isObject, type JqJson, type JsonObject, objectOf, typeOf } from "./json.js";
import { JqError } from "./operators.js";

export type JqPath = readonly JqJson[];

/** The longest array that a path may create. */
const MAX_ARRAY_LENGTH = 1_000_000;

/** Creates the path element for a slice. For `.[1:]` it is `{"start": 1, "end": null}`. */
export const sliceKey = (start: JqJson, end: JqJson): JqJson => objectOf({ start, end });

function sliceBounds(key: ReadonlyMap<string, JqJson>, length: number): [from: number, to: number] {
  const resolveBound = (value: JqJson | undefined, fallback: number, round: (value: number) => number): number => {
    if (value === null || value === undefined) return fallback;
    if (typeof value !== "number") throw new JqError("Start and end indices of an array slice must be numbers");
    const index = round(value);
    return Math.min(length, Math.max(0, index < 0 ? index + length : index));
  };
  const from = resolveBound(key.get("start"), 0, Math.floor);
  return [from, Math.max(from, resolveBound(key.get("end"), length, Math.ceil))];
}

/** A negative index counts from the end. */
const resolveIndex = (index: number, length: number): number => Math.floor(index < 0 ? index + length : index);

function getSlice(value: string | readonly JqJson[], key: JsonObject): JqJson {
  if (typeof value !== "string") return value.slice(...sliceBounds(key, value.length));
  const chars = [...value];
  return chars.slice(...sliceBounds(key, chars.length)).join("");
}

function findSubarrays(items: readonly JqJson[], subarray: readonly JqJson[]): number[] {
  if (subarray.length === 0) return [];
  const occursAt = (start: number): boolean =>
    subarray.every((element, i) => start + i < items.length && compare(items[start + i], element) === 0);
  return [...items.keys()].filter(occursAt);
}

/** Evaluates `value[key]`. A key that is an object describes a slice. */
export function getKey(value: JqJson, key: JqJson): JqJson {
  if (value === null && (typeof key === "string" || typeof key === "number" || key === null || isObject(key)))
    return null;
  if (isObject(key) && (isArray(value) || typeof value === "string")) return getSlice(value, key);
  if (isObject(value) && typeof key === "string") return value.get(key) ?? null;
  if (isArray(value) && typeof key === "number") return value[resolveIndex(key, value.length)] ?? null;
  // Indexing an array with an array gives the indexes at which `key` occurs as a subarray.
  if (isArray(value) && isArray(key)) return findSubarrays(value, key);
  throw new JqError(`Cannot index ${typeOf(value)} with ${typeof key === "string" ? `string "${key}"` : typeOf(key)}`);
}

function withElement(array: readonly JqJson[], key: number, newValue: JqJson): JqJson {
  const items = [...array];
  const index = resolveIndex(key, items.length);
  if (index < 0) throw new JqError("Out of bounds negative array index");
  if (index > MAX_ARRAY_LENGTH) throw new JqError("Array index too large");
  while (items.length < index) items.push(null);
  items[index] = newValue;
  return items;
}

function withSlice(items: readonly JqJson[], key: JsonObject, newValue: JqJson): JqJson {
  if (!isArray(newValue)) throw new JqError("A slice of an array can only be assigned another array");
  const [from, to] = sliceBounds(key, items.length);
  return [...items.slice(0, from), ...newValue, ...items.slice(to)];
}

/** Returns a changed copy of `value`. Null counts as an empty object or array. */
function setKey(value: JqJson, key: JqJson, newValue: JqJson): JqJson {
  if (typeof key === "string" && (value === null || isObject(value))) return new Map(value ?? []).set(key, newValue);
  if (value === null || isArray(value)) {
    if (typeof key === "number") return withElement(value ?? [], key, newValue);
    if (isObject(key)) return withSlice(value ?? [], key, newValue);
  }
  throw new JqError(`Cannot index ${typeOf(value)} with ${typeof key === "string" ? `"${key}"` : typeOf(key)}`);
}

export const getPath = (value: JqJson, path: JqPath): JqJson =>
  path.reduce<JqJson>((current, key) => (current === null ? null : getKey(current, key)), value);

export function setPath(value: JqJson, path: JqPath, newValue: JqJson): JqJson {
  if (path.length === 0) return newValue;
  const [key, ...rest] = path;
  return setKey(value, key, setPath(getKey(value, key), rest, newValue));
}

function deletePath(value: JqJson, [key, ...rest]: JqPath): JqJson {
  if (value === null) return null;
  if (rest.length > 0) {
    const inner = getKey(value, key);
    return inner === null ? value : setKey(value, key, deletePath(inner, rest));
  }
  if (isObject(value) && typeof key === "string") {
    const result = new Map(value);
    result.delete(key);
    return result;
  }
  if (isArray(value) && typeof key === "number")
    return value.filter((_, i) => i !== (key < 0 ? key + value.length : key));
  if (isArray(value) && isObject(key)) {
    const [from, to] = sliceBounds(key, value.length);
    return [...value.slice(0, from), ...value.slice(to)];
  }
  throw new JqError(`Cannot delete field at ${typeof key === "string" ? "object" : "array"} index of ${typeOf(value)}`);
}

/** Deletes the paths in descending order, so that no deletion shifts an array index of a remaining path. */
export function deletePaths(value: JqJson, paths: readonly JqJson[]): JqJson {
  const sorted = [...paths].sort(compare).reverse();
  const deletesWholeValue = sorted.some((path) => isArray(path) && path.length === 0);
  if (deletesWholeValue) return null;
  return sorted.reduce<JqJson>((current, path) => deletePath(current, path as JqPath), value);
}
