/**
 * Type-checks metadata that has bypassed the decoder, such as a default in a schema. Source: the fields of
 * metav1.ObjectMeta.
 */
import { jsonKind } from "../../go-fmt.js";
import type { ReadMetadata } from "./embedded.js";
import { isMap } from "./values.js";

const LISTS: ReadonlySet<string> = new Set(["ownerReferences", "finalizers", "managedFields"]);
const NUMBERS: ReadonlySet<string> = new Set(["generation", "deletionGracePeriodSeconds"]);

const TEXTS: ReadonlySet<string> = new Set([
  "name",
  "generateName",
  "namespace",
  "selfLink",
  "uid",
  "resourceVersion",
  "creationTimestamp",
  "deletionTimestamp",
]);

/** Returns Go's unmarshal error if a metadata field has the wrong type. */
export function validateMetadataTypes(metadata: unknown): string | undefined {
  const typeError = (value: unknown, field: string, type: string): string =>
    `json: cannot unmarshal ${jsonKind(value)} into Go ${field ? `struct field ObjectMeta.${field}` : "value"} of type ${type}`;
  if (metadata === null) return undefined;
  if (!isMap(metadata)) return typeError(metadata, "", "v1.ObjectMeta");
  for (const [field, value] of Object.entries(metadata)) {
    if (value === null || value === undefined) continue;
    if (field === "labels" || field === "annotations") {
      if (!isMap(value)) return typeError(value, field, "map[string]string");
      for (const text of Object.values(value)) if (typeof text !== "string") return typeError(text, field, "string");
    } else if (LISTS.has(field)) {
      if (!Array.isArray(value)) return typeError(value, field, "[]string");
    } else if (NUMBERS.has(field)) {
      if (typeof value !== "number") return typeError(value, field, "int64");
    } else if (TEXTS.has(field) && typeof value !== "string") return typeError(value, field, "string");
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
