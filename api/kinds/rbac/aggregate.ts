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

/** Collects the distinct rules of the roles that `role` selects, in selector order. `roles` must be sorted by name. */
export function aggregatedRules(role: ClusterRole, roles: readonly ClusterRole[]): PolicyRule[] {
  const result = new Map<string, PolicyRule>();
  for (const roleSelector of (role.aggregationRule?.clusterRoleSelectors ?? []) as RoleSelector[]) {
    const selector = labelSelectorAsSelector(roleSelector);
    for (const other of roles) {
      if (other.metadata.name === role.metadata.name || !selector.matches(other.metadata.labels ?? {})) continue;
      for (const rule of other.rules ?? []) {
        const key = ruleKey(rule);
        if (!result.has(key)) result.set(key, rule);
      }
    }
  }
  return [...result.values()];
}
