/**
 * Checks lists of type `set` or `map` for duplicates. Source: apiextensions-apiserver pkg/apiserver/schema/listtype.
 */
import { setOwnProperty } from "../../../machinery/exact.js";
import { duplicate, type FieldError, invalid, MAX_FIELD_ERRORS } from "../../../machinery/field.js";
import { type Structural, someNode } from "../structural.js";
import { canonicalJson, printValue } from "./go-text.js";
import { hasDefinedKey, isMap, type JsonMap } from "./values.js";

const listType = ({ props }: Structural): string | undefined => props["x-kubernetes-list-type"];

/** Whether a schema contains lists of type `set` or `map`. */
const hasUniqueLists = someNode((node) => listType(node) === "set" || listType(node) === "map");

export function validateListTypes(value: unknown, schema: Structural | undefined): FieldError[] {
  const errors: FieldError[] = [];
  if (schema) validateValue(value, schema, "", errors);
  return errors;
}

function validateValue(value: unknown, schema: Structural, path: string, errors: FieldError[]): void {
  if (typeof value !== "object" || value === null) return;
  if (errors.length >= MAX_FIELD_ERRORS || !hasUniqueLists(schema)) return;

  if (Array.isArray(value)) {
    validateUniqueItems(value, schema, path, errors);
    if (!schema.items) return;
    for (const [i, item] of value.entries()) validateValue(item, schema.items, `${path}[${i}]`, errors);
    return;
  }

  if (!isMap(value)) return;
  for (const key in value) {
    const property = schema.properties.get(key);
    if (property) validateValue(value[key], property, propertyPath(path, key), errors);
    if (typeof schema.additional === "object") validateValue(value[key], schema.additional, `${path}[${key}]`, errors);
  }
}

const propertyPath = (path: string, key: string): string => (path ? `${path}.${key}` : key);

function validateUniqueItems(items: readonly unknown[], schema: Structural, path: string, errors: FieldError[]): void {
  const type = listType(schema);
  if (type === "set") {
    for (const i of duplicateIndexes(items)) errors.push(duplicate(`${path}[${i}]`, printValue(items[i])));
  } else if (type === "map") {
    validateMapList(items, schema.props["x-kubernetes-list-map-keys"] ?? [], path, errors);
  }
}

/** Returns the indexes of duplicates, reporting each duplicated value once. */
function duplicateIndexes(values: readonly unknown[]): number[] {
  const countsByScalar = new Map<unknown, number>();
  const countsByJson = new Map<unknown, number>();
  const found: number[] = [];
  for (let i = 0; i < values.length && found.length < MAX_FIELD_ERRORS; i++) {
    const value = values[i];
    const isScalar = typeof value !== "object" || value === null;
    const counts = isScalar ? countsByScalar : countsByJson;
    const key = isScalar ? value : canonicalJson(value);
    const earlierOccurrences = counts.get(key) ?? 0;
    counts.set(key, earlierOccurrences + 1);
    if (earlierOccurrences === 1) found.push(i);
  }
  return found;
}

/** Returns an object with only the item's key fields. */
function pickKeyFields(item: unknown, keys: readonly string[]): JsonMap {
  const keyFields: JsonMap = {};
  for (const key of keys) {
    if (isMap(item) && hasDefinedKey(item, key)) setOwnProperty(keyFields, key, item[key]);
  }
  return keyFields;
}

/** Returns the value that identifies an item in a list of type `map`. */
function identityOf(item: unknown, keys: readonly string[]): unknown {
  if (keys.length > 1) return pickKeyFields(item, keys);
  // Most lists have a single key field. Its value can then identify an item directly, which avoids building and
  // serializing an object.
  const key = keys[0] ?? "";
  return isMap(item) && hasDefinedKey(item, key) ? item[key] : undefined;
}

function validateMapList(items: readonly unknown[], keys: readonly string[], path: string, errors: FieldError[]): void {
  const invalidIndex = items.findIndex((item) => item !== null && !isMap(item));
  if (invalidIndex >= 0) {
    errors.push(
      invalid(
        `${path}[${invalidIndex}]`,
        printValue(items[invalidIndex]),
        "must be an object for an array of list-type map",
      ),
    );
    return;
  }

  const identities = items.map((item) => identityOf(item, keys));
  for (const i of duplicateIndexes(identities))
    errors.push(duplicate(`${path}[${i}]`, printValue(pickKeyFields(items[i], keys))));
}
