/** Topology spread constraints. Pure. Source: pkg/scheduler/framework/plugins/podtopologyspread. */

import { labelSelectorAsSelector, selectorFromSet } from "../../api/kinds/labels.js";
import type { Features } from "../../api/kinds/releases/types.js";
import type { TopologySpreadConstraint } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { untoleratedTaint } from "../../client/helpers/nodes.js";
import type { ClusterInfo } from "./cluster-info.js";
import type { PodMatcher, PodsByNode } from "./matching-pods.js";
import { matchesNodeAffinity } from "./node-affinity.js";
import type { NodeInfo } from "./node-info.js";

export interface SpreadConstraint extends PodMatcher {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  /** Whether the node and its pods take part in the spreading. */
  includes(node: NodeInfo): boolean;
  /** The placed pods that count. The result is live. */
  countPods(cluster: ClusterInfo): PodsByNode;
}

function parseConstraint(spec: TopologySpreadConstraint, pod: Pod, features: Features): SpreadConstraint {
  const { topologyKey, maxSkew, minDomains = 1, labelSelector, matchLabelKeys = [] } = spec;
  const { namespace = "", labels: own = {} } = pod.metadata;
  const sharedLabels = Object.fromEntries(
    matchLabelKeys.filter((key) => Object.hasOwn(own, key)).map((key) => [key, own[key]]),
  );
  const selector = labelSelectorAsSelector(labelSelector);
  const narrowing = selectorFromSet(sharedLabels);
  const countsNothing =
    selector.matchesNothing || (selector.isEmpty && narrowing.isEmpty && !features.SpreadCountsEmptySelector);
  const constraint: SpreadConstraint = {
    topologyKey,
    maxSkew,
    minDomains,
    requiredLabels: { ...sharedLabels, ...labelSelector?.matchLabels },
    matches: (labels) => selector.matches(labels) && narrowing.matches(labels),
    toString: () => (selector.matchesNothing ? "<none>" : `${selector};${narrowing}`),
    includes: (node) =>
      (spec.nodeAffinityPolicy === "Ignore" || matchesNodeAffinity(pod, node)) &&
      (spec.nodeTaintsPolicy !== "Honor" ||
        !untoleratedTaint(pod.spec.tolerations, node.taints, ["NoSchedule", "NoExecute"])),
    countPods: (cluster) => (countsNothing ? new Map() : cluster.countMatchingPods(namespace, constraint)),
  };
  return constraint;
}

export function spreadConstraints(
  pod: Pod,
  action: "DoNotSchedule" | "ScheduleAnyway",
  features: Features,
): SpreadConstraint[] {
  return (pod.spec.topologySpreadConstraints ?? [])
    .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === action)
    .map((spec) => parseConstraint(spec, pod, features));
}

export const hasTopologyLabels = (
  constraints: readonly Pick<SpreadConstraint, "topologyKey">[],
  node: NodeInfo,
): boolean => constraints.every((constraint) => node.labels[constraint.topologyKey] !== undefined);

/** How full the domains of one constraint are. */
interface DomainOccupancy {
  readonly constraint: SpreadConstraint;
  readonly podsByDomain: ReadonlyMap<string, number>;
  readonly fewest: number;
  /** The most pods that a domain may already have if it is to take the new pod. */
  readonly limit: number;
}

export type SpreadState = readonly DomainOccupancy[];

/** Computes the PreFilter state for topology spread. Returns undefined if no constraint applies. */
export function spreadState(pod: Pod, cluster: ClusterInfo, features: Features): SpreadState | undefined {
  if (!pod.spec.topologySpreadConstraints) return undefined;
  const constraints = spreadConstraints(pod, "DoNotSchedule", features);
  if (constraints.length === 0) return undefined;

  const nodes = cluster.nodes.filter((node) => hasTopologyLabels(constraints, node));
  return constraints.map((constraint) => {
    const podsByNode = constraint.countPods(cluster);
    const podsByDomain = new Map<string, number>();
    for (const node of nodes) {
      if (!constraint.includes(node)) continue;
      const domain = node.labels[constraint.topologyKey];
      podsByDomain.set(domain, (podsByDomain.get(domain) ?? 0) + (podsByNode.get(node) ?? 0));
    }
    const fewest = podsByDomain.size < constraint.minDomains ? 0 : Math.min(...new Set(podsByDomain.values()));
    const limit = fewest + constraint.maxSkew - (constraint.matches(pod.metadata.labels ?? {}) ? 1 : 0);
    return { constraint, podsByDomain, fewest, limit };
  });
}

type SpreadVerdict = "fits" | "skew" | "no-label";

export function checkSpread(state: SpreadState, node: NodeInfo): SpreadVerdict {
  for (const { constraint, podsByDomain, limit } of state) {
    const domain = node.labels[constraint.topologyKey];
    if (domain === undefined) return "no-label";
    if ((podsByDomain.get(domain) ?? 0) > limit) return "skew";
  }
  return "fits";
}
