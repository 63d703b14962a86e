import type { Unstructured } from "../../api/kinds/object.js";
import { findSyntaxError } from "./documents.js";
import { isBuiltIn } from "./groups.js";

/**
 * Matches Helm-specific template expressions. A bare `{{` is not enough, because alerts, workflows and messages use it
 * too.
 */
const HELM =
  /\{\{-?\s*(?:\.(?:Values|Release|Chart|Capabilities|Template|Files)\b|include\s+"|(?:if|with|range|end|else)\b)/;

/** Returns the 1-based number of the first line with `{{`, preferring lines with Helm-specific syntax. */
export function findTemplateLine(text: string): number | undefined {
  const lines = text.split("\n");
  const helmIndex = lines.findIndex((line) => HELM.test(line));
  const index = helmIndex >= 0 ? helmIndex : lines.findIndex((line) => line.includes("{{"));
  return index < 0 ? undefined : index + 1;
}

/** An expression of a Go or Jinja template. */
const EXPRESSION = /\{[{%].*?(?:[}%]\}|$)/gs;

/** Whether template expressions are why a document is no valid YAML. In a quoted alert, for example, they do no harm. */
export async function isBrokenByTemplate(text: string): Promise<boolean> {
  if (!text.includes("{{")) return false;
  if (HELM.test(text)) return true;
  const plain = text.replace(EXPRESSION, (expression) => expression.replace(/[^\n]/g, ""));
  return (await findSyntaxError(plain)) !== (await findSyntaxError(text));
}

/**
 * Whether an object is an unrendered template that happens to be valid YAML.
 * - In apiVersion, kind and metadata, any `{{` counts.
 * - In the other fields of built-in kinds, only Helm-specific expressions count.
 * - Annotations, the data of ConfigMaps and Secrets, and the bodies of custom objects are not checked, because they may
 *   hold templates for other programs.
 */
export function isTemplate({ apiVersion, kind, metadata, data, stringData, ...content }: Unstructured): boolean {
  const { annotations, ...otherMetadata } = metadata ?? {};
  if (containsMatch([apiVersion, kind, otherMetadata], /\{\{/)) return true;
  // CRDs are skipped, because their descriptions may mention templates.
  return isBuiltIn(apiVersion) && kind !== "CustomResourceDefinition" && containsMatch(content, HELM);
}

function containsMatch(value: unknown, pattern: RegExp): boolean {
  if (typeof value === "string") return pattern.test(value);
  return (
    typeof value === "object" &&
    value !== null &&
    Object.entries(value).some(([key, item]) => pattern.test(key) || containsMatch(item, pattern))
  );
}
