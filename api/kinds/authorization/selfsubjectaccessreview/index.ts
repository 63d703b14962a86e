/** SelfSubjectAccessReview: answered, never stored. Source: pkg/registry/authorization/selfsubjectaccessreview. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import { validateSelfSubjectAccessReview } from "../validate.js";

export const selfSubjectAccessReview: Kind = {
  ...builtInKind("authorization.k8s.io/v1", "SelfSubjectAccessReview"),
  namespaced: false,
  verbs: ["create"],
  validate: validateSelfSubjectAccessReview,
  printer: DEFAULT_PRINTER,
};
