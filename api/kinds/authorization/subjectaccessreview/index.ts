/** SubjectAccessReview: answered, never stored. Source: pkg/registry/authorization/subjectaccessreview. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import { validateSubjectAccessReview } from "../validate.js";

export const subjectAccessReview: Kind = {
  ...builtInKind("authorization.k8s.io/v1", "SubjectAccessReview"),
  namespaced: false,
  verbs: ["create"],
  validate: validateSubjectAccessReview,
  printer: DEFAULT_PRINTER,
};
