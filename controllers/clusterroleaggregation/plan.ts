import { aggregatedRules } from "../../api/kinds/rbac/aggregate.js";
import type { ClusterRole, PolicyRule } from "../../api/kinds/schema/api/rbac.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";

/** A role whose rules no longer match its parts, with the right rules. */
interface Correction {
  readonly name: string;
  readonly rules: readonly PolicyRule[];
}

/**
 * Aggregated roles that were right, with the roles that they were compared with. Forks have the same objects, and check
 * them when they start.
 */
const right = new WeakMap<ClusterRole, readonly ClusterRole[]>();
const areSame = (a: readonly ClusterRole[] | undefined, b: readonly ClusterRole[]): boolean =>
  a?.length === b.length && b.every((role, i) => role === a[i]);

/**
 * What to correct among all cluster roles, in the order of their names. A role that aggregates another aggregated role
 * is right one round later.
 */
export function planAggregation(roles: readonly ClusterRole[]): Correction[] {
  return roles.flatMap((role) => {
    if (!role.aggregationRule || role.metadata.deletionTimestamp || areSame(right.get(role), roles)) return [];
    const rules = aggregatedRules(role, roles);
    if (!semanticEqual(rules, role.rules)) return [{ name: role.metadata.name ?? "", rules }];
    right.set(role, roles);
    return [];
  });
}
