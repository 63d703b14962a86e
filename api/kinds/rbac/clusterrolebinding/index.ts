/**
 * ClusterRoleBinding. Sources: pkg/apis/rbac/validation ValidateClusterRoleBinding(Update),
 * pkg/registry/rbac/clusterrolebinding.
 */
import type { FieldError } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { ClusterRoleBinding } from "../../schema/api/rbac.v1.js";
import { bindingPrinter, defaultBinding, validateBinding, validateRoleRefUnchanged } from "../bindings.js";
import { RBAC_KIND, validateAsUpdate } from "../common.js";

const NAMESPACED = false;
const ROLE_REF_KINDS = ["ClusterRole"];

const validate = (object: ClusterRoleBinding): FieldError[] => validateBinding(object, NAMESPACED, ROLE_REF_KINDS);

export const clusterRoleBinding: Kind<ClusterRoleBinding> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "ClusterRoleBinding"),
  ...RBAC_KIND,
  namespaced: NAMESPACED,
  defaults: defaultBinding,
  validate,
  validateUpdate: validateAsUpdate(NAMESPACED, validate, validateRoleRefUnchanged),
  printer: bindingPrinter(
    "clusterRoleBinding",
    "RoleRef can only reference a ClusterRole in the global namespace. If the RoleRef cannot be resolved, the Authorizer must return an error.",
  ),
};
