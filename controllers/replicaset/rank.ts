/** Ranks pods for deletion. Source: pkg/controller/controller_utils.go ActivePodsWithRanks. */

import type { Pod } from "../../client/api.js";
import { isPodActive, isPodReady, podReadyTime } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { byProgress, byRestarts } from "../runtime/active-pods.js";

const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";

/**
 * Parses the pod's deletion cost annotation. Returns 0 if it is missing or malformed, which includes a leading zero or
 * plus sign.
 */
function deletionCost(pod: Pod): number {
  const text = pod.metadata.annotations?.[DELETION_COST] ?? "";
  const cost = /^(-[0-9]+|0|[1-9][0-9]*)$/.test(text) ? Number(text) : 0;
  const fitsInt32 = cost >= -0x80000000 && cost <= 0x7fffffff;
  return fitsInt32 ? cost : 0;
}

/**
 * Returns the integer log2 of an age in nanoseconds, so that pods of about the same age rank equally. Returns -1 if
 * `since` is not in the past.
 */
const ageRank = (since: number, now: number): number => (now > since ? Math.trunc(Math.log2((now - since) * 1e6)) : -1);

/** Sorts younger pods first, and pods of similar age by UID. A pod with an unknown time counts as the youngest. */
function byAge(a: Pod, b: Pod, sinceA: number | undefined, sinceB: number | undefined, now: number): number {
  if (sinceA === sinceB) return 0;
  if (sinceA === undefined) return -1;
  if (sinceB === undefined) return 1;
  const difference = ageRank(sinceA, now) - ageRank(sinceB, now);
  if (difference !== 0) return difference;
  return (a.metadata.uid ?? "") < (b.metadata.uid ?? "") ? -1 : 1;
}

/**
 * Sorts pods so that the best ones to delete come first. The criteria, in order of precedence, are:
 * 1. unscheduled, pending or not ready
 * 2. a lower deletion cost
 * 3. more `related` pods on the same node (these are the pods of all the Deployment's ReplicaSets)
 * 4. ready for a shorter time
 * 5. more restarts
 * 6. created more recently
 */
export function rankForDeletion(pods: readonly Pod[], related: readonly Pod[], now: number): Pod[] {
  const podCountByNode = new Map<string, number>();
  for (const pod of related) {
    const node = pod.spec.nodeName ?? "";
    if (isPodActive(pod)) podCountByNode.set(node, (podCountByNode.get(node) ?? 0) + 1);
  }
  const colocatedPods = (pod: Pod): number => podCountByNode.get(pod.spec.nodeName ?? "") ?? 0;
  const compare = (a: Pod, b: Pod): number =>
    byProgress(a, b) ||
    deletionCost(a) - deletionCost(b) ||
    colocatedPods(b) - colocatedPods(a) ||
    (isPodReady(a) ? byAge(a, b, podReadyTime(a), podReadyTime(b), now) : 0) ||
    byRestarts(a, b) ||
    byAge(a, b, parseTime(a.metadata.creationTimestamp), parseTime(b.metadata.creationTimestamp), now);
  return [...pods].sort(compare);
}
