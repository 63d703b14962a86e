import type { JSONSchemaProps } from "../schema/api/apiextensions.v1.js";
import { memoizePerSchema, type Structural } from "../schema/schema.js";

const NONE: ReadonlyMap<string, Structural> = new Map();

/** Builds the tree for a schema that has been validated as structural. */
export function toStructural(props: JSONSchemaProps): Structural {
  const { properties, additionalProperties: additional, items } = props;
  return {
    props,
    properties: properties
      ? new Map(Object.entries(properties).map(([name, subschema]) => [name, toStructural(subschema)]))
      : NONE,
    additional: typeof additional === "object" ? toStructural(additional) : additional === true,
    items: items && !Array.isArray(items) ? toStructural(items) : undefined,
  };
}

/** Returns a memoized test of whether a node or any of its descendants satisfies the predicate. */
export function someNode(predicate: (node: Structural) => boolean): (schema: Structural) => boolean {
  const test = memoizePerSchema((schema: Structural): boolean => {
    const { properties, additional, items } = schema;
    return (
      predicate(schema) ||
      [...properties.values(), additional, items].some((child) => typeof child === "object" && test(child))
    );
  });
  return test;
}
