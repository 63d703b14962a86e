/**
 * Decides which pods of a DaemonSet to create and delete next, without side effects. A pod is "fresh" if it has the
 * current template, and "stale" otherwise. Source: pkg/controller/daemon podsShouldBeOnNode, rollingUpdate.
 */
import type { DaemonSet, Node, Pod } from "../../client/api.js";
import { isPodAvailable, isPodReady, isTerminating } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { scaledValueFromIntOrPercent } from "../runtime/int-or-percent.js";
import { isUpdated, nodeEligibility, REVISION_HASH_LABEL } from "./nodes.js";

export interface DaemonSetState {
  readonly set: DaemonSet;
  readonly nodes: readonly Node[];
  /** The DaemonSet's pods by node name, excluding terminated pods that are being deleted. */
  readonly podsByNode: ReadonlyMap<string, readonly Pod[]>;
  /** The hash of the current template. */
  readonly hash: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

export interface DaemonSetPlan {
  /** The names of the nodes that need a pod. */
  readonly nodesNeedingPods: readonly string[];
  /** The names of the pods to delete. */
  readonly podsToDelete: readonly string[];
}

/** The first step of each sync: the pods to create and delete, apart from a rolling update. */
export interface DaemonSetUpkeep extends DaemonSetPlan {
  /** Terminated pods that will be replaced. */
  readonly terminatedPods: readonly { readonly pod: Pod; readonly node: string }[];
  /** Milliseconds until the next failed pod may be replaced. */
  readonly retryMs: number | undefined;
}

const nameOf = (object: Node | Pod): string => object.metadata.name ?? "";

/** Sorts scheduled pods first, then the oldest pods. */
export const byNodeAndAge = (a: Pod, b: Pod): number =>
  Number(!a.spec.nodeName) - Number(!b.spec.nodeName) ||
  (parseTime(a.metadata.creationTimestamp) ?? 0) - (parseTime(b.metadata.creationTimestamp) ?? 0) ||
  (nameOf(a) < nameOf(b) ? -1 : 1);

/** Converts maxSurge and maxUnavailable to numbers of pods. */
function rollingUpdateLimits(set: DaemonSet, desired: number): { surge: number; unavailable: number } {
  const { type, rollingUpdate } = set.spec.updateStrategy ?? {};
  if (type !== "RollingUpdate") return { surge: 0, unavailable: 0 };
  const surge = scaledValueFromIntOrPercent(rollingUpdate?.maxSurge, desired, true);
  const unavailable = scaledValueFromIntOrPercent(rollingUpdate?.maxUnavailable, desired, true);
  // If both limits are 0, allow one unavailable pod, or the update could never start.
  return { surge, unavailable: desired > 0 && surge === 0 && unavailable === 0 ? 1 : unavailable };
}

class DaemonSetUpkeepPlanner {
  private readonly nodesNeedingPods: string[] = [];
  private readonly podsToDelete: string[] = [];
  private readonly ended: { pod: Pod; node: string }[] = [];
  private retryMs: number | undefined;

  constructor(
    private readonly state: DaemonSetState,
    private readonly checkBackoff: (node: string) => number,
  ) {}

  plan(): DaemonSetUpkeep {
    const { nodes, podsByNode } = this.state;
    for (const node of nodes) this.planNode(node);

    // A pod that was created for a removed node is never scheduled, and no other controller deletes it.
    const existingNodes = new Set(nodes.map(nameOf));
    for (const [node, nodePods] of podsByNode) {
      if (!existingNodes.has(node)) this.planDeletion(nodePods.filter((pod) => !pod.spec.nodeName));
    }
    return {
      nodesNeedingPods: this.nodesNeedingPods,
      podsToDelete: this.podsToDelete,
      terminatedPods: this.ended,
      retryMs: this.retryMs,
    };
  }

  private planNode(node: Node): void {
    const name = nameOf(node);
    const { shouldRun: needsPod, shouldContinueRunning: mayKeepPods } = nodeEligibility(this.state.set, node);
    const nodePods = this.state.podsByNode.get(name);
    if (needsPod && !nodePods) this.nodesNeedingPods.push(name);
    else if (mayKeepPods) this.keepOnePod(name, nodePods ?? [], needsPod);
    else if (nodePods) this.planDeletion(nodePods.filter((pod) => !isTerminating(pod)));
  }

  private keepOnePod(node: string, nodePods: readonly Pod[], needsPod: boolean): void {
    const { set, hash, now } = this.state;
    const running: Pod[] = [];
    for (const pod of nodePods) {
      if (isTerminating(pod)) continue;
      const phase = pod.status?.phase;
      if (phase === "Failed" || phase === "Succeeded") this.planReplacement(node, pod);
      else running.push(pod);
    }

    // Percentages round up, so a count of 1 is enough to tell whether maxSurge is nonzero.
    const allowsSurge = rollingUpdateLimits(set, 1).surge > 0;
    if (allowsSurge && needsPod && running.length === 0) this.nodesNeedingPods.push(node);
    if (running.length > 1) {
      const surplus = allowsSurge ? surplusPods(running, set, hash, now) : running.sort(byNodeAndAge).slice(1);
      this.planDeletion(surplus);
    }
  }

  /** A terminated pod is deleted so that it can be replaced. A failed pod must first wait for the node's backoff. */
  private planReplacement(node: string, pod: Pod): void {
    const backoffMs = pod.status?.phase === "Failed" ? this.checkBackoff(node) : 0;
    if (backoffMs > 0) {
      this.retryMs = Math.min(this.retryMs ?? backoffMs, backoffMs);
      return;
    }
    this.ended.push({ pod, node });
    this.planDeletion([pod]);
  }

  private planDeletion(pods: readonly Pod[]): void {
    for (const pod of pods) this.podsToDelete.push(nameOf(pod));
  }
}

/**
 * Plans the creations and deletions that leave one pod on each selected node, and none elsewhere. `checkBackoff`
 * returns the milliseconds to wait before a node's failed pod is replaced.
 */
export function planDaemonSetUpkeep(state: DaemonSetState, checkBackoff: (node: string) => number): DaemonSetUpkeep {
  return new DaemonSetUpkeepPlanner(state, checkBackoff).plan();
}

/**
 * Selects the pods to delete on a node that has several. During a surge update, the oldest outdated pod is kept until
 * the new pod is available.
 */
function surplusPods(running: Pod[], set: DaemonSet, hash: string, now: number): Pod[] {
  const surplus: Pod[] = [];
  let fresh: Pod | undefined;
  let stale: Pod | undefined;
  for (const pod of running.sort(byNodeAndAge)) {
    const isFresh = pod.metadata.labels?.[REVISION_HASH_LABEL] === hash;
    if (isFresh && !fresh) fresh = pod;
    else if (!isFresh && !stale) stale = pod;
    else surplus.push(pod);
  }
  if (fresh && stale && (!isPodReady(stale) || isPodAvailable(fresh, set.spec.minReadySeconds ?? 0, now)))
    surplus.push(stale);
  return surplus;
}

/**
 * Finds a node's up-to-date pod and its outdated pod. Returns undefined if the node has two of either kind;
 * `planDaemonSetUpkeep` deletes such duplicates.
 */
function findFreshAndStalePod(
  set: DaemonSet,
  pods: readonly Pod[],
  hash: string,
): { fresh?: Pod; stale?: Pod } | undefined {
  const result: { fresh?: Pod; stale?: Pod } = {};
  for (const pod of pods) {
    if (isTerminating(pod)) continue;
    const age = isUpdated(set, pod, hash) ? "fresh" : "stale";
    if (result[age]) return undefined;
    result[age] = pod;
  }
  return result;
}

/** Plans the next step of a rolling update. */
export function planRollingUpdate(state: DaemonSetState): DaemonSetPlan {
  const { set, nodes } = state;
  const selectedNodes = nodes.filter((node) => nodeEligibility(set, node).shouldRun).map(nameOf);
  const { surge, unavailable } = rollingUpdateLimits(set, selectedNodes.length);
  // Include selected nodes that have no pod yet, because they count as unavailable.
  const nodeNames = [...new Set([...state.podsByNode.keys(), ...selectedNodes])].sort();
  return surge === 0
    ? replaceInPlace(state, nodeNames, unavailable)
    : replaceBySurge(state, nodeNames, surge, new Set(selectedNodes));
}

/** Deletes old pods within the maxUnavailable limit. `planDaemonSetUpkeep` creates the replacements. */
function replaceInPlace(
  { set, podsByNode, hash, now }: DaemonSetState,
  nodeNames: readonly string[],
  limit: number,
): DaemonSetPlan {
  const isAvailable = (pod: Pod): boolean => isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now);
  const unavailableOldPods: string[] = [];
  const availableOldPods: string[] = [];
  let unavailableCount = 0;
  for (const nodeName of nodeNames) {
    const { fresh, stale } = findFreshAndStalePod(set, podsByNode.get(nodeName) ?? [], hash) ?? {};
    // A node counts as unavailable unless it has exactly one pod, and that pod is available.
    const onlyPod = fresh && stale ? undefined : (fresh ?? stale);
    const isNodeAvailable = onlyPod !== undefined && isAvailable(onlyPod);
    if (!isNodeAvailable) unavailableCount++;

    if (fresh || !stale) continue;
    if (isNodeAvailable) availableOldPods.push(nameOf(stale));
    else unavailableOldPods.push(nameOf(stale));
  }

  return {
    nodesNeedingPods: [],
    podsToDelete: [...unavailableOldPods, ...availableOldPods.slice(0, Math.max(0, limit - unavailableCount))],
  };
}

/** Creates new pods within the maxSurge limit, and deletes each old pod once its replacement is available. */
function replaceBySurge(
  { set, podsByNode, hash, now }: DaemonSetState,
  nodeNames: readonly string[],
  limit: number,
  selectedNodes: ReadonlySet<string>,
): DaemonSetPlan {
  const isAvailable = (pod: Pod): boolean => isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now);
  const podsToDelete: string[] = [];
  const podsOnUnselectedNodes: string[] = [];
  // These nodes have an unavailable old pod, and get a new pod regardless of the limit.
  const immediateNodes: string[] = [];
  // These nodes have an available old pod, and get a new pod if the limit allows.
  const candidateNodes: string[] = [];
  let surgeCount = 0;
  let availableCount = 0;

  const planUnreplacedPod = (nodeName: string, stale: Pod): void => {
    const isSelected = selectedNodes.has(nodeName);
    const isServing = isAvailable(stale);
    if (isSelected && isServing) candidateNodes.push(nodeName);
    else if (isSelected) immediateNodes.push(nodeName);
    else if (isServing) podsOnUnselectedNodes.push(nameOf(stale));
    else podsToDelete.push(nameOf(stale));
  };

  for (const nodeName of nodeNames) {
    const pair = findFreshAndStalePod(set, podsByNode.get(nodeName) ?? [], hash);
    if (!pair) {
      surgeCount++;
      continue;
    }
    const { fresh, stale } = pair;
    const servingPod = stale ?? fresh;
    if (servingPod && isAvailable(servingPod)) availableCount++;

    if (!stale) continue;
    if (!fresh) planUnreplacedPod(nodeName, stale);
    else if (isAvailable(fresh)) podsToDelete.push(nameOf(stale));
    else surgeCount++;
  }

  // An available pod on a node that is no longer selected is deleted only while enough other pods are available.
  const spareCount = Math.max(0, availableCount - selectedNodes.size);
  return {
    nodesNeedingPods: [...immediateNodes, ...candidateNodes.slice(0, Math.max(0, limit - surgeCount))],
    podsToDelete: [...podsToDelete, ...podsOnUnselectedNodes.slice(0, spareCount)],
  };
}
