/**
 * Runs one scheduling cycle without side effects: filters the nodes, then picks the one with the best score. If no node
 * fits, looks for a ResourceClaim to release and for pods to preempt. Source: pkg/scheduler/schedule_one.go.
 */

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
import { formatReasonCounts, planPreemption } from "./preemption.js";
import { chooseNode } from "./scores.js";
import { NO_CHOICE } from "./volumes.js";

/** The result of a cycle in which no node fits the pod. */
export interface NoFit {
  readonly message: string;
  /** The first part of `message`, which summarizes why the filters rejected the nodes. */
  readonly filterMessage: string;
  /** The plugins that rejected the pod; empty when there are no nodes at all. */
  readonly plugins: ReadonlySet<SchedulerPlugin>;
  /** Further plugins whose rejection kept the pod from preempting others. */
  readonly preemptionPlugins?: readonly SchedulerPlugin[];
  /** The pod's new nominated node. "" clears the nomination, and undefined leaves it unchanged. */
  readonly nominatedNode?: string;
  /** The pods to evict from the nominated node, highest priority first. */
  readonly victims: readonly PodInfo[];
  /** A claim to deallocate, so that the pod can get other devices. */
  readonly claimToDeallocate?: ResourceClaim;
}

type NodePlacement = {
  readonly node: NodeInfo;
  readonly choice: SchedulingChoice;
};

type SchedulePlan = NodePlacement | NoFit;

// The messages of the DynamicResources plugin when it releases no claim.
const NO_CLAIMS = "no new claims to deallocate";
const NO_CLAIM_RELEASED = "still not schedulable";

/**
 * Tries preemption, and builds the failure message from the outcomes of the filters, the device claims and the
 * preemption. Source: RunPostFilterPlugins.
 */
function postFilter(
  info: PodInfo,
  filterMessage: string,
  claimsMessage: string,
  rejected: ReadonlyMap<NodeInfo, Rejection>,
  context: SchedulingContext,
): Pick<NoFit, "message" | "nominatedNode" | "victims" | "preemptionPlugins"> {
  const preemption = planPreemption(info, context.cluster.nodes.length, rejected, context);
  const isReworded = context.features.RewordedPostFilterMessages;
  if ("victims" in preemption) {
    const { node, victims } = preemption;
    const outcome = ` preemption: found a potential placement for pod on node ${node.name}, preempting ${victims.length} victims`;
    return { message: `${filterMessage}.${isReworded ? outcome : ""}`, nominatedNode: node.name, victims };
  }
  const omitsClaims = isReworded && [NO_CLAIMS, NO_CLAIM_RELEASED].includes(claimsMessage);
  const claimsPart = omitsClaims ? "" : `${claimsMessage}, `;
  const losesNomination = preemption.nomination === "ends";
  return {
    message: `${filterMessage}. ${claimsPart}${preemption.message}`,
    ...(losesNomination ? { nominatedNode: "" } : {}),
    preemptionPlugins: preemption.plugins,
    victims: [],
  };
}

/**
 * Returns how many feasible nodes the search must find before it stops. A small cluster is searched completely; in a
 * large one, a percentage of the nodes is enough. Source: numFeasibleNodesToFind.
 */
function numFeasibleNodesToFind(nodeCount: number): number {
  if (nodeCount < 100) return nodeCount;
  // Start at 50%, and subtract a point for every 125 nodes, down to 5%.
  const percentage = Math.max(5, 50 - Math.floor(nodeCount / 125));
  return Math.max(100, Math.floor((nodeCount * percentage) / 100));
}

/**
 * Runs one scheduling cycle for a pod. The search begins at node index `start`. Pass the result's `nextStartIndex` to
 * the following cycle, so that searches rotate through a large cluster.
 */
export function planPod(
  info: PodInfo,
  context: SchedulingContext,
  start = 0,
): SchedulePlan & { readonly nextStartIndex: number } {
  const nodes = context.cluster.nodes;
  const nodeCount = nodes.length;
  const noNodesMessage = "no nodes available to schedule pods";
  if (nodeCount === 0)
    return {
      message: noNodesMessage,
      filterMessage: noNodesMessage,
      plugins: new Set(),
      nominatedNode: "",
      victims: [],
      nextStartIndex: 0,
    };

  const state = preFilter(info, context);
  // A PreFilter plugin rejected the pod before any node was checked.
  if ("reason" in state) {
    const filterMessage = `0/${nodeCount} nodes are available: ${state.reason}`;
    const plugins = new Set([state.plugin]);
    // Upstream appends "not found", because its first PostFilter plugin has no PreFilter state to read.
    if (state.plugin !== "DynamicResources")
      return { message: `${filterMessage}. not found`, filterMessage, plugins, victims: [], nextStartIndex: start };
    return {
      ...postFilter(info, filterMessage, NO_CLAIMS, new Map(), context),
      filterMessage,
      plugins,
      nextStartIndex: start,
    };
  }

  const nominatedPlacement = tryNominatedNode(state, context);
  if (nominatedPlacement) return { ...nominatedPlacement, nextStartIndex: start };

  const { feasible, choices, rejected, evaluated } = findFeasibleNodes(state, nodes, context, start);
  if (feasible.length) {
    const deviceScore =
      state.resourceClaims.length > 0
        ? (node: NodeInfo): number => scoreDevices(choices.get(node)?.devices ?? [])
        : undefined;
    const node = chooseNode({ info, nodes: feasible, context, choices, deviceScore });
    return { node, choice: choices.get(node) ?? NO_CHOICE, nextStartIndex: (start + evaluated) % nodeCount };
  }
  return { ...planWithoutFit(state, rejected, context), nextStartIndex: start };
}

/** Summarizes why the filters rejected all nodes. */
function summarizeRejections(
  state: CycleState,
  rejected: ReadonlyMap<NodeInfo, Rejection>,
  nodeCount: number,
): Pick<NoFit, "filterMessage" | "plugins"> {
  const nodeCountByReason = new Map<string, number>();
  const plugins = new Set<SchedulerPlugin>();
  for (const rejection of rejected.values()) {
    plugins.add(rejection.plugin);
    for (const reason of rejection.reasons) nodeCountByReason.set(reason, (nodeCountByReason.get(reason) ?? 0) + 1);
  }
  // Nodes outside `allowedNodeNames` were never filtered, so they are missing from `rejected`.
  if (state.allowedNodeNames) {
    plugins.add("NodeAffinity");
    if (rejected.size < nodeCount)
      nodeCountByReason.set("node(s) didn't satisfy plugin(s) [NodeAffinity]", nodeCount - rejected.size);
  }
  const filterMessage = `0/${nodeCount} nodes are available: ${formatReasonCounts(nodeCountByReason)}`;
  return { filterMessage, plugins };
}

/** Returns the part of the failure message that tells what happened to the pod's ResourceClaims. */
function describeClaimRelease(state: CycleState, claimToRelease: ResourceClaim | undefined): string {
  if (!claimToRelease) return state.resourceClaims.length || state.extendedResources ? NO_CLAIM_RELEASED : NO_CLAIMS;
  const action = claimToRelease === state.extendedResources?.staleClaim ? "deletion" : "deallocation";
  return `${action} of ResourceClaim completed`;
}

/** After the filters have rejected all nodes, looks for a ResourceClaim to release and for pods to preempt. */
function planWithoutFit(
  state: CycleState,
  rejected: ReadonlyMap<NodeInfo, Rejection>,
  context: SchedulingContext,
): NoFit {
  const { info } = state;
  const { filterMessage, plugins } = summarizeRejections(state, rejected, context.cluster.nodes.length);
  // If nodes were rejected because of devices, look for a claim to release. Prefer an allocated claim, and fall back to
  // the pod's outdated claim for extended resources.
  const claimToRelease = plugins.has("DynamicResources")
    ? (claimToFree(state.resourceClaims, info.pod, rejected.keys(), context.devices.now()) ??
      state.extendedResources?.staleClaim)
    : undefined;
  const claimsMessage = describeClaimRelease(state, claimToRelease);
  return {
    ...postFilter(info, filterMessage, claimsMessage, rejected, context),
    filterMessage,
    plugins,
    ...(claimToRelease ? { claimToDeallocate: claimToRelease } : {}),
  };
}

/**
 * Returns the pod's nominated node if the pod now fits there, in which case no other node is checked. Source:
 * evaluateNominatedNode.
 */
function tryNominatedNode(state: CycleState, context: SchedulingContext): NodePlacement | undefined {
  const name = context.nominations.nodeOf(state.info.key);
  if (name === undefined) return undefined;
  if (state.allowedNodeNames && !state.allowedNodeNames.has(name)) return undefined;
  const node = context.cluster.node(name);
  const verdict = node && filterNode(state, node, context);
  return verdict && "choice" in verdict ? { node, choice: verdict.choice } : undefined;
}

/** Filters the nodes from index `start`, wrapping around, until enough feasible nodes are found. */
function findFeasibleNodes(state: CycleState, nodes: readonly NodeInfo[], context: SchedulingContext, start: number) {
  const feasible: NodeInfo[] = [];
  /** The chosen volumes and devices, for each node on which the pod needs any. */
  const choices = new Map<NodeInfo, SchedulingChoice>();
  const rejected = new Map<NodeInfo, Rejection>();
  const limit = numFeasibleNodesToFind(nodes.length);
  let evaluated = 0;
  for (let i = 0; i < nodes.length && feasible.length < limit; i++) {
    const node = nodes[(start + i) % nodes.length];
    evaluated++;
    if (state.allowedNodeNames && !state.allowedNodeNames.has(node.name)) continue;
    const result = filterNode(state, node, context);
    if ("choice" in result) {
      feasible.push(node);
      if (result.choice !== NO_CHOICE) choices.set(node, result.choice);
    } else rejected.set(node, result);
  }
  return { feasible, choices, rejected, evaluated };
}
