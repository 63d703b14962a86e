/** Topology spread constraints. Pure. Source: pkg/scheduler/framework/plugins/podtopologyspread. */
import { labelSelectorAsSelector, type Selector, selectorFromSet } from "../../api/kinds/labels.js";
import { untoleratedTaint } from "../../client/helpers/nodes.js";
import type { Pod } from "../volume/api.js";
import type { PodMatcher, PodsByNode } from "./matching-pods.js";
import { matchesNodeAffinity } from "./node-affinity.js";
import type { ClusterInfo, NodeInfo } from "./node-info.js";

export interface SpreadConstraint extends PodMatcher {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly minDomains: number;
  readonly honorAffinity: boolean;
  readonly honorTaints: boolean;
  /** Whether the selector is empty, in which case the constraint counts no pods. */
  readonly empty: boolean;
}

export function spreadConstraints(pod: Pod, action: "DoNotSchedule" | "ScheduleAnyway"): SpreadConstraint[] {
  return (pod.spec.topologySpreadConstraints ?? [])
    .filter((constraint) => constraint.whenUnsatisfiable === action)
    .map((constraint) => {
      const selector: Selector = labelSelectorAsSelector(constraint.labelSelector);
      const sharedLabels: Record<string, string> = {};
      for (const key of constraint.matchLabelKeys ?? []) {
        const labels = pod.metadata.labels ?? {};
        if (Object.hasOwn(labels, key)) sharedLabels[key] = labels[key];
      }
      const labelKeySelector = Object.keys(sharedLabels).length ? selectorFromSet(sharedLabels) : undefined;
      return {
        maxSkew: constraint.maxSkew,
        topologyKey: constraint.topologyKey,
        minDomains: constraint.minDomains ?? 1,
        honorAffinity: (constraint.nodeAffinityPolicy ?? "Honor") === "Honor",
        honorTaints: constraint.nodeTaintsPolicy === "Honor",
        matches: (labels) => selector.matches(labels) && (labelKeySelector?.matches(labels) ?? true),
        toString: () => `${selector.matchesNothing ? "none" : selector};${labelKeySelector ?? ""}`,
        empty: !labelKeySelector && selector.empty,
      };
    });
}

/**
 * Whether the node is included when the constraint's pods are counted, according to its nodeAffinityPolicy and
 * nodeTaintsPolicy. Source: matchNodeInclusionPolicies.
 */
export const isIncluded = (constraint: SpreadConstraint, pod: Pod, node: NodeInfo): boolean =>
  (!constraint.honorAffinity || matchesNodeAffinity(pod, node)) &&
  (!constraint.honorTaints ||
    untoleratedTaint(pod.spec.tolerations, node.node?.spec.taints, ["NoSchedule", "NoExecute"]) === undefined);

const NO_PODS: PodsByNode = new Map();
/** The pods that the constraint selects, by node. */
export const selectedPods = (constraint: SpreadConstraint, pod: Pod, cluster: ClusterInfo): PodsByNode =>
  constraint.empty ? NO_PODS : cluster.matchingPods(pod.metadata.namespace ?? "", constraint);

export const hasTopology = (constraints: readonly Pick<SpreadConstraint, "topologyKey">[], node: NodeInfo): boolean =>
  constraints.every((constraint) => node.labels[constraint.topologyKey] !== undefined);

export interface SpreadState {
  readonly constraints: readonly SpreadConstraint[];
  /**
   * For each constraint, the number of matching pods by topology domain. Nodes that lack a topology key are ignored.
   */
  readonly domains: readonly ReadonlyMap<string, number>[];
}

/** Computes the PreFilter state for topology spread. Returns undefined if no constraint applies. */
export function spreadState(pod: Pod, cluster: ClusterInfo): SpreadState | undefined {
  const constraints = spreadConstraints(pod, "DoNotSchedule");
  if (constraints.length === 0) return undefined;
  const domains = constraints.map(() => new Map<string, number>());
  const selected = constraints.map((constraint) => selectedPods(constraint, pod, cluster));
  for (const node of cluster.nodes) {
    if (!hasTopology(constraints, node)) continue;
    constraints.forEach((constraint, i) => {
      if (!isIncluded(constraint, pod, node)) return;
      const value = node.labels[constraint.topologyKey];
      domains[i].set(value, (domains[i].get(value) ?? 0) + (selected[i].get(node) ?? 0));
    });
  }
  return { constraints, domains };
}

type SpreadVerdict = "fits" | "skew" | "no-label";

export function checkSpread(state: SpreadState, pod: Pod, node: NodeInfo): SpreadVerdict {
  for (const [i, constraint] of state.constraints.entries()) {
    const value = node.labels[constraint.topologyKey];
    if (value === undefined) return "no-label";
    const domains = state.domains[i];
    // If there are fewer topology domains than `minDomains`, the missing domains count as having 0 pods.
    const minCount = domains.size < constraint.minDomains ? 0 : Math.min(...domains.values());
    const incomingCount = constraint.matches(pod.metadata.labels ?? {}) ? 1 : 0;
    if ((domains.get(value) ?? 0) + incomingCount - minCount > constraint.maxSkew) return "skew";
  }
  return "fits";
}
