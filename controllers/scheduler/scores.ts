/**
 * Scores the feasible nodes for a pod. Pure and deterministic: ties are broken by pod count, then by name. Names and
 * weights are those of the default profile. Source: pkg/scheduler/framework/plugins, apis/config/v1/default_plugins.go.
 */

import { untoleratedTaint } from "../../client/helpers/nodes.js";
import { scoreAffinity } from "./affinity-score.js";
import type { SchedulingContext } from "./filters.js";
import { scoreImages } from "./image-score.js";
import { preferredNodeScore } from "./node-affinity.js";
import type { NodeInfo, PodInfo } from "./node-info.js";
import type { SchedulerResources } from "./resources.js";
import { scoreSpread } from "./spread-score.js";
import { scoreStorage } from "./storage-score.js";
import { NO_CHOICE, type VolumeChoice } from "./volumes.js";

interface ScoreInput {
  readonly info: PodInfo;
  /** The nodes that passed the filters. */
  readonly nodes: readonly NodeInfo[];
  readonly context: SchedulingContext;
  /** The volumes that the pod would get on each node. */
  readonly choices: ReadonlyMap<NodeInfo, VolumeChoice>;
  /** Scores a node's devices. Set only for pods with ResourceClaims. */
  readonly deviceScore?: (node: NodeInfo) => number;
}

interface ScorePlugin {
  readonly name: string;
  readonly weight: number;
  /**
   * Scores each node from 0 to 100, in the order of `nodes`. Returns undefined if the plugin does not apply to the pod.
   */
  score(input: ScoreInput): readonly number[] | undefined;
}

const freePercent = (wanted: number, allocatable: number): number =>
  wanted > allocatable ? 0 : Math.floor(((allocatable - wanted) * 100) / allocatable);

/**
 * The average percentage of CPU and memory that stays free (LeastAllocated). A resource that the node does not report
 * is ignored. Source: noderesources least_allocated.go.
 */
function fitScore({ nonZeroRequests: requests }: PodInfo, { nonZeroRequested: used, allocatable }: NodeInfo): number {
  const cpu = allocatable.cpu > 0 ? freePercent(used.cpu + requests.cpu, allocatable.cpu) : undefined;
  const memory = allocatable.memory > 0 ? freePercent(used.memory + requests.memory, allocatable.memory) : undefined;
  if (cpu !== undefined && memory !== undefined) return Math.floor((cpu + memory) / 2);
  return cpu ?? memory ?? 0;
}

/** Scores CPU and memory balance from 50 to 100, where 100 means equal utilization. Source: balancedResourceScore. */
function balanceOf(cpu: number, memory: number, allocatable: SchedulerResources): number {
  if (allocatable.cpu <= 0 || allocatable.memory <= 0) return 100;
  const cpuFraction = Math.min(1, cpu / allocatable.cpu);
  const memoryFraction = Math.min(1, memory / allocatable.memory);
  return Math.trunc((1 - Math.abs((cpuFraction - memoryFraction) / 2)) * 100);
}

/**
 * Scores above 75 if the pod improves the node's CPU and memory balance, and below if it worsens it. A pod without
 * requests scores 0. Source: noderesources balanced_allocation.go.
 */
export function balanceScore({ requests }: PodInfo, { requested, allocatable }: NodeInfo): number {
  if (requests.cpu === 0 && requests.memory === 0) return 0;
  const after = balanceOf(requested.cpu + requests.cpu, requested.memory + requests.memory, allocatable);
  const before = balanceOf(requested.cpu, requested.memory, allocatable);
  return 50 + Math.trunc((50 + after - before) / 2);
}

/** Scales scores so that the largest becomes 100. */
function normalize(raw: number[]): number[] {
  const max = Math.max(...raw);
  return raw.map((value) => (max <= 0 ? 0 : Math.floor((value * 100) / max)));
}

const countUntoleratedTaints = ({ pod }: PodInfo, { taints }: NodeInfo): number =>
  taints?.filter((taint) => untoleratedTaint(pod.spec.tolerations, [taint], ["PreferNoSchedule"])).length ?? 0;

const SCORE_PLUGINS: readonly ScorePlugin[] = [
  {
    name: "TaintToleration",
    weight: 3,
    score({ info, nodes }) {
      const penalties = normalize(nodes.map((node) => countUntoleratedTaints(info, node)));
      return penalties.map((penalty) => 100 - penalty);
    },
  },
  {
    name: "NodeAffinity",
    weight: 2,
    score: ({ info: { pod }, nodes }) =>
      pod.spec.affinity?.nodeAffinity && normalize(nodes.map((node) => preferredNodeScore(pod, node))),
  },
  {
    name: "NodeResourcesFit",
    weight: 1,
    score: ({ info, nodes }) => nodes.map((node) => fitScore(info, node)),
  },
  {
    name: "VolumeBinding",
    weight: 1,
    score: ({ nodes, context, choices }) =>
      context.features.StorageCapacityScoring
        ? nodes.map((node) => scoreStorage(choices.get(node) ?? NO_CHOICE, node, context.volumes))
        : undefined,
  },
  {
    name: "PodTopologySpread",
    weight: 2,
    score: ({ info, nodes, context }) => scoreSpread(info, nodes, context),
  },
  {
    name: "InterPodAffinity",
    weight: 2,
    score: ({ info, nodes, context }) => scoreAffinity(info, nodes, context.cluster, context.namespaceLabels),
  },
  {
    name: "DynamicResources",
    weight: 2,
    score: ({ nodes, deviceScore }) => deviceScore && normalize(nodes.map(deviceScore)),
  },
  {
    name: "NodeResourcesBalancedAllocation",
    weight: 1,
    score: ({ info, nodes }) => nodes.map((node) => balanceScore(info, node)),
  },
  {
    name: "ImageLocality",
    weight: 1,
    score: ({ info, nodes, context }) => scoreImages(info.pod, nodes, context.cluster),
  },
];

/** The weighted sum of all plugins for each node. */
function totalScores(input: ScoreInput): number[] {
  const totals = input.nodes.map(() => 0);
  for (const plugin of SCORE_PLUGINS) {
    const scores = plugin.score(input) ?? [];
    for (let i = 0; i < scores.length; i++) totals[i] += plugin.weight * scores[i];
  }
  return totals;
}

const winsTie = (node: NodeInfo, other: NodeInfo): boolean =>
  node.podCount === other.podCount ? node.name < other.name : node.podCount < other.podCount;

/** The node with the highest score. `nodes` must not be empty. */
export function chooseNode(input: ScoreInput): NodeInfo {
  const { nodes } = input;
  if (nodes.length === 1) return nodes[0];
  const totals = totalScores(input);
  let best = 0;
  for (let i = 1; i < nodes.length; i++) {
    if (totals[i] < totals[best]) continue;
    if (totals[i] > totals[best] || winsTie(nodes[i], nodes[best])) best = i;
  }
  return nodes[best];
}
