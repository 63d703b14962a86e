/** Finds the nodes of a schema that have rules. Most nodes of a large schema have none, and are skipped. */
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../structural.js";

export interface SchemasWithRules {
  /** Nodes that have rules, or whose descendants have some. */
  readonly nodes: ReadonlySet<Structural>;
  /**
   * Whether the schema has a rule that is not inside an `allOf`. If it has none, upstream also ignores the rules inside
   * `allOf`.
   */
  readonly any: boolean;
}

const hasDirectRules = (props: JSONSchemaProps): boolean => (props["x-kubernetes-validations"]?.length ?? 0) > 0;

/** Whether any of these raw subschemas, such as the branches of an `allOf`, contains rules. */
function containsRules(parts: readonly JSONSchemaProps[] | undefined): boolean {
  return (
    parts?.some((part) => {
      const { properties = {}, additionalProperties: additional, items, allOf } = part;
      const children = [...Object.values(properties), additional, items].filter(
        (subschema): subschema is JSONSchemaProps => typeof subschema === "object" && !Array.isArray(subschema),
      );
      return hasDirectRules(part) || containsRules(allOf) || containsRules(children);
    }) ?? false
  );
}

export function findSchemasWithRules(schema: Structural): SchemasWithRules {
  const nodes = new Set<Structural>();
  let any = false;
  const visit = (node: Structural): boolean => {
    const { props, properties, additional, items } = node;
    const hasOwnRules = hasDirectRules(props);
    any ||= hasOwnRules;
    let found = hasOwnRules || containsRules(props.allOf);
    for (const property of properties.values()) if (visit(property)) found = true;
    if (typeof additional === "object" && visit(additional)) found = true;
    if (items && visit(items)) found = true;
    if (found) nodes.add(node);
    return found;
  };
  visit(schema);
  return { nodes, any };
}
