/** ConfigMap. Sources: pkg/apis/core/validation ValidateConfigMap(Update), pkg/registry/core/configmap. */
import { EMPTY_PATH, type FieldError, forbidden, invalid, tooLong } from "../../../machinery/field.js";
import { byteLength, isConfigMapKey, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { ConfigMap } from "../../schema/api/core.v1.js";
import { reflectEqual } from "../../validation/equality.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

const COLUMNS = [
  column(
    "Data",
    "string",
    "Data contains the configuration data. Each key must consist of alphanumeric characters, '-', '_' or '.'. Values with non-UTF-8 byte sequences must use the BinaryData field. The keys stored in Data must not overlap with the keys in the BinaryData field, this is enforced during validation process.",
  ),
  AGE_COLUMN,
];

/** The maximum size of all values in one ConfigMap or Secret, in bytes. */
export const MAX_DATA_BYTES = 1024 * 1024;

const IMMUTABLE = "field is immutable when `immutable` is set";

function validate(object: ConfigMap): FieldError[] {
  const errors: FieldError[] = [];
  const data: Record<string, string> = object.data ?? {};
  const binary: Record<string, string> = object.binaryData ?? {};
  const hasBinaryData = object.binaryData !== undefined;
  let size = 0;
  for (const key of Object.keys(data)) {
    for (const text of isConfigMapKey(key)) errors.push(invalid(`data[${key}]`, key, text));
    if (hasBinaryData && Object.hasOwn(binary, key))
      errors.push(invalid(`data[${key}]`, key, "duplicate of key present in binaryData"));
    size += byteLength(data[key] ?? "");
  }
  for (const [key, value] of Object.entries(binary)) {
    for (const text of isConfigMapKey(key)) errors.push(invalid(`binaryData[${key}]`, key, text));
    size += Buffer.byteLength(value ?? "", "base64");
  }
  if (size > MAX_DATA_BYTES) errors.push(tooLong(EMPTY_PATH, MAX_DATA_BYTES));
  return errors;
}

/**
 * Rejects changes to the data or the `immutable` flag of an immutable object. Upstream compares with reflect.DeepEqual,
 * so an empty map differs from a missing one.
 */
export function validateImmutableData(
  object: ConfigMap,
  old: ConfigMap,
  fields: readonly ("data" | "binaryData")[],
): FieldError[] {
  if (old.immutable !== true) return [];
  const errors = object.immutable === true ? [] : [forbidden("immutable", IMMUTABLE)];
  for (const field of fields) if (!reflectEqual(object[field], old[field])) errors.push(forbidden(field, IMMUTABLE));
  return errors;
}

/** Upstream defaults `data` to an empty map. */
const withDefaultData = (object: ConfigMap): ConfigMap => ({ ...object, data: object.data ?? {} });

export const configMap: Kind<ConfigMap> = {
  ...builtInKind("v1", "ConfigMap"),
  shortNames: ["cm"],
  namespaced: true,
  validate,
  validateUpdate: (object, old) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateImmutableData(withDefaultData(object), withDefaultData(old), ["data", "binaryData"]),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validate(object),
  ],
  printer: objectPrinter(COLUMNS, (configMap) => [
    Object.keys(configMap.data ?? {}).length + Object.keys(configMap.binaryData ?? {}).length,
  ]),
};
