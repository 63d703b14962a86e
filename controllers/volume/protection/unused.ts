/** Decides a claim's Unused condition. Pure. Source: updateUnusedCondition in pkg/controller/volume/pvcprotection. */
import type { Features } from "../../../api/kinds/releases/index.js";
import type { PersistentVolumeClaim, Pod } from "../../../client/api.js";
import { isPodTerminal, isTerminating } from "../../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../../client/helpers/time.js";
import { claimIsForPod, claimNameOf } from "../api.js";

const IN_USE = { status: "False", reason: "PodUsingPVC", message: "A pod is currently referencing this PVC" };
const UNUSED = { status: "True", reason: "NoPodsUsingPVC", message: "No pods are currently referencing this PVC" };

/** Whether a pod has finished, or is being deleted with no running container. Source: volume/util IsPodTerminated. */
export function hasStopped(pod: Pod): boolean {
  if (isPodTerminal(pod)) return true;
  if (!isTerminating(pod)) return false;
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].every(
    ({ state }) => state?.terminated || state?.waiting,
  );
}

/** Whether a pod counts as a user of the claim. Unlike for deletion protection, the pod need not be scheduled. */
const usesClaim = (pod: Pod, claim: PersistentVolumeClaim): boolean =>
  !hasStopped(pod) &&
  (pod.spec.volumes ?? []).some(
    (volume) => claimNameOf(pod, volume) === claim.metadata.name && (!volume.ephemeral || claimIsForPod(pod, claim)),
  );

/**
 * Returns the claim with an updated Unused condition, or undefined if it needs no change. `pods` are the pods that
 * refer to the claim.
 */
export function planUnusedCondition(
  claim: PersistentVolumeClaim,
  pods: readonly Pod[],
  features: Features,
  now: number,
): PersistentVolumeClaim | undefined {
  if (!features.PersistentVolumeClaimUnusedSinceTime || claim.metadata.deletionTimestamp) return undefined;
  if (features.PersistentVolumeClaimUnusedOnlyWhenBound && claim.status?.phase !== "Bound") return undefined;

  const isUnused = !pods.some((pod) => usesClaim(pod, claim));
  const conditions = claim.status?.conditions ?? [];
  const index = conditions.findIndex(({ type }) => type === "Unused");
  const wasUnused = index >= 0 ? conditions[index].status === "True" : undefined;
  if (wasUnused === isUnused) return undefined;

  const condition = { type: "Unused", lastTransitionTime: formatTimestamp(now), ...(isUnused ? UNUSED : IN_USE) };
  return {
    ...claim,
    status: { ...claim.status, conditions: index < 0 ? [...conditions, condition] : conditions.with(index, condition) },
  };
}
