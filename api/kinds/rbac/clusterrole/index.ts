/** ClusterRole. Sources: pkg/apis/rbac/validation ValidateClusterRole(Update), pkg/registry/rbac/clusterrole. */
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { succeeds } from "../../../machinery/unless-throws.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { labelSelectorAsSelector } from "../../labels.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import type { AggregationRule, ClusterRole } from "../../schema/api/rbac.v1.js";
import { validateLabelSelector } from "../../validation/metadata.js";
import { RBAC_KIND, validateAsUpdate, validateRules } from "../common.js";

const NAMESPACED = false;
const PATH = "aggregationRule.clusterRoleSelectors";

function validateAggregation(
  rule: AggregationRule | undefined,
  allowInvalidLabelValueInSelector: boolean,
): FieldError[] {
  if (!rule) return [];
  const selectors = (rule.clusterRoleSelectors ?? []) as readonly LabelSelector[];
  const errors = selectors.length
    ? []
    : [required(PATH, "at least one clusterRoleSelector required if aggregationRule is non-nil")];
  for (const [i, selector] of selectors.entries()) {
    errors.push(...validateLabelSelector(selector, { allowInvalidLabelValueInSelector }, `${PATH}[${i}]`));
    // The value in this error is null, because upstream prints the parsed selector, which is nil after a failure.
    if (!isUsable(selector)) errors.push(invalid(`${PATH}[${i}]`, null, "invalid label selector."));
  }
  return errors;
}

const isUsable = (selector: LabelSelector): boolean => succeeds(() => labelSelectorAsSelector(selector));

const validate = (object: ClusterRole, allowInvalid = false): FieldError[] => [
  ...validateRules(object.rules, NAMESPACED),
  ...validateAggregation(object.aggregationRule, allowInvalid),
];

/** Whether the stored role has an invalid selector. Older servers accepted these, so updates may keep them. */
const hasInvalidSelector = (old: ClusterRole): boolean =>
  (old.aggregationRule?.clusterRoleSelectors ?? []).some(
    (selector) => validateLabelSelector(selector, {}, "").length > 0,
  );

export const clusterRole: Kind<ClusterRole> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "ClusterRole"),
  ...RBAC_KIND,
  namespaced: NAMESPACED,
  validate: (object) => validate(object),
  validateUpdate(object, old) {
    const validateRole = (role: ClusterRole): FieldError[] => validate(role, hasInvalidSelector(old));
    return validateAsUpdate(NAMESPACED, validateRole)(object, old);
  },
  printer: DEFAULT_PRINTER,
};
