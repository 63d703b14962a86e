/** ConfigMap. Sources: pkg/apis/core/validation ValidateConfigMap(Update), pkg/registry/core/configmap. */

import { EMPTY_PATH, type FieldError, forbidden, tooLong } from "../../../machinery/field.js";
import { isConfigMapKey, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { ConfigMap } from "../../schema/api/core.v1.js";
import { reflectEqual } from "../../validation/equality.js";
import { FieldReport } from "../../validation/field-report.js";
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

type ConfigDataMap = Readonly<Record<string, string>>;

/** Returns the decoded size of all values, without decoding them. */
export const dataBytes = (data: ConfigDataMap, encoding: "utf8" | "base64"): number =>
  Object.values(data).reduce((sum, value) => sum + Buffer.byteLength(value ?? "", encoding), 0);

/** Checks that keys can be file names, and that `binaryData` does not have them too. */
export function checkDataKeys(
  field: string,
  data: ConfigDataMap,
  report: FieldReport,
  binaryData?: ConfigDataMap,
): void {
  for (const key of Object.keys(data)) {
    const entry = report.at(field, key);
    entry.checkFormat("", key, isConfigMapKey);
    if (binaryData && Object.hasOwn(binaryData, key)) entry.invalid("", key, "duplicate of key present in binaryData");
  }
}

function validate(object: ConfigMap): FieldError[] {
  const data = object.data ?? {};
  const binaryData = object.binaryData ?? {};
  const report = new FieldReport("");
  checkDataKeys("data", data, report, binaryData);
  checkDataKeys("binaryData", binaryData, report);
  if (dataBytes(data, "utf8") + dataBytes(binaryData, "base64") > MAX_DATA_BYTES)
    report.add(tooLong(EMPTY_PATH, MAX_DATA_BYTES));
  return report.errors;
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
