/**
 * Decides which pods of a DaemonSet to create and delete next, without side effects. A pod is "current" if it has the
 * DaemonSet's template, and "outdated" otherwise. Source: pkg/controller/daemon.
 */

import type { DaemonSet, Node, Pod } from "../../client/api.js";
import {
  isPodActive,
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  isTerminating,
} from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { take } from "../runtime/collections.js";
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

const isAvailable = ({ set, now }: DaemonSetState, pod: Pod): boolean =>
  isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now);

export function resolveLimit(set: DaemonSet, limit: "maxSurge" | "maxUnavailable", nodeCount: number): number {
  const strategy = set.spec.updateStrategy;
  if (strategy?.type !== "RollingUpdate") return 0;
  return scaledValueFromIntOrPercent(strategy.rollingUpdate?.[limit], nodeCount, true);
}

/**
 * Selects the active pods that one node does not need. The oldest pod stays. With surge, the oldest current and the
 * oldest outdated pod both stay, for as long as the outdated one has to cover for the other.
 */
function redundantPods(state: DaemonSetState, pods: readonly Pod[], surges: boolean): Pod[] {
  if (pods.length < 2) return [];
  const ranked = pods.filter(isPodActive).sort(byNodeAndAge);
  const hasCurrentHash = (pod: Pod): boolean => pod.metadata.labels?.[REVISION_HASH_LABEL] === state.hash;
  const current = ranked.find(hasCurrentHash);
  const outdated = ranked.find((pod) => !hasCurrentHash(pod));
  if (!surges || !current || !outdated) return ranked.slice(1);
  const duplicates = ranked.filter((pod) => pod !== current && pod !== outdated);
  const isCovering = isPodReady(outdated) && !isAvailable(state, current);
  return isCovering ? duplicates : [...duplicates, outdated];
}

/** The unscheduled pods whose node is gone. The pod garbage collector only deletes the scheduled ones. */
function strandedPods({ nodes, podsByNode }: DaemonSetState): Pod[] {
  const existing = new Set(nodes.map(nameOf));
  return [...podsByNode]
    .filter(([node]) => !existing.has(node))
    .flatMap(([, pods]) => pods.filter((pod) => !pod.spec.nodeName));
}

/**
 * Plans the creations and deletions that leave one pod on each selected node, and none elsewhere. `checkBackoff`
 * returns the milliseconds to wait before a node's failed pod is replaced.
 */
export function planDaemonSetUpkeep(state: DaemonSetState, checkBackoff: (node: string) => number): DaemonSetUpkeep {
  const { set, podsByNode } = state;
  const surges = resolveLimit(set, "maxSurge", 1) > 0;
  const nodes = state.nodes.map((node) => ({
    name: nameOf(node),
    eligibility: nodeEligibility(set, node),
    pods: podsByNode.get(nameOf(node))?.filter((pod) => !isTerminating(pod)) ?? [],
  }));

  const finished = nodes
    .filter(({ eligibility, pods }) => eligibility.shouldContinueRunning && pods.some(isPodTerminal))
    .flatMap(({ name, pods }) => pods.filter(isPodTerminal).map((pod) => ({ pod, node: name })));
  const backoffs = finished.map(({ pod, node }) => (pod.status?.phase === "Failed" ? checkBackoff(node) : 0));
  const terminatedPods = finished.filter((_, index) => backoffs[index] <= 0);
  const replaceable = new Set(terminatedPods.map(({ pod }) => pod));

  const unwanted = nodes.flatMap(({ eligibility, pods }) =>
    eligibility.shouldContinueRunning
      ? pods.filter((pod) => replaceable.has(pod)).concat(redundantPods(state, pods, surges))
      : pods,
  );
  // Without surge, a replacement waits until its predecessor is gone.
  const vacant = nodes.filter(({ name, pods }) => (surges ? !pods.some(isPodActive) : !podsByNode.has(name)));
  return {
    nodesNeedingPods: vacant.filter(({ eligibility }) => eligibility.shouldRun).map(({ name }) => name),
    podsToDelete: [...unwanted, ...strandedPods(state)].map(nameOf),
    terminatedPods,
    retryMs: backoffs
      .filter((ms) => ms > 0)
      .sort((a, b) => a - b)
      .at(0),
  };
}

/**
 * How far the update of a node has come.
 * - `broken`, `waiting`: it has only an outdated pod, which is unavailable or available, respectively.
 * - `starting`, `replaced`: it also has a current pod, which is unavailable or available, respectively.
 * - `done`: it has no outdated pod.
 * - `crowded`: it has duplicate pods, which are left to the upkeep.
 */
type NodeUpdateStage = "broken" | "waiting" | "starting" | "replaced" | "done" | "crowded";

interface NodeUpdate {
  readonly name: string;
  readonly isSelected: boolean;
  readonly stage: NodeUpdateStage;
  /** Whether the outdated pod, or without one the current pod, is available. */
  readonly isServing: boolean;
  readonly outdated: readonly Pod[];
}

function classifyNode(state: DaemonSetState, name: string, isSelected: boolean): NodeUpdate {
  const current: Pod[] = [];
  const outdated: Pod[] = [];
  for (const pod of state.podsByNode.get(name) ?? []) {
    if (!isTerminating(pod)) (isUpdated(state.set, pod, state.hash) ? current : outdated).push(pod);
  }
  const atStage = (stage: NodeUpdateStage, isServing: boolean): NodeUpdate => ({
    name,
    isSelected,
    stage,
    isServing,
    outdated,
  });
  if (current.length > 1 || outdated.length > 1) return atStage("crowded", false);

  const isCurrentUp = current.some((pod) => isAvailable(state, pod));
  const isOutdatedUp = outdated.some((pod) => isAvailable(state, pod));
  if (outdated.length === 0) return atStage("done", isCurrentUp);
  if (current.length === 0) return atStage(isOutdatedUp ? "waiting" : "broken", isOutdatedUp);
  return atStage(isCurrentUp ? "replaced" : "starting", isOutdatedUp);
}

const inStage = (nodes: readonly NodeUpdate[], ...stages: NodeUpdateStage[]): NodeUpdate[] =>
  nodes.filter(({ stage }) => stages.includes(stage));
const outdatedPodNames = (nodes: readonly NodeUpdate[]): string[] =>
  nodes.flatMap(({ outdated }) => outdated).map(nameOf);

/** Deletes outdated pods, which a later upkeep replaces. */
function planDeleteFirst(nodes: readonly NodeUpdate[], maxUnavailable: number): DaemonSetPlan {
  const downCount = nodes.length - inStage(nodes, "waiting", "done").filter((node) => node.isServing).length;
  const next = [...inStage(nodes, "broken"), ...take(inStage(nodes, "waiting"), maxUnavailable - downCount)];
  return { nodesNeedingPods: [], podsToDelete: outdatedPodNames(next) };
}

/** Starts current pods beside the outdated ones, and deletes those once they are no longer needed. */
function planCreateFirst(nodes: readonly NodeUpdate[], maxSurge: number): DaemonSetPlan {
  const selected = nodes.filter((node) => node.isSelected);
  const room = maxSurge - inStage(nodes, "starting", "crowded").length;
  const next = [...inStage(selected, "broken"), ...take(inStage(selected, "waiting"), room)];

  const obsolete = nodes.filter(({ stage, isSelected }) => stage === "replaced" || (stage === "broken" && !isSelected));
  // A working pod on an unselected node gets no replacement there, so it stays until enough other nodes serve.
  const leaving = inStage(nodes, "waiting").filter((node) => !node.isSelected);
  const spare = nodes.filter((node) => node.isServing).length - selected.length;
  return {
    nodesNeedingPods: next.map(({ name }) => name),
    podsToDelete: outdatedPodNames([...obsolete, ...take(leaving, spare)]),
  };
}

/** Plans the next step of a rolling update. */
export function planRollingUpdate(state: DaemonSetState): DaemonSetPlan {
  const { set } = state;
  const selected = new Set(state.nodes.filter((node) => nodeEligibility(set, node).shouldRun).map(nameOf));
  const names = [...new Set([...selected, ...state.podsByNode.keys()])].sort();
  const nodes = names.map((name) => classifyNode(state, name, selected.has(name)));

  const maxSurge = resolveLimit(set, "maxSurge", selected.size);
  if (maxSurge !== 0) return planCreateFirst(nodes, maxSurge);
  // With both limits at 0, the update could never advance.
  const fallback = set.spec.updateStrategy?.type === "RollingUpdate" && selected.size > 0 ? 1 : 0;
  return planDeleteFirst(nodes, resolveLimit(set, "maxUnavailable", selected.size) || fallback);
}
