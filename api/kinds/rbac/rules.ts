/**
 * What a rule allows, and how errors print rules. Sources: pkg/apis/rbac/v1/evaluation_helpers.go, component-helpers
 * auth/rbac/validation/policy_comparator.go, pkg/registry/rbac/validation/policy_compact.go.
 */
import { quote } from "../../machinery/field.js";
import type { PolicyRule } from "../schema/api/rbac.v1.js";

/** An action on a resource. */
export interface ResourceAccess {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly name: string;
}

const allows = (list: readonly string[] | null | undefined, value: string): boolean =>
  list?.some((entry) => entry === "*" || entry === value) ?? false;

/** Whether the rule allows an access to a resource. */
export function allowsResource(
  rule: PolicyRule,
  { verb, group, resource, subresource, name }: ResourceAccess,
): boolean {
  if (!allows(rule.verbs, verb) || !allows(rule.apiGroups, group)) return false;
  const combined = subresource ? `${resource}/${subresource}` : resource;
  const coversResource = (allowed: string): boolean =>
    allowed === "*" || allowed === combined || (subresource !== "" && allowed === `*/${subresource}`);
  if (!rule.resources?.some(coversResource)) return false;
  // A rule without resource names applies to all objects.
  return !rule.resourceNames?.length || rule.resourceNames.includes(name);
}

/** Whether the rule allows a verb on a non-resource path. */
export const allowsPath = (rule: PolicyRule, verb: string, path: string): boolean =>
  allows(rule.verbs, verb) && (rule.nonResourceURLs?.some((url) => url === "*" || pathCovers(url, path)) ?? false);

/** Whether a rule's path pattern covers a path. For example, `/healthz/*` covers `/healthz/ping`. */
export function pathCovers(pattern: string, path: string): boolean {
  if (pattern === path) return true;
  if (!pattern.endsWith("*")) return false;
  let prefixLength = pattern.length;
  while (pattern[prefixLength - 1] === "*") prefixLength--;
  return path.startsWith(pattern.slice(0, prefixLength));
}

/** Formats a rule for error messages, as in `{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}`. */
function formatRule(rule: PolicyRule): string {
  const fields = {
    APIGroups: rule.apiGroups,
    Resources: rule.resources,
    NonResourceURLs: rule.nonResourceURLs,
    ResourceNames: rule.resourceNames,
    Verbs: rule.verbs,
  };
  const parts = Object.entries(fields).flatMap(([name, list]) => (list?.length ? [`${name}:${quoteAll(list)}`] : []));
  return `{${parts.join(", ")}}`;
}

/** Formats a list of strings like Go's %q. */
export const quoteAll = (list: readonly string[]): string => `[${list.map(quote).join(" ")}]`;

const byBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** Formats the missing permissions, one per line, for a privilege escalation error. */
export function describeMissingRules(missing: readonly PolicyRule[]): string {
  const lines = new Map<string, PolicyRule & { verbs: string[] }>();
  for (const [index, rule] of missing.entries()) {
    // Rules about the same objects share a line. A rule about a URL never does, so its key is unique.
    const key = JSON.stringify(
      rule.nonResourceURLs?.length ? index : [rule.apiGroups, rule.resources, rule.resourceNames],
    );
    const line = lines.get(key) ?? { ...rule, verbs: [] as string[] };
    line.verbs.push(...(rule.verbs ?? []));
    lines.set(key, line);
  }
  const texts = new Set(Array.from(lines.values(), formatRule));
  return [...texts].sort(byBytes).join("\n");
}
