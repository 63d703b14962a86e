/** Helpers for classifying, identifying and comparing typed values. */

import { isObject, sameJson } from "../../../../api/kinds/go-fmt.js";
import { byEntryKey } from "../../../../api/machinery/compare.js";
import { RawJson, setOwnProperty } from "../../../../api/machinery/exact.js";
import { quote } from "../../../../api/machinery/field.js";
import { getOwnValue } from "../../../codec/specials.js";
import { keyElement, valueElement } from "./fieldsv1.js";
import type { ListType, MapType, MergeType, StructField } from "./types.js";

type ValueForm = "map" | "scalar" | "list";
export type PatchDocument = Record<string, unknown>;

/** Classifies a value as scalar, list or map. Returns undefined if it is null, absent or not allowed by the type. */
export function formOf(type: MergeType, value: unknown): ValueForm | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value !== "object") return type.scalar ? "scalar" : undefined;
  const isList = Array.isArray(value) || (value instanceof RawJson && value.isArray);
  if (isList) return type.list ? "list" : undefined;
  return type.map ? "map" : undefined;
}

/**
 * Classifies a value as scalar, list or map, falling back to the first that its type allows. Source: typed/helpers.go
 * handleAtom.
 */
export function formOrDefault(type: MergeType, value: unknown): ValueForm {
  const form = formOf(type, value);
  if (form) return form;
  if (type.map) return "map";
  return type.scalar ? "scalar" : "list";
}

/** Returns the key fields that an item has or gets by default, sorted by name. */
function keyFieldsOf({ keys, elementType }: ListType, item: PatchDocument): [string, unknown][] {
  const fields: [string, unknown][] = [];
  for (const name of keys) {
    const own = getOwnValue(item, name);
    const value = own === undefined ? (elementType.map?.fields.get(name)?.default ?? undefined) : own;
    if (value !== undefined) fields.push([name, value]);
  }
  return fields.length > 1 ? fields.sort(byEntryKey) : fields;
}

/**
 * Returns the path element that identifies an item of a keyed list or set, or undefined if it has none. Source:
 * typed/helpers.go listItemToPathElement.
 */
export function identityOf(list: ListType, item: unknown): string | undefined {
  if (list.keys.length === 0) {
    const isScalar = item !== null && item !== undefined && !isObject(item) && !Array.isArray(item);
    return isScalar ? valueElement(item) : undefined;
  }
  const fields = isObject(item) ? keyFieldsOf(list, item) : [];
  return fields.length > 0 ? keyElement(fields) : undefined;
}

/** Explains to the client why an item has no identity. */
export function explainMissingIdentity({ keys }: ListType, item: unknown): string {
  const isNull = item === null || item === undefined;
  if (keys.length === 0) {
    if (Array.isArray(item)) return "not supported: associative list with lists as elements";
    return `associative list without keys has an element that's ${isNull ? "an explicit null" : "a map type"}`;
  }
  if (!isObject(item))
    return `associative list with keys may not have ${isNull ? "a null element" : "non-map elements"}`;
  const names = keys.map((name) => quote(name)).join(" ");
  return `associative list with keys has an element that omits all key fields [${names}] (and doesn't have default values for any key fields)`;
}

/** Like `identityOf`, but throws an Error for an item without identity. */
export function itemElement(list: ListType, item: unknown): string {
  const element = identityOf(list, item);
  if (element === undefined) throw new Error(explainMissingIdentity(list, item));
  return element;
}

/** Returns the type of the value under a key, which is a declared field or an arbitrary map key. */
export const fieldType = (map: MapType, name: string): MergeType | undefined =>
  map.fields.get(name)?.type ?? map.elementType;

const NO_FIELDS: readonly StructField[] = [];

/** Returns a field's value as Go would serialize it. Only the fields of Go structs are affected. */
export const normalizeField = (field: StructField | undefined, value: unknown): unknown =>
  field?.normalize ? field.normalize(value) : value;

/** Whether two values are equal under a type; absent and zero fields of Go structs are equal. */
export function sameValue(type: MergeType | undefined, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a)) return Array.isArray(b) && sameItems(type?.list?.elementType, a, b);
  if (Array.isArray(b)) return false;
  const map = type?.map;
  if (!map || a instanceof RawJson || b instanceof RawJson) return sameJson(a, b);
  return sameFields(map, a as PatchDocument, b as PatchDocument);
}

export function sameItems(
  itemType: MergeType | undefined,
  left: readonly unknown[],
  right: readonly unknown[],
): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) {
    if (!sameValue(itemType, left[i], right[i])) return false;
  }
  return true;
}

function sameFields(map: MapType, left: PatchDocument, right: PatchDocument): boolean {
  for (const name in left) {
    const leftValue = left[name];
    const rightValue = getOwnValue(right, name);
    if (leftValue === rightValue) continue;
    const field = map.fields.get(name);
    if (!sameValue(field?.type ?? map.elementType, normalizeField(field, leftValue), normalizeField(field, rightValue)))
      return false;
  }

  // Compare the fields that only `right` has with an absent value.
  for (const name in right) {
    if (getOwnValue(left, name) !== undefined) continue;
    const field = map.fields.get(name);
    if (
      !sameValue(field?.type ?? map.elementType, normalizeField(field, undefined), normalizeField(field, right[name]))
    )
      return false;
  }
  return true;
}

/**
 * Normalizes an object as its Go struct would serialize, adding required fields and dropping omitempty ones. Unchanged
 * parts are shared.
 */
export function normalizeAsGo(type: MergeType | undefined, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !type || value instanceof RawJson) return value;
  if (Array.isArray(value)) return type.list?.elementType ? goViewOfItems(type.list.elementType, value) : value;
  return type.map ? goViewOfFields(type.map, value as PatchDocument) : value;
}

function goViewOfItems(itemType: MergeType, items: unknown[]): unknown[] {
  let result: unknown[] | undefined;
  for (let i = 0; i < items.length; i++) {
    const normalized = normalizeAsGo(itemType, items[i]);
    if (normalized === items[i]) continue;
    result ??= items.slice();
    result[i] = normalized;
  }
  return result ?? items;
}

function goViewOfFields(map: MapType, object: PatchDocument): PatchDocument {
  let result: PatchDocument | undefined;
  for (const name in object) {
    const field = map.fields.get(name);
    const raw = object[name];
    const normalized = normalizeAsGo(field?.type ?? map.elementType, normalizeField(field, raw));
    if (normalized === raw) continue;
    result ??= { ...object };
    if (normalized === undefined) delete result[name];
    else setOwnProperty(result, name, normalized);
  }

  // Add the missing fields that Go always writes.
  for (const field of map.alwaysPresentFields ?? NO_FIELDS) {
    if (object[field.name] !== undefined) continue;
    result ??= { ...object };
    result[field.name] = normalizeAsGo(field.type, field.normalize?.(undefined));
  }
  return result ?? object;
}
