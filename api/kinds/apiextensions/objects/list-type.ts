/**
 * Checks lists of type `set` or `map` for duplicates. Source: apiextensions-apiserver pkg/apiserver/schema/listtype.
 */
import { setOwnProperty } from "../../../machinery/exact.js";
import { duplicate, type FieldError, invalid, MAX_FIELD_ERRORS } from "../../../machinery/field.js";
import type { Structural } from "../../schema/schema.js";
import { someNode } from "../structural.js";
import { canonicalJson, printValue } from "./go-text.js";
import { hasDefinedKey, isMap, type JsonMap } from "./values.js";

const listType = ({ props }: Structural): string | undefined => props["x-kubernetes-list-type"];

/** Whether a schema contains lists of type `set` or `map`. */
const hasUniqueLists = someNode((node) => listType(node) === "set" || listType(node) === "map");

/** Returns the index of the second occurrence of each identity. */
function secondOccurrences(identities: readonly unknown[]): number[] {
  const primitiveCounts = new Map<unknown, number>();
  const jsonCounts = new Map<unknown, number>();
  const indexes: number[] = [];
  for (let i = 0; i < identities.length && indexes.length < MAX_FIELD_ERRORS; i++) {
    const identity = identities[i];
    const isPrimitive = typeof identity !== "object" || identity === null;
    const counts = isPrimitive ? primitiveCounts : jsonCounts;
    const key = isPrimitive ? identity : canonicalJson(identity);
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    if (count === 2) indexes.push(i);
  }
  return indexes;
}

const fieldOf = (item: unknown, key: string): unknown =>
  isMap(item) && hasDefinedKey(item, key) ? item[key] : undefined;

function pickKeys(item: unknown, keys: readonly string[]): JsonMap {
  const picked: JsonMap = {};
  for (const key of keys) {
    const value = fieldOf(item, key);
    if (value !== undefined) setOwnProperty(picked, key, value);
  }
  return picked;
}

function uniquenessErrors(list: readonly unknown[], schema: Structural, path: string): FieldError[] {
  const type = listType(schema);
  if (type === "set") return secondOccurrences(list).map((i) => duplicate(`${path}[${i}]`, printValue(list[i])));
  if (type !== "map") return [];

  const stray = list.findIndex((item) => item !== null && !isMap(item));
  if (stray >= 0)
    return [invalid(`${path}[${stray}]`, printValue(list[stray]), "must be an object for an array of list-type map")];
  if (list.length < 2) return [];
  const keys = schema.props["x-kubernetes-list-map-keys"] ?? [];
  // A single key is compared directly, which usually avoids serializing it.
  const identities = list.map((item) => (keys.length === 1 ? fieldOf(item, keys[0]) : pickKeys(item, keys)));
  return secondOccurrences(identities).map((i) => duplicate(`${path}[${i}]`, printValue(pickKeys(list[i], keys))));
}

const isWorthSearching = (schema: Structural | boolean | undefined): schema is Structural =>
  typeof schema === "object" && hasUniqueLists(schema);

function searchFields(
  object: JsonMap,
  { properties, additional }: Structural,
  path: string,
  errors: FieldError[],
): void {
  for (const key of Object.keys(object)) {
    const value = object[key];
    if (typeof value !== "object") continue;
    const property = properties.get(key);
    if (isWorthSearching(property)) search(value, property, path ? `${path}.${key}` : key, errors);
    if (isWorthSearching(additional)) search(value, additional, `${path}[${key}]`, errors);
  }
}

function search(value: unknown, schema: Structural, path: string, errors: FieldError[]): void {
  if (errors.length >= MAX_FIELD_ERRORS) return;
  if (Array.isArray(value)) {
    errors.push(...uniquenessErrors(value, schema, path));
    if (!isWorthSearching(schema.items)) return;
    for (let i = 0; i < value.length; i++) search(value[i], schema.items, `${path}[${i}]`, errors);
  } else if (isMap(value)) {
    searchFields(value, schema, path, errors);
  }
}

export function validateListTypes(value: unknown, schema: Structural | undefined): FieldError[] {
  const errors: FieldError[] = [];
  if (isWorthSearching(schema)) search(value, schema, "", errors);
  return errors;
}
