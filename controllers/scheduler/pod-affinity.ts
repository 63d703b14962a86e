/**
 * Checks required inter-pod affinity and anti-affinity. Source: pkg/scheduler/framework/plugins/interpodaffinity.
 */
import { labelSelectorAsSelector, type Selector } from "../../api/kinds/labels.js";
import type { PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { ClusterInfo } from "./cluster-info.js";
import type { NodeInfo, PodInfo } from "./node-info.js";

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

/** Topology domains: for each node label, a set of its values. */
class DomainSet {
  private readonly valuesByKey = new Map<string, Set<string>>();

  get isEmpty(): boolean {
    return this.valuesByKey.size === 0;
  }

  /** Adds the node's domain for this key, if it is in one. */
  add({ labels }: NodeInfo, key: string): void {
    if (labels[key] !== undefined)
      this.valuesByKey.set(key, (this.valuesByKey.get(key) ?? new Set<string>()).add(labels[key]));
  }

  has({ labels }: NodeInfo, key: string): boolean {
    return this.valuesByKey.get(key)?.has(labels[key]) ?? false;
  }

  hasAny({ labels }: NodeInfo): boolean {
    for (const [key, values] of this.valuesByKey) if (values.has(labels[key])) return true;
    return false;
  }
}

function hostsMatch(node: NodeInfo, terms: readonly AffinityTerm[]): boolean {
  for (const { pod } of node.pods.values()) if (terms.every((term) => term.matches(pod))) return true;
  return false;
}

/** Finds the domains of the terms that have a pod which all of the terms select. */
function occupiedDomains(terms: readonly AffinityTerm[], cluster: ClusterInfo): DomainSet {
  const domains = new DomainSet();
  if (terms.length === 0) return domains;
  for (const node of cluster.nodes) {
    if (!hostsMatch(node, terms)) continue;
    for (const { topologyKey } of terms) domains.add(node, topologyKey);
  }
  return domains;
}

export interface AffinityState {
  readonly requiredKeys: readonly string[];
  /** The domains that meet the pod's affinity. Any domain does for the first pod of a group that selects itself. */
  readonly wanted: DomainSet | "any";
  /** The domains that each term of the pod's own anti-affinity rules out. */
  readonly avoided: readonly DomainSet[];
  /** The domains from which placed pods ban the pod. */
  readonly banned: DomainSet;
}

/** Computes the PreFilter state for inter-pod affinity. Returns undefined if no affinity applies. */
export function affinityState(
  info: PodInfo,
  cluster: ClusterInfo,
  namespaceLabels: NamespaceLabels,
): AffinityState | undefined {
  const { pod, requiredAffinity, requiredAntiAffinity } = info;
  const hasTerms = requiredAffinity.length + requiredAntiAffinity.length > 0;
  if (!hasTerms && cluster.podsWithAntiAffinity.size === 0) return undefined;

  const banned = new DomainSet();
  for (const { info: placed, node } of cluster.podsWithAntiAffinity.values()) {
    for (const term of placed.requiredAntiAffinity) {
      if (affinityTerm(term, placed.pod, namespaceLabels).matches(pod)) banned.add(node, term.topologyKey);
    }
  }
  if (!hasTerms && banned.isEmpty) return undefined;

  const attracting = requiredAffinity.map((term) => affinityTerm(term, pod, namespaceLabels));
  const repelling = requiredAntiAffinity.map((term) => affinityTerm(term, pod, namespaceLabels));
  const withPartner = occupiedDomains(attracting, cluster);
  return {
    requiredKeys: attracting.map(({ topologyKey }) => topologyKey),
    wanted: withPartner.isEmpty && attracting.every((term) => term.matches(pod)) ? "any" : withPartner,
    avoided: repelling.map((term) => occupiedDomains([term], cluster)),
    banned,
  };
}

/** Names the rule that rejects a node. "existing" is the anti-affinity of a pod that is already scheduled. */
type AffinityVerdict = "fits" | "affinity" | "anti-affinity" | "existing";

export const meetsAffinity = ({ wanted }: AffinityState, node: NodeInfo, key: string): boolean =>
  wanted === "any" ? node.labels[key] !== undefined : wanted.has(node, key);

export function checkAffinity(state: AffinityState, node: NodeInfo): AffinityVerdict {
  if (!state.requiredKeys.every((key) => meetsAffinity(state, node, key))) return "affinity";
  if (state.avoided.some((domains) => domains.hasAny(node))) return "anti-affinity";
  return state.banned.hasAny(node) ? "existing" : "fits";
}
