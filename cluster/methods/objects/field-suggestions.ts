/** Suggests the intended name for a misspelt field in a manifest. */

import { didYouMean } from "../../../api/kinds/nearest.js";
import { fieldsOf } from "../../../api/kinds/schema/index.js";
import type { KindSchema, Structural } from "../../../api/kinds/schema/schema.js";
import type { TypeRef } from "../../../api/kinds/schema/types.js";

/**
 * Splits a path such as `spec.containers[0].imge` into segments. A map key that contains dots is wrongly split too.
 * This is harmless, because there are no known fields to suggest below such a key.
 */
const splitFieldPath = (path: string): string[] => path.replaceAll("[", ".[").split(".");

/** Lists the field names at the path `parents` in a built-in type. */
function builtInFields(struct: string, parents: readonly string[]): Iterable<string> {
  let current: TypeRef | undefined = { k: "struct", name: struct };
  for (const part of parents) {
    if (current?.k === "struct") current = fieldsOf(current.name).get(part)?.type;
    else if (current?.k === "list" || current?.k === "map") current = current.of;
    else return [];
  }
  return current?.k === "struct" ? fieldsOf(current.name).keys() : [];
}

/** Lists the field names at the path `parents` in a CRD's schema. */
function customFields(structural: Structural | undefined, parents: readonly string[]): Iterable<string> {
  let current = structural;
  for (const part of parents) {
    const { properties, additional, items } = current ?? {};
    const isListIndex = part.startsWith("[");
    const mapValueSchema = typeof additional === "object" ? additional : undefined;
    current = isListIndex ? items : (properties?.get(part) ?? mapValueSchema);
  }
  return current?.properties.keys() ?? [];
}

/** Appends the most similar field name to a strict decoding error, such as `Did you mean "replicas"?`. */
export function withFieldSuggestion(schema: KindSchema, finding: string): string {
  const path = /^unknown field "(.+)"$/.exec(finding)?.[1];
  if (!path) return finding;
  const parts = splitFieldPath(path);
  const name = parts.pop() ?? "";
  const knownFields = schema.builtIn ? builtInFields(schema.name, parts) : customFields(schema.structural, parts);
  // The suggestion is empty or starts with a space. Put a full stop before it.
  return finding + didYouMean(name, knownFields).replace(/^ /, ". ");
}
