/** Matches requests with flow schemas. Source: apiserver pkg/util/flowcontrol/rule.go. */
import type {
  FlowSchemaSpec,
  NonResourcePolicyRule,
  ResourcePolicyRule,
  Subject,
} from "../../api/kinds/schema/api/flowcontrol.v1.js";
import { type AuthorizationAttributes, isNonResourceRequest } from "../auth/authorizer.js";
import type { UserInfo } from "../auth/user.js";

/** A list of allowed values, prepared for lookups. */
type FlowValueSet = Pick<ReadonlySet<string>, "has">;

/** A flow schema rule, prepared for matching. */
export interface FlowRule {
  readonly subjects: readonly Subject[];
  /** Whether the rule matches every request from its subjects. */
  readonly matchesAllRequests: boolean;
  readonly resourceSets: readonly Record<"verbs" | "groups" | "resources" | "scopes", FlowValueSet>[];
  readonly pathSets: readonly Record<"verbs" | "paths", FlowValueSet>[];
}

/** Whether a list is `["*"]`. Validation forbids combining a wildcard with other items. */
const isWildcard = (list: readonly string[] | null | undefined): boolean => list?.length === 1 && list[0] === "*";

const coversAllResources = (rule: ResourcePolicyRule): boolean =>
  rule.clusterScope === true && [rule.verbs, rule.apiGroups, rule.resources, rule.namespaces].every(isWildcard);
const coversAllPaths = (rule: NonResourcePolicyRule): boolean =>
  isWildcard(rule.verbs) && isWildcard(rule.nonResourceURLs);

const EVERYTHING: FlowValueSet = { has: () => true };

const valueSet = (list: readonly string[] | null | undefined): FlowValueSet =>
  isWildcard(list) ? EVERYTHING : new Set(list);

/** Returns a rule's namespaces, in which "" stands for the cluster scope. */
function scopeSet({ namespaces, clusterScope }: ResourcePolicyRule): FlowValueSet {
  const named = valueSet(namespaces);
  return { has: (namespace) => (namespace ? named.has(namespace) : clusterScope === true) };
}

/** Returns the URLs and all paths below them, with or without a final slash or star. */
function pathSet(urls: readonly string[]): FlowValueSet {
  if (urls.includes("*")) return EVERYTHING;
  const folders = urls.map((url) => url.replace(/\/?\*?$/, "/"));
  return { has: (path) => urls.includes(path) || folders.some((folder) => path.startsWith(folder)) };
}

export const compileFlowRules = ({ rules = [] }: FlowSchemaSpec): FlowRule[] =>
  rules.map(({ subjects, resourceRules, nonResourceRules }) => ({
    subjects: subjects ?? [],
    matchesAllRequests: (resourceRules ?? []).some(coversAllResources) && (nonResourceRules ?? []).some(coversAllPaths),
    resourceSets: (resourceRules ?? []).map((rule) => ({
      verbs: valueSet(rule.verbs),
      groups: valueSet(rule.apiGroups),
      resources: valueSet(rule.resources),
      scopes: scopeSet(rule),
    })),
    pathSets: (nonResourceRules ?? []).map((rule) => ({
      verbs: valueSet(rule.verbs),
      paths: pathSet(rule.nonResourceURLs ?? []),
    })),
  }));

/** Returns the name in a subject, with the user's names of that kind. Undefined if the subject cannot be this user. */
function namesToCompare(
  { kind, user, group, serviceAccount }: Subject,
  { name, groups }: UserInfo,
): { readonly wanted: string; readonly actual: readonly string[] } | undefined {
  if (kind === "User") return user && { wanted: user.name, actual: [name] };
  if (kind === "Group") return group && { wanted: group.name, actual: groups };
  if (kind !== "ServiceAccount" || !serviceAccount) return undefined;
  const prefix = `system:serviceaccount:${serviceAccount.namespace}:`;
  return name.startsWith(prefix) ? { wanted: serviceAccount.name, actual: [name.slice(prefix.length)] } : undefined;
}

/** Whether a rule has the user as a subject. */
export const matchesSubject = ({ subjects }: FlowRule, user: UserInfo): boolean =>
  subjects.some((subject) => {
    const names = namesToCompare(subject, user);
    return names && (names.wanted === "*" || names.actual.includes(names.wanted));
  });

/** Whether the rule covers the request's attributes. */
export function ruleMatchesRequest({ resourceSets, pathSets }: FlowRule, request: AuthorizationAttributes): boolean {
  if (isNonResourceRequest(request))
    return pathSets.some(({ verbs, paths }) => verbs.has(request.verb) && paths.has(request.path));
  const { verb, group, namespace, resource, subresource } = request;
  return resourceSets.some(
    ({ verbs, groups, scopes, resources }) =>
      groups.has(group) &&
      verbs.has(verb) &&
      scopes.has(namespace) &&
      resources.has(subresource ? `${resource}/${subresource}` : resource),
  );
}
