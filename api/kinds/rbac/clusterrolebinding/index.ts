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

const validate = (object: ClusterRoleBinding): FieldError[] => validateBinding(object, false, ["ClusterRole"]);

export const clusterRoleBinding: Kind<ClusterRoleBinding> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "ClusterRoleBinding"),
  ...RBAC_KIND,
  namespaced: false,
  defaults: defaultBinding,
  validate,
  validateUpdate: validateAsUpdate(false, validate, validateRoleRefUnchanged),
  printer: bindingPrinter(
    "clusterRoleBinding",
    "RoleRef can only reference a ClusterRole in the global namespace. If the RoleRef cannot be resolved, the Authorizer must return an error.",
  ),
};
