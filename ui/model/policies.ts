/** Finds the pods that NetworkPolicies select, and the sources that may connect to them. Pure. */
import { matchesValidSelector } from "../../api/kinds/labels.js";
import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import type { ClusterSnapshot } from "../history/history.js";
import { keyOf, type PodSummary, type PolicySummary, parseSummaryKey, type ReachPeer } from "../history/summary.js";
import { addTo } from "./lists.js";
import { rootOwner } from "./workloads.js";

export interface PolicyModel {
  readonly key: string;
  readonly policy: PolicySummary;
  /** The keys of the pods that the policy selects. */
  readonly pods: ReadonlySet<string>;
  /**
   * The allowed sources: workload names, unmatched selectors and addresses. Undefined if the policy does not restrict
   * ingress.
   */
  readonly sources: readonly string[] | undefined;
  /** The keys of the workloads and pods that are allowed to connect. */
  readonly allowed: ReadonlySet<string>;
  /** Whether one of the policy's rules allows connections from any source. */
  readonly isOpen: boolean;
}

/** Formats a selector as kubectl does: `app=api, tier in (back)`. */
function formatSelector({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const pairs = Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`);
  const expressions = matchExpressions.map(({ key, operator, values }) =>
    values ? `${key} ${operator} (${values.join(", ")})` : `${key} ${operator}`,
  );
  return [...pairs, ...expressions].join(", ");
}

type PodsByNamespace = ReadonlyMap<string, readonly (readonly [key: string, pod: PodSummary])[]>;

function groupPodsByNamespace(snapshot: ClusterSnapshot): PodsByNamespace {
  const pods = new Map<string, [string, PodSummary][]>();
  for (const [key, object] of snapshot) {
    if (object.kind === "Pod") addTo(pods, object.namespace, [key, object]);
  }
  return pods;
}

/**
 * Returns a function that tests whether a NetworkPolicy peer selects a namespace. A peer without a namespace selector
 * selects only the policy's own namespace.
 */
export const createPeerNamespaceMatcher =
  (snapshot: ClusterSnapshot, policyNamespace: string, selector: LabelSelector | undefined) =>
  (namespace: string): boolean => {
    if (!selector) return namespace === policyNamespace;
    const object = snapshot.get(keyOf("Namespace", "", namespace));
    return object?.kind === "Namespace" && matchesValidSelector(selector, object.labels);
  };

/** Resolves a policy peer to display names, each with the key of its pod or workload if it has one. */
function resolvePeer(
  snapshot: ClusterSnapshot,
  pods: PodsByNamespace,
  policyNamespace: string,
  { podSelector = {}, namespaceSelector, ipBlock }: ReachPeer,
): ReadonlyMap<string, string | undefined> {
  if (ipBlock) return new Map([[ipBlock.cidr, undefined]]);
  const matchesNamespace = createPeerNamespaceMatcher(snapshot, policyNamespace, namespaceSelector);
  const sources = new Map<string, string>();
  for (const [namespace, namespacePods] of pods) {
    if (!matchesNamespace(namespace)) continue;
    for (const [key, pod] of namespacePods) {
      if (!matchesValidSelector(podSelector, pod.labels)) continue;
      const workloadKey = rootOwner(snapshot, pod) ?? key;
      const namespacePrefix = namespace === policyNamespace ? "" : `${namespace}/`;
      sources.set(namespacePrefix + parseSummaryKey(workloadKey).name, workloadKey);
    }
  }
  if (sources.size > 0) return sources;
  // No pod matches, so show the selectors themselves.
  const selectors = [formatSelector(podSelector), namespaceSelector && formatSelector(namespaceSelector)];
  return new Map([[selectors.filter(Boolean).join(" · "), undefined]]);
}

function buildPolicyModel(
  snapshot: ClusterSnapshot,
  pods: PodsByNamespace,
  key: string,
  policy: PolicySummary,
): PolicyModel {
  const namespacePods = pods.get(policy.namespace) ?? [];
  const selected = namespacePods.filter(([, { labels }]) => matchesValidSelector(policy.pods, labels));

  const sources = new Set<string>();
  const allowed = new Set<string>();
  for (const { from = [], ports } of policy.ingress ?? []) {
    const peers = from.flatMap((peer) => [...resolvePeer(snapshot, pods, policy.namespace, peer)]);
    for (const [name, sourceKey] of peers) {
      sources.add([name, ...ports].join(" "));
      if (sourceKey) allowed.add(sourceKey);
    }
  }

  return {
    key,
    policy,
    pods: new Set(selected.map(([podKey]) => podKey)),
    sources: policy.ingress ? [...sources].sort() : undefined,
    allowed,
    isOpen: policy.ingress?.some(({ from }) => !from) ?? false,
  };
}

export function buildPolicyModels(
  snapshot: ClusterSnapshot,
  isShown: (namespace: string) => boolean,
): readonly PolicyModel[] {
  const policies: PolicyModel[] = [];
  let pods: PodsByNamespace | undefined;
  for (const [key, policy] of snapshot) {
    if (policy.kind !== "NetworkPolicy" || !isShown(policy.namespace)) continue;
    pods ??= groupPodsByNamespace(snapshot);
    policies.push(buildPolicyModel(snapshot, pods, key, policy));
  }
  return policies.sort((a, b) => (a.key < b.key ? -1 : 1));
}
