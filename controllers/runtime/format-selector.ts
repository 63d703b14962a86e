import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import { byEntryKey } from "../../api/machinery/compare.js";

/** A selector as Go prints it. Source: the generated String method of metav1.LabelSelector. */
export function formatLabelSelectorAsGo(selector: LabelSelector | null | undefined): string {
  if (!selector) return "nil";
  const labels = Object.entries(selector.matchLabels ?? {})
    .sort(byEntryKey)
    .map(([key, value]) => `${key}: ${value},`);
  const expressions = (selector.matchExpressions ?? []).map(
    ({ key, operator, values }) =>
      `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${(values ?? []).join(" ")}],},`,
  );
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},MatchExpressions:[]LabelSelectorRequirement{${expressions.join("")}},}`;
}
