/**
 * Validates the JSON paths in a CRD's printer columns, scale subresource and selectable fields. Source:
 * apiextensions-apiserver pkg/apis/apiextensions/validation.
 */
import { duplicate, type FieldError, invalid, required, tooMany, typed } from "../../../machinery/field.js";
import type {
  CustomResourceColumnDefinition,
  CustomResourceSubresources,
  JSONSchemaProps,
  SelectableField,
} from "../../schema/api/apiextensions.v1.js";
import { fieldPath } from "../field-path.js";
import { toStructural } from "../structural.js";
import { findUnsupportedField } from "./structure.js";

export const MAX_SELECTABLE = 8;

const COLUMN_TYPES = ["boolean", "date", "integer", "number", "string"];
const COLUMN_FORMATS = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];

const validateSimplePath = (path: string, value: string): FieldError[] =>
  value.startsWith(".") ? [] : [invalid(path, value, "must be a simple json path starting with .")];

export function validateColumn(column: Partial<CustomResourceColumnDefinition>, path: string): FieldError[] {
  const { name = "", type = "", format = "", jsonPath = "" } = column;
  const errors: FieldError[] = [];
  if (name === "") errors.push(required(`${path}.name`));
  const typeMessage = `must be one of ${COLUMN_TYPES.join(",")}`;
  if (type === "") errors.push(required(`${path}.type`, typeMessage));
  else if (!COLUMN_TYPES.includes(type)) errors.push(invalid(`${path}.type`, type, typeMessage));
  if (format !== "" && !COLUMN_FORMATS.includes(format))
    errors.push(invalid(`${path}.format`, format, `must be one of ${COLUMN_FORMATS.join(",")}`));
  return [
    ...errors,
    ...(jsonPath === "" ? [required(`${path}.JSONPath`)] : validateSimplePath(`${path}.JSONPath`, jsonPath)),
  ];
}

export function validateSubresources(subresources: CustomResourceSubresources | undefined, path: string): FieldError[] {
  const { scale } = subresources ?? {};
  if (!scale) return [];
  const replicaPathErrors: FieldError[] = [];
  const validateScalePath = (field: "specReplicasPath" | "statusReplicasPath", root: string): void => {
    const fieldPath = `${path}.scale.${field}`;
    const value = scale[field] ?? "";
    const errors = value === "" ? [required(fieldPath)] : validateSimplePath(fieldPath, value);
    if (errors.length === 0 && !value.startsWith(`${root}.`))
      errors.push(invalid(fieldPath, value, `should be a json path under ${root}`));
    replicaPathErrors.push(...errors);
  };
  validateScalePath("specReplicasPath", ".spec");
  validateScalePath("statusReplicasPath", ".status");
  const selector = scale.labelSelectorPath ?? "";
  const fieldPath = `${path}.scale.labelSelectorPath`;
  const errors = selector === "" ? [] : validateSimplePath(fieldPath, selector);
  if (selector !== "" && errors.length === 0 && !/^\.(spec|status)\./.test(selector))
    errors.push(invalid(fieldPath, typed(selector), "should be a json path under either .spec or .status"));
  return [...replicaPathErrors, ...errors];
}

/**
 * Validates `selectableFields`. `allowTooMany` is set if an update leaves a list unchanged that was already too long.
 */
export function validateSelectableFields(
  fields: readonly SelectableField[],
  schema: JSONSchemaProps,
  path: string,
  allowTooMany: boolean,
): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  const error = findUnsupportedField(schema);
  // Upstream panics on an unsupported schema. Use an empty schema instead, so that the paths are reported as missing.
  const root = toStructural(error === undefined ? schema : {});
  if (error !== undefined) errors.push(invalid(path.replace(/selectableFields$/, "schema.openAPIV3Schema"), "", error));
  for (const [i, { jsonPath = "" }] of fields.entries()) {
    const errorPath = `${path}[${i}].jsonPath`;
    if (jsonPath === "") {
      errors.push(required(errorPath));
      continue;
    }
    const resolved = fieldPath(jsonPath, root, false);
    if ("error" in resolved) {
      errors.push(invalid(errorPath, jsonPath, `is an invalid path: ${resolved.error}`));
      continue;
    }
    const [first] = resolved.steps;
    if (first?.name === "metadata" && !first.key)
      errors.push(invalid(errorPath, jsonPath, "must not point to fields in metadata"));
    if (!["string", "boolean", "integer"].includes(resolved.schema?.props.type ?? ""))
      errors.push(
        invalid(
          errorPath,
          jsonPath,
          "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.",
        ),
      );
    const canonicalPath = resolved.steps.map(({ name, key }) => (key ? `[${name}]` : `.${name}`)).join("");
    if (seen.has(canonicalPath)) errors.push(duplicate(errorPath, jsonPath));
    seen.add(canonicalPath);
  }
  if (seen.size > MAX_SELECTABLE && !allowTooMany) errors.push(tooMany(path, seen.size, MAX_SELECTABLE));
  return errors;
}
