/**
 * Scores nodes by preferred inter-pod affinity. Source: pkg/scheduler/framework/plugins/interpodaffinity scoring.go.
 */
import type { ClusterInfo, NodeInfo, PodInfo } from "./node-info.js";
import { affinityTerm, type NamespaceLabels } from "./pod-affinity.js";
import { preferredTerms } from "./preferences.js";

/** Scores each feasible node from 0 to 100 by inter-pod affinity. */
export function scoreAffinity(
  { pod }: PodInfo,
  nodes: readonly NodeInfo[],
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): number[] {
  /** The summed weights, by topology key and value. */
  const sums = new Map<string, Map<string, number>>();
  const addWeight = (node: NodeInfo, key: string, weight: number): void => {
    const value = node.labels[key];
    if (value === undefined) return;
    const byValue = sums.get(key) ?? new Map<string, number>();
    sums.set(key, byValue.set(value, (byValue.get(value) ?? 0) + weight));
  };
  // Add the weights of this pod's terms for each existing pod that they match.
  const ownTerms = preferredTerms(pod).map(({ weight, term }) => ({
    weight,
    term: affinityTerm(term, pod, namespaceLabels),
  }));
  if (ownTerms.length > 0)
    for (const node of cluster.nodes)
      for (const other of node.pods.values())
        for (const { weight, term } of ownTerms) if (term.matches(other.pod)) addWeight(node, term.topologyKey, weight);
  // Add the weights of the existing pods' terms that match this pod.
  for (const { weight, term, owner, byNode } of cluster.preferences.all())
    if (affinityTerm(term, owner, namespaceLabels).matches(pod))
      for (const [node, podCount] of byNode) addWeight(node, term.topologyKey, weight * podCount);
  if (sums.size === 0) return nodes.map(() => 0);
  const scoreOf = ({ labels }: NodeInfo): number =>
    [...sums].reduce(
      (sum, [key, byValue]) => sum + (labels[key] === undefined ? 0 : (byValue.get(labels[key]) ?? 0)),
      0,
    );
  const rawScores = nodes.map(scoreOf);
  const min = Math.min(...rawScores);
  const max = Math.max(...rawScores);
  return rawScores.map((score) => (max === min ? 0 : Math.floor((100 * (score - min)) / (max - min))));
}
