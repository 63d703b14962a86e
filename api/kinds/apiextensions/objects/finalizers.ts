import { quote } from "../../../machinery/field.js";
import { isQualifiedName } from "../../../machinery/names.js";
import type { ApiObject } from "../../object.js";

const STANDARD: ReadonlySet<string> = new Set(["orphan", "foregroundDeletion", "kubernetes"]);

/**
 * Returns warnings about new finalizers. Source: apiextensions-apiserver
 * pkg/registry/customresource/{strategy,validator}.go.
 */
export function finalizerWarnings({ metadata }: ApiObject, old?: ApiObject): string[] {
  if (!metadata.finalizers?.length) return [];
  const before = new Set(old?.metadata.finalizers);
  const added = new Set(metadata.finalizers.filter((name) => !before.has(name)));
  return [...added].sort().flatMap((name) => {
    const warnings = isQualifiedName(name);
    if (!name.includes("/") && !STANDARD.has(name)) {
      const hint = name.includes(".") ? " including a path (/)" : "";
      warnings.push(
        `prefer a domain-qualified finalizer name${hint} to avoid accidental conflicts with other finalizer writers`,
      );
    }
    return warnings.map((warning) => `metadata.finalizers: ${quote(name)}: ${warning}`);
  });
}
