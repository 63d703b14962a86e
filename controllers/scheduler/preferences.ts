/**
 * Indexes the preferred affinity terms of scheduled pods. Source: pkg/scheduler/framework/plugins/interpodaffinity
 * scoring.go processExistingPod.
 */
import type { PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { NodeInfo, PodInfo } from "./node-info.js";

export interface WeightedTerm {
  /** Below zero for anti-affinity. */
  readonly weight: number;
  readonly term: PodAffinityTerm;
}

/**
 * The weight that a scheduled pod's required affinity term has in scoring. This is the default of
 * `hardPodAffinityWeight`.
 */
const REQUIRED_WEIGHT = 1;

export function preferredTerms({ spec: { affinity } }: Pod): readonly WeightedTerm[] {
  return [
    ...(affinity?.podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((term) => ({
      weight: term.weight,
      term: term.podAffinityTerm,
    })),
    ...(affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((term) => ({
      weight: -term.weight,
      term: term.podAffinityTerm,
    })),
  ];
}

/** An affinity term of pods that are already scheduled. */
export interface PlacedPreference extends WeightedTerm {
  /** A pod that has the term. */
  readonly owner: Pod;
  /** The number of pods with this term on each node. */
  readonly byNode: Map<NodeInfo, number>;
}

/**
 * Counts the affinity terms of scheduled pods. Identical terms share an entry, so that a new pod is compared with each
 * term only once.
 */
export class PlacedPreferences {
  private readonly entries = new Map<string, PlacedPreference>();

  all(): Iterable<PlacedPreference> {
    return this.entries.values();
  }

  /** Updates the counts when a pod is added to a node (`sign` is 1) or removed from it (-1). */
  onPodChange({ pod, requiredAffinity }: PodInfo, node: NodeInfo, sign: 1 | -1): void {
    if (!pod.spec.affinity) return;
    const requiredTerms = requiredAffinity.map((term) => ({ weight: REQUIRED_WEIGHT, term }));
    for (const { weight, term } of [...preferredTerms(pod), ...requiredTerms]) {
      const key = JSON.stringify([pod.metadata.namespace, weight, term]);
      const entry = this.entries.get(key) ?? { weight, term, owner: pod, byNode: new Map<NodeInfo, number>() };
      const podCount = (entry.byNode.get(node) ?? 0) + sign;
      if (podCount === 0) entry.byNode.delete(node);
      else entry.byNode.set(node, podCount);
      if (entry.byNode.size === 0) this.entries.delete(key);
      else this.entries.set(key, entry);
    }
  }
}
