/** Matches requests with flow schemas. Source: apiserver pkg/util/flowcontrol/rule.go. */
import type {
  FlowSchemaSpec,
  NonResourcePolicyRule,
  PolicyRulesWithSubjects,
  ResourcePolicyRule,
  Subject,
} from "../../api/kinds/schema/api/flowcontrol.v1.js";
import {
  type AuthorizationAttributes,
  isNonResourceRequest,
  type NonResourceAuthAttributes,
  type ResourceAttributes,
} from "../auth/authorizer.js";
import type { UserInfo } from "../pipeline/types.js";

/** A flow schema rule. `matchesAllRequests` means that it matches every request from its subjects. */
export interface FlowRule extends PolicyRulesWithSubjects {
  readonly matchesAllRequests: boolean;
}

/** Whether a list is `["*"]`. Validation forbids combining a wildcard with other items. */
const isWildcard = (list: readonly string[] | null | undefined): boolean => list?.length === 1 && list[0] === "*";
const matchesValue = (list: readonly string[] | null | undefined, value: string): boolean =>
  isWildcard(list) || list?.includes(value) === true;

const coversAllResources = (rule: ResourcePolicyRule): boolean =>
  rule.clusterScope === true && [rule.verbs, rule.apiGroups, rule.resources, rule.namespaces].every(isWildcard);
const coversAllPaths = (rule: NonResourcePolicyRule): boolean =>
  isWildcard(rule.verbs) && isWildcard(rule.nonResourceURLs);

export const compileFlowRules = ({ rules = [] }: FlowSchemaSpec): FlowRule[] =>
  rules.map((rule) => ({
    ...rule,
    matchesAllRequests:
      (rule.resourceRules ?? []).some(coversAllResources) && (rule.nonResourceRules ?? []).some(coversAllPaths),
  }));

/** Whether a rule has the user as a subject. */
export const matchesSubject = ({ subjects }: FlowRule, user: UserInfo): boolean =>
  subjects?.some((subject) => isSubject(subject, user)) === true;

function isSubject({ kind, user, group, serviceAccount }: Subject, { name, groups }: UserInfo): boolean {
  switch (kind) {
    case "User":
      return user?.name === "*" || user?.name === name;
    case "Group":
      return group !== undefined && (group.name === "*" || groups.includes(group.name));
    case "ServiceAccount": {
      if (!serviceAccount) return false;
      const account = `system:serviceaccount:${serviceAccount.namespace}:`;
      return serviceAccount.name === "*" ? name.startsWith(account) : name === account + serviceAccount.name;
    }
    default:
      return false;
  }
}

/** Whether the rule covers the request's attributes. */
export const ruleMatchesRequest = (
  { resourceRules = [], nonResourceRules = [] }: PolicyRulesWithSubjects,
  attributes: AuthorizationAttributes,
): boolean =>
  isNonResourceRequest(attributes)
    ? nonResourceRules.some((rule) => coversPath(rule, attributes))
    : resourceRules.some((rule) => coversResource(rule, attributes));

function coversResource(
  rule: ResourcePolicyRule,
  { verb, group, resource, subresource, namespace }: ResourceAttributes,
): boolean {
  return (
    matchesValue(rule.verbs, verb) &&
    matchesValue(rule.resources, subresource ? `${resource}/${subresource}` : resource) &&
    matchesValue(rule.apiGroups, group) &&
    (namespace ? matchesValue(rule.namespaces, namespace) : rule.clusterScope === true)
  );
}

function coversPath(
  { verbs, nonResourceURLs }: NonResourcePolicyRule,
  { verb, path }: NonResourceAuthAttributes,
): boolean {
  const isBelow = (url: string): boolean => {
    const prefix = url.replace(/\*$/, "");
    return path.startsWith(prefix.endsWith("/") ? prefix : `${prefix}/`);
  };
  return (
    matchesValue(verbs, verb) && nonResourceURLs?.some((url) => url === "*" || url === path || isBelow(url)) === true
  );
}
