/**
 * Validates the JSON paths in a CRD's printer columns, scale subresource and selectable fields. Source:
 * apiextensions-apiserver pkg/apis/apiextensions/validation.
 */
import { duplicate, type FieldError, invalid, printAsJson, required, tooMany } from "../../../machinery/field.js";
import type {
  CustomResourceColumnDefinition,
  CustomResourceSubresources,
  JSONSchemaProps,
  SelectableField,
} from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../../schema/schema.js";
import { resolveFieldPath } from "../field-path.js";
import { toStructural } from "../structural.js";
import { findUnsupportedField } from "./structure.js";

export const MAX_SELECTABLE_FIELDS = 8;

const COLUMN_TYPES = ["boolean", "date", "integer", "number", "string"];
const COLUMN_FORMATS = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];
const SELECTABLE_TYPES = ["string", "boolean", "integer"];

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

/** Validates the JSON path of a replica count, which must be under `root`. */
function validateReplicasPath(jsonPath: string, root: ".spec" | ".status", path: string): FieldError[] {
  if (jsonPath === "") return [required(path)];
  const errors = validateSimplePath(path, jsonPath);
  if (errors.length > 0) return errors;
  return jsonPath.startsWith(`${root}.`) ? [] : [invalid(path, jsonPath, `should be a json path under ${root}`)];
}

function validateLabelSelectorPath(jsonPath: string, path: string): FieldError[] {
  if (jsonPath === "") return [];
  const errors = validateSimplePath(path, jsonPath);
  if (errors.length > 0) return errors;
  if (/^\.(spec|status)\./.test(jsonPath)) return [];
  return [invalid(path, printAsJson(jsonPath), "should be a json path under either .spec or .status")];
}

export function validateSubresources(subresources: CustomResourceSubresources | undefined, path: string): FieldError[] {
  const { scale } = subresources ?? {};
  if (!scale) return [];
  return [
    ...validateReplicasPath(scale.specReplicasPath ?? "", ".spec", `${path}.scale.specReplicasPath`),
    ...validateReplicasPath(scale.statusReplicasPath ?? "", ".status", `${path}.scale.statusReplicasPath`),
    ...validateLabelSelectorPath(scale.labelSelectorPath ?? "", `${path}.scale.labelSelectorPath`),
  ];
}

/** Validates one selectable field, and adds its canonical path to `seen` in order to detect duplicates. */
function validateSelectableField(
  jsonPath: string,
  root: Structural,
  errorPath: string,
  seen: Set<string>,
): FieldError[] {
  if (jsonPath === "") return [required(errorPath)];
  const resolved = resolveFieldPath(jsonPath, root, false);
  if ("error" in resolved) return [invalid(errorPath, jsonPath, `is an invalid path: ${resolved.error}`)];

  const errors: FieldError[] = [];
  const [first] = resolved.steps;
  if (first?.name === "metadata" && !first.isMapKey)
    errors.push(invalid(errorPath, jsonPath, "must not point to fields in metadata"));
  if (!SELECTABLE_TYPES.includes(resolved.schema?.props.type ?? ""))
    errors.push(
      invalid(
        errorPath,
        jsonPath,
        "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.",
      ),
    );

  const canonicalPath = resolved.steps.map(({ name, isMapKey }) => (isMapKey ? `[${name}]` : `.${name}`)).join("");
  if (seen.has(canonicalPath)) errors.push(duplicate(errorPath, jsonPath));
  seen.add(canonicalPath);
  return errors;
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
  const error = findUnsupportedField(schema);
  // Upstream panics on an unsupported schema. Use an empty schema instead, so that the paths are reported as missing.
  const root = toStructural(error === undefined ? schema : {});
  if (error !== undefined) errors.push(invalid(path.replace(/selectableFields$/, "schema.openAPIV3Schema"), "", error));

  const seen = new Set<string>();
  for (const [i, { jsonPath = "" }] of fields.entries()) {
    errors.push(...validateSelectableField(jsonPath, root, `${path}[${i}].jsonPath`, seen));
  }
  if (seen.size > MAX_SELECTABLE_FIELDS && !allowTooMany) errors.push(tooMany(path, seen.size, MAX_SELECTABLE_FIELDS));
  return errors;
}
