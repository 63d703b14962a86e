/**
 * The common parts of the four kinds of rbac.authorization.k8s.io. Sources: pkg/apis/rbac/validation,
 * pkg/registry/rbac/<kind>/strategy.go.
 */
import { type FieldError, invalid, required } from "../../machinery/field.js";
import { nameIsPathSegment } from "../../machinery/names.js";
import type { Kind } from "../kind.js";
import type { ApiObject } from "../object.js";
import type { ClusterRole, PolicyRule, RoleBinding } from "../schema/api/rbac.v1.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../validation/metadata.js";

export const RBAC_GROUP = "rbac.authorization.k8s.io";

/** Names of roles and bindings only have to be valid path segments, such as `system:controller:x`. */
export const nameIsRbacName = (name: string): string[] => nameIsPathSegment(name, false);

/** The fields that all kinds of the group share. */
export const RBAC_KIND = {
  validateName: nameIsRbacName,
  allowCreateOnUpdate: true,
} as const satisfies Partial<Kind>;

/**
 * Builds an update validator that runs the create validation and then the immutability checks. As upstream, it
 * validates metadata again.
 */
export const validateAsUpdate =
  <T extends ApiObject>(
    namespaced: boolean,
    validate: (object: T) => FieldError[],
    validateUnchanged: (object: T, old: T) => FieldError[] = () => [],
  ) =>
  (object: T, old: T): FieldError[] => [
    ...validateKubeObjectMeta(object.metadata, namespaced, nameIsRbacName),
    ...validate(object),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateUnchanged(object, old),
  ];

/** Validates the rules of a Role (`namespaced`) or a ClusterRole. */
export const validateRules = (rules: readonly PolicyRule[] | null | undefined, namespaced: boolean): FieldError[] =>
  (rules ?? []).flatMap((rule, i) => validateRule(rule, namespaced, `rules[${i}]`));

function validateRule(rule: PolicyRule, namespaced: boolean, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = rule;
  if (!verbs?.length) errors.push(required(`${path}.verbs`, "verbs must contain at least one value"));
  if (nonResourceURLs?.length) {
    const fieldPath = `${path}.nonResourceURLs`;
    if (namespaced)
      errors.push(invalid(fieldPath, nonResourceURLs, "namespaced rules cannot apply to non-resource URLs"));
    if (apiGroups?.length || resources?.length || resourceNames?.length)
      errors.push(
        invalid(fieldPath, nonResourceURLs, "rules cannot apply to both regular resources and non-resource URLs"),
      );
    return errors;
  }
  if (!apiGroups?.length)
    errors.push(required(`${path}.apiGroups`, "resource rules must supply at least one api group"));
  if (!resources?.length)
    errors.push(required(`${path}.resources`, "resource rules must supply at least one resource"));
  return errors;
}

/** A role or a binding, namespaced or not. */
export type RbacObject = ClusterRole & Partial<Pick<RoleBinding, "roleRef" | "subjects">>;
