/** The rules of an aggregated ClusterRole. Source: pkg/controller/clusterroleaggregation syncClusterRole. */
import { labelSelectorAsSelector } from "../labels.js";
import type { ClusterRole, PolicyRule } from "../schema/api/rbac.v1.js";

type RoleSelector = Parameters<typeof labelSelectorAsSelector>[0];

/** Returns a key for finding duplicate rules. A missing list gives the same key as an empty list. */
const ruleKey = (rule: PolicyRule): string =>
  JSON.stringify([
    rule.verbs ?? [],
    rule.apiGroups ?? [],
    rule.resources ?? [],
    rule.resourceNames ?? [],
    rule.nonResourceURLs ?? [],
  ]);

/**
 * Returns the other roles that `role` selects, in selector order. A role appears once for each selector that matches
 * it.
 */
function selectedRoles(role: ClusterRole, roles: readonly ClusterRole[]): ClusterRole[] {
  const selectors = (role.aggregationRule?.clusterRoleSelectors ?? []) as RoleSelector[];
  return selectors.flatMap((roleSelector) => {
    const selector = labelSelectorAsSelector(roleSelector);
    return roles.filter(
      ({ metadata }) => metadata.name !== role.metadata.name && selector.matches(metadata.labels ?? {}),
    );
  });
}

/** Collects the distinct rules of the roles that `role` selects, in selector order. `roles` must be sorted by name. */
export function aggregatedRules(role: ClusterRole, roles: readonly ClusterRole[]): PolicyRule[] {
  const result = new Map<string, PolicyRule>();
  for (const other of selectedRoles(role, roles)) {
    for (const rule of other.rules ?? []) {
      const key = ruleKey(rule);
      if (!result.has(key)) result.set(key, rule);
    }
  }
  return [...result.values()];
}
