/**
 * Functions over pods for controllers. Sources: pkg/api/v1/pod/util.go, pkg/controller/controller_utils.go. Times are
 * milliseconds since the epoch.
 */

import { isTerminalPhase } from "../../api/kinds/core/pod/phase.js";
import type { ContainerStatus, PodCondition } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../api.js";
import type { Informer } from "../client.js";
import { parseTime } from "./time.js";

const BY_NODE = "pods/node";

/** Adds the shared index of pods by node name, and returns its lookup function. */
export function indexByNode(pods: Informer<Pod>): (node: string) => readonly Pod[] {
  pods.addIndex(BY_NODE, (pod) => (pod.spec?.nodeName ? [pod.spec.nodeName] : []));
  return (node) => pods.byIndex(BY_NODE, node);
}

export const podCondition = (pod: Pod, type: string): PodCondition | undefined =>
  pod.status?.conditions?.find((condition) => condition.type === type);

/**
 * Returns the pod's conditions with `condition` set, or undefined if nothing would change. The transition time becomes
 * `now` (RFC 3339) only if the status changes. Source: UpdatePodCondition.
 */
export function withPodCondition(pod: Pod, condition: PodCondition, now: string): PodCondition[] | undefined {
  const conditions = pod.status?.conditions ?? [];
  const old = podCondition(pod, condition.type);
  if (old?.status === condition.status && old.reason === condition.reason && old.message === condition.message)
    return undefined;

  const { type, status, reason, message, observedGeneration = pod.metadata.generation } = condition;
  const next: PodCondition = {
    type,
    ...(observedGeneration ? { observedGeneration } : {}),
    status,
    lastProbeTime: null as never,
    lastTransitionTime: old?.status === status ? (old.lastTransitionTime ?? now) : now,
    ...(reason ? { reason } : {}),
    ...(message ? { message } : {}),
  };
  return old ? conditions.map((existing) => (existing === old ? next : existing)) : [...conditions, next];
}

export const isPodReady = (pod: Pod): boolean => podCondition(pod, "Ready")?.status === "True";

/** Whether the pod has been ready for at least `minReadySeconds`. */
export function isPodAvailable(pod: Pod, minReadySeconds: number, now: number): boolean {
  const ready = podCondition(pod, "Ready");
  if (ready?.status !== "True") return false;
  if (minReadySeconds === 0) return true;
  const since = parseTime(ready.lastTransitionTime);
  return since !== undefined && since + minReadySeconds * 1000 <= now;
}

/** Whether a pod has Failed or Succeeded, so that its containers will not run again. */
export const isPodTerminal = (pod: Pod): boolean => isTerminalPhase(pod.status?.phase);
/** Whether a pod is being deleted, regardless of its phase. */
export const isTerminating = (pod: Pod): boolean => pod.metadata.deletionTimestamp !== undefined;
/** Whether a pod is neither finished nor being deleted. */
export const isPodActive = (pod: Pod): boolean => !isPodTerminal(pod) && !isTerminating(pod);
/** Whether the pod counts towards `terminatingReplicas`: it is being deleted and has not finished. */
export const isPodTerminating = (pod: Pod): boolean => !isPodTerminal(pod) && isTerminating(pod);

/** Returns when the pod became Ready, or undefined if it is not Ready or has no transition time. */
export function podReadyTime(pod: Pod): number | undefined {
  const ready = podCondition(pod, "Ready");
  return ready?.status === "True" ? parseTime(ready.lastTransitionTime) : undefined;
}

/** Returns the milliseconds until the next Ready pod becomes available, or undefined if no pod is waiting for that. */
export function nextAvailabilityCheck(pods: readonly Pod[], minReadySeconds: number, now: number): number | undefined {
  if (minReadySeconds <= 0) return undefined;
  let shortest: number | undefined;
  for (const pod of pods) {
    const since = podReadyTime(pod);
    if (since === undefined) continue;
    const wait = since + minReadySeconds * 1000 - now;
    if (wait > 0 && (shortest === undefined || wait < shortest)) shortest = wait;
  }
  return shortest;
}

const highestRestartCount = (statuses: readonly { readonly restartCount?: number }[] | undefined): number =>
  statuses?.reduce((highest, { restartCount }) => Math.max(highest, restartCount ?? 0), 0) ?? 0;

/** Returns the highest restart count of a container, for regular containers and sidecars. */
export function maxRestarts(pod: Pod): { regular: number; sidecar: number } {
  const sidecars = pod.status?.initContainerStatuses?.filter(({ name }) =>
    pod.spec.initContainers?.some((container) => container.name === name && container.restartPolicy === "Always"),
  );
  return { regular: highestRestartCount(pod.status?.containerStatuses), sidecar: highestRestartCount(sidecars) };
}

export const containerStatusesOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];
