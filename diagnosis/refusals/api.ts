/** Explains a request that RBAC has denied, with the rule or binding that comes nearest to allowing it. */

import { correctTypo } from "../../api/kinds/nearest.js";
import type { RbacObject } from "../../api/kinds/rbac/common.js";
import { allowsPath, allowsResource } from "../../api/kinds/rbac/rules.js";
import type { PolicyRule, Role, RoleBinding, Subject } from "../../api/kinds/schema/api/rbac.v1.js";
import { type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import type { ApiAttempt } from "../../containers/contract/index.js";
import { appliesTo } from "../../server/auth/rbac/resolver.js";
import { explainDamagedDefaults } from "../built-ins/roles.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList } from "../findings/finding.js";
import { createRole, rebindTo } from "../fixes/references.js";
import { subjectOf } from "../objects/workloads.js";
import { findMeant, findObject, namespacesWith } from "../references/names.js";
import { BUILT_IN_RBAC } from "../references/table.js";

const ACCOUNT = /^system:serviceaccount:([^:]+):(.+)$/;
const EVERYONE = ["system:authenticated", "system:serviceaccounts"];
const MAX_FACTS = 3;

export const rbac = (resource: string) => ({ group: "rbac.authorization.k8s.io", version: "v1", resource });

const allows = (rule: PolicyRule, request: ApiAttempt): boolean =>
  "path" in request ? allowsPath(rule, request.verb, request.path) : allowsResource(rule, request);

/** How far a rule is from allowing a request. Another resource counts most, unless it looks like a typo. */
function distanceOf(rule: PolicyRule, request: ApiAttempt): number {
  if ("path" in request) return rule.nonResourceURLs ? 1 : Number.POSITIVE_INFINITY;
  const any = { verbs: ["*"], apiGroups: ["*"], resources: ["*"] };
  const differs = (field: keyof PolicyRule): number => Number(!allows({ ...any, [field]: rule[field] }, request));
  const weight = correctTypo(request.resource, rule.resources ?? []) ? 1 : 4;
  return differs("verbs") + differs("apiGroups") + differs("resourceNames") + weight * differs("resources");
}

const formatRule = ({ apiGroups, resources, resourceNames, nonResourceURLs, verbs }: PolicyRule): string =>
  Object.entries({ apiGroups, resources, resourceNames, nonResourceURLs, verbs })
    .flatMap(([field, values]) =>
      values?.length ? `${field}: [${formatList(values.map((value) => value || '""'))}]` : [],
    )
    .join(", ");

const formatSubject = ({ kind, name, namespace }: Subject, { metadata }: RoleBinding): string =>
  kind === "ServiceAccount" ? `${kind} ${namespace ?? metadata.namespace}/${name}` : `${kind} ${name}`;

/** Leaves out an object's namespace only if it is that of both the account and the request. */
function nameFor(request: ApiAttempt, { namespace, name }: Role["metadata"]): string {
  const [, home] = ACCOUNT.exec(request.user.name) ?? [];
  return nameFrom(namespace === home ? namespaceOf(request) : home, { namespace, name });
}

const subjectOfBinding = (binding: RoleBinding) =>
  subjectOf(binding.metadata.namespace ? "RoleBinding" : "ClusterRoleBinding", binding);

const formatRole = (request: ApiAttempt, { metadata, roleRef: { kind, name } }: RoleBinding): string =>
  `${kind} ${kind === "Role" ? nameFor(request, { namespace: metadata.namespace, name }) : name}`;

/** How a binding relates to the denied request. */
interface BindingMatch {
  readonly binding: RoleBinding;
  readonly bindingName: string;
  readonly roleName: string;
  readonly role: Role | undefined;
  /** The subject that applies to the request's user. */
  readonly subject: Subject | undefined;
  readonly isAllowing: boolean;
  readonly isInScope: boolean;
}

const namespaceOf = (request: ApiAttempt): string => ("path" in request ? "" : request.namespace);
const roleAllows = (role: Role | undefined, request: ApiAttempt): boolean =>
  role?.rules?.some((rule) => allows(rule, request)) === true;
const isInScopeOf = ({ metadata }: RbacObject, request: ApiAttempt): boolean =>
  !metadata.namespace || metadata.namespace === namespaceOf(request);
const findSubject = ({ metadata, subjects }: RbacObject, { user }: ApiAttempt): Subject | undefined =>
  subjects?.find((subject) => appliesTo(subject, user, metadata.namespace ?? ""));

function matchBindings({ informers }: CheckContext, request: ApiAttempt): BindingMatch[] {
  const roles = informers.informer<Role>(rbac("roles"));
  const clusterRoles = informers.informer<Role>(rbac("clusterroles"));
  const bindings = ["rolebindings", "clusterrolebindings"].flatMap((resource) =>
    informers.informer<RoleBinding>(rbac(resource)).list(),
  );
  return bindings.map((binding) => {
    const { roleRef } = binding;
    const { namespace = "" } = binding.metadata;
    const role = roleRef.kind === "Role" ? roles.get(namespace, roleRef.name) : clusterRoles.get("", roleRef.name);
    return {
      binding,
      bindingName: `${subjectOfBinding(binding).ref.kind} ${nameFor(request, binding.metadata)}`,
      roleName: formatRole(request, binding),
      role,
      subject: findSubject(binding, request),
      isAllowing: roleAllows(role, request),
      isInScope: isInScopeOf(binding, request),
    };
  });
}

function describeOwnBinding({ binding, bindingName, role, roleName, isAllowing }: BindingMatch): Phrase[] {
  if (!role) return [say`${bindingName} refers to ${roleName}, which does not exist`];
  if (!isAllowing) return [];
  return [say`${bindingName} allows this only in namespace ${binding.metadata.namespace}`];
}

function describeOtherSubjects({ binding, bindingName }: BindingMatch): Phrase {
  const { subjects = [] } = binding;
  const others = formatList(subjects.map((subject) => formatSubject(subject, binding))) || "<none>";
  return say`${bindingName} allows this, but only to ${others}`;
}

function hasSimilarSubject({ subjects = [] }: RoleBinding, { user }: ApiAttempt): boolean {
  const [, , accountName = user.name] = ACCOUNT.exec(user.name) ?? [];
  const names = subjects.map(({ name }) => name);
  return correctTypo(accountName, names) !== undefined;
}

/** Whether the binding may have been meant for the pod. Kubernetes' own bindings never are. */
function isNearby({ metadata, subjects = [] }: RoleBinding, { user }: ApiAttempt): boolean {
  if (metadata.namespace) return true;
  const [, home] = ACCOUNT.exec(user.name) ?? [];
  const isOfHome = ({ kind, namespace }: Subject): boolean => kind === "ServiceAccount" && namespace === home;
  return !metadata.name?.startsWith("system:") && subjects.some(isOfHome);
}

function describeUnboundRole(
  { informers }: CheckContext,
  request: ApiAttempt,
  matches: readonly BindingMatch[],
): Phrase[] {
  const namespace = namespaceOf(request);
  if (!namespace) return [];
  const bound = new Set(matches.map(({ role }) => role));
  const roles = informers.informer<Role>(rbac("roles")).list(namespace);
  const unbound = roles.find((role) => !bound.has(role) && roleAllows(role, request));
  return unbound ? [say`Role ${nameFor(request, unbound.metadata)} allows this, but no RoleBinding refers to it`] : [];
}

function describeNearestRule(request: ApiAttempt, own: readonly BindingMatch[]): Phrase[] {
  const [nearest] = own
    .filter(({ isInScope }) => isInScope)
    .flatMap(({ roleName, role }) =>
      (role?.rules ?? []).map((rule) => ({ roleName, rule, distance: distanceOf(rule, request) })),
    )
    .filter(({ distance }) => Number.isFinite(distance))
    .sort((a, b) => a.distance - b.distance);
  return nearest ? [say`its nearest rule is in ${nearest.roleName}: ${formatRule(nearest.rule)}`] : [];
}

function findNearest(
  context: CheckContext,
  request: ApiAttempt,
  matches: readonly BindingMatch[],
  account: string,
): Phrase[] {
  const allowing = matches.filter(({ isAllowing, isInScope }) => isAllowing && isInScope);
  // The bindings for everyone, such as that of the discovery documents, say nothing about this request.
  const own = matches.filter(({ subject }) => subject && !EVERYONE.includes(subject.name));
  const near = allowing.filter(({ binding }) => hasSimilarSubject(binding, request));
  const facts = [...near.map(describeOtherSubjects), ...own.flatMap(describeOwnBinding)];
  if (own.length === 0) {
    const local = allowing.filter((match) => isNearby(match.binding, request) && !near.includes(match));
    facts.push(...local.map(describeOtherSubjects));
  }
  facts.push(...describeUnboundRole(context, request, matches), ...describeNearestRule(request, own));
  if (own.length === 0) facts.push(say`no RoleBinding or ClusterRoleBinding names ${account}`);
  return facts.slice(0, MAX_FACTS);
}

/** `maskAll` hides every word of a Secret, which is too much for the API's own words, such as `list` or `pods`. */
export type RequestMasks = Readonly<Record<"mask" | "maskAll", (text: string) => string>>;

function describeRequest(
  request: ApiAttempt,
  ownNamespace: string | undefined,
  { mask, maskAll }: RequestMasks,
): Phrase {
  if ("path" in request) return say`${mask(request.verb)} ${maskAll(request.path)}`;
  const { verb, group, resource, subresource, name, namespace } = request;
  const target = resource + (group && `.${group}`) + (subresource && `/${subresource}`);
  const what = `${verb} ${mask(target)} ${maskAll(name)}`.trim();
  if (!namespace) return say`${what} at the cluster scope`;
  return say`${what} in namespace ${namespace === ownNamespace ? namespace : maskAll(namespace)}`;
}

/** The fix for a binding that would apply to the request, if its role existed. It grants no more than that request. */
function fixMissingRole(
  context: CheckContext,
  request: ApiAttempt,
  matches: readonly BindingMatch[],
  { mask }: RequestMasks,
): Fix | undefined {
  const { binding } =
    matches.find(({ role, subject, isInScope }) => !role && isInScope && subject && !EVERYONE.includes(subject.name)) ??
    {};
  if (!binding) return undefined;
  const { metadata, roleRef } = binding;
  const { ref } = subjectOfBinding(binding);
  const meant = findMeant(context, { kind: roleRef.kind, namespace: metadata.namespace, name: roleRef.name });
  if (meant && roleAllows(findObject(context, meant) as Role, request)) return rebindTo(ref, meant);
  if ("path" in request) return undefined;
  const { verb, group, resource, subresource } = request;
  const target = resource + (group && `.${group}`) + (subresource && `/${subresource}`);
  return createRole(ref, roleRef, mask(target) === target ? [`--verb=${verb}`, `--resource=${target}`] : undefined);
}

/** Finds a binding that would allow the request, if it named the namespace of the only account with that name. */
function explainWrongNamespace(context: CheckContext, request: ApiAttempt, matches: readonly BindingMatch[]) {
  const [, namespace, name = ""] = ACCOUNT.exec(request.user.name) ?? [];
  // An account that exists was meant, and so was one of Kubernetes' own, which mockube need not have.
  if (namespacesWith(context, { kind: "ServiceAccount", name }).join() !== namespace) return undefined;
  for (const match of matches.filter(({ isAllowing, isInScope }) => isAllowing && isInScope)) {
    const { binding } = match;
    const [subject, another] = binding.subjects?.filter((other) => other.name === name) ?? [];
    if (subject?.kind !== "ServiceAccount" || another || BUILT_IN_RBAC.test(binding.metadata.name ?? "")) continue;
    return say`${match.bindingName} refers to ${formatSubject(subject, binding)}, which does not exist`;
  }
  return undefined;
}

export function explainApiDenial(context: CheckContext, request: ApiAttempt, masks: RequestMasks) {
  const [, namespace, name] = ACCOUNT.exec(request.user.name) ?? [];
  const account = name ? `ServiceAccount ${namespace}/${name}` : request.user.name;
  const cause = say`the API server refused ${account} (403): it may not ${describeRequest(request, namespace, masks)}`;
  const matches = matchBindings(context, request);
  if (matches.some(({ subject, isAllowing, isInScope }) => subject && isAllowing && isInScope))
    return { cause, facts: [], isOver: true };
  const bindings = matches.map(({ binding }) => binding);
  const restoration = explainDamagedDefaults(context, bindings, {
    allows: (rule) => allows(rule, request),
    isCoveredBy: (binding) => isInScopeOf(binding, request) && findSubject(binding, request) !== undefined,
  });
  if (restoration) return { cause, ...restoration, isFixNeeded: true };
  if (request.user.name === "system:anonymous") return { cause, facts: [say`the request had no token`] };
  const wrong = explainWrongNamespace(context, request, matches);
  if (wrong) return { cause: say`${wrong}, so ${cause}`, facts: [] };
  const fix = fixMissingRole(context, request, matches, masks);
  return { cause, facts: findNearest(context, request, matches, account), fix, isFixNeeded: fix !== undefined };
}
