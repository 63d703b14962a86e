/** Node selectors of pods. Pure. Source: component-helpers scheduling/corev1/nodeaffinity. */
import { fitsNodeAffinity, nodeTermMatches } from "../../client/helpers/nodes.js";
import type { Pod } from "../volume/api.js";
import type { NodeInfo } from "./node-info.js";

/** Whether a node satisfies both the pod's nodeSelector and its required node affinity. */
export const matchesNodeAffinity = (pod: Pod, node: NodeInfo): boolean => fitsNodeAffinity(pod.spec, node);

/**
 * Returns the node names that the pod's affinity requires through `matchFields`. Returns undefined unless every term
 * names nodes, and an empty set if the terms conflict.
 */
export function namedNodes(pod: Pod): ReadonlySet<string> | undefined {
  const terms =
    pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  if (terms.length === 0) return undefined;
  const all = new Set<string>();
  for (const term of terms) {
    let names: Set<string> | undefined;
    for (const field of term.matchFields ?? []) {
      if (field.key !== "metadata.name" || field.operator !== "In") continue;
      const values = new Set(field.values ?? []);
      names = names ? new Set([...names].filter((n) => values.has(n))) : values;
    }
    if (!names) return undefined;
    for (const name of names) all.add(name);
  }
  return all;
}

/** The sum of the weights of the preferred terms that a node matches. */
export function preferredNodeScore(pod: Pod, node: NodeInfo): number {
  let sum = 0;
  for (const term of pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
    if (nodeTermMatches(term.preference, node)) sum += term.weight;
  return sum;
}
