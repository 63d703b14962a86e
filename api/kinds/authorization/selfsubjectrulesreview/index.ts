/**
 * SelfSubjectRulesReview: evaluated on create, never stored. Source: pkg/registry/authorization/selfsubjectrulesreview.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { SelfSubjectRulesReview } from "../../schema/api/authorization.v1.js";

export const selfSubjectRulesReview: Kind<SelfSubjectRulesReview> = {
  ...builtInKind("authorization.k8s.io/v1", "SelfSubjectRulesReview"),
  namespaced: false,
  verbs: ["create"],
  printer: DEFAULT_PRINTER,
};
