/**
 * Selects preemption victims for an unschedulable pod. Pods are removed from a node only temporarily, for the check.
 * Source: pkg/scheduler/framework/preemption, plugins/defaultpreemption.
 */
import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type { Pod, PodDisruptionBudget } from "../../client/api.js";
import { podCondition } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { type Rejection, rerunFilters, type SchedulerPlugin, type SchedulingContext } from "./filters.js";
import type { NodeInfo, PodInfo } from "./node-info.js";

/** The reason in the DisruptionTarget condition of a victim. */
export const PREEMPTED = "PreemptionByScheduler";
/** The percentage of nodes to try, and the minimum number. */
const MIN_CANDIDATE_NODES_PERCENTAGE = 10;
const MIN_CANDIDATE_NODES = 100;

/** Returns the pod's start time, or Infinity if it has not started, so that such a pod sorts as the youngest. */
const startTimeOf = (pod: Pod): number => parseTime(pod.status?.startTime) ?? Number.POSITIVE_INFINITY;

/** Sorts pods by descending priority, then by start time, then by key. */
function byImportance(a: PodInfo, b: PodInfo): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  if (startTimeOf(a.pod) !== startTimeOf(b.pod)) return startTimeOf(a.pod) - startTimeOf(b.pod);
  return a.key < b.key ? -1 : 1;
}

interface PreemptionCandidate {
  readonly node: NodeInfo;
  /** The pods to evict, highest priority first. Never empty. */
  readonly victims: readonly PodInfo[];
  /** The number of victims whose eviction violates a disruption budget. */
  readonly violations: number;
}

interface VictimSearchFailure {
  readonly reasons: readonly string[];
  readonly plugin?: SchedulerPlugin;
}

export type Preemption =
  | PreemptionCandidate
  /**
   * Preemption is not possible. `nomination` says whether the pod keeps its nominated node, and `plugins` are those
   * that rejected a node even without its lower-priority pods.
   */
  | { readonly message: string; readonly nomination: "stays" | "ends"; readonly plugins: readonly SchedulerPlugin[] };

const lowerPriorityPods = (info: PodInfo, node: NodeInfo): PodInfo[] =>
  [...node.pods.values()].filter((other) => other.priority < info.priority);

/** Whether an earlier preemption is still making room on the node. */
export const hasTerminatingVictim = (info: PodInfo, node: NodeInfo): boolean =>
  lowerPriorityPods(info, node).some(({ pod }) => {
    const condition = pod.metadata.deletionTimestamp ? podCondition(pod, "DisruptionTarget") : undefined;
    return condition?.status === "True" && condition.reason === PREEMPTED;
  });

/** The pods that a budget covers, apart from the first few, whose disruption it allows. */
function podsProtectedBy(
  { metadata, spec, status }: PodDisruptionBudget,
  pods: readonly PodInfo[],
  { PreemptionRespectsEmptySelector: respectsEmpty }: SchedulingContext["features"],
): PodInfo[] {
  const inNamespace = pods.filter(({ pod }) => pod.metadata.namespace === metadata.namespace);
  if (inNamespace.length === 0) return [];
  const selector = labelSelectorAsSelector(spec?.selector);
  if (selector.isEmpty && !respectsEmpty) return [];
  return inNamespace
    .filter(
      ({ pod }) =>
        selector.matches(pod.metadata.labels) && !Object.hasOwn(status?.disruptedPods ?? {}, pod.metadata.name ?? ""),
    )
    .slice(Math.max(status?.disruptionsAllowed ?? 0, 0))
    .filter(({ pod }) => respectsEmpty || Object.keys(pod.metadata.labels ?? {}).length > 0);
}

/**
 * Selects as few pods as possible whose eviction lets the pod fit on the node. If eviction cannot help, returns the
 * reasons instead. Source: SelectVictimsOnNode.
 */
export function selectVictims(
  info: PodInfo,
  node: NodeInfo,
  context: SchedulingContext,
  filter = (): Rejection | undefined => rerunFilters(info, node, context),
): PreemptionCandidate | VictimSearchFailure {
  const lower = lowerPriorityPods(info, node).sort(byImportance);
  if (lower.length === 0)
    return { reasons: [`No preemption victims found for ${info.pod.spec.nodeName ? "pod resize" : "incoming pod"}`] };

  const { cluster, features } = context;
  const absent = new Set<PodInfo>();
  const setPresent = (other: PodInfo, isPresent: boolean): void => {
    if (isPresent) {
      absent.delete(other);
      cluster.setPod(other, node.name);
    } else {
      absent.add(other);
      cluster.removePod(other.key);
    }
  };
  try {
    for (const other of lower) setPresent(other, false);
    const rejection = filter();
    if (rejection) return rejection;

    const protectedPods = new Set(context.budgets().flatMap((budget) => podsProtectedBy(budget, lower, features)));
    const byRightToStay = lower.toSorted((a, b) => Number(protectedPods.has(b)) - Number(protectedPods.has(a)));
    for (const other of byRightToStay) {
      setPresent(other, true);
      if (filter()) setPresent(other, false);
    }
    const victims = lower.filter((other) => absent.has(other));
    if (victims.length === 0) return { reasons: [`expected at least one victim pod on node "${node.name}"`] };
    return { node, victims, violations: victims.filter((victim) => protectedPods.has(victim)).length };
  } finally {
    for (const other of absent) setPresent(other, true);
  }
}

/** The criteria for choosing a node, in order. Lower is better. Source: pickOneNodeForPreemption. */
const COSTS: readonly ((candidate: PreemptionCandidate) => number)[] = [
  ({ violations }) => violations,
  ({ victims }) => victims[0].priority,
  // The sum of the victims' priorities. Adding 2^31 keeps a negative priority from lowering the cost.
  ({ victims }) => victims.reduce((sum, { priority }) => sum + priority + 2 ** 31, 0),
  ({ victims }) => victims.length,
  // Prefer the node whose highest-priority victim started last.
  ({ victims }) => -startTimeOf(victims[0].pod),
];

function cheapest(candidates: readonly PreemptionCandidate[]): PreemptionCandidate {
  let remaining = candidates;
  for (const cost of COSTS) {
    const least = Math.min(...remaining.map(cost));
    remaining = remaining.filter((candidate) => cost(candidate) === least);
  }
  return remaining[0];
}

/** Formats reasons with their counts, sorted as strings. Source: FitError.Error. */
export function formatReasonCounts(reasons: ReadonlyMap<string, number>): string {
  return [...reasons]
    .map(([reason, n]) => `${n} ${reason}`)
    .sort()
    .join(", ");
}

const notEligible = (cause: string): Preemption => ({
  message: `preemption: not eligible due to ${cause}.`,
  nomination: "stays",
  plugins: [],
});

/** `failures` has one entry for each node that was worth trying. */
function summarizeFailures(failures: readonly VictimSearchFailure[], nodeCount: number): Preemption {
  const counts = new Map<string, number>();
  for (const { reasons } of failures) for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  if (nodeCount > failures.length) counts.set("Preemption is not helpful for scheduling", nodeCount - failures.length);
  return {
    message: `preemption: 0/${nodeCount} nodes are available: ${formatReasonCounts(counts)}.`,
    nomination: "ends",
    plugins: failures.map(({ plugin }) => plugin).filter((plugin) => plugin !== undefined),
  };
}

/**
 * Chooses a node and victims for preemption. Considers only the nodes in `rejected`, which holds their filter failures.
 */
export function planPreemption(
  info: PodInfo,
  nodeCount: number,
  rejected: ReadonlyMap<NodeInfo, Rejection>,
  context: SchedulingContext,
): Preemption {
  if (info.pod.spec.preemptionPolicy === "Never") return notEligible("preemptionPolicy=Never");
  const nodes = [...rejected.keys()].filter((node) => !rejected.get(node)?.unresolvable);
  const nominated = context.nominations.nodeOf(info.key);
  if (nodes.some((node) => node.name === nominated && hasTerminatingVictim(info, node)))
    return notEligible("a terminating pod on the nominated node");

  const enough = Math.max(MIN_CANDIDATE_NODES, Math.floor((nodes.length * MIN_CANDIDATE_NODES_PERCENTAGE) / 100));
  const candidates: PreemptionCandidate[] = [];
  const failures: VictimSearchFailure[] = [];
  let canRespectBudgets = false;
  for (const node of nodes) {
    const outcome = selectVictims(info, node, context);
    if ("victims" in outcome) {
      candidates.push(outcome);
      canRespectBudgets ||= outcome.violations === 0;
    } else failures.push(outcome);
    if (canRespectBudgets && candidates.length >= enough) break;
  }
  return candidates.length > 0 ? cheapest(candidates) : summarizeFailures(failures, nodeCount);
}
