/** Finds the nodes of a schema that have rules. Most nodes of a large schema have none, and are skipped. */
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../../schema/schema.js";

export interface SchemasWithRules {
  /** Nodes that have rules, or whose descendants have some. */
  readonly nodes: ReadonlySet<Structural>;
  /**
   * Whether the schema has a rule that is not inside an `allOf`. If it has none, upstream also ignores the rules inside
   * `allOf`.
   */
  readonly hasRulesOutsideAllOf: boolean;
}

const hasDirectRules = (props: JSONSchemaProps): boolean => (props["x-kubernetes-validations"]?.length ?? 0) > 0;

/** Whether any of these raw subschemas, such as the branches of an `allOf`, contains rules. */
function containsRules(parts: readonly JSONSchemaProps[] | undefined): boolean {
  if (!parts) return false;
  return parts.some((part) => {
    const { properties = {}, additionalProperties: additional, items, allOf } = part;
    const children = [...Object.values(properties), additional, items].filter(
      (subschema): subschema is JSONSchemaProps => typeof subschema === "object" && !Array.isArray(subschema),
    );
    return hasDirectRules(part) || containsRules(allOf) || containsRules(children);
  });
}

export function findSchemasWithRules(schema: Structural): SchemasWithRules {
  const nodes = new Set<Structural>();
  let hasRulesOutsideAllOf = false;
  // Adds every node of a subtree that leads to a rule to `nodes`. Returns whether the subtree has any rules.
  const visit = (node: Structural): boolean => {
    const { props, properties, additional, items } = node;
    const hasOwnRules = hasDirectRules(props);
    hasRulesOutsideAllOf ||= hasOwnRules;
    let subtreeHasRules = hasOwnRules || containsRules(props.allOf);
    for (const property of properties.values()) if (visit(property)) subtreeHasRules = true;
    if (typeof additional === "object" && visit(additional)) subtreeHasRules = true;
    if (items && visit(items)) subtreeHasRules = true;
    if (subtreeHasRules) nodes.add(node);
    return subtreeHasRules;
  };
  visit(schema);
  return { nodes, hasRulesOutsideAllOf };
}
