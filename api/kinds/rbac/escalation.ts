/**
 * Detects privilege escalation, by finding the requested permissions that the user's own ("held") rules do not cover.
 * For each verb, group, resource and name, a bit set records which held rules allow it. A permission is covered if one
 * rule is in all four sets. Upstream lists every combination, which needs too much memory for the longest rules.
 * mockube instead caches results by bit set, and lists only the uncovered combinations. Source: component-helpers
 * auth/rbac/validation/policy_comparator.go.
 */

import { MAX_FIELD_ERRORS } from "../../machinery/field.js";
import type { PolicyRule } from "../schema/api/rbac.v1.js";
import { pathCovers } from "./rules.js";

/** A bit set of rules, with the first rule in the lowest bit. */
type RuleBits = bigint;

/**
 * Returns a function that finds the rules that allow a value. `lists[i]` holds the values that rule `i` allows, and
 * `wildcardRules` allow every value.
 */
function indexRules(
  lists: readonly (readonly string[] | null | undefined)[],
  wildcardRules: RuleBits,
): (value: string) => RuleBits {
  const rulesByValue = new Map<string, RuleBits>();
  lists.forEach((list, i) => {
    for (const value of list ?? []) rulesByValue.set(value, (rulesByValue.get(value) ?? 0n) | (1n << BigInt(i)));
  });
  return (value) => wildcardRules | (rulesByValue.get(value) ?? 0n);
}

const matchingRules = (rules: readonly PolicyRule[], test: (rule: PolicyRule) => boolean): RuleBits =>
  rules.reduce((bits, rule, i) => (test(rule) ? bits | (1n << BigInt(i)) : bits), 0n);

/** Caches results by argument. */
function memoize<K, V>(compute: (key: K) => V): (key: K) => V {
  const cache = new Map<K, V>();
  return (key) => {
    let value = cache.get(key);
    if (value === undefined) {
      value = compute(key);
      cache.set(key, value);
    }
    return value;
  };
}

/**
 * Splits `requested` into single permissions, and returns those that no rule in `held` covers. Returns at most
 * MAX_FIELD_ERRORS permissions.
 */
export function findUncoveredRules(held: readonly PolicyRule[], requested: readonly PolicyRule[]): PolicyRule[] {
  const rulesForVerb = indexRules(
    held.map((rule) => rule.verbs),
    matchingRules(held, (rule) => rule.verbs?.includes("*") === true),
  );
  const rulesForGroup = indexRules(
    held.map((rule) => rule.apiGroups),
    matchingRules(held, (rule) => rule.apiGroups?.includes("*") === true),
  );
  const rulesForExactResource = indexRules(
    held.map((rule) => rule.resources),
    matchingRules(held, (rule) => rule.resources?.includes("*") === true),
  );
  const rulesForResource = (resource: string): RuleBits => {
    // A subresource such as `pods/scale` is also allowed by `*/scale`.
    const slash = resource.indexOf("/");
    return rulesForExactResource(resource) | (slash < 0 ? 0n : rulesForExactResource(`*${resource.slice(slash)}`));
  };
  const rulesForAnyName = matchingRules(held, (rule) => !rule.resourceNames?.length);
  const rulesForName = indexRules(
    held.map((rule) => rule.resourceNames),
    rulesForAnyName,
  );
  const rulesForPath = (path: string): RuleBits =>
    rulesForAnyName &
    matchingRules(held, (rule) => rule.nonResourceURLs?.some((url) => pathCovers(url, path)) === true);

  const uncovered: PolicyRule[] = [];
  for (const rule of requested) {
    const nameEntries = (rule.resourceNames ?? []).map((name) => ({ name, allowedBy: rulesForName(name) }));
    const verbEntries = (rule.verbs ?? []).map((verb) => ({ verb, allowedBy: rulesForVerb(verb) }));
    const resourceEntries = (rule.resources ?? []).map((resource) => ({
      resource,
      allowedBy: rulesForResource(resource),
    }));
    // The search picks a group, then a resource, a verb and a name. At each step, `candidates` is the set of held rules
    // that allow everything picked so far.
    const missingNames = memoize((candidates: RuleBits) =>
      nameEntries.filter((entry) => (entry.allowedBy & candidates) === 0n),
    );
    const isMissing = (candidates: RuleBits): boolean =>
      nameEntries.length > 0 ? missingNames(candidates).length > 0 : (rulesForAnyName & candidates) === 0n;
    const missingVerbs = memoize((candidates: RuleBits) =>
      verbEntries.filter((entry) => isMissing(entry.allowedBy & candidates)),
    );
    const missingResources = memoize((candidates: RuleBits) =>
      resourceEntries.filter((entry) => missingVerbs(entry.allowedBy & candidates).length > 0),
    );
    for (const group of rule.apiGroups ?? []) {
      const groupRules = rulesForGroup(group);
      for (const { resource, allowedBy: resourceRules } of missingResources(groupRules))
        for (const { verb, allowedBy: verbRules } of missingVerbs(resourceRules & groupRules)) {
          const permission: PolicyRule = { verbs: [verb], apiGroups: [group], resources: [resource] };
          if (nameEntries.length === 0) uncovered.push(permission);
          else
            for (const { name } of missingNames(verbRules & resourceRules & groupRules))
              uncovered.push({ ...permission, resourceNames: [name] });
          if (uncovered.length >= MAX_FIELD_ERRORS) return uncovered.slice(0, MAX_FIELD_ERRORS);
        }
    }
    for (const url of rule.nonResourceURLs ?? []) {
      const urlRules = rulesForPath(url);
      for (const entry of verbEntries)
        if ((entry.allowedBy & urlRules) === 0n) uncovered.push({ verbs: [entry.verb], nonResourceURLs: [url] });
      if (uncovered.length >= MAX_FIELD_ERRORS) return uncovered.slice(0, MAX_FIELD_ERRORS);
    }
  }
  return uncovered;
}
