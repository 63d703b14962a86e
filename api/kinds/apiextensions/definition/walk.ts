/** Walks nested schemas. Source: apiextensions-apiserver pkg/apis/apiextensions/validation SchemaHas. */
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";

const SCALAR_TYPES = new Set<unknown>(["string", "integer", "number", "boolean"]);
const UNVALIDATED_FIELDS = new Set("description type format title enum minimum maximum minLength maxLength".split(" "));

/** Whether a schema is a scalar with nothing to validate. This fast path covers most schemas. */
export function isPlainScalar(schema: JSONSchemaProps): boolean {
  if (!SCALAR_TYPES.has(schema.type)) return false;
  for (const field in schema) if (!UNVALIDATED_FIELDS.has(field)) return false;
  return true;
}

type SchemaPredicate = (schema: JSONSchemaProps) => boolean;

// The fields that hold nested schemas: a list of them, a map of them, or a single one.
const SCHEMA_LIST_FIELDS = ["allOf", "anyOf", "oneOf"] as const;
const SCHEMA_MAP_FIELDS = ["properties", "patternProperties", "definitions", "dependencies"] as const;
const SINGLE_SCHEMA_FIELDS = ["not", "additionalProperties", "additionalItems"] as const;

/**
 * Whether a schema or any schema nested in it passes `test`. A large CRD has tens of thousands of schemas, so the walk
 * builds no lists.
 */
function hasSchema(schema: JSONSchemaProps, test: SchemaPredicate): boolean {
  if (test(schema)) return true;
  if (isPlainScalar(schema)) return false;

  const { items } = schema;
  const isInItems = Array.isArray(items)
    ? items.some((subschema) => hasSchema(subschema, test))
    : items && hasSchema(items, test);
  if (isInItems) return true;

  for (const field of SCHEMA_LIST_FIELDS) {
    if (schema[field]?.some((subschema) => hasSchema(subschema, test))) return true;
  }
  for (const field of SINGLE_SCHEMA_FIELDS) {
    const child = schema[field];
    if (typeof child === "object" && child !== null && hasSchema(child, test)) return true;
  }
  for (const field of SCHEMA_MAP_FIELDS) {
    const map = schema[field];
    for (const name in map) {
      const child = map[name];
      // An entry of `dependencies` can be a list of property names instead of a schema.
      if (child && !Array.isArray(child) && hasSchema(child, test)) return true;
    }
  }
  return false;
}

export const someSchema = (schemas: readonly JSONSchemaProps[], test: SchemaPredicate): boolean =>
  schemas.some((schema) => hasSchema(schema, test));

/** Returns a list's item schema, or undefined if `items` is missing or is an array of schemas. */
export const itemSchemaOf = ({ items }: JSONSchemaProps): JSONSchemaProps | undefined =>
  Array.isArray(items) ? undefined : items;
