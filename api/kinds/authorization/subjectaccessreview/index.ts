/** SubjectAccessReview: evaluated on create, never stored. Source: pkg/registry/authorization/subjectaccessreview. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { SubjectAccessReview } from "../../schema/api/authorization.v1.js";
import { validateSubjectAccessReview } from "../validate.js";

export const subjectAccessReview: Kind<SubjectAccessReview> = {
  ...builtInKind("authorization.k8s.io/v1", "SubjectAccessReview"),
  namespaced: false,
  verbs: ["create"],
  validate: validateSubjectAccessReview,
  printer: DEFAULT_PRINTER,
};
