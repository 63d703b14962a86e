/**
 * How a resource's objects are charged to quotas. Source: apiserver pkg/quota/v1 (interfaces.go, generic/evaluator.go).
 */

import type { ApiObject } from "../../../object.js";
import type { ResourceList } from "../../../resource-list.js";
import type { Pod, ResourceQuotaSpec, ScopedResourceSelectorRequirement } from "../../../schema/api/core.v1.js";
import type { DeviceClass, ResourceClaim } from "../../../schema/api/resource.v1.js";

export type ScopeRequirement = ScopedResourceSelectorRequirement;

/** The parts of a write that quotas need. */
export interface QuotaRequest<T extends ApiObject = ApiObject> {
  readonly operation: "CREATE" | "UPDATE";
  readonly subresource: string;
  readonly object: T;
  /** Undefined on creates. */
  readonly old: T | undefined;
}

/** The cluster state that quota evaluators can read. */
export interface QuotaEvaluationContext {
  /** Milliseconds since the epoch. */
  readonly now: number;
  deviceClasses(): readonly DeviceClass[];
  pod(namespace: string, name: string): Pod | undefined;
  resourceClaims(namespace: string): readonly ResourceClaim[];
}

export interface QuotaEvaluator<T extends ApiObject = ApiObject> {
  readonly group: string;
  readonly resource: string;
  /** Whether the request can change quota usage. */
  handles(request: QuotaRequest<T>): boolean;
  /** Returns the resources of a quota that this evaluator measures. */
  matchingResources(names: readonly string[], context: QuotaEvaluationContext): string[];
  /** Returns an error message if the object lacks a value that the quota requires. */
  checkConstraints?(required: readonly string[], object: T): string | undefined;
  /** Whether a scope matches the object. Without this function no scope matches. */
  matchesScope?(scope: ScopeRequirement, object: T): boolean;
  usage(object: T, context: QuotaEvaluationContext): ResourceList;
}

/** Returns an object count quota name, such as `count/pods` or `count/deployments.apps`. */
export const objectCountName = (group: string, resource: string): string =>
  `count/${resource}${group ? `.${group}` : ""}`;

/**
 * Returns an evaluator that counts objects as `count/<resource>`. If `alias` is given, they are also counted under that
 * older quota name.
 */
export function countEvaluator(group: string, resource: string, alias?: string): QuotaEvaluator {
  const names = [objectCountName(group, resource), ...(alias ? [alias] : [])];
  const usage: ResourceList = Object.fromEntries(names.map((name) => [name, "1"]));
  return {
    group,
    resource,
    handles: ({ operation, subresource }) => operation === "CREATE" && subresource === "",
    matchingResources: (wanted) => wanted.filter((name) => names.includes(name)),
    usage: () => usage,
  };
}

/** Returns a quota's scopes from both `scopes` and `scopeSelector`. */
const scopesOf = (spec: Partial<ResourceQuotaSpec> | undefined): ScopeRequirement[] => [
  ...(spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: "Exists" })),
  ...(spec?.scopeSelector?.matchExpressions ?? []),
];

/** Whether all scopes of a quota match the object. */
export const matchesQuotaScopes = (
  evaluator: QuotaEvaluator,
  spec: Partial<ResourceQuotaSpec> | undefined,
  object: ApiObject,
): boolean => scopesOf(spec).every((scope) => evaluator.matchesScope?.(scope, object) ?? false);

/**
 * Whether a scope requirement matches an object's value for that scope, such as its priority class name. Source:
 * ScopedResourceSelectorRequirementsAsSelector.
 */
export function scopeSelects({ operator, values = [] }: ScopeRequirement, value: string | undefined): boolean {
  switch (operator) {
    case "In":
      return value !== undefined && values.includes(value);
    case "NotIn":
      return value === undefined || !values.includes(value);
    case "DoesNotExist":
      return value === undefined;
    default:
      return operator === "Exists" && value !== undefined;
  }
}
