/**
 * Measures how much of a quota's resources a namespace uses. Source: apiserver pkg/quota/v1 CalculateUsage, generic
 * CalculateUsageStats.
 */

import { addQuantity, formatQuantity, parseQuantity, type Quantity } from "../../../../machinery/quantity.js";
import type { ApiObject } from "../../../object.js";
import type { ResourceList } from "../../../resource-list.js";
import type { ResourceQuotaSpec } from "../../../schema/api/core.v1.js";
import { matchesQuotaScopes, type QuotaEvaluationContext, type QuotaEvaluator } from "./evaluator.js";

const ZERO = parseQuantity("0");

/** A resource and its objects in the quota's namespace; the objects are read only when the quota needs them. */
export interface QuotaResource {
  readonly evaluator: QuotaEvaluator;
  objects(): readonly ApiObject[];
}

/** Adds an object's usage of the named resources to the totals. */
function addUsage(totals: Map<string, Quantity>, usage: ResourceList, names: readonly string[]): void {
  for (const name of names) {
    if (usage[name] !== undefined) totals.set(name, addQuantity(totals.get(name) ?? ZERO, usage[name]));
  }
}

/** Computes the usage of each resource in `spec.hard` that has an evaluator. */
export function calculateUsage(
  spec: Partial<ResourceQuotaSpec>,
  resources: readonly QuotaResource[],
  context: QuotaEvaluationContext,
): ResourceList {
  const hard = Object.keys(spec.hard ?? {});
  // Sums are formatted once, at the end: a namespace may have thousands of pods.
  const used = new Map<string, Quantity>();
  for (const { evaluator, objects } of resources) {
    const names = evaluator.matchingResources(hard, context);
    if (names.length === 0) continue;
    for (const name of names) {
      if (!used.has(name)) used.set(name, ZERO);
    }
    for (const object of objects()) {
      if (matchesQuotaScopes(evaluator, spec, object)) addUsage(used, evaluator.usage(object, context), names);
    }
  }
  return Object.fromEntries([...used].map(([name, amount]) => [name, formatQuantity(amount)]));
}
