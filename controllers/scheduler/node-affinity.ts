/**
 * Matches nodes against a pod's nodeSelector and node affinity. Source: component-helpers
 * scheduling/corev1/nodeaffinity.
 */
import type { NodeSelectorTerm } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { fitsNodeAffinity, nodeTermMatches } from "../../client/helpers/nodes.js";
import type { NodeInfo } from "./node-info.js";

/** Whether a node satisfies both the pod's nodeSelector and its required node affinity. */
export const matchesNodeAffinity = (pod: Pod, node: NodeInfo): boolean => fitsNodeAffinity(pod.spec, node);

/** The names that meet all of a term's name requirements, or undefined if it has none. */
function namesAllowedBy({ matchFields = [] }: NodeSelectorTerm): string[] | undefined {
  const lists = matchFields
    .filter(({ key, operator }) => key === "metadata.name" && operator === "In")
    .map(({ values = [] }) => values);
  return lists.at(0)?.filter((name) => lists.every((list) => list.includes(name)));
}

/**
 * Returns the names of the nodes that the pod's required affinity allows through `matchFields`. The set is empty if
 * those requirements contradict each other. Returns undefined if the affinity does not restrict nodes by name.
 */
export function requiredNodeNames(pod: Pod): ReadonlySet<string> | undefined {
  const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if (!terms?.length) return undefined;
  const namesByTerm = terms.map(namesAllowedBy);
  return namesByTerm.every((names) => names !== undefined) ? new Set(namesByTerm.flat()) : undefined;
}

/** The sum of the weights of the preferred terms that a node matches. */
export function preferredNodeScore(pod: Pod, node: NodeInfo): number {
  let sum = 0;
  for (const term of pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
    if (nodeTermMatches(term.preference, node)) sum += term.weight;
  return sum;
}
