/** The permissions that RBAC grants beyond those of a new cluster. Pure. */
import type { KubeObject } from "../../../api/kinds/object.js";
import { bootstrapPolicy } from "../../../api/kinds/rbac/policy/parse.js";
import type { PolicyRule, RoleBinding, Subject } from "../../../api/kinds/schema/api/rbac.v1.js";

/** What one binding grants to one subject. */
export interface GrantedPermissions {
  /** A user name, `system:serviceaccount:NAMESPACE:NAME` or `group:NAME`. */
  readonly subject: string;
  /** `*` for a ClusterRoleBinding. */
  readonly namespace: string;
  /** Such as `ClusterRole/edit`. */
  readonly role: string;
  /** Such as `get pods`, `create pods/exec`, `list deployments.apps`, `get secrets NAME` and `get /healthz`. */
  readonly actions: readonly string[];
}

/** A rule expands to the product of its lists. One that exceeds this counts as allowing everything. */
const MAX_ACTIONS = 10_000;
const COMPONENT = /^system:(kube-|serviceaccount:kube-system:)/;

function actionsOf(rule: PolicyRule): string[] {
  const verbs = rule.verbs ?? [];
  const { apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } = rule;
  const names = resourceNames.length > 0 ? resourceNames.map((name) => ` ${name}`) : [""];
  if (verbs.length * (apiGroups.length * resources.length * names.length + nonResourceURLs.length) > MAX_ACTIONS)
    return ["* *.*"];
  const targets = apiGroups.flatMap((group) =>
    resources.flatMap((resource) => names.map((name) => `${resource}${group && `.${group}`}${name}`)),
  );
  return verbs.flatMap((verb) => [...targets, ...nonResourceURLs].map((target) => `${verb} ${target}`));
}

function subjectName({ kind, name, namespace }: Subject, bindingNamespace = ""): string {
  if (kind === "ServiceAccount") return `system:serviceaccount:${namespace || bindingNamespace}:${name}`;
  return kind === "Group" ? `group:${name}` : name;
}

function grantsIn(objects: readonly KubeObject[]): GrantedPermissions[] {
  const rules = new Map(
    objects.map(({ kind, metadata, rules }) => [`${metadata.namespace ?? ""}/${kind}/${metadata.name}`, rules]),
  );
  return objects.flatMap((object) => {
    const { roleRef, subjects = [] } = object as unknown as Partial<RoleBinding>;
    if (!roleRef) return [];
    const { namespace } = object.metadata;
    const role = `${roleRef.kind}/${roleRef.name}`;
    const found = rules.get(`${roleRef.kind === "Role" ? namespace : ""}/${role}`) as PolicyRule[] | null | undefined;
    const actions = (found ?? []).flatMap(actionsOf);
    return subjects.map((one) => ({
      subject: subjectName(one, namespace),
      namespace: namespace ?? "*",
      role,
      actions,
    }));
  });
}

/** `objects`: all roles and bindings of a cluster. */
export function addedPermissions(objects: readonly KubeObject[]): GrantedPermissions[] {
  const key = ({ subject, namespace, role }: GrantedPermissions): string => `${namespace} ${role} ${subject}`;
  const defaults = new Map(grantsIn(bootstrapPolicy()).map((grant) => [key(grant), new Set(grant.actions)]));
  return grantsIn(objects).flatMap((grant) => {
    // a cluster from another Kubernetes version has other roles for its components
    if (grant.role.includes("/system:") && COMPONENT.test(grant.subject)) return [];
    const known = defaults.get(key(grant));
    const actions = known ? grant.actions.filter((action) => !known.has(action)) : grant.actions;
    return actions.length > 0 ? [{ ...grant, actions }] : [];
  });
}
