/**
 * LocalSubjectAccessReview: evaluated on create, never stored. Source:
 * pkg/registry/authorization/localsubjectaccessreview.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { LocalSubjectAccessReview } from "../../schema/api/authorization.v1.js";
import { validateLocalSubjectAccessReview } from "../validate.js";

export const localSubjectAccessReview: Kind<LocalSubjectAccessReview> = {
  ...builtInKind("authorization.k8s.io/v1", "LocalSubjectAccessReview"),
  namespaced: true,
  verbs: ["create"],
  validate: validateLocalSubjectAccessReview,
  printer: DEFAULT_PRINTER,
};
