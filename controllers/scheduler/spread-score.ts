/**
 * Scores nodes by topology spread: the fewer matching pods a node's domain (such as its zone) has, the higher its
 * score. Source: pkg/scheduler/framework/plugins/podtopologyspread scoring.go, plugin.go systemDefaultConstraints.
 */

import { HOSTNAME_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { Features } from "../../api/kinds/releases/types.js";
import type { Pod } from "../../client/api.js";
import type { ClusterInfo } from "./cluster-info.js";
import type { DefaultSelector } from "./default-selector.js";
import type { SchedulingContext } from "./filters.js";
import type { PodsByNode } from "./matching-pods.js";
import { matchesNodeAffinity } from "./node-affinity.js";
import type { NodeInfo, PodInfo } from "./node-info.js";
import { hasTopologyLabels, spreadConstraints } from "./spread.js";

const DEFAULT_CONSTRAINTS = [
  { topologyKey: HOSTNAME_LABEL, maxSkew: 3 },
  { topologyKey: ZONE_LABEL, maxSkew: 5 },
] as const;

interface ScoredConstraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  /** For each node, the number of pods that the constraint spreads. */
  readonly pods: PodsByNode;
  /** Whether the pods on a node count toward the node's domain. */
  includes(node: NodeInfo): boolean;
}

function explicitConstraints(pod: Pod, cluster: ClusterInfo, features: Features): ScoredConstraint[] {
  return spreadConstraints(pod, "ScheduleAnyway", features).map((constraint) => ({
    ...constraint,
    pods: constraint.countPods(cluster),
  }));
}

/** Builds the default constraints, which spread a pod among the pods that both its Services and its owner select. */
function defaultConstraints(pod: Pod, cluster: ClusterInfo, defaultSelector: DefaultSelector): ScoredConstraint[] {
  const selector = defaultSelector(pod);
  if (!selector) return [];
  const includes = (node: NodeInfo): boolean => matchesNodeAffinity(pod, node);
  const pods = cluster.countMatchingPods(pod.metadata.namespace ?? "", selector);
  return DEFAULT_CONSTRAINTS.map((constraint) => ({ ...constraint, includes, pods }));
}

const domainOf = (node: NodeInfo, key: string): string | undefined =>
  key === ZONE_LABEL ? node.zone : node.labels[key];

/** Counts the matching pods in each topology domain that has a feasible node. */
function podsByDomain(
  constraint: ScoredConstraint,
  feasible: readonly NodeInfo[],
  isCounted: (node: NodeInfo) => boolean,
): ReadonlyMap<string | undefined, number> {
  const domains = new Map<string | undefined, number>();
  for (const node of feasible) domains.set(domainOf(node, constraint.topologyKey), 0);
  for (const [node, pods] of constraint.pods) {
    if (!node.node || !isCounted(node)) continue;
    const value = domainOf(node, constraint.topologyKey);
    const countSoFar = domains.get(value);
    if (countSoFar !== undefined && constraint.includes(node)) domains.set(value, countSoFar + pods);
  }
  return domains;
}

/** Adds a constraint's penalty for each node to `penalties`, which has the same order as `scoredNodes`. */
function addPenalties(
  penalties: number[],
  constraint: ScoredConstraint,
  scoredNodes: readonly NodeInfo[],
  isCounted: (node: NodeInfo) => boolean,
): void {
  const isHost = constraint.topologyKey === HOSTNAME_LABEL;
  // With the hostname key, each node is its own domain, so the per-node counts are used directly.
  const domains = isHost ? undefined : podsByDomain(constraint, scoredNodes, isCounted);
  // A constraint with more domains weighs more. Adding 2 keeps the logarithm positive.
  const weight = Math.log((domains?.size ?? scoredNodes.length) + 2);
  for (let i = 0; i < scoredNodes.length; i++) {
    const node = scoredNodes[i];
    const hasTopologyLabel = isHost ? node.hasHostname : domainOf(node, constraint.topologyKey) !== undefined;
    if (!hasTopologyLabel) continue;
    const pods = domains ? domains.get(domainOf(node, constraint.topologyKey)) : constraint.pods.get(node);
    penalties[i] += (pods ?? 0) * weight + constraint.maxSkew - 1;
  }
}

/** Inverts the penalties, so that the lowest one scores 100. */
function penaltiesToScores(penalties: readonly number[]): number[] {
  const rounded = penalties.map(Math.round);
  const min = Math.min(...rounded);
  const max = Math.max(...rounded);
  return rounded.map((penalty) => (max === 0 ? 100 : Math.floor((100 * (max + min - penalty)) / max)));
}

/** Scores each feasible node from 0 to 100 by topology spread. */
export function scoreSpread(
  info: PodInfo,
  nodes: readonly NodeInfo[],
  { cluster, defaultSelector, features }: SchedulingContext,
): number[] {
  const usesDefaultConstraints = !info.pod.spec.topologySpreadConstraints?.length;
  const constraints = usesDefaultConstraints
    ? defaultConstraints(info.pod, cluster, defaultSelector)
    : explicitConstraints(info.pod, cluster, features);
  if (constraints.length === 0) return nodes.map(() => 0);

  // With the default constraints, nodes without a zone are still scored by hostname.
  const isCounted = (node: NodeInfo): boolean => usesDefaultConstraints || hasTopologyLabels(constraints, node);
  const scoredNodes = usesDefaultConstraints ? nodes : nodes.filter(isCounted);
  const penalties = scoredNodes.map(() => 0);
  for (const constraint of constraints) addPenalties(penalties, constraint, scoredNodes, isCounted);

  const scores = penaltiesToScores(penalties);
  if (scoredNodes.length === nodes.length) return scores;
  const byNode = new Map(scoredNodes.map((node, i) => [node, scores[i]]));
  return nodes.map((node) => byNode.get(node) ?? 0);
}
