/**
 * Matches nodes against a pod's nodeSelector and node affinity. Source: component-helpers
 * scheduling/corev1/nodeaffinity.
 */
import type { NodeSelectorTerm } from "../../api/kinds/schema/api/core.v1.js";
import { fitsNodeAffinity, nodeTermMatches } from "../../client/helpers/nodes.js";
import type { Pod } from "../volume/api.js";
import type { NodeInfo } from "./node-info.js";

/** Whether a node satisfies both the pod's nodeSelector and its required node affinity. */
export const matchesNodeAffinity = (pod: Pod, node: NodeInfo): boolean => fitsNodeAffinity(pod.spec, node);

/** Returns the node names that meet all of the term's name requirements, or undefined if it has none. */
function namesAllowedByTerm(term: NodeSelectorTerm): Set<string> | undefined {
  let names: Set<string> | undefined;
  for (const field of term.matchFields ?? []) {
    if (field.key !== "metadata.name" || field.operator !== "In") continue;
    const values = new Set(field.values ?? []);
    names = names ? new Set([...names].filter((name) => values.has(name))) : values;
  }
  return names;
}

/**
 * Returns the names of the nodes that the pod's required affinity allows through `matchFields`. The set is empty if
 * those requirements contradict each other. Returns undefined if the affinity does not restrict nodes by name.
 */
export function requiredNodeNames(pod: Pod): ReadonlySet<string> | undefined {
  const terms =
    pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  if (terms.length === 0) return undefined;
  // A node needs to match only one of the terms.
  const allowedNames = new Set<string>();
  for (const term of terms) {
    const termNames = namesAllowedByTerm(term);
    if (!termNames) return undefined;
    for (const name of termNames) allowedNames.add(name);
  }
  return allowedNames;
}

/** The sum of the weights of the preferred terms that a node matches. */
export function preferredNodeScore(pod: Pod, node: NodeInfo): number {
  let sum = 0;
  for (const term of pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
    if (nodeTermMatches(term.preference, node)) sum += term.weight;
  return sum;
}
