/** SelfSubjectReview: evaluated on create, never stored. Source: pkg/registry/authentication/selfsubjectreview. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { SelfSubjectReview } from "../../schema/api/authentication.v1.js";

export const selfSubjectReview: Kind<SelfSubjectReview> = {
  ...builtInKind("authentication.k8s.io/v1", "SelfSubjectReview"),
  namespaced: false,
  verbs: ["create"],
  printer: DEFAULT_PRINTER,
};
