import type { Kind } from "./kind.js";
import { builtInSchema } from "./schema/schema.js";

type KindNames = Pick<Kind, "group" | "version" | "kind" | "resource" | "singular" | "schema">;

/**
 * Returns the plural resource name for a lowercase kind name. Source: apimachinery pkg/api/meta
 * UnsafeGuessKindToResource.
 */
function pluralOf(singular: string): string {
  if (singular === "endpoints") return singular;
  if (singular.endsWith("s")) return `${singular}es`;
  return singular.endsWith("y") ? `${singular.slice(0, -1)}ies` : `${singular}s`;
}

/** Derives a built-in kind's resource names and schema from its apiVersion and kind. */
export function builtInKind(apiVersion: string, kind: string): KindNames {
  const [group, version] = apiVersion.includes("/") ? apiVersion.split("/") : ["", apiVersion];
  const singular = kind.toLowerCase();
  // Schema names use only the first label of the group, such as `networking` for `networking.k8s.io`.
  const schemaGroup = group.split(".")[0] || "core";
  const schema = builtInSchema(`io.k8s.api.${schemaGroup}.${version}.${kind}`);
  return { group, version, kind, resource: pluralOf(singular), singular, schema };
}
