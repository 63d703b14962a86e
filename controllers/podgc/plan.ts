/**
 * Selects the pods to garbage-collect. Source: pkg/controller/podgc gc_controller.go. Times are milliseconds since the
 * epoch.
 */
import type { Node, Pod } from "../../client/api.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { isTerminating } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";

/** How long the controller waits for a missing node to come back. */
const QUARANTINE_MS = 40_000;
const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

/** Whether a pod has terminated. An unrecognized phase counts as terminated. Source: isPodTerminated. */
const isTerminated = (pod: Pod): boolean => !["Pending", "Running", "Unknown"].includes(pod.status?.phase ?? "");
const isEvicted = (pod: Pod): boolean => pod.status?.phase === "Failed" && pod.status.reason === "Evicted";

/** Whether a pod is a candidate for garbage collection even if its node still exists. */
export const isTerminatedOrTerminating = (pod: Pod): boolean => isTerminated(pod) || isTerminating(pod);

/** Sorts evicted pods first, then the oldest pods. Source: byEvictionAndCreationTimestamp. */
function byDeletionOrder(a: Pod, b: Pod): number {
  if (isEvicted(a) !== isEvicted(b)) return isEvicted(a) ? -1 : 1;
  const creationOrder = (parseTime(a.metadata.creationTimestamp) ?? 0) - (parseTime(b.metadata.creationTimestamp) ?? 0);
  if (creationOrder !== 0) return creationOrder;
  return (a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1;
}

/**
 * Whether the node is not ready and an administrator has tainted it as out of service. Its kubelet will then never
 * confirm that terminating pods have stopped.
 */
const isOutOfService = (node: Node | undefined): boolean =>
  node !== undefined && !isNodeReady(node) && (node.spec?.taints ?? []).some((taint) => taint.key === OUT_OF_SERVICE);

/** A pod to force-delete. `isOrphaned` is true if its node no longer exists. */
export interface PodToCollect {
  readonly pod: Pod;
  readonly isOrphaned: boolean;
}

export interface PodGCInput {
  /** The candidate pods. The list must include every terminated or terminating pod, and every pod on a missing node. */
  readonly pods: readonly Pod[];
  nodeOf(name: string): Node | undefined;
  /**
   * For each missing node, the time at which the controller stops waiting for the node and deletes its pods.
   * `planCollection` updates this map.
   */
  readonly quarantine: Map<string, number>;
  /** The number of terminated pods to keep (--terminated-pod-gc-threshold); 0 means no limit. */
  readonly terminatedPodThreshold: number;
  readonly now: number;
}

/** Selects the terminated pods to delete so that at most `terminatedPodThreshold` remain. */
function excessTerminatedPods({ pods, terminatedPodThreshold }: PodGCInput): Pod[] {
  const terminated = pods.filter(isTerminated);
  const excessCount = terminated.length - terminatedPodThreshold;
  return excessCount > 0 ? terminated.sort(byDeletionOrder).slice(0, excessCount) : [];
}

/**
 * Quarantines the pods' missing nodes, and ends a quarantine when the node returns or the deadline passes. Returns the
 * nodes that are still missing at their deadline.
 */
function updateQuarantine({ pods, nodeOf, quarantine, now }: PodGCInput): Set<string> {
  for (const pod of pods) {
    const node = pod.spec.nodeName;
    if (node && !quarantine.has(node) && !nodeOf(node)) quarantine.set(node, now + QUARANTINE_MS);
  }

  const goneNodes = new Set<string>();
  for (const [node, deadline] of quarantine) {
    if (deadline > now && !nodeOf(node)) continue;
    quarantine.delete(node);
    if (!nodeOf(node)) goneNodes.add(node);
  }
  return goneNodes;
}

/** Selects the pods to delete now, and updates `input.quarantine`. */
export function planCollection(input: PodGCInput): PodToCollect[] {
  const { pods, nodeOf, terminatedPodThreshold } = input;
  const collected = new Map<Pod, PodToCollect>();
  const collect = (selected: readonly Pod[], { orphan }: { orphan: boolean }): void => {
    for (const pod of selected) {
      if (!collected.has(pod)) collected.set(pod, { pod, isOrphaned: orphan });
    }
  };

  if (terminatedPodThreshold > 0) collect(excessTerminatedPods(input), { orphan: false });

  const hasNoKubelet = ({ spec: { nodeName } }: Pod): boolean => !nodeName || isOutOfService(nodeOf(nodeName));
  const stuckTerminating = pods.filter((pod) => isTerminating(pod) && hasNoKubelet(pod));
  collect(stuckTerminating, { orphan: false });

  const goneNodes = updateQuarantine(input);
  if (goneNodes.size > 0) {
    const orphans = pods.filter((pod) => goneNodes.has(pod.spec.nodeName ?? ""));
    collect(orphans, { orphan: true });
  }
  return [...collected.values()];
}
