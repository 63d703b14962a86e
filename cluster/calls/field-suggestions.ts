/** Suggests the intended name for a misspelt field in a manifest. */
import type { Structural } from "../../api/kinds/apiextensions/structural.js";
import { didYouMean } from "../../api/kinds/nearest.js";
import { fieldsOf } from "../../api/kinds/schema/index.js";
import type { KindSchema } from "../../api/kinds/schema/schema.js";
import type { TypeRef } from "../../api/kinds/schema/types.js";

/**
 * Splits a path such as `spec.containers[0].imge` into segments. A map key that contains dots is wrongly split too.
 * This is harmless, because there are no known fields to suggest below such a key.
 */
const splitFieldPath = (path: string): string[] => path.replaceAll("[", ".[").split(".");

function builtInFields(struct: string, parents: readonly string[]): Iterable<string> {
  let current: TypeRef | undefined = { k: "struct", name: struct };
  for (const part of parents) {
    if (current?.k === "struct") current = fieldsOf(current.name).get(part)?.type;
    else current = current?.k === "list" || current?.k === "map" ? current.of : undefined;
  }
  return current?.k === "struct" ? fieldsOf(current.name).keys() : [];
}

function customFields(structural: Structural | undefined, parents: readonly string[]): Iterable<string> {
  let current = structural;
  for (const part of parents) {
    const { properties, additional, items } = current ?? {};
    current = part.startsWith("[")
      ? items
      : (properties?.get(part) ?? (typeof additional === "object" ? additional : undefined));
  }
  return current?.properties.keys() ?? [];
}

/** Appends the most similar field name to a strict decoding error, such as `Did you mean "replicas"?`. */
export function withFieldSuggestion(schema: KindSchema, finding: string): string {
  const path = /^unknown field "(.+)"$/.exec(finding)?.[1];
  if (!path) return finding;
  const parts = splitFieldPath(path);
  const name = parts.pop() ?? "";
  return (
    finding +
    didYouMean(
      name,
      schema.builtIn ? builtInFields(schema.name, parts) : customFields(schema.structural, parts),
    ).replace(/^ /, ". ")
  );
}
