/** Role. Sources: pkg/apis/rbac/validation ValidateRole(Update), pkg/registry/rbac/role. */
import type { FieldError } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { Role } from "../../schema/api/rbac.v1.js";
import { RBAC_KIND, validateAsUpdate, validateRules } from "../common.js";

const NAMESPACED = true;

const validate = (object: Role): FieldError[] => validateRules(object.rules, NAMESPACED);

export const role: Kind<Role> = {
  ...builtInKind("rbac.authorization.k8s.io/v1", "Role"),
  ...RBAC_KIND,
  namespaced: NAMESPACED,
  validate,
  validateUpdate: validateAsUpdate(NAMESPACED, validate),
  printer: DEFAULT_PRINTER,
};
