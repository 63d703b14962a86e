/** SelfSubjectRulesReview: answered, never stored. Source: pkg/registry/authorization/selfsubjectrulesreview. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";

export const selfSubjectRulesReview: Kind = {
  ...builtInKind("authorization.k8s.io/v1", "SelfSubjectRulesReview"),
  namespaced: false,
  verbs: ["create"],
  printer: DEFAULT_PRINTER,
};
