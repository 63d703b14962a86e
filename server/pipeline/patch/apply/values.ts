/** Helpers for classifying, identifying and comparing typed values. */

import { isObject, sameJson } from "../../../../api/kinds/go-fmt.js";
import { RawText, setOwnProperty } from "../../../../api/machinery/exact.js";
import { quote } from "../../../../api/machinery/field.js";
import { getOwnValue } from "../../../codec/specials.js";
import { keyElement, valueElement } from "./fieldsv1.js";
import type { ListType, MapType, MergeType, StructField } from "./types.js";

export type ValueForm = "map" | "scalar" | "list";
export type PatchDocument = Record<string, unknown>;

/** Classifies a value as scalar, list or map. Returns undefined if it is null, absent or not allowed by the type. */
export function formOf(type: MergeType, value: unknown): ValueForm | undefined {
  if (value === undefined || value === null) return undefined;
  if (Array.isArray(value)) return type.list ? "list" : undefined;
  if (value instanceof RawText) {
    if (value.isArray) return type.list ? "list" : undefined;
    return type.map ? "map" : undefined;
  }
  if (typeof value === "object") return type.map ? "map" : undefined;
  return type.scalar ? "scalar" : undefined;
}

/**
 * Classifies a value as scalar, list or map, falling back to the first that its type allows. Source: typed/helpers.go
 * handleAtom.
 */
export const formOrDefault = (type: MergeType, value: unknown): ValueForm =>
  formOf(type, value) ?? (type.map ? "map" : type.scalar ? "scalar" : "list");

/** Whether a type allows more than one of scalar, list and map. */
export const allowsSeveralForms = (type: MergeType): boolean =>
  (type.map ? 1 : 0) + (type.scalar ? 1 : 0) + (type.list ? 1 : 0) > 1;

/** Thrown for a list item without a usable key. The message is sent to the client. */
class ItemError extends Error {}

/** Returns the path element of an item in a keyed list or set. Source: typed/helpers.go listItemToPathElement. */
export function itemElement(list: ListType, item: unknown): string {
  if (list.keys.length === 0) {
    if (isObject(item)) throw new ItemError("associative list without keys has an element that's a map type");
    if (Array.isArray(item)) throw new ItemError("not supported: associative list with lists as elements");
    if (item === null || item === undefined)
      throw new ItemError("associative list without keys has an element that's an explicit null");
    return valueElement(item);
  }
  if (item === null || item === undefined)
    throw new ItemError("associative list with keys may not have a null element");
  if (!isObject(item)) throw new ItemError("associative list with keys may not have non-map elements");
  const fields: (readonly [string, unknown])[] = [];
  for (const key of list.keys) {
    const value = item[key];
    if (value !== undefined) fields.push([key, value]);
    else {
      const defaultValue = list.of.map?.fields.get(key)?.default;
      if (defaultValue !== undefined && defaultValue !== null) fields.push([key, defaultValue]);
    }
  }
  if (fields.length === 0) {
    throw new ItemError(
      `associative list with keys has an element that omits all key fields [${list.keys.map(quote).join(" ")}] (and doesn't have default values for any key fields)`,
    );
  }
  if (fields.length > 1) fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return keyElement(fields);
}

/** Returns the type of the value under a key, which is a declared field or an arbitrary map key. */
export const fieldType = (map: MapType, name: string): MergeType | undefined => map.fields.get(name)?.type ?? map.of;

const NO_FIELDS: readonly StructField[] = [];

/** Whether two values are equal under a type; absent and zero fields of Go structs are equal. */
export function sameValue(type: MergeType | undefined, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    const itemType = type?.list?.of;
    for (let i = 0; i < a.length; i++) if (!sameValue(itemType, a[i], b[i])) return false;
    return true;
  }
  if (Array.isArray(b)) return false;
  const map = type?.map;
  if (!map || a instanceof RawText || b instanceof RawText) return sameJson(a, b);
  const left = a as PatchDocument;
  const right = b as PatchDocument;
  for (const name in left) {
    const leftValue = left[name];
    const rightValue = getOwnValue(right, name);
    if (leftValue === rightValue) continue;
    const field = map.fields.get(name);
    const leftNormalized = field?.view ? field.view(leftValue) : leftValue;
    const rightNormalized = field?.view ? field.view(rightValue) : rightValue;
    if (leftNormalized !== rightNormalized && !sameValue(field?.type ?? map.of, leftNormalized, rightNormalized))
      return false;
  }
  for (const name in right) {
    if (getOwnValue(left, name) !== undefined) continue;
    const field = map.fields.get(name);
    const leftNormalized = field?.view ? field.view(undefined) : undefined;
    const rightNormalized = field?.view ? field.view(right[name]) : right[name];
    if (leftNormalized !== rightNormalized && !sameValue(field?.type ?? map.of, leftNormalized, rightNormalized))
      return false;
  }
  return true;
}

/**
 * Normalizes an object as its Go struct would serialize, adding required fields and dropping omitempty ones. Unchanged
 * parts are shared.
 */
export function goView(type: MergeType | undefined, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !type || value instanceof RawText) return value;
  if (Array.isArray(value)) {
    const itemType = type.list?.of;
    if (!itemType) return value;
    let result: unknown[] | undefined;
    for (let i = 0; i < value.length; i++) {
      const item = goView(itemType, value[i]);
      if (item === value[i]) continue;
      result ??= value.slice();
      result[i] = item;
    }
    return result ?? value;
  }
  const map = type.map;
  if (!map) return value;
  const object = value as PatchDocument;
  let result: PatchDocument | undefined;
  for (const name in object) {
    const field = map.fields.get(name);
    const raw = object[name];
    const normalized = goView(field?.type ?? map.of, field?.view ? field.view(raw) : raw);
    if (normalized === raw) continue;
    result ??= { ...object };
    if (normalized === undefined) delete result[name];
    else setOwnProperty(result, name, normalized);
  }
  for (const field of map.always ?? NO_FIELDS) {
    if (object[field.name] !== undefined) continue;
    result ??= { ...object };
    result[field.name] = goView(field.type, field.view?.(undefined));
  }
  return result ?? value;
}
