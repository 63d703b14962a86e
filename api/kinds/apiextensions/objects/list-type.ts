/**
 * Checks lists of type `set` or `map` for duplicates. Source: apiextensions-apiserver pkg/apiserver/schema/listtype.
 */
import { setOwnProperty } from "../../../machinery/exact.js";
import { duplicate, type FieldError, invalid, MAX_FIELD_ERRORS } from "../../../machinery/field.js";
import { type Structural, someNode } from "../structural.js";
import { canonicalJson, printValue } from "./go-text.js";
import { has, isMap, type JsonMap } from "./values.js";

const listType = ({ props }: Structural): string | undefined => props["x-kubernetes-list-type"];

/** Whether a schema contains lists of type `set` or `map`. */
const hasUniqueLists = someNode((node) => listType(node) === "set" || listType(node) === "map");

export function validateListTypes(value: unknown, schema: Structural | undefined): FieldError[] {
  const errors: FieldError[] = [];
  if (schema) validateValue(value, schema, "", errors);
  return errors;
}

function validateValue(value: unknown, schema: Structural, path: string, errors: FieldError[]): void {
  if (typeof value !== "object" || value === null || errors.length >= MAX_FIELD_ERRORS || !hasUniqueLists(schema))
    return;
  if (Array.isArray(value)) {
    const type = listType(schema);
    if (type === "set")
      for (const i of duplicateIndexes(value)) errors.push(duplicate(`${path}[${i}]`, printValue(value[i])));
    else if (type === "map") validateMapList(value, schema.props["x-kubernetes-list-map-keys"] ?? [], path, errors);
    const { items } = schema;
    if (items) for (const [i, item] of value.entries()) validateValue(item, items, `${path}[${i}]`, errors);
  } else if (isMap(value)) {
    for (const key in value) {
      const property = schema.properties.get(key);
      if (property) validateValue(value[key], property, path ? `${path}.${key}` : key, errors);
      if (typeof schema.additional === "object")
        validateValue(value[key], schema.additional, `${path}[${key}]`, errors);
    }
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
    const [seen, key] = isScalar ? [countsByScalar, value] : [countsByJson, canonicalJson(value)];
    const earlierOccurrences = seen.get(key) ?? 0;
    seen.set(key, earlierOccurrences + 1);
    if (earlierOccurrences === 1) found.push(i);
  }
  return found;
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
  const keysOf = (item: unknown): JsonMap => {
    const result: JsonMap = {};
    for (const key of keys)
      if (item !== null && has(item as JsonMap, key)) setOwnProperty(result, key, (item as JsonMap)[key]);
    return result;
  };
  const [firstKey = "", ...otherKeys] = keys;
  // Most lists have a single key field. Its value can then identify an item directly, which avoids building and
  // serializing an object.
  const identities =
    otherKeys.length > 0
      ? items.map(keysOf)
      : items.map((item) =>
          item === null || !has(item as JsonMap, firstKey) ? undefined : (item as JsonMap)[firstKey],
        );
  for (const i of duplicateIndexes(identities)) errors.push(duplicate(`${path}[${i}]`, printValue(keysOf(items[i]))));
}
