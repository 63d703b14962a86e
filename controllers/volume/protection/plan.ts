/**
 * Decides when to remove the protection finalizers of claims and volumes. Pure. Sources:
 * pkg/controller/volume/pvcprotection, pkg/controller/volume/pvprotection.
 */

import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../client/api.js";
import { claimIsForPod, claimNameOf, PV_PROTECTION_FINALIZER, PVC_PROTECTION_FINALIZER } from "../api.js";

export type ProtectionAction = "add" | "remove" | "leave";

/**
 * Whether a deleted pod's grace period is 0. This means that its containers have stopped and its volumes are unmounted,
 * and only the Pod object is left.
 */
const isShutDown = (pod: Pod): boolean =>
  pod.metadata.deletionTimestamp !== undefined && pod.metadata.deletionGracePeriodSeconds === 0;

/**
 * Whether a pod blocks the claim's deletion. Any scheduled pod that uses the claim does, even after it has finished.
 * The exception is a shut-down pod and its ephemeral claim, which would otherwise block each other's deletion.
 */
export function podHoldsClaim(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (!pod.spec.nodeName) return false;
  return (pod.spec.volumes ?? []).some((volume) => {
    if (volume.persistentVolumeClaim) return volume.persistentVolumeClaim.claimName === claim.metadata.name;
    if (volume.ephemeral === undefined || isShutDown(pod)) return false;
    return claimNameOf(pod, volume) === claim.metadata.name && claimIsForPod(pod, claim);
  });
}

/** Decides whether to add or remove a claim's protection finalizer. `pods` are the pods that refer to the claim. */
export function planClaimProtection(claim: PersistentVolumeClaim, pods: readonly Pod[]): ProtectionAction {
  const isProtected = claim.metadata.finalizers?.includes(PVC_PROTECTION_FINALIZER) ?? false;
  if (claim.metadata.deletionTimestamp)
    return isProtected && !pods.some((pod) => podHoldsClaim(pod, claim)) ? "remove" : "leave";
  return isProtected ? "leave" : "add";
}

/**
 * Decides whether to add or remove a volume's protection finalizer. A terminating volume keeps the finalizer while it
 * is Bound.
 */
export function planVolumeProtection(volume: PersistentVolume): ProtectionAction {
  const isProtected = volume.metadata.finalizers?.includes(PV_PROTECTION_FINALIZER) ?? false;
  if (volume.metadata.deletionTimestamp) return isProtected && volume.status?.phase !== "Bound" ? "remove" : "leave";
  return isProtected ? "leave" : "add";
}
