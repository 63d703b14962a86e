import type { JSONSchemaProps } from "../../../schema/api/apiextensions.v1.js";

const cache = new WeakMap<JSONSchemaProps, JSONSchemaProps>();
const results = new WeakSet<JSONSchemaProps>();

/**
 * Returns the variant of a schema that validates the schema's own default values. It differs from the variant for
 * custom objects in two ways: an int-or-string field accepts any type, and unknown formats are kept. Source:
 * Structural.ToKubeOpenAPI (custom objects use NewSchemaValidator).
 */
export function defaultsSchema(props: JSONSchemaProps): JSONSchemaProps {
  const cached = cache.get(props);
  if (cached) return cached;

  const { "x-kubernetes-int-or-string": _, ...out } = props;
  const { properties, items, additionalProperties, not } = out;
  if (properties)
    out.properties = Object.fromEntries(
      Object.entries(properties).map(([name, subschema]) => [name, defaultsSchema(subschema)]),
    );
  if (items && !Array.isArray(items)) out.items = defaultsSchema(items);
  if (typeof additionalProperties === "object") out.additionalProperties = defaultsSchema(additionalProperties);
  for (const key of ["allOf", "anyOf", "oneOf"] as const) if (out[key]) out[key] = out[key]?.map(defaultsSchema);
  if (not) out.not = defaultsSchema(not);

  cache.set(props, out);
  results.add(out);
  return out;
}

/** Whether this schema object was returned by `defaultsSchema`. */
export const isForDefaults = (props: JSONSchemaProps): boolean => results.has(props);
