/** Type-checks stored objects before their field sets are computed. */

import { isObject } from "../../../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { getOwnValue } from "../../../codec/specials.js";
import type { ListType, MapType, MergeScalar, MergeType } from "./types.js";
import { fieldType, formOf, goView } from "./values.js";
import { checkScalar, type TypeValidationError, validate } from "./walks.js";

const mayMismatchCache = new WeakMap<MergeType, boolean>();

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
  /** Whether a key field can be absent: Go omits it when unset, and it has no default. */
  const isOptionalKey = (key: string): boolean => {
    const field = list?.of.map?.fields.get(key);
    return field?.view !== undefined && field.view(undefined) === undefined && field.default === undefined;
  };
  const listMayMismatch = ({ atomic, keys, of }: ListType): boolean =>
    (!atomic && keys.length > 0 && keys.every(isOptionalKey)) || mayMismatch(of);
  const mapMayMismatch = ({ fields, of }: MapType): boolean =>
    [...fields.values()].some((field) => mayMismatch(field.type)) || (of !== undefined && mayMismatch(of));
  const found = (list !== undefined && listMayMismatch(list)) || (map !== undefined && mapMayMismatch(map));
  mayMismatchCache.set(type, found);
  return found;
}

/** Whether a Go struct contains a list item that lacks its key fields. */
function hasItemWithoutKey(type: MergeType, value: unknown): boolean {
  if (typeof value !== "object" || value === null || !mayMismatch(type)) return false;
  if (Array.isArray(value)) {
    const { atomic, keys, of } = type.list as ListType;
    const isMissing = (item: unknown, key: string): boolean => {
      const field = of.map?.fields.get(key);
      const value = isObject(item) ? getOwnValue(item, key) : undefined;
      return (field?.view ? field.view(value) : value) === undefined && field?.default === undefined;
    };
    return value.some(
      (item) =>
        (!atomic && keys.length > 0 && keys.every((key) => isMissing(item, key))) || hasItemWithoutKey(of, item),
    );
  }
  for (const name in value) {
    const memberType = type.map && fieldType(type.map, name);
    if (memberType && hasItemWithoutKey(memberType, (value as Readonly<Record<string, unknown>>)[name])) return true;
  }
  return false;
}

/** Whether a value fits its type. This is a fast check that builds no error messages, because most values do fit. */
function matchesType(type: MergeType, value: unknown): boolean {
  if (value === undefined || value === null) return true;
  switch (formOf(type, value)) {
    case "scalar":
      return checkScalar(type.scalar as MergeScalar, value) === undefined;
    case "list": {
      const { atomic, keys, of } = type.list as ListType;
      const isIdentifiable = (item: unknown): boolean =>
        atomic ||
        (keys.length > 0 ? isObject(item) && getOwnValue(item, keys[0]) !== undefined : typeof item !== "object");
      return Array.isArray(value) && value.every((item) => isIdentifiable(item) && matchesType(of, item));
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

/**
 * Returns an object's type errors, allowing duplicate list items. A custom object's metadata is a Go struct, so it is
 * always valid.
 */
export function findTypeMismatches(type: MergeType, object: ApiObject): TypeValidationError[] {
  if (!type.go) {
    const content = { ...object, metadata: undefined };
    return matchesType(type, content) ? [] : validate(type, content, true);
  }
  return hasItemWithoutKey(type, object) ? validate(type, goView(type, object), true) : [];
}
