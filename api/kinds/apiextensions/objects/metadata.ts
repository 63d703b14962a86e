/**
 * Type-checks metadata that has bypassed the decoder, such as a default in a schema. Source: the fields of
 * metav1.ObjectMeta.
 */
import { jsonKind } from "../../go-fmt.js";
import type { ObjectMeta } from "../../object.js";
import { isMap } from "./values.js";

const LIST_FIELDS: ReadonlySet<string> = new Set(["ownerReferences", "finalizers", "managedFields"]);
const NUMBER_FIELDS: ReadonlySet<string> = new Set(["generation", "deletionGracePeriodSeconds"]);

const STRING_FIELDS: ReadonlySet<string> = new Set([
  "name",
  "generateName",
  "namespace",
  "selfLink",
  "uid",
  "resourceVersion",
  "creationTimestamp",
  "deletionTimestamp",
]);

const fieldTypeError = (value: unknown, field: string, goType: string): string =>
  `json: cannot unmarshal ${jsonKind(value)} into Go struct field ObjectMeta.${field} of type ${goType}`;

function validateStringMap(field: string, value: unknown): string | undefined {
  if (!isMap(value)) return fieldTypeError(value, field, "map[string]string");
  for (const entry of Object.values(value)) {
    if (typeof entry !== "string") return fieldTypeError(entry, field, "string");
  }
  return undefined;
}

function validateFieldType(field: string, value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined;
  if (field === "labels" || field === "annotations") return validateStringMap(field, value);
  if (LIST_FIELDS.has(field) && !Array.isArray(value)) return fieldTypeError(value, field, "[]string");
  if (NUMBER_FIELDS.has(field) && typeof value !== "number") return fieldTypeError(value, field, "int64");
  if (STRING_FIELDS.has(field) && typeof value !== "string") return fieldTypeError(value, field, "string");
  return undefined;
}

/** Returns Go's unmarshal error if a metadata field has the wrong type. */
export function validateMetadataTypes(metadata: unknown): string | undefined {
  if (metadata === null) return undefined;
  if (!isMap(metadata)) return `json: cannot unmarshal ${jsonKind(metadata)} into Go value of type v1.ObjectMeta`;
  for (const [field, value] of Object.entries(metadata)) {
    const error = validateFieldType(field, value);
    if (error !== undefined) return error;
  }
  return undefined;
}

/**
 * A `ReadMetadata` that only checks the field types. It throws if one is wrong, and otherwise returns the metadata
 * unchanged.
 */
export const readTypedMetadata: ReadMetadata = (metadata) => {
  const error = validateMetadataTypes(metadata);
  if (error !== undefined) throw new Error(error);
  return { metadata: metadata ?? {}, strictErrors: [] };
};

/**
 * Decodes the metadata at a path. Throws on wrong types, with Go's message; `strictErrors` lists the fields that
 * ObjectMeta does not have.
 */
export type ReadMetadata = (
  metadata: unknown,
  path: string,
) => { readonly metadata: ObjectMeta; readonly strictErrors: readonly string[] };
