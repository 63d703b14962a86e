/** Sorts a controller's pods for deletion. Source: pkg/controller/controller_utils.go ActivePods. */
import type { Pod } from "../../client/api.js";
import { isPodReady, maxRestarts, podReadyTime } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";

const PHASES: Readonly<Record<string, number>> = { Pending: 0, Unknown: 1, Running: 2 };
const phaseRank = (pod: Pod): number => PHASES[pod.status?.phase ?? ""] ?? 0;

/** Sorts later times first, treating an unknown time as the latest. Two unknown times give NaN, hence the `|| 0`. */
const laterFirst = (a: number | undefined, b: number | undefined): number =>
  (b ?? Number.POSITIVE_INFINITY) - (a ?? Number.POSITIVE_INFINITY) || 0;

/** Sorts unassigned pods before assigned, pending before running, and unready before ready. */
export const byProgress = (a: Pod, b: Pod): number =>
  Number(Boolean(a.spec.nodeName)) - Number(Boolean(b.spec.nodeName)) ||
  phaseRank(a) - phaseRank(b) ||
  Number(isPodReady(a)) - Number(isPodReady(b));

/** Pods with more restarts first. */
export function byRestarts(a: Pod, b: Pod): number {
  const restartsA = maxRestarts(a);
  const restartsB = maxRestarts(b);
  return restartsB.regular - restartsA.regular || restartsB.sidecar - restartsA.sidecar;
}

const compare = (a: Pod, b: Pod): number =>
  byProgress(a, b) ||
  (isPodReady(a) ? laterFirst(podReadyTime(a), podReadyTime(b)) : 0) ||
  byRestarts(a, b) ||
  laterFirst(parseTime(a.metadata.creationTimestamp), parseTime(b.metadata.creationTimestamp));

/**
 * Returns the pods in deletion order. In order of precedence, a pod comes first if it is unscheduled, pending, not
 * ready, more recently ready, restarted more often, or younger.
 */
export const sortPodsForDeletion = (pods: readonly Pod[]): Pod[] => [...pods].sort(compare);
