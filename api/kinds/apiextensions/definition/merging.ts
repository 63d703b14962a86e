/**
 * How lists and maps are merged: `x-kubernetes-list-type`, `-list-map-keys` and `-map-type`.
 * Source: apiextensions-apiserver pkg/apis/apiextensions/validation.
 */

import {
  type FieldError,
  forbidden,
  invalid,
  notSupportedText,
  PrintedValue,
  printAsJson,
  required,
} from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { contains } from "../../../machinery/lists.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { printItems } from "./error-values.js";
import { itemSchemaOf } from "./walk.js";

/** Checks that a schema has the type that an extension requires. */
function requireType(
  { type = "" }: JSONSchemaProps,
  path: string,
  wanted: string,
  extension: string,
  errors: FieldError[],
): void {
  const text = `must be ${wanted} if ${extension} is specified`;
  if (type !== wanted) errors.push(type === "" ? required(`${path}.type`, text) : invalid(`${path}.type`, type, text));
}

export function validateMapType(schema: JSONSchemaProps, path: string, errors: FieldError[]): void {
  const mapType = schema["x-kubernetes-map-type"];
  if (mapType === undefined) return;
  requireType(schema, path, "object", "x-kubernetes-map-type", errors);
  const supported = ["atomic", "granular"];
  if (!supported.includes(mapType)) errors.push(notSupportedText(`${path}.x-kubernetes-map-type`, mapType, supported));
}

/** Set items must be atomic. Returns the extension that violates this, if any. */
function nonAtomicExtension(item: JSONSchemaProps | undefined): string | undefined {
  const { type, "x-kubernetes-list-type": listType = "atomic", "x-kubernetes-map-type": mapType } = item ?? {};
  if (type === "array" && listType !== "atomic") return "x-kubernetes-list-type";
  return type === "object" && mapType !== "atomic" ? "x-kubernetes-map-type" : undefined;
}

export const hasNonAtomicSet = (schema: JSONSchemaProps): boolean =>
  schema["x-kubernetes-list-type"] === "set" && nonAtomicExtension(itemSchemaOf(schema)) !== undefined;

function validateSetItem(item: JSONSchemaProps | undefined, path: string, errors: FieldError[]): void {
  const extension = nonAtomicExtension(item);
  if (!extension) return;
  // As upstream, the error shows the list type even if the map type is at fault.
  const badValue = item?.["x-kubernetes-list-type"];
  const text = "must be atomic as item of a list with x-kubernetes-list-type=set";
  errors.push(invalid(`${path}.items.${extension}`, badValue === undefined ? null : printAsJson(badValue), text));
}

export function validateListType(
  schema: JSONSchemaProps,
  path: string,
  requireAtomicSetItems: boolean,
  errors: FieldError[],
): void {
  const { "x-kubernetes-list-type": listType, "x-kubernetes-list-map-keys": keys = [], type } = schema;
  if (listType !== undefined) {
    requireType(schema, path, "array", "x-kubernetes-list-type", errors);
    if (requireAtomicSetItems && type === "array" && listType === "set")
      validateSetItem(itemSchemaOf(schema), path, errors);
    const supported = ["atomic", "set", "map"];
    if (!supported.includes(listType))
      errors.push(notSupportedText(`${path}.x-kubernetes-list-type`, listType, supported));
  }

  if (keys.length > 0 && listType !== "map") {
    const text = "must be map if x-kubernetes-list-map-keys is non-empty";
    errors.push(
      listType === undefined
        ? required(`${path}.x-kubernetes-list-type`, text)
        : invalid(`${path}.x-kubernetes-list-type`, listType, text),
    );
  }
  if (listType === "map") validateMapList(schema, path, keys, errors);
}

/**
 * Validates a list of type `map`. Its items must be objects, and its keys must name distinct scalar properties of them.
 */
function validateMapList(schema: JSONSchemaProps, path: string, keys: readonly string[], errors: FieldError[]): void {
  if (keys.length === 0)
    errors.push(required(`${path}.x-kubernetes-list-map-keys`, "must not be empty if x-kubernetes-list-type is map"));

  const item = itemSchemaOf(schema);
  if (schema.items === undefined) {
    errors.push(required(`${path}.items`, "must have a schema if x-kubernetes-list-type is map"));
  } else if (!item) {
    const text = "must only have a single schema if x-kubernetes-list-type is map";
    errors.push(invalid(`${path}.items`, printItems(schema.items), text));
  } else if (item.type !== "object") {
    const text = "must be object if parent array's x-kubernetes-list-type is map";
    errors.push(invalid(`${path}.items.type`, item.type ?? "", text));
  } else {
    validateMapListKeys(item, path, keys, errors);
  }
}

function validateMapListKeys(item: JSONSchemaProps, path: string, keys: readonly string[], errors: FieldError[]): void {
  const fieldPath = `${path}.x-kubernetes-list-map-keys`;
  const seen = new Set<string>();
  const badValue = new PrintedValue(goJson(keys));
  for (const key of keys) {
    const property = item.properties?.[key];
    if (!property) {
      errors.push(invalid(fieldPath, badValue, "entries must all be names of item properties"));
    } else if (property.type === "array" || property.type === "object") {
      const text = "must be a scalar type if parent array's x-kubernetes-list-type is map";
      errors.push(invalid(`${path}.items.properties[${key}].type`, item.type, text));
    }
    if (seen.has(key)) errors.push(invalid(fieldPath, badValue, "must not contain duplicate entries"));
    seen.add(key);
  }
}

function validateKeyProperty(item: JSONSchemaProps, key: string, path: string): FieldError[] {
  const property = item.properties?.[key];
  if (!property) return [];
  const reason = "this property is in x-kubernetes-list-map-keys, so it";
  const canBeAbsent = property.default === undefined && !contains(item.required ?? [], key);
  return [
    ...(canBeAbsent ? [required(`${path}.default`, `${reason} must have a default or be a required property`)] : []),
    ...(property.nullable ? [forbidden(`${path}.nullable`, `${reason} cannot be nullable`)] : []),
  ];
}

/** Checks that whatever identifies an item of a set or map list always has a value. */
export function validateMergeKeys(schema: JSONSchemaProps, path: string): FieldError[] {
  const type = schema["x-kubernetes-list-type"];
  const item = type === "set" || type === "map" ? itemSchemaOf(schema) : undefined;
  if (!item) return [];
  const keys = type === "map" ? (schema["x-kubernetes-list-map-keys"] ?? []) : [];
  return [
    ...(item.nullable
      ? [forbidden(`${path}.items.nullable`, `cannot be nullable when x-kubernetes-list-type is ${type}`)]
      : []),
    ...keys.flatMap((key) => validateKeyProperty(item, key, `${path}.items.properties[${key}]`)),
  ];
}
