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
      if (!namespaces.has(namespace) && !namespaceSelector?.matches(namespaceLabels(namespace) ?? {})) return false;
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

/** Computes the PreFilter state for inter-pod affinity. Returns undefined if no affinity applies. */
export function affinityState(
  info: PodInfo,
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): AffinityState | undefined {
  const existingAntiAffinityCounts = new Map<string, number>();
  for (const { node, info: other } of cluster.withAntiAffinity.values())
    for (const termSpec of other.antiAffinity) {
      const term = affinityTerm(termSpec, other.pod, namespaceLabels);
      if (term.matches(info.pod)) incrementDomain(existingAntiAffinityCounts, node, term.topologyKey);
    }
  if (existingAntiAffinityCounts.size === 0 && info.affinity.length === 0 && info.antiAffinity.length === 0)
    return undefined;
  const affinity = info.affinity.map((term) => affinityTerm(term, info.pod, namespaceLabels));
  const antiAffinity = info.antiAffinity.map((term) => affinityTerm(term, info.pod, namespaceLabels));
  const affinityCounts = new Map<string, number>();
  const antiAffinityCounts = new Map<string, number>();
  if (affinity.length || antiAffinity.length)
    for (const node of cluster.nodes)
      for (const { pod } of node.pods.values()) {
        if (affinity.length && affinity.every((term) => term.matches(pod)))
          for (const term of affinity) incrementDomain(affinityCounts, node, term.topologyKey);
        for (const term of antiAffinity)
          if (term.matches(pod)) incrementDomain(antiAffinityCounts, node, term.topologyKey);
      }
  return {
    affinity,
    antiAffinity,
    affinityCounts,
    antiAffinityCounts,
    existingAntiAffinityCounts,
    matchesOwnAffinity: affinity.every((term) => term.matches(info.pod)),
  };
}

/** Names the rule that rejects a node. "existing" is the anti-affinity of a pod that is already scheduled. */
type AffinityVerdict = "fits" | "affinity" | "anti-affinity" | "existing";

export function checkAffinity(state: AffinityState, node: NodeInfo): AffinityVerdict {
  let hasMatchingPods = true;
  for (const term of state.affinity) {
    const value = node.labels[term.topologyKey];
    if (value === undefined) return "affinity";
    if (!state.affinityCounts.get(pairOf(term.topologyKey, value))) hasMatchingPods = false;
  }
  const isFirstOfItsGroup = state.affinityCounts.size === 0 && state.matchesOwnAffinity;
  if (!hasMatchingPods && !isFirstOfItsGroup) return "affinity";
  for (const term of state.antiAffinity) {
    const value = node.labels[term.topologyKey];
    if (value !== undefined && state.antiAffinityCounts.get(pairOf(term.topologyKey, value))) return "anti-affinity";
  }
  if (state.existingAntiAffinityCounts.size)
    for (const [key, value] of Object.entries(node.labels))
      if (state.existingAntiAffinityCounts.get(pairOf(key, value))) return "existing";
  return "fits";
}
