/**
 * Checks required inter-pod affinity and anti-affinity. A "topology pair" is a node label, written as `key=value`, that
 * identifies a domain such as a zone. Source: pkg/scheduler/framework/plugins/interpodaffinity.
 */
import { labelSelectorAsSelector, type Selector } from "../../api/kinds/labels.js";
import type { PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../volume/api.js";
import type { ClusterInfo, NodeInfo, PodInfo } from "./node-info.js";

/** Looks up a namespace's labels, which are needed for affinity terms with a `namespaceSelector`. */
export type NamespaceLabels = (name: string) => Readonly<Record<string, string>> | undefined;

/** A pod affinity term with parsed selectors. */
interface AffinityTerm {
  readonly topologyKey: string;
  matches(pod: Pod): boolean;
}

const selectorOf = (term: PodAffinityTerm): Selector => labelSelectorAsSelector(term.labelSelector);

export function affinityTerm(term: PodAffinityTerm, owner: Pod, namespaceLabels: NamespaceLabels): AffinityTerm {
  const selector = selectorOf(term);
  const namespaceSelector = term.namespaceSelector ? labelSelectorAsSelector(term.namespaceSelector) : undefined;
  const namespaces = new Set(term.namespaces ?? []);
  // A term that specifies no namespaces applies to the namespace of the pod that declares it.
  if (namespaces.size === 0 && !namespaceSelector) namespaces.add(owner.metadata.namespace ?? "");
  return {
    topologyKey: term.topologyKey,
    matches(pod) {
      const namespace = pod.metadata.namespace ?? "";
      const isInSelectedNamespace =
        namespaces.has(namespace) || namespaceSelector?.matches(namespaceLabels(namespace) ?? {});
      if (!isInSelectedNamespace) return false;
      return selector.matches(pod.metadata.labels ?? {});
    },
  };
}

const pairOf = (key: string, value: string): string => `${key}=${value}`;

export interface AffinityState {
  readonly affinity: readonly AffinityTerm[];
  readonly antiAffinity: readonly AffinityTerm[];
  /** For each topology pair, the number of existing pods that match all of the affinity terms. */
  readonly affinityCounts: ReadonlyMap<string, number>;
  /** For each topology pair, the number of matches between existing pods and individual anti-affinity terms. */
  readonly antiAffinityCounts: ReadonlyMap<string, number>;
  /** The topology pairs in which existing pods' anti-affinity rejects the incoming pod. */
  readonly existingAntiAffinityCounts: ReadonlyMap<string, number>;
  /** Whether the pod matches its own affinity terms, which lets it be scheduled before any matching pod exists. */
  readonly matchesOwnAffinity: boolean;
}

const incrementDomain = (counts: Map<string, number>, node: NodeInfo, key: string): void => {
  const value = node.labels[key];
  if (value !== undefined) counts.set(pairOf(key, value), (counts.get(pairOf(key, value)) ?? 0) + 1);
};

/** For each topology pair, counts the anti-affinity terms of existing pods that match the incoming pod. */
function countExistingAntiAffinity(
  incomingPod: Pod,
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { node, info: other } of cluster.podsWithAntiAffinity.values()) {
    for (const termSpec of other.requiredAntiAffinity) {
      const term = affinityTerm(termSpec, other.pod, namespaceLabels);
      if (term.matches(incomingPod)) incrementDomain(counts, node, term.topologyKey);
    }
  }
  return counts;
}

/** For each topology pair, counts the existing pods that match all of the terms. */
function countAffinityMatches(terms: readonly AffinityTerm[], cluster: ClusterInfo): Map<string, number> {
  const counts = new Map<string, number>();
  if (terms.length === 0) return counts;
  for (const node of cluster.nodes) {
    for (const { pod } of node.pods.values()) {
      if (!terms.every((term) => term.matches(pod))) continue;
      for (const term of terms) incrementDomain(counts, node, term.topologyKey);
    }
  }
  return counts;
}

/** For each topology pair, counts the matches between existing pods and individual terms. */
function countAntiAffinityMatches(terms: readonly AffinityTerm[], cluster: ClusterInfo): Map<string, number> {
  const counts = new Map<string, number>();
  if (terms.length === 0) return counts;
  for (const node of cluster.nodes) {
    for (const { pod } of node.pods.values()) {
      for (const term of terms) {
        if (term.matches(pod)) incrementDomain(counts, node, term.topologyKey);
      }
    }
  }
  return counts;
}

/** Computes the PreFilter state for inter-pod affinity. Returns undefined if no affinity applies. */
export function affinityState(
  info: PodInfo,
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): AffinityState | undefined {
  const existingAntiAffinityCounts = countExistingAntiAffinity(info.pod, cluster, namespaceLabels);
  if (
    existingAntiAffinityCounts.size === 0 &&
    info.requiredAffinity.length === 0 &&
    info.requiredAntiAffinity.length === 0
  )
    return undefined;

  const affinity = info.requiredAffinity.map((term) => affinityTerm(term, info.pod, namespaceLabels));
  const antiAffinity = info.requiredAntiAffinity.map((term) => affinityTerm(term, info.pod, namespaceLabels));
  return {
    affinity,
    antiAffinity,
    affinityCounts: countAffinityMatches(affinity, cluster),
    antiAffinityCounts: countAntiAffinityMatches(antiAffinity, cluster),
    existingAntiAffinityCounts,
    matchesOwnAffinity: affinity.every((term) => term.matches(info.pod)),
  };
}

function satisfiesAffinity(state: AffinityState, node: NodeInfo): boolean {
  let hasMatchingPods = true;
  for (const term of state.affinity) {
    const value = node.labels[term.topologyKey];
    if (value === undefined) return false;
    if (!state.affinityCounts.get(pairOf(term.topologyKey, value))) hasMatchingPods = false;
  }
  const isFirstOfItsGroup = state.affinityCounts.size === 0 && state.matchesOwnAffinity;
  return hasMatchingPods || isFirstOfItsGroup;
}

function violatesAntiAffinity(state: AffinityState, node: NodeInfo): boolean {
  for (const term of state.antiAffinity) {
    const value = node.labels[term.topologyKey];
    if (value !== undefined && state.antiAffinityCounts.get(pairOf(term.topologyKey, value))) return true;
  }
  return false;
}

function violatesExistingAntiAffinity(state: AffinityState, node: NodeInfo): boolean {
  if (state.existingAntiAffinityCounts.size === 0) return false;
  for (const [key, value] of Object.entries(node.labels)) {
    if (state.existingAntiAffinityCounts.get(pairOf(key, value))) return true;
  }
  return false;
}

/** Names the rule that rejects a node. "existing" is the anti-affinity of a pod that is already scheduled. */
type AffinityVerdict = "fits" | "affinity" | "anti-affinity" | "existing";

export function checkAffinity(state: AffinityState, node: NodeInfo): AffinityVerdict {
  if (!satisfiesAffinity(state, node)) return "affinity";
  if (violatesAntiAffinity(state, node)) return "anti-affinity";
  if (violatesExistingAntiAffinity(state, node)) return "existing";
  return "fits";
}
