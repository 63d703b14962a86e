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
  /** An empty selector matches no pod. */
  readonly empty: boolean;
}

export function spreadConstraints(pod: Pod, action: "DoNotSchedule" | "ScheduleAnyway"): SpreadConstraint[] {
  return (pod.spec.topologySpreadConstraints ?? [])
    .filter((c) => c.whenUnsatisfiable === action)
    .map((c) => {
      const selector: Selector = labelSelectorAsSelector(c.labelSelector);
      const same: Record<string, string> = {};
      for (const key of c.matchLabelKeys ?? []) {
        const labels = pod.metadata.labels ?? {};
        if (Object.hasOwn(labels, key)) same[key] = labels[key];
      }
      const labelKeySelector = Object.keys(same).length ? selectorFromSet(same) : undefined;
      return {
        maxSkew: c.maxSkew,
        topologyKey: c.topologyKey,
        minDomains: c.minDomains ?? 1,
        honorAffinity: (c.nodeAffinityPolicy ?? "Honor") === "Honor",
        honorTaints: c.nodeTaintsPolicy === "Honor",
        matches: (labels) => selector.matches(labels) && (labelKeySelector?.matches(labels) ?? true),
        toString: () => `${selector.nothing ? "none" : selector};${labelKeySelector ?? ""}`,
        empty: !labelKeySelector && selector.empty,
      };
    });
}

/** Whether the node counts for the constraint. Source: matchNodeInclusionPolicies. */
export const isIncluded = (c: SpreadConstraint, pod: Pod, node: NodeInfo): boolean =>
  (!c.honorAffinity || matchesNodeAffinity(pod, node)) &&
  (!c.honorTaints ||
    untoleratedTaint(pod.spec.tolerations, node.node?.spec.taints, ["NoSchedule", "NoExecute"]) === undefined);

const NO_PODS: PodsByNode = new Map();
/** The pods that the constraint selects, by node. */
export const selectedPods = (c: SpreadConstraint, pod: Pod, cluster: ClusterInfo): PodsByNode =>
  c.empty ? NO_PODS : cluster.matchingPods(pod.metadata.namespace ?? "", c);

export const hasTopology = (constraints: readonly Pick<SpreadConstraint, "topologyKey">[], node: NodeInfo): boolean =>
  constraints.every((c) => node.labels[c.topologyKey] !== undefined);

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
  const selected = constraints.map((c) => selectedPods(c, pod, cluster));
  for (const node of cluster.nodes) {
    if (!hasTopology(constraints, node)) continue;
    constraints.forEach((c, i) => {
      if (!isIncluded(c, pod, node)) return;
      const value = node.labels[c.topologyKey];
      domains[i].set(value, (domains[i].get(value) ?? 0) + (selected[i].get(node) ?? 0));
    });
  }
  return { constraints, domains };
}

type SpreadVerdict = "fits" | "skew" | "no-label";

export function checkSpread(state: SpreadState, pod: Pod, node: NodeInfo): SpreadVerdict {
  for (const [i, c] of state.constraints.entries()) {
    const value = node.labels[c.topologyKey];
    if (value === undefined) return "no-label";
    const domains = state.domains[i];
    // With fewer domains than `minDomains`, the smallest count is 0.
    const minCount = domains.size < c.minDomains ? 0 : Math.min(...domains.values());
    const self = c.matches(pod.metadata.labels ?? {}) ? 1 : 0;
    if ((domains.get(value) ?? 0) + self - minCount > c.maxSkew) return "skew";
  }
  return "fits";
}
