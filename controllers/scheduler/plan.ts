/** One scheduling cycle: the node for a pod, or why there is none. Pure. Source: pkg/scheduler/schedule_one.go. */

import type { ResourceClaim } from "../../client/helpers/resource-claims.js";
import { claimToFree, scoreDevices } from "./devices.js";
import {
  type CycleState,
  filterNode,
  preFilter,
  type Rejection,
  type SchedulerPlugin,
  type SchedulingChoice,
  type SchedulingContext,
} from "./filters.js";
import type { NodeInfo, PodInfo } from "./node-info.js";
import { histogram, preempt } from "./preemption.js";
import { chooseNode } from "./scores.js";
import { NO_CHOICE } from "./volumes.js";

export interface NoFit {
  readonly message: string;
  /** The message without the part from preemption. */
  readonly because: string;
  /** The plugins that rejected the pod; empty when there are no nodes at all. */
  readonly plugins: ReadonlySet<SchedulerPlugin>;
  /** The new nominated node, "" for none; undefined keeps the current one. */
  readonly nominated?: string;
  /** The pods that preemption removes from that node, most important first. */
  readonly victims: readonly PodInfo[];
  /** A claim to deallocate, so that the pod can get other devices. */
  readonly frees?: ResourceClaim;
}
type SchedulePlan = { readonly node: NodeInfo; readonly choice: SchedulingChoice } | NoFit;

const NO_CLAIMS = "no new claims to deallocate";

/** The result of the PostFilter plugins: first devices, then preemption. Source: RunPostFilterPlugins. */
function postFilter(
  info: PodInfo,
  because: string,
  claims: string,
  rejected: ReadonlyMap<NodeInfo, Rejection>,
  facts: SchedulingContext,
) {
  const found = preempt(info, facts.cluster.nodes.length, rejected, facts);
  if ("victims" in found) return { message: `${because}.`, nominated: found.node.name, victims: found.victims };
  return {
    message: `${because}. ${claims}, ${found.message}`,
    ...(found.nomination === "ends" ? { nominated: "" } : {}),
    victims: [],
  };
}

/**
 * The number of feasible nodes to find: all in a small cluster, a percentage in a large one. Source:
 * numFeasibleNodesToFind.
 */
function numFeasibleNodesToFind(total: number): number {
  if (total < 100) return total;
  return Math.max(100, Math.floor((total * Math.max(5, 50 - Math.floor(total / 125))) / 100));
}

/**
 * Runs one scheduling cycle for a pod. The search begins at node index `start`. Pass the result's `next` to the
 * following cycle, so that searches rotate through a large cluster.
 */
export function planPod(info: PodInfo, facts: SchedulingContext, start = 0): SchedulePlan & { readonly next: number } {
  const all = facts.cluster.nodes;
  const total = all.length;
  const none = "no nodes available to schedule pods";
  if (total === 0) return { message: none, because: none, plugins: new Set(), nominated: "", victims: [], next: 0 };
  const state = preFilter(info, facts);
  if ("reason" in state) {
    const because = `0/${total} nodes are available: ${state.reason}`;
    const plugins = new Set([state.plugin]);
    // Upstream appends "not found", because its first PostFilter plugin has no PreFilter state to read.
    if (state.plugin !== "DynamicResources")
      return { message: `${because}. not found`, because, plugins, victims: [], next: start };
    return { ...postFilter(info, because, NO_CLAIMS, new Map(), facts), because, plugins, next: start };
  }
  const reserved = nominatedNode(state, facts);
  if (reserved) return { ...reserved, next: start };
  const { fitting: feasible, choices, rejected, looked: evaluated } = filterAll(state, all, facts, start);
  if (feasible.length) {
    const preferred =
      state.devices.length > 0 ? (node: NodeInfo): number => scoreDevices(choices.get(node)?.devices ?? []) : undefined;
    const node = chooseNode({ info, nodes: feasible, facts, choices, deviceScore: preferred });
    return { node, choice: choices.get(node) ?? NO_CHOICE, next: (start + evaluated) % total };
  }
  const counts = new Map<string, number>();
  const plugins = new Set<SchedulerPlugin>();
  for (const why of rejected.values()) {
    plugins.add(why.plugin);
    for (const reason of why.reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  if (state.named) {
    plugins.add("NodeAffinity");
    if (rejected.size < total) counts.set("node(s) didn't satisfy plugin(s) [NodeAffinity]", total - rejected.size);
  }
  const because = `0/${total} nodes are available: ${histogram(counts)}`;
  const frees = plugins.has("DynamicResources")
    ? (claimToFree(state.devices, info.pod, rejected.keys(), facts.devices.now()) ?? state.extended?.stale)
    : undefined;
  const claims = frees
    ? `${frees === state.extended?.stale ? "deletion" : "deallocation"} of ResourceClaim completed`
    : state.devices.length || state.extended
      ? "still not schedulable"
      : NO_CLAIMS;
  return {
    ...postFilter(info, because, claims, rejected, facts),
    because,
    plugins,
    next: start,
    ...(frees ? { frees } : {}),
  };
}

/**
 * Returns the pod's nominated node if the pod now fits there, in which case no other node is checked. Source:
 * evaluateNominatedNode.
 */
function nominatedNode(
  state: CycleState,
  facts: SchedulingContext,
): { readonly node: NodeInfo; readonly choice: SchedulingChoice } | undefined {
  const name = facts.nominations.nodeOf(state.info.key);
  const node = name === undefined || (state.named && !state.named.has(name)) ? undefined : facts.cluster.node(name);
  const verdict = node && filterNode(state, node, facts);
  return verdict && "choice" in verdict ? { node, choice: verdict.choice } : undefined;
}

function filterAll(state: CycleState, all: readonly NodeInfo[], facts: SchedulingContext, start: number) {
  const feasible: NodeInfo[] = [];
  /** The chosen volumes and devices, for each node on which the pod needs any. */
  const choices = new Map<NodeInfo, SchedulingChoice>();
  const rejected = new Map<NodeInfo, Rejection>();
  const limit = numFeasibleNodesToFind(all.length);
  let evaluated = 0;
  for (let i = 0; i < all.length && feasible.length < limit; i++) {
    const node = all[(start + i) % all.length];
    evaluated++;
    if (state.named && !state.named.has(node.name)) continue;
    const result = filterNode(state, node, facts);
    if ("choice" in result) {
      feasible.push(node);
      if (result.choice !== NO_CHOICE) choices.set(node, result.choice);
    } else rejected.set(node, result);
  }
  return { fitting: feasible, choices, rejected, looked: evaluated };
}
