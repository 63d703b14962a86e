import type { JSONSchemaProps } from "../../../schema/api/apiextensions.v1.js";

const cache = new WeakMap<JSONSchemaProps, JSONSchemaProps>();
const knownVariants = new WeakSet<JSONSchemaProps>();

/**
 * Returns the variant of a schema that validates the schema's own default values. It differs from the variant for
 * custom objects in two ways: an int-or-string field accepts any type, and unknown formats are kept. Source:
 * Structural.ToKubeOpenAPI (custom objects use NewSchemaValidator).
 */
export function defaultsSchema(props: JSONSchemaProps): JSONSchemaProps {
  const cached = cache.get(props);
  if (cached) return cached;

  const { "x-kubernetes-int-or-string": _, ...variant } = props;
  const { properties, items, additionalProperties, not } = variant;
  if (properties)
    variant.properties = Object.fromEntries(
      Object.entries(properties).map(([name, subschema]) => [name, defaultsSchema(subschema)]),
    );
  if (items && !Array.isArray(items)) variant.items = defaultsSchema(items);
  if (typeof additionalProperties === "object") variant.additionalProperties = defaultsSchema(additionalProperties);
  for (const key of ["allOf", "anyOf", "oneOf"] as const)
    if (variant[key]) variant[key] = variant[key]?.map(defaultsSchema);
  if (not) variant.not = defaultsSchema(not);

  cache.set(props, variant);
  knownVariants.add(variant);
  return variant;
}

/** Whether this schema object was returned by `defaultsSchema`. */
export const isForDefaults = (props: JSONSchemaProps): boolean => knownVariants.has(props);
