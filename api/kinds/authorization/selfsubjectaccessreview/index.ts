/**
 * SelfSubjectAccessReview: evaluated on create, never stored. Source:
 * pkg/registry/authorization/selfsubjectaccessreview.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { SelfSubjectAccessReview } from "../../schema/api/authorization.v1.js";
import { validateSelfSubjectAccessReview } from "../validate.js";

export const selfSubjectAccessReview: Kind<SelfSubjectAccessReview> = {
  ...builtInKind("authorization.k8s.io/v1", "SelfSubjectAccessReview"),
  namespaced: false,
  verbs: ["create"],
  validate: validateSelfSubjectAccessReview,
  printer: DEFAULT_PRINTER,
};
