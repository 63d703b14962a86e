import { setOwnProperty } from "./exact.js";
import { NumberText, RawJson } from "./json.js";

/**
 * Sorts object keys recursively, as Go does when it encodes a map, such as a custom object. Returns `value` itself if it
 * is already sorted.
 */
export function withSortedKeys<T>(value: T): T {
  if (typeof value !== "object" || value === null || value instanceof RawJson || value instanceof NumberText)
    return value;
  if (Array.isArray(value)) return withSortedKeysInItems(value) as T;
  if (hasKeysInOrder(value)) return withSortedKeysInValues(value);

  const result: Record<string, unknown> = {};
  for (const key of Object.keys(value).sort())
    setOwnProperty(result, key, withSortedKeys((value as Record<string, unknown>)[key]));
  return result as T;
}

/** Copies the list only if one of its items changes. */
function withSortedKeysInItems(list: unknown[]): unknown[] {
  let copy: unknown[] | undefined;
  for (let i = 0; i < list.length; i++) {
    const item = withSortedKeys(list[i]);
    if (item === list[i]) continue;
    copy ??= [...list];
    copy[i] = item;
  }
  return copy ?? list;
}

/** Copies the object only if one of its values changes. */
function withSortedKeysInValues<T extends object>(object: T): T {
  let copy: T | undefined;
  for (const key in object) {
    if (typeof object[key] !== "object") continue;
    const item = withSortedKeys(object[key]);
    if (item === object[key]) continue;
    copy ??= { ...object };
    setOwnProperty(copy as Record<string, unknown>, key, item);
  }
  return copy ?? object;
}

function hasKeysInOrder(value: object): boolean {
  let last = "";
  for (const key in value) {
    if (key < last) return false;
    last = key;
  }
  return true;
}
