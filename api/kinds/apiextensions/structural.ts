import type { JSONSchemaProps } from "../schema/api/apiextensions.v1.js";
import { memoizePerSchema } from "../schema/schema.js";

/**
 * A node of a custom resource's schema tree. Pruning, defaulting, validation, apply and CEL all walk this tree, and
 * cache compiled data per node. Source: apiextensions-apiserver pkg/apiserver/schema/structural.go.
 */
export interface Structural {
  /**
   * The length limit of `metadata.name` or `metadata.generateName`. Set only on the nodes that `withObjectMeta` adds
   * for those fields.
   */
  readonly maxNameLength?: number;
  /** The node's schema as written in the CRD. */
  readonly props: JSONSchemaProps;
  readonly properties: ReadonlyMap<string, Structural>;
  /** For a map, the schema of its values, or a boolean that says whether undeclared fields are allowed. */
  readonly additional: Structural | boolean;
  /** The item schema, if the node is a list. */
  readonly items: Structural | undefined;
}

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
