/**
 * Users can only grant permissions that they have themselves, unless they have the verb escalate (roles) or bind
 * (bindings). Sources: pkg/registry/rbac/{role,clusterrole,rolebinding,clusterrolebinding}/policybased,
 * pkg/registry/rbac/escalation_check.go, pkg/registry/rbac/validation ConfirmNoEscalation.
 */

import { aggregateMessages } from "../../../api/kinds/go-fmt.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { findUncoveredRules } from "../../../api/kinds/rbac/escalation.js";
import { describeMissingRules, quoteAll } from "../../../api/kinds/rbac/rules.js";
import type { ClusterRole, PolicyRule, RoleBinding, RoleRef } from "../../../api/kinds/schema/api/rbac.v1.js";
import { quote } from "../../../api/machinery/field.js";
import { isPrivileged } from "../../auth/authorizer.js";
import { clusterRules, getRoleReferenceRules, type MissingRole, namespaceRules } from "../../auth/rbac/resolver.js";
import { bareInternalError, forbidden, notFound, qualifiedResource } from "../../errors.js";
import { isOnlyMutatingGCFields } from "../admission/owner-references.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import { groupResourceOf } from "../contracts/responses.js";
import { actionOn, type DecisionServices, type RequestContext, type RequestTarget } from "../contracts/types.js";

/** The permissions needed to write an aggregated role, which can acquire any rule. */
const FULL_AUTHORITY: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
  { verbs: ["*"], nonResourceURLs: ["*"] },
];

/** Throws if a write would grant permissions that the user does not have. */
type EscalationCheck<T> = (
  object: T,
  old: T | undefined,
  target: RequestTarget,
  ctx: RequestContext,
  services: DecisionServices,
) => void;

const createEscalationHook = <T extends ApiObject>(guard: EscalationCheck<T>): ResourceHook<T> => ({
  authorizeCreate: (object, target, ctx, services) => {
    if (!ctx.trusted && !isPrivileged(ctx.user)) guard(object, undefined, target, ctx, services);
  },
  authorizeUpdate: (object, old, target, ctx, services) => {
    if (!ctx.trusted && !isPrivileged(ctx.user) && !isOnlyMutatingGCFields(object, old))
      guard(object, old, target, ctx, services);
  },
});

const guardRole: EscalationCheck<ClusterRole> = (object, old, target, ctx, services) => {
  if (services.authorizer.authorize(actionOn(ctx.user, "escalate", target)).allowed) return;
  confirmNoEscalation(object.rules ?? [], object, target, ctx, services);

  if (!isAggregated(object) && !isAggregated(old)) return;
  const clusterWideRules = getUserRules(ctx, services, /* namespace */ "").rules;
  if (findUncoveredRules(clusterWideRules, FULL_AUTHORITY).length > 0)
    throw forbidden(
      groupResourceOf(target.kind),
      object.metadata.name ?? "",
      "must have cluster-admin privileges to use the aggregationRule",
    );
};

const isAggregated = (role: ClusterRole | undefined): boolean =>
  (role?.aggregationRule?.clusterRoleSelectors?.length ?? 0) > 0;

const RESOURCE_BY_ROLE_KIND: Readonly<Record<string, string>> = { ClusterRole: "clusterroles", Role: "roles" };

const guardBinding: EscalationCheck<RoleBinding> = (object, _old, target, ctx, services) => {
  const { kind, namespace } = target;
  const ref: RoleRef = object.roleRef;
  const resource = RESOURCE_BY_ROLE_KIND[ref.kind];
  if (!resource) throw bareInternalError(`unsupported role reference kind: ${quote(ref.kind ?? "")}`);
  const bindAttributes = {
    user: ctx.user,
    verb: "bind",
    group: ref.apiGroup ?? "",
    resource,
    subresource: "",
    namespace,
    name: ref.name ?? "",
  };
  if (services.authorizer.authorize(bindAttributes).allowed) return;

  const rules = getRoleReferenceRules(services.store, ref, namespace);
  // If the role does not exist, the error names the binding's resource type instead of the role's. Upstream does the
  // same, because it looks up the role through the binding's registry.
  if (!Array.isArray(rules)) throw notFound(groupResourceOf(kind), (rules as MissingRole).name);
  confirmNoEscalation(rules, object, target, ctx, services);
};

/** Throws a 403 unless the user already has every permission in `rules`. */
function confirmNoEscalation(
  rules: readonly PolicyRule[],
  object: ApiObject,
  { kind, namespace }: RequestTarget,
  ctx: RequestContext,
  services: DecisionServices,
): void {
  const held = getUserRules(ctx, services, namespace);
  const missing = findUncoveredRules(held.rules, rules);
  if (missing.length === 0) return;

  const { name, groups } = ctx.user;
  const userLabel = `user ${quote(name)} (groups=${quoteAll(groups)})`;
  // Also report bindings to roles that do not exist, because they may explain the missing permissions.
  const errors = held.missingRoles.map(
    (roleName) => `${qualifiedResource(groupResourceOf(kind))} ${quote(roleName)} not found`,
  );
  const errorSuffix = errors.length ? `; resolution errors: [${aggregateMessages(errors)}]` : "";
  const reason = `${userLabel} is attempting to grant RBAC permissions not currently held:\n${describeMissingRules(missing)}${errorSuffix}`;
  throw forbidden(groupResourceOf(kind), object.metadata.name ?? "", reason);
}

/** Returns the user's current rules, and the names of any roles that the user is bound to but that do not exist. */
function getUserRules(
  { user }: RequestContext,
  { store }: DecisionServices,
  namespace: string,
): { rules: PolicyRule[]; missingRoles: string[] } {
  const effectiveRules = [...clusterRules(store, user), ...(namespace ? namespaceRules(store, user, namespace) : [])];
  return {
    rules: effectiveRules.flatMap((entry) => ("missing" in entry ? [] : [entry.rule])),
    missingRoles: effectiveRules.flatMap((entry) => ("missing" in entry ? [entry.name] : [])),
  };
}

const key = (resource: Kind["resource"]): string => `rbac.authorization.k8s.io/${resource}`;

export const rbacHooks: readonly (readonly [string, ResourceHook])[] = [
  [key("roles"), createEscalationHook(guardRole)],
  [key("clusterroles"), createEscalationHook(guardRole)],
  [key("rolebindings"), createEscalationHook(guardBinding)],
  [key("clusterrolebindings"), createEscalationHook(guardBinding)],
];
