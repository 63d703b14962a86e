/**
 * How well a node suits a pod, among those that fit. Pure and not random: equal nodes are ordered by their number of pods, then by name. Weights are those of
 * the default profile. Source: pkg/scheduler/framework/plugins.
 */

import { untoleratedTaint } from "../runtime/nodes.js";
import { scoreAffinity } from "./affinityscore.js";
import type { SchedulerFacts } from "./filters.js";
import { preferredNodeScore } from "./nodeaffinity.js";
import type { NodeInfo, PodInfo } from "./nodeinfo.js";
import type { SchedulerResources } from "./resources.js";
import { scoreSpread } from "./spreadscore.js";

const WEIGHT = { taints: 3, nodeAffinity: 2, fit: 1, spread: 2, podAffinity: 2, balance: 1, devices: 2 } as const;

const free = (wanted: number, size: number): number => (wanted > size ? 0 : Math.floor(((size - wanted) * 100) / size));

/** LeastAllocated over cpu and memory; a resource that the node does not report is left out. Source: noderesources least_allocated.go. */
function fitScore({ nonZero }: PodInfo, { nonZero: used, allocatable: size }: NodeInfo): number {
  const cpu = size.cpu > 0 ? free(used.cpu + nonZero.cpu, size.cpu) : undefined;
  const memory = size.memory > 0 ? free(used.memory + nonZero.memory, size.memory) : undefined;
  return cpu === undefined || memory === undefined ? (cpu ?? memory ?? 0) : Math.floor((cpu + memory) / 2);
}

/** 100 when cpu and memory are used in equal shares, at least 50. Source: balancedResourceScore. */
function balanceOf(cpu: number, memory: number, size: SchedulerResources): number {
  if (size.cpu <= 0 || size.memory <= 0) return 100;
  return Math.trunc((1 - Math.abs((Math.min(1, cpu / size.cpu) - Math.min(1, memory / size.memory)) / 2)) * 100);
}

/** Whether the pod makes the node more balanced (above 75) or less. A pod without requests changes nothing. Source: noderesources balanced_allocation.go. */
export function balanceScore({ requests }: PodInfo, { requested, allocatable }: NodeInfo): number {
  if (requests.cpu === 0 && requests.memory === 0) return 0;
  const after = balanceOf(requested.cpu + requests.cpu, requested.memory + requests.memory, allocatable);
  const before = balanceOf(requested.cpu, requested.memory, allocatable);
  return 50 + Math.trunc((50 + after - before) / 2);
}

function resourceScore(info: PodInfo, node: NodeInfo): number {
  if (node.scoredRequests !== info.requests || node.scoredNonZero !== info.nonZero) {
    node.resourceScore = WEIGHT.fit * fitScore(info, node) + WEIGHT.balance * balanceScore(info, node);
    node.scoredRequests = info.requests;
    node.scoredNonZero = info.nonZero;
  }
  return node.resourceScore;
}

/** Turns raw numbers into 0–100: the largest gets 100, or with `reverse` the smallest. */
function normalize(raw: number[], reverse = false): number[] {
  const max = Math.max(...raw);
  if (max <= 0) return raw.map(() => (reverse ? 100 : 0));
  return raw.map((v) => (reverse ? 100 - Math.floor((v * 100) / max) : Math.floor((v * 100) / max)));
}

/** The best of the nodes; there must be one. `deviceScore`: for pods that claim devices. */
export function chooseNode(
  info: PodInfo,
  nodes: readonly NodeInfo[],
  { cluster, namespaceLabels, serviceSelector }: SchedulerFacts,
  deviceScore?: (node: NodeInfo) => number,
): NodeInfo {
  if (nodes.length === 1) return nodes[0];
  const taints = normalize(
    nodes.map((n) => n.taints?.filter((t) => untoleratedTaint(info.pod.spec.tolerations, [t], ["PreferNoSchedule"])).length ?? 0),
    true,
  );
  const preferred = info.pod.spec.affinity?.nodeAffinity && normalize(nodes.map((n) => preferredNodeScore(info.pod, n)));
  const spread = scoreSpread(info, nodes, cluster, serviceSelector);
  const near = scoreAffinity(info, nodes, cluster, namespaceLabels);
  const devices = deviceScore && normalize(nodes.map(deviceScore));
  let best = nodes[0];
  let bestScore = Number.NEGATIVE_INFINITY;
  nodes.forEach((node, i) => {
    const score =
      WEIGHT.taints * taints[i] +
      (preferred ? WEIGHT.nodeAffinity * preferred[i] : 0) +
      resourceScore(info, node) +
      WEIGHT.spread * spread[i] +
      WEIGHT.podAffinity * near[i] +
      (devices ? WEIGHT.devices * devices[i] : 0);
    const better = score - bestScore || best.podCount - node.podCount || (node.name < best.name ? 1 : -1);
    if (better > 0 || bestScore === Number.NEGATIVE_INFINITY) {
      best = node;
      bestScore = score;
    }
  });
  return best;
}
