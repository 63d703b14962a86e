/** TokenReview: evaluated on create, never stored. Source: pkg/registry/authentication/tokenreview. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { TokenReview } from "../../schema/api/authentication.v1.js";

export const tokenReview: Kind<TokenReview> = {
  ...builtInKind("authentication.k8s.io/v1", "TokenReview"),
  namespaced: false,
  verbs: ["create"],
  printer: DEFAULT_PRINTER,
};
