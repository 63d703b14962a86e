/**
 * ClusterRoleBinding. Sources: pkg/apis/rbac/validation ValidateClusterRoleBinding(Update),
 * pkg/registry/rbac/clusterrolebinding.
 */
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { ClusterRoleBinding } from "../../schema/api/rbac.v1.js";
import { bindingKind, bindingPrinter } from "../bindings.js";

export const clusterRoleBinding: Kind<ClusterRoleBinding> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "ClusterRoleBinding"),
  ...bindingKind(false, ["ClusterRole"]),
  printer: bindingPrinter(
    "clusterRoleBinding",
    "RoleRef can only reference a ClusterRole in the global namespace. If the RoleRef cannot be resolved, the Authorizer must return an error.",
  ),
};
