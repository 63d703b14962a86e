import type { Node, NodeCondition, Taint } from "../../api/kinds/schema/api/core.v1.js";
import { readyCondition } from "../../client/helpers/nodes.js";

const NOT_READY = "node.kubernetes.io/not-ready";
const UNREACHABLE = "node.kubernetes.io/unreachable";
const UNSCHEDULABLE = "node.kubernetes.io/unschedulable";

/**
 * The taint key for each condition type and status. Source: node_lifecycle_controller.go
 * nodeConditionToTaintKeyStatusMap.
 */
const TAINT_KEY_BY_CONDITION: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Ready: { False: NOT_READY, Unknown: UNREACHABLE },
  MemoryPressure: { True: "node.kubernetes.io/memory-pressure" },
  DiskPressure: { True: "node.kubernetes.io/disk-pressure" },
  NetworkUnavailable: { True: "node.kubernetes.io/network-unavailable" },
  PIDPressure: { True: "node.kubernetes.io/pid-pressure" },
};
const MANAGED_NO_SCHEDULE = new Set([
  UNSCHEDULABLE,
  ...Object.values(TAINT_KEY_BY_CONDITION).flatMap((keyByStatus) => Object.values(keyByStatus)),
]);
const MANAGED_NO_EXECUTE = new Set([NOT_READY, UNREACHABLE]);

const isManaged = (taint: Taint): boolean =>
  (taint.effect === "NoSchedule" && MANAGED_NO_SCHEDULE.has(taint.key)) || isEvictionTaint(taint);
const isSameTaint = (a: Taint, b: Taint): boolean => a.key === b.key && a.effect === b.effect;
const conditionsOf = (node: Node): NodeCondition[] => node.status?.conditions ?? [];
const taintsOf = (node: Node): Taint[] => node.spec?.taints ?? [];

/** Whether this is one of the controller's NoExecute taints. */
export const isEvictionTaint = (taint: Taint): boolean =>
  taint.effect === "NoExecute" && MANAGED_NO_EXECUTE.has(taint.key);

/** The NoExecute taint that the node's Ready condition requires, if the node lacks it. */
export function missingEvictionTaint(node: Node): Taint | undefined {
  const ready = readyCondition(node);
  const key = ready && TAINT_KEY_BY_CONDITION.Ready[ready.status];
  if (!key) return undefined;
  const required: Taint = { key, effect: "NoExecute" };
  return taintsOf(node).some((taint) => isSameTaint(taint, required)) ? undefined : required;
}

function desiredTaints(node: Node, now: string, mayEvict: boolean): Taint[] {
  const desired: Taint[] = [];
  for (const { type, status } of conditionsOf(node)) {
    const key = TAINT_KEY_BY_CONDITION[type]?.[status];
    if (!key) continue;
    desired.push({ key, effect: "NoSchedule", timeAdded: now });
    if (type === "Ready" && (mayEvict || taintsOf(node).some(isEvictionTaint)))
      desired.push({ key, effect: "NoExecute", timeAdded: now });
  }
  if (node.spec?.unschedulable) desired.push({ key: UNSCHEDULABLE, effect: "NoSchedule", timeAdded: now });
  return desired;
}

/**
 * Computes the taints that follow from the node's conditions and `spec.unschedulable`, and keeps unrelated taints.
 * Returns undefined if nothing changes. Sources: doNoScheduleTaintingPass, processTaintBaseEviction.
 *
 * @param now The time in RFC 3339 format.
 * @param mayEvict Whether a NoExecute taint may be added to a node that has none from this controller yet.
 */
export function planTaints(node: Node, now: string, mayEvict: boolean): Taint[] | undefined {
  const taints = taintsOf(node);
  const desired = desiredTaints(node, now, mayEvict);
  const shouldKeep = (taint: Taint): boolean => {
    if (!isManaged(taint)) return true;
    // Admission adds the not-ready taint to a new node. Keep that taint until the node reports a Ready condition.
    if (taint.key === NOT_READY && !readyCondition(node)) return true;
    return desired.some((desiredTaint) => isSameTaint(desiredTaint, taint));
  };

  const kept = taints.filter(shouldKeep);
  const added = desired.filter((desiredTaint) => !taints.some((taint) => isSameTaint(desiredTaint, taint)));
  return kept.length === taints.length && added.length === 0 ? undefined : [...kept, ...added];
}

/** The stable labels that also have a deprecated name, which starts with `beta.`. */
const LABELS_WITH_BETA_NAME = ["kubernetes.io/os", "kubernetes.io/arch"];

/** Copies the stable labels to their beta names. Returns undefined if nothing changes. Source: reconcileNodeLabels. */
export function withBetaLabels(node: Node): Node | undefined {
  const { labels = {} } = node.metadata;
  const outdated = LABELS_WITH_BETA_NAME.filter((key) => key in labels && labels[`beta.${key}`] !== labels[key]);
  if (outdated.length === 0) return undefined;
  const betaLabels = Object.fromEntries(outdated.map((key) => [`beta.${key}`, labels[key]]));
  return { ...node, metadata: { ...node.metadata, labels: { ...labels, ...betaLabels } } };
}
