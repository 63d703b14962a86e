/** RoleBinding. Sources: pkg/apis/rbac/validation ValidateRoleBinding(Update), pkg/registry/rbac/rolebinding. */
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { RoleBinding } from "../../schema/api/rbac.v1.js";
import { bindingKind, bindingPrinter } from "../bindings.js";

export const roleBinding: Kind<RoleBinding> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "RoleBinding"),
  ...bindingKind(true, ["Role", "ClusterRole"]),
  printer: bindingPrinter(
    "roleBinding",
    "RoleRef can reference a Role in the current namespace or a ClusterRole in the global namespace. If the RoleRef cannot be resolved, the Authorizer must return an error.",
  ),
};
