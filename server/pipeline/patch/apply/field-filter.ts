/** Keeps the fields that an endpoint resets out of ownership. Source: structured-merge-diff merge/update.go. */
import type { Comparison } from "./compare.js";
import { type FieldSet, recursiveDifference } from "./field-set.js";

/** Excludes the fields at and below `resetFields` from ownership. */
export interface FieldFilter {
  readonly resetFields?: FieldSet;
}

export const filterSet = (set: FieldSet, { resetFields }: FieldFilter): FieldSet =>
  resetFields ? recursiveDifference(set, resetFields) : set;

export function filterComparison(comparison: Comparison, filter: FieldFilter): Comparison {
  if (!filter.resetFields) return comparison;
  return {
    removed: filterSet(comparison.removed, filter),
    modified: filterSet(comparison.modified, filter),
    added: filterSet(comparison.added, filter),
  };
}
