/** Finds the rules that apply to a user. Source: pkg/registry/rbac/validation DefaultRuleResolver. */

import { type Kind, storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import { clusterRole } from "../../../api/kinds/rbac/clusterrole/index.js";
import { clusterRoleBinding } from "../../../api/kinds/rbac/clusterrolebinding/index.js";
import { role } from "../../../api/kinds/rbac/role/index.js";
import { roleBinding } from "../../../api/kinds/rbac/rolebinding/index.js";
import type { PolicyRule, Role, RoleBinding, RoleRef, Subject } from "../../../api/kinds/schema/api/rbac.v1.js";
import { quote } from "../../../api/machinery/field.js";
import type { StoreView } from "../../../storage/store.js";
import { decodeEntry } from "../../objects/entries.js";
import type { UserInfo } from "../user.js";

/** A binding refers to a role that does not exist. */
export interface MissingRole {
  readonly missing: "Role" | "ClusterRole";
  readonly name: string;
}

/**
 * A rule that applies to a user, with the binding and subject that grant it. A binding whose role does not exist gives
 * a `MissingRole` instead.
 */
export type ResolvedRule =
  { readonly rule: PolicyRule; readonly binding: RoleBinding; readonly subject: Subject } | MissingRole;

const ROLE_KINDS: Record<MissingRole["missing"], Kind<Role>> = { Role: role, ClusterRole: clusterRole };

/** Selects the user's bindings of a kind, and then joins them with their roles. */
function grantsOf(store: StoreView, kind: Kind<RoleBinding>, user: UserInfo, namespace: string): ResolvedRule[] {
  const isUser = (subject: Subject): boolean => appliesTo(subject, user, namespace);
  const { entries } = store.list(storagePrefix(kind) + (namespace ? `${namespace}/` : ""));
  const held: { binding: RoleBinding; subject: Subject }[] = [];
  for (const entry of entries) {
    const binding = decodeEntry(entry, kind);
    const subject = binding.subjects?.find(isUser);
    if (subject) held.push({ binding, subject });
  }
  return held.flatMap<ResolvedRule>(({ binding, subject }) => {
    const rules = getRoleReferenceRules(store, binding.roleRef, namespace);
    return "missing" in rules ? rules : rules.map((rule) => ({ rule, binding, subject }));
  });
}

/** Returns the rules that ClusterRoleBindings grant to the user, in the order of the bindings' names. */
export const clusterRules = (store: StoreView, user: UserInfo): ResolvedRule[] =>
  grantsOf(store, clusterRoleBinding, user, "");

/** Returns the rules that a namespace's RoleBindings grant to the user. */
export const namespaceRules = (store: StoreView, user: UserInfo, namespace: string): ResolvedRule[] =>
  grantsOf(store, roleBinding, user, namespace);

/** Returns the name under which a subject authenticates, if it is a single user. */
function userNameOf({ kind, name, namespace }: Subject, defaultNamespace: string): string | undefined {
  if (kind === "ServiceAccount") return `system:serviceaccount:${namespace || defaultNamespace}:${name}`;
  return kind === "User" ? name : undefined;
}

/** Whether a subject of a binding in `namespace` stands for the user. */
export function appliesTo(subject: Subject, user: Pick<UserInfo, "name" | "groups">, namespace: string): boolean {
  return subject.kind === "Group" ? user.groups.includes(subject.name) : userNameOf(subject, namespace) === user.name;
}

/** Returns the rules of the role that a binding in `namespace` ("" for a ClusterRoleBinding) refers to. */
export function getRoleReferenceRules(
  store: StoreView,
  { kind, name }: RoleRef,
  namespace: string,
): readonly PolicyRule[] | MissingRole {
  const target = kind === "Role" ? "Role" : "ClusterRole";
  const entry = store.get(storageKey(ROLE_KINDS[target], namespace, name));
  return entry ? (decodeEntry(entry, ROLE_KINDS[target]).rules ?? []) : { missing: target, name };
}

/** Describes a binding, as in `RoleBinding "reader/default" of Role "reader" to User "ann"`. */
export function describeBinding({ binding, subject }: Exclude<ResolvedRule, MissingRole>): string {
  const { name = "", namespace = "" } = binding.metadata;
  const title = namespace ? `RoleBinding ${quote(`${name}/${namespace}`)}` : `ClusterRoleBinding ${quote(name)}`;
  const subjectName =
    subject.kind === "ServiceAccount" ? `${subject.name}/${subject.namespace || namespace}` : subject.name;
  return `${title} of ${binding.roleRef.kind} ${quote(binding.roleRef.name)} to ${subject.kind} ${quote(subjectName)}`;
}
