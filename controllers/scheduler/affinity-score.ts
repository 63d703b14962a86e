/**
 * Scores nodes by preferred inter-pod affinity. Source: pkg/scheduler/framework/plugins/interpodaffinity scoring.go.
 */
import type { Pod } from "../../client/api.js";
import type { ClusterInfo } from "./cluster-info.js";
import type { NodeInfo, PodInfo } from "./node-info.js";
import { affinityTerm, type NamespaceLabels } from "./pod-affinity.js";
import { preferredTerms } from "./preferences.js";

/** Sums weights by topology domain. A domain is the set of nodes with the same value for a topology key. */
class TopologyWeights {
  /** The summed weights, by topology key and value. */
  private readonly sums = new Map<string, Map<string, number>>();

  get isEmpty(): boolean {
    return this.sums.size === 0;
  }

  /** Adds a weight to the node's domain, if the node has a label for the topology key. */
  add(node: NodeInfo, topologyKey: string, weight: number): void {
    const value = node.labels[topologyKey];
    if (value === undefined) return;
    const byValue = this.sums.get(topologyKey) ?? new Map<string, number>();
    byValue.set(value, (byValue.get(value) ?? 0) + weight);
    this.sums.set(topologyKey, byValue);
  }

  /** The total weight of all domains that the node belongs to. */
  totalFor({ labels }: NodeInfo): number {
    let total = 0;
    for (const [topologyKey, byValue] of this.sums) {
      const value = labels[topologyKey];
      if (value !== undefined) total += byValue.get(value) ?? 0;
    }
    return total;
  }
}

/** Adds the weights of the pod's own terms for each existing pod that they match. */
function addOwnPreferences(
  weights: TopologyWeights,
  pod: Pod,
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): void {
  const ownTerms = preferredTerms(pod).map(({ weight, term }) => ({
    weight,
    term: affinityTerm(term, pod, namespaceLabels),
  }));
  if (ownTerms.length === 0) return;

  for (const node of cluster.nodes) {
    for (const other of node.pods.values()) {
      for (const { weight, term } of ownTerms) {
        if (term.matches(other.pod)) weights.add(node, term.topologyKey, weight);
      }
    }
  }
}

/** Adds the weights of the existing pods' terms that match the pod. */
function addOtherPodsPreferences(
  weights: TopologyWeights,
  pod: Pod,
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): void {
  for (const { weight, term, owner, byNode } of cluster.preferences.all()) {
    if (!affinityTerm(term, owner, namespaceLabels).matches(pod)) continue;
    for (const [node, podCount] of byNode) weights.add(node, term.topologyKey, weight * podCount);
  }
}

/** Scores each feasible node from 0 to 100 by inter-pod affinity. */
export function scoreAffinity(
  { pod }: PodInfo,
  nodes: readonly NodeInfo[],
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): number[] {
  const weights = new TopologyWeights();
  addOwnPreferences(weights, pod, cluster, namespaceLabels);
  addOtherPodsPreferences(weights, pod, cluster, namespaceLabels);
  if (weights.isEmpty) return nodes.map(() => 0);

  const rawScores = nodes.map((node) => weights.totalFor(node));
  const min = Math.min(...rawScores);
  const max = Math.max(...rawScores);
  return rawScores.map((score) => (max === min ? 0 : Math.floor((100 * (score - min)) / (max - min))));
}
