/** Finds the default roles and bindings whose deletion or change has caused a denial. */

import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type { RbacObject } from "../../api/kinds/rbac/common.js";
import { AUTO_UPDATE_ANNOTATION } from "../../api/kinds/rbac/policy/parse.js";
import type { PolicyRule } from "../../api/kinds/schema/api/rbac.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import type { BuiltInObject, CheckContext } from "../context.js";
import { inSteps } from "../findings/fix-steps.js";
import { describeDamage, findStored, type Restoration, restore } from "./objects.js";

type Rbac = RbacObject & BuiltInObject;

export interface DeniedRequest {
  allows(rule: PolicyRule): boolean;
  /** Whether the binding names the user, and is valid in the request's namespace. */
  isCoveredBy(binding: RbacObject): boolean;
}

const hasRule = (role: RbacObject | undefined, { allows }: DeniedRequest): boolean =>
  role?.rules?.some(allows) === true;

const selects = (role: RbacObject | undefined, part: RbacObject): boolean =>
  (role?.aggregationRule?.clusterRoleSelectors ?? []).some((selector) =>
    labelSelectorAsSelector(selector).matches(part.metadata.labels ?? {}),
  );

const listDefaults = (context: CheckContext, kindPattern: RegExp): Rbac[] =>
  context.builtInObjects().filter(({ kind }) => kindPattern.test(kind)) as Rbac[];

/**
 * Lists the defaults that must be restored for a default role to allow the request, or returns undefined if it never
 * did. An aggregated role, such as `view`, gets its rules from the roles that it selects.
 */
function findDamagedRoles(context: CheckContext, role: Rbac, denial: DeniedRequest): Rbac[] | undefined {
  const stored = findStored(context, role);
  if (hasRule(stored, denial)) return [];
  if (!role.aggregationRule) return hasRule(role, denial) ? [role] : undefined;
  for (const part of listDefaults(context, /^ClusterRole$/).filter((other) => selects(role, other))) {
    const damaged = findDamagedRoles(context, part, denial);
    if (!damaged) continue;
    const storedPart = findStored(context, part);
    const hasLostLabel = storedPart && !selects(role, storedPart);
    return [...new Set([...damaged, ...(hasLostLabel ? [part] : []), ...(selects(stored, part) ? [] : [role])])];
  }
  return undefined;
}

function findDamageBehind(context: CheckContext, binding: RbacObject, denial: DeniedRequest): Rbac[] | undefined {
  const { kind, name } = binding.roleRef ?? {};
  const namespace = kind === "Role" ? binding.metadata.namespace : undefined;
  const role = listDefaults(context, /Role$/).find(
    (other) => other.kind === kind && other.metadata.name === name && other.metadata.namespace === namespace,
  );
  return role && findDamagedRoles(context, role, denial);
}

/** Finds the fewest defaults whose restoration allows the request. `bindings` are those that the cluster has now. */
function findDamage(context: CheckContext, bindings: readonly RbacObject[], denial: DeniedRequest): Rbac[] | undefined {
  const behindCurrent = bindings
    .filter(denial.isCoveredBy)
    .map((binding) => findDamageBehind(context, binding, denial));
  const withBinding = listDefaults(context, /Binding$/)
    .filter(denial.isCoveredBy)
    .map((binding) => {
      const stored = findStored(context, binding);
      const isIntact = stored && denial.isCoveredBy(stored) && semanticEqual(stored.roleRef, binding.roleRef);
      const roles = isIntact ? undefined : findDamageBehind(context, binding, denial);
      return roles && [...roles, binding];
    });
  return [...behindCurrent, ...withBinding]
    .filter((damaged) => damaged !== undefined)
    .filter(({ length }) => length > 0)
    .sort((a, b) => a.length - b.length)
    .at(0);
}

export function explainDamagedDefaults(
  context: CheckContext,
  bindings: readonly RbacObject[],
  denial: DeniedRequest,
): Restoration | undefined {
  const damaged = findDamage(context, bindings, denial);
  if (!damaged) return undefined;
  // With this annotation, the user has declared that the change is intended, and `auth reconcile` respects that.
  const isIntended = damaged.some(
    (object) => findStored(context, object)?.metadata.annotations?.[AUTO_UPDATE_ANNOTATION] === "false",
  );
  return {
    facts: damaged.map((object) => describeDamage(context, object)),
    fix: isIntended ? undefined : inSteps(damaged.map((object) => restore(context, object))),
  };
}
