/** Finds the RBAC permissions that a cluster grants in addition to its defaults, without side effects. */

import type { RbacObject } from "../../../api/kinds/rbac/common.js";
import { bootstrapPolicy } from "../../../api/kinds/rbac/policy/parse.js";
import { getRelease, NEWEST_VERSION } from "../../../api/kinds/releases/index.js";
import type { PolicyRule, RoleBinding, Subject } from "../../../api/kinds/schema/api/rbac.v1.js";

/** The permissions that one binding grants to one subject. */
export interface GrantedPermissions {
  /** A user name, `system:serviceaccount:NAMESPACE:NAME` or `group:NAME`. */
  readonly subject: string;
  /** The binding's namespace, or `*` for a ClusterRoleBinding. */
  readonly namespace: string;
  /** The role's kind and name, such as `ClusterRole/edit`. */
  readonly role: string;
  /**
   * The allowed actions, such as `get pods`, `create pods/exec`, `list deployments.apps`, `get secrets NAME` and `get
   * /healthz`.
   */
  readonly actions: readonly string[];
}

/**
 * These limits protect the teacher's machine, because each rule is expanded to every combination of its verbs, groups,
 * resources and names. A role with more actions, or a cluster with more grants, is treated as allowing everything.
 */
const MAX_ACTIONS = 2000;
const MAX_GRANTS = 500;
/** Any verb on any resource in any group. */
const EVERYTHING = ["* *.*"];
const CONTROL_PLANE_SUBJECT = /^system:(kube-|serviceaccount:kube-system:)/;

function expandActions(rules: readonly PolicyRule[]): string[] {
  const actions: string[] = [];
  for (const { verbs, apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } of rules) {
    const nameSuffixes = resourceNames.length > 0 ? resourceNames.map((name) => ` ${name}`) : [""];
    const targetCount = apiGroups.length * resources.length * nameSuffixes.length + nonResourceURLs.length;
    if (actions.length + (verbs?.length ?? 0) * targetCount > MAX_ACTIONS) return EVERYTHING;

    // Each target has the form `resource[.group][ name]`.
    const targets = apiGroups.flatMap((group) =>
      resources.flatMap((resource) => nameSuffixes.map((name) => `${resource}${group && `.${group}`}${name}`)),
    );
    for (const verb of verbs ?? []) {
      for (const target of [...targets, ...nonResourceURLs]) actions.push(`${verb} ${target}`);
    }
  }
  return actions;
}

function subjectName({ kind, name, namespace }: Subject, bindingNamespace = ""): string {
  if (kind === "ServiceAccount") return `system:serviceaccount:${namespace || bindingNamespace}:${name}`;
  return kind === "Group" ? `group:${name}` : name;
}

function collectGrants(objects: readonly RbacObject[]): GrantedPermissions[] {
  const rulesByRole = new Map(
    objects.map(({ kind, metadata, rules }) => [`${metadata.namespace ?? ""}/${kind}/${metadata.name}`, rules]),
  );
  return objects.flatMap((object) => {
    const { roleRef, subjects = [] } = object as unknown as Partial<RoleBinding>;
    if (!roleRef || subjects.length === 0) return [];
    const { namespace } = object.metadata;
    const role = `${roleRef.kind}/${roleRef.name}`;
    const roleNamespace = roleRef.kind === "Role" ? namespace : "";
    const roleRules = rulesByRole.get(`${roleNamespace}/${role}`) as PolicyRule[] | null | undefined;
    const actions = expandActions(roleRules ?? []);
    return subjects.map((subject) => ({
      subject: subjectName(subject, namespace),
      namespace: namespace ?? "*",
      role,
      actions,
    }));
  });
}

/** Finds the permissions that a cluster's roles and bindings grant beyond the defaults. */
export function addedPermissions(objects: readonly RbacObject[]): GrantedPermissions[] {
  const grantCount = objects.reduce((sum, { subjects }) => sum + ((subjects as Subject[] | undefined)?.length ?? 0), 0);
  if (grantCount > MAX_GRANTS) return [{ subject: "*", namespace: "*", role: "*", actions: EVERYTHING }];

  const grantKey = ({ subject, namespace, role }: GrantedPermissions): string => `${namespace} ${role} ${subject}`;
  const defaultGrants = collectGrants(bootstrapPolicy(getRelease(NEWEST_VERSION)));
  const defaultActionsByGrant = new Map(defaultGrants.map((grant) => [grantKey(grant), new Set(grant.actions)]));

  return collectGrants(objects).flatMap((grant) => {
    // Ignore control plane components, whose default roles vary between Kubernetes versions.
    if (grant.role.includes("/system:") && CONTROL_PLANE_SUBJECT.test(grant.subject)) return [];
    const defaultActions = defaultActionsByGrant.get(grantKey(grant));
    const actions = defaultActions ? grant.actions.filter((action) => !defaultActions.has(action)) : grant.actions;
    return actions.length > 0 ? [{ ...grant, actions }] : [];
  });
}
