import type { Event, GroupResources, Policy, PolicyRule } from "../../api/kinds/schema/api/audit.v1.js";
import { type AuthorizationAttributes, isNonResourceRequest, type ResourceAttributes } from "../auth/authorizer.js";

/** The audit levels, from least to most detailed. */
export const LEVELS = ["None", "Metadata", "Request", "RequestResponse"] as const;
export type AuditLevel = (typeof LEVELS)[number];

/** The stages of a request at which events are recorded. */
export const STAGES = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"] as const;
export type AuditStage = (typeof STAGES)[number];

export type { Event as AuditEvent, Policy as AuditPolicy };

/** The policy's decision about one request. */
export interface RequestAuditConfig {
  readonly level: AuditLevel;
  readonly omitStages: readonly string[];
  readonly omitManagedFields: boolean;
}

/**
 * The request attributes that audit rules match against. `user` is undefined if the request was refused before
 * authentication.
 */
export type AuditAttributes =
  AuthorizationAttributes | (Omit<AuthorizationAttributes, "user"> & { readonly user: undefined });

/** The default policy: one event for each request, except for the frequent heartbeats of nodes. */
export const DEFAULT_POLICY: Policy = {
  rules: [{ level: "None", namespaces: ["kube-node-lease"] }, { level: "Metadata" }],
  omitStages: ["RequestReceived"],
};

/**
 * Creates a policy evaluator. The first matching rule wins, and unmatched requests are not logged. Source: apiserver
 * pkg/audit/policy checker.go.
 */
export function createPolicyEvaluator({
  rules,
  omitStages = [],
  omitManagedFields = false,
}: Policy): (request: AuditAttributes) => RequestAuditConfig {
  const configByRule = (rules ?? []).map((rule) => ({
    rule,
    config: {
      level: rule.level as AuditLevel,
      omitStages: [...omitStages, ...(rule.omitStages ?? [])],
      omitManagedFields: rule.omitManagedFields ?? omitManagedFields,
    },
  }));
  const defaultConfig: RequestAuditConfig = { level: "None", omitStages, omitManagedFields };
  return (request) => configByRule.find(({ rule }) => ruleMatches(rule, request))?.config ?? defaultConfig;
}

/** Whether a rule's list restricts anything. An empty list matches every request. */
const isNonEmpty = (list: readonly unknown[] | undefined): list is readonly unknown[] =>
  list !== undefined && list.length > 0;

function ruleMatches(rule: PolicyRule, request: AuditAttributes): boolean {
  const { user, verb } = request;
  if (isNonEmpty(rule.users) && !(user && rule.users.includes(user.name))) return false;
  if (isNonEmpty(rule.userGroups) && !user?.groups.some((group) => rule.userGroups?.includes(group))) return false;
  if (isNonEmpty(rule.verbs) && !rule.verbs.includes(verb)) return false;

  // A rule applies either to resources or to non-resource URLs, or to both if it names neither.
  if (isNonEmpty(rule.namespaces) || isNonEmpty(rule.resources))
    return (
      !isNonResourceRequest(request as AuthorizationAttributes) &&
      ruleMatchesResource(rule, request as ResourceAttributes)
    );
  if (isNonEmpty(rule.nonResourceURLs))
    return "path" in request && rule.nonResourceURLs.some((url) => pathMatches(url, request.path));
  return true;
}

/** Matches a path against a pattern, in which a trailing `*` stands for any suffix. */
const pathMatches = (pattern: string, path: string): boolean =>
  pattern === "*" || pattern === path || (pattern.endsWith("*") && path.startsWith(pattern.replace(/\*+$/, "")));

function ruleMatchesResource({ namespaces, resources }: PolicyRule, request: ResourceAttributes): boolean {
  if (isNonEmpty(namespaces) && !namespaces.includes(request.namespace)) return false;
  return !isNonEmpty(resources) || resources.some((group) => groupMatches(group, request));
}

function groupMatches(
  { group = "", resources, resourceNames }: GroupResources,
  { group: requestGroup, resource, subresource, name }: ResourceAttributes,
): boolean {
  if (group !== requestGroup && group !== "*") return false;
  if (!isNonEmpty(resources)) return true;
  if (isNonEmpty(resourceNames) && !resourceNames.includes(name)) return false;
  const fullResource = subresource ? `${resource}/${subresource}` : resource;
  return resources.some(
    (pattern) =>
      pattern === fullResource ||
      pattern === "*" ||
      (subresource !== "" && pattern === `*/${subresource}`) ||
      pattern === `${resource}/*`,
  );
}
