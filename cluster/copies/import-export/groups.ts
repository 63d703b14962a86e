import { groupOf } from "../../../api/kinds/kind.js";
import { KINDS } from "../../../api/kinds/registry.js";

/**
 * The API groups of Kubernetes itself. Some other groups also end in `.k8s.io`, but are installed as CRDs, such as
 * `snapshot.storage.k8s.io`.
 */
const BUILT_IN: ReadonlySet<string> = new Set([
  ...KINDS.map(({ group }) => group),
  "extensions",
  "internal.apiserver.k8s.io",
]);

/**
 * Whether an apiVersion belongs to Kubernetes' own kinds, on which its controllers act. Custom kinds may have the same
 * names.
 */
export const isBuiltIn = (apiVersion?: string): boolean => BUILT_IN.has(groupOf(apiVersion));
