/** Reads and changes values by paths. */
import { compare, isArray, isObject, type JqJson, objectOf, typeOf } from "./json.js";
import { JqError } from "./operators.js";

export type JqPath = readonly JqJson[];

/** The longest array that a path may create. */
const MAX_ARRAY_LENGTH = 1_000_000;

/** Creates the path element for a slice. For `.[1:]` it is `{"start": 1, "end": null}`. */
export const sliceKey = (start: JqJson, end: JqJson): JqJson => objectOf({ start, end });

function sliceBounds(key: ReadonlyMap<string, JqJson>, length: number): [number, number] {
  const resolveBound = (value: JqJson | undefined, fallback: number, round: (value: number) => number): number => {
    if (value === null || value === undefined) return fallback;
    if (typeof value !== "number") throw new JqError("Start and end indices of an array slice must be numbers");
    const index = round(value);
    return Math.min(length, Math.max(0, index < 0 ? index + length : index));
  };
  const from = resolveBound(key.get("start"), 0, Math.floor);
  return [from, Math.max(from, resolveBound(key.get("end"), length, Math.ceil))];
}

export function getKey(value: JqJson, key: JqJson): JqJson {
  if (isObject(key)) {
    if (value === null) return null;
    if (isArray(value)) return value.slice(...sliceBounds(key, value.length));
    if (typeof value === "string") {
      const chars = [...value];
      return chars.slice(...sliceBounds(key, chars.length)).join("");
    }
  }
  if (value === null && (typeof key === "string" || typeof key === "number" || key === null)) return null;
  if (isObject(value) && typeof key === "string") return value.get(key) ?? null;
  if (isArray(value) && typeof key === "number") return value[Math.floor(key < 0 ? key + value.length : key)] ?? null;
  // Indexing an array with an array gives the indexes at which `key` occurs as a subarray.
  if (isArray(value) && isArray(key))
    return value.flatMap((_, i) =>
      key.length > 0 && key.every((element, j) => i + j < value.length && compare(value[i + j], element) === 0)
        ? [i]
        : [],
    );
  throw new JqError(`Cannot index ${typeOf(value)} with ${typeof key === "string" ? `string "${key}"` : typeOf(key)}`);
}

function setKey(value: JqJson, key: JqJson, newValue: JqJson): JqJson {
  if (typeof key === "string" && (value === null || isObject(value))) return new Map(value ?? []).set(key, newValue);
  if (typeof key === "number" && (value === null || isArray(value))) {
    const items = [...(value ?? [])];
    const index = Math.floor(key < 0 ? key + items.length : key);
    if (index < 0) throw new JqError("Out of bounds negative array index");
    if (index > MAX_ARRAY_LENGTH) throw new JqError("Array index too large");
    while (items.length < index) items.push(null);
    items[index] = newValue;
    return items;
  }
  if (isObject(key) && (value === null || isArray(value))) {
    if (!isArray(newValue)) throw new JqError("A slice of an array can only be assigned another array");
    const items = [...(value ?? [])];
    const [from, to] = sliceBounds(key, items.length);
    return [...items.slice(0, from), ...newValue, ...items.slice(to)];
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
  return sorted.some((path) => isArray(path) && path.length === 0)
    ? null
    : sorted.reduce<JqJson>((current, path) => deletePath(current, path as JqPath), value);
}
