/**
 * The core/v1 Binding, which is never stored. Creating one assigns a pod to a node, like the `pods/binding`
 * subresource. Source: pkg/registry/core/pod/storage LegacyBindingREST.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { Binding } from "../../schema/api/core.v1.js";

export const binding: Kind<Binding> = {
  ...builtInKind("v1", "Binding"),
  namespaced: true,
  verbs: ["create"],
  printer: DEFAULT_PRINTER,
};
