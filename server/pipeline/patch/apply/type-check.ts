/** Type-checks stored objects before their field sets are computed. */

import { isObject } from "../../../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { getOwnValue } from "../../../codec/specials.js";
import type { ListType, MapType, MergeScalar, MergeType } from "./types.js";
import { fieldType, formOf, normalizeAsGo } from "./values.js";
import { checkScalar, type TypeValidationError, validate } from "./walks.js";

const mayMismatchCache = new WeakMap<MergeType, boolean>();

/** Whether the items of a list are identified by key fields, such as `name`. */
const isKeyedList = ({ atomic, keys }: ListType): boolean => !atomic && keys.length > 0;

/** Whether a key field can be absent from a list item: Go omits the field when it is unset, and it has no default. */
function isOptionalKey(itemType: MergeType, key: string): boolean {
  const field = itemType.map?.fields.get(key);
  // `normalize` converts a field's value to what Go would serialize.
  return field?.normalize !== undefined && field.normalize(undefined) === undefined && field.default === undefined;
}

function listMayMismatch(list: ListType): boolean {
  if (isKeyedList(list) && list.keys.every((key) => isOptionalKey(list.elementType, key))) return true;
  return mayMismatch(list.elementType);
}

function mapMayMismatch({ fields, elementType: valueType }: MapType): boolean {
  if ([...fields.values()].some((field) => mayMismatch(field.type))) return true;
  return valueType !== undefined && mayMismatch(valueType);
}

/**
 * Whether a value of this Go type can fail type checking. That is possible only if it contains a keyed list whose keys
 * are optional, as in a ServiceAccount's `secrets: [{}]`.
 */
function mayMismatch(type: MergeType): boolean {
  const cached = mayMismatchCache.get(type);
  if (cached !== undefined) return cached;
  // Cache a provisional result first, so that a recursive type does not recurse forever.
  mayMismatchCache.set(type, false);
  const { list, map } = type;
  const found = (list !== undefined && listMayMismatch(list)) || (map !== undefined && mapMayMismatch(map));
  mayMismatchCache.set(type, found);
  return found;
}

/** Whether a list item has neither a value nor a default for any of the list's key fields. */
function lacksAllKeys({ keys, elementType: itemType }: ListType, item: unknown): boolean {
  return keys.every((key) => {
    const field = itemType.map?.fields.get(key);
    const value = isObject(item) ? getOwnValue(item, key) : undefined;
    const serialized = field?.normalize ? field.normalize(value) : value;
    return serialized === undefined && field?.default === undefined;
  });
}

/** Whether a Go struct contains a list item that lacks its key fields. */
function hasItemWithoutKey(type: MergeType, value: unknown): boolean {
  if (typeof value !== "object" || value === null || !mayMismatch(type)) return false;
  if (Array.isArray(value)) {
    const list = type.list as ListType;
    return value.some(
      (item) => (isKeyedList(list) && lacksAllKeys(list, item)) || hasItemWithoutKey(list.elementType, item),
    );
  }
  for (const name in value) {
    const memberType = type.map && fieldType(type.map, name);
    if (memberType && hasItemWithoutKey(memberType, (value as Readonly<Record<string, unknown>>)[name])) return true;
  }
  return false;
}

/** Whether a list can identify an item. A keyed list needs the item's first key field, and a set needs a scalar. */
function isIdentifiable({ atomic, keys }: ListType, item: unknown): boolean {
  if (atomic) return true;
  if (keys.length === 0) return typeof item !== "object";
  return isObject(item) && getOwnValue(item, keys[0]) !== undefined;
}

/** Whether a value fits its type. This is a fast check that builds no error messages, because most values do fit. */
function matchesType(type: MergeType, value: unknown): boolean {
  if (value === undefined || value === null) return true;
  switch (formOf(type, value)) {
    case "scalar":
      return checkScalar(type.scalar as MergeScalar, value) === undefined;
    case "list": {
      const list = type.list as ListType;
      return (
        Array.isArray(value) && value.every((item) => isIdentifiable(list, item) && matchesType(list.elementType, item))
      );
    }
    case "map": {
      if (!isObject(value)) return false;
      for (const name in value) {
        if (value[name] === undefined) continue;
        const memberType = fieldType(type.map as MapType, name);
        if (!memberType || !matchesType(memberType, value[name])) return false;
      }
      return true;
    }
    default:
      return false;
  }
}

/** Returns an object's type errors. Duplicate list items are not errors. */
export function findTypeMismatches(type: MergeType, object: ApiObject): TypeValidationError[] {
  const allowDuplicates = true;
  const isCustomObject = !type.go;
  if (isCustomObject) {
    // Skip the metadata. It was decoded as a Go struct, and is therefore always valid.
    const content = { ...object, metadata: undefined };
    return matchesType(type, content) ? [] : validate(type, content, allowDuplicates);
  }
  return hasItemWithoutKey(type, object) ? validate(type, normalizeAsGo(type, object), allowDuplicates) : [];
}
