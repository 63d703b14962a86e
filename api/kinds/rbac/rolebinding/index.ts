/** RoleBinding. Sources: pkg/apis/rbac/validation ValidateRoleBinding(Update), pkg/registry/rbac/rolebinding. */
import type { FieldError } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { RoleBinding } from "../../schema/api/rbac.v1.js";
import { bindingPrinter, defaultBinding, validateBinding, validateRoleRefUnchanged } from "../bindings.js";
import { RBAC_KIND, validateAsUpdate } from "../common.js";

const NAMESPACED = true;
const ROLE_REF_KINDS = ["Role", "ClusterRole"];

const validate = (object: RoleBinding): FieldError[] => validateBinding(object, NAMESPACED, ROLE_REF_KINDS);

export const roleBinding: Kind<RoleBinding> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "RoleBinding"),
  ...RBAC_KIND,
  namespaced: NAMESPACED,
  defaults: defaultBinding,
  validate,
  validateUpdate: validateAsUpdate(NAMESPACED, validate, validateRoleRefUnchanged),
  printer: bindingPrinter(
    "roleBinding",
    "RoleRef can reference a Role in the current namespace or a ClusterRole in the global namespace. If the RoleRef cannot be resolved, the Authorizer must return an error.",
  ),
};
