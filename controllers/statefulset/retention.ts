/**
 * Implements persistentVolumeClaimRetentionPolicy, by deciding which owner references a StatefulSet's claims must have.
 * Source: pkg/controller/statefulset/stateful_set_utils.go.
 */
import type { ApiObject, Gvk, OwnerReference, PersistentVolumeClaim, Pod, StatefulSet } from "../../client/api.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { isOrdinalInRange, ordinalOf, STATEFUL_SET } from "./identity.js";

const POD: Gvk = { apiVersion: "v1", kind: "Pod" };

const refersTo = (ref: OwnerReference, object: ApiObject, gvk: Gvk): boolean =>
  ref.apiVersion === gvk.apiVersion && ref.kind === gvk.kind && ref.name === object.metadata.name;
const uidOf = (object: ApiObject): string => object.metadata.uid ?? "";
const refsOf = (claim: PersistentVolumeClaim): readonly OwnerReference[] => claim.metadata.ownerReferences ?? [];
const isOwnedBy = (claim: PersistentVolumeClaim, owner: ApiObject): boolean =>
  refsOf(claim).some((ref) => ref.uid === uidOf(owner));

/** Whether the claim refers to an earlier owner with the same name. */
function hasStaleOwner(claim: PersistentVolumeClaim, owner: ApiObject, gvk: Gvk): boolean {
  const ref = refsOf(claim).find((r) => refersTo(r, owner, gvk));
  return ref !== undefined && ref.uid !== uidOf(owner);
}

/**
 * Whether the claim is owned by an earlier pod with the same name. Such a claim is about to be deleted, so the new pod
 * must wait.
 */
export const isClaimStale = (claim: PersistentVolumeClaim, pod: Pod): boolean => hasStaleOwner(claim, pod, POD);

const deletesWhenDeleted = (set: StatefulSet): boolean =>
  set.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete";
export const deletesWhenScaled = (set: StatefulSet): boolean =>
  set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete";

/**
 * Whether the claim is controlled by something other than this StatefulSet or pod. Always false if the retention policy
 * never deletes claims.
 */
export function hasUnexpectedController(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): boolean {
  if (!deletesWhenDeleted(set) && !deletesWhenScaled(set)) return false;
  return refsOf(claim).some((ref) => {
    if (refersTo(ref, set, STATEFUL_SET)) return ref.uid !== uidOf(set);
    if (refersTo(ref, pod, POD)) return ref.uid !== uidOf(pod);
    return ref.controller;
  });
}

/**
 * Decides whether the StatefulSet, the pod or neither should own the pod's claims. The pod becomes the owner only when
 * a scale-down removes it.
 */
function desiredOwners(set: StatefulSet, pod: Pod): { set: boolean; pod: boolean } {
  const isScaledAway = !isOrdinalInRange(set, ordinalOf(pod));
  const isOwnedByPod = deletesWhenScaled(set) && isScaledAway;
  return { set: deletesWhenDeleted(set) && !isOwnedByPod, pod: isOwnedByPod };
}

/** Returns false if the claim's owner references must be updated to match the retention policy. */
export function isOwnerUpToDate(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): boolean {
  // A claim of an earlier StatefulSet or pod with the same name is left alone.
  if (hasStaleOwner(claim, set, STATEFUL_SET) || hasStaleOwner(claim, pod, POD)) return true;
  // A claim with another controller must not also be owned by this StatefulSet or pod.
  if (hasUnexpectedController(claim, set, pod)) return !isOwnedBy(claim, set) && !isOwnedBy(claim, pod);
  // A reference to the StatefulSet or pod must be marked as the controller.
  if (refsOf(claim).some((ref) => (ref.uid === uidOf(set) || ref.uid === uidOf(pod)) && !ref.controller)) return false;
  const desired = desiredOwners(set, pod);
  return desired.set === isOwnedBy(claim, set) && desired.pod === isOwnedBy(claim, pod);
}

/**
 * Computes the owner references that the retention policy requires on the claim. Returns undefined if there are none.
 */
export function desiredClaimOwners(
  claim: PersistentVolumeClaim,
  set: StatefulSet,
  pod: Pod,
): OwnerReference[] | undefined {
  const refs = refsOf(claim).filter((ref) => !refersTo(ref, set, STATEFUL_SET) && !refersTo(ref, pod, POD));
  if (!hasUnexpectedController(claim, set, pod)) {
    const desired = desiredOwners(set, pod);
    const add = (owner: ApiObject, gvk: Gvk): void => {
      if (!refs.some((ref) => ref.uid === uidOf(owner))) refs.push(controllerRef(owner, gvk));
    };
    if (desired.set) add(set, STATEFUL_SET);
    if (desired.pod) add(pod, POD);
  }
  return refs.length > 0 ? refs : undefined;
}
