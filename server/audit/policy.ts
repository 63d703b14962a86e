/** Decides by an audit policy how much of a request is recorded. */
import type { Event, GroupResources, Policy, PolicyRule } from "../../api/kinds/schema/api/audit.v1.js";
import type { AuthorizationAttributes, ResourceAttributes } from "../auth/authorizer.js";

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
  const unmatched: RequestAuditConfig = { level: "None", omitStages, omitManagedFields };
  const compiled = (rules ?? []).map((rule) => ({
    conditions: conditionsOf(rule),
    config: {
      level: rule.level as AuditLevel,
      omitStages: [...omitStages, ...(rule.omitStages ?? [])],
      omitManagedFields: rule.omitManagedFields ?? omitManagedFields,
    },
  }));
  return (request) =>
    compiled.find(({ conditions }) => conditions.every((holds) => holds(request)))?.config ?? unmatched;
}

type AuditCondition = (request: AuditAttributes) => boolean;

const isForResource = (request: AuditAttributes): request is ResourceAttributes => !("path" in request);

/** Turns each non-empty list of a rule into the condition that one of its entries fits the request. */
function conditionsOf(rule: PolicyRule): AuditCondition[] {
  const anyOf = <T>(
    list: readonly T[] | undefined,
    fits: (entry: T, request: AuditAttributes) => boolean,
  ): AuditCondition[] => (list?.length ? [(request) => list.some((entry) => fits(entry, request))] : []);
  const onResource = [
    ...anyOf(rule.namespaces, (namespace, request) => isForResource(request) && request.namespace === namespace),
    ...anyOf(rule.resources, (entry, request) => isForResource(request) && selectsResource(entry, request)),
  ];
  const onPath = anyOf(rule.nonResourceURLs, (url, request) => "path" in request && selectsPath(url, request.path));
  return [
    ...anyOf(rule.users, (name, { user }) => user?.name === name),
    ...anyOf(rule.userGroups, (group, { user }) => user?.groups.includes(group) === true),
    ...anyOf(rule.verbs, (verb, request) => request.verb === verb),
    ...(onResource.length > 0 ? onResource : onPath),
  ];
}

const selectsPath = (url: string, path: string): boolean =>
  url.endsWith("*") ? path.startsWith(url.replace(/\*+$/, "")) : path === url;

/** Lists the ways in which a policy can refer to the resource of a request. */
const spellingsOf = ({ resource, subresource }: ResourceAttributes): string[] =>
  subresource
    ? ["*", `${resource}/*`, `${resource}/${subresource}`, `*/${subresource}`]
    : ["*", `${resource}/*`, resource];

function selectsResource(
  { group = "", resources, resourceNames }: GroupResources,
  request: ResourceAttributes,
): boolean {
  if (group !== "*" && group !== request.group) return false;
  if (!resources?.length) return true;
  const fitsName = !resourceNames?.length || resourceNames.includes(request.name);
  return fitsName && spellingsOf(request).some((spelling) => resources.includes(spelling));
}
