import { aggregatedRules } from "../../api/kinds/rbac/aggregate.js";
import type { ClusterRole, PolicyRule } from "../../api/kinds/schema/api/rbac.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";

/** The new rules of an aggregated role that is out of date. */
interface RulesUpdate {
  readonly name: string;
  readonly rules: readonly PolicyRule[];
}

/**
 * Maps each up-to-date aggregated role to the list of roles that it was checked against. A forked cluster shares the
 * role objects, so this cache lets it skip the check at startup.
 */
const upToDate = new WeakMap<ClusterRole, readonly ClusterRole[]>();
const haveIdenticalItems = (a: readonly ClusterRole[] | undefined, b: readonly ClusterRole[]): boolean =>
  a?.length === b.length && b.every((role, i) => role === a[i]);

/**
 * Computes the new rules of each outdated aggregated ClusterRole, sorted by name. A role that selects another
 * aggregated role picks up that role's new rules in the next sync.
 */
export function planAggregation(roles: readonly ClusterRole[]): RulesUpdate[] {
  return roles.flatMap((role) => {
    if (!role.aggregationRule || role.metadata.deletionTimestamp) return [];
    const isAlreadyChecked = haveIdenticalItems(upToDate.get(role), roles);
    if (isAlreadyChecked) return [];

    const rules = aggregatedRules(role, roles);
    if (!semanticEqual(rules, role.rules)) return [{ name: role.metadata.name ?? "", rules }];
    upToDate.set(role, roles);
    return [];
  });
}
