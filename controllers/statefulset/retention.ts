/**
 * The owner references of claims for persistentVolumeClaimRetentionPolicy. Source:
 * pkg/controller/statefulset/stateful_set_utils.go.
 */
import type { ApiObject, Gvk, OwnerReference, PersistentVolumeClaim, Pod, StatefulSet } from "../../client/api.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { inRange, ordinalOf, STATEFUL_SET } from "./identity.js";

const POD: Gvk = { apiVersion: "v1", kind: "Pod" };

const refersTo = (ref: OwnerReference, object: ApiObject, gvk: Gvk): boolean =>
  ref.apiVersion === gvk.apiVersion && ref.kind === gvk.kind && ref.name === object.metadata.name;
const uidOf = (object: ApiObject): string => object.metadata.uid ?? "";
const refsOf = (claim: PersistentVolumeClaim): readonly OwnerReference[] => claim.metadata.ownerReferences ?? [];
const ownedBy = (claim: PersistentVolumeClaim, owner: ApiObject): boolean =>
  refsOf(claim).some((ref) => ref.uid === uidOf(owner));

/** Whether the claim refers to an earlier owner with the same name. */
function hasStaleOwner(claim: PersistentVolumeClaim, owner: ApiObject, gvk: Gvk): boolean {
  const ref = refsOf(claim).find((r) => refersTo(r, owner, gvk));
  return ref !== undefined && ref.uid !== uidOf(owner);
}

/**
 * Whether the claim belongs to an earlier pod of this name and will be deleted with it, so that the new pod must wait.
 */
export const isClaimStale = (claim: PersistentVolumeClaim, pod: Pod): boolean => hasStaleOwner(claim, pod, POD);

const deletesWhenDeleted = (set: StatefulSet): boolean =>
  set.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete";
export const deletesWhenScaled = (set: StatefulSet): boolean =>
  set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete";

/** Whether another controller manages the claim, while the policy wants the set or its pod as owner. */
export function hasUnexpectedController(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): boolean {
  if (!deletesWhenDeleted(set) && !deletesWhenScaled(set)) return false;
  for (const ref of refsOf(claim)) {
    if (refersTo(ref, set, STATEFUL_SET)) {
      if (ref.uid !== uidOf(set)) return true;
    } else if (refersTo(ref, pod, POD)) {
      if (ref.uid !== uidOf(pod)) return true;
    } else if (ref.controller) return true;
  }
  return false;
}

/** Whether the policy wants the set or the pod as owner. The pod becomes owner only when it is scaled away. */
function desiredOwners(set: StatefulSet, pod: Pod): { set: boolean; pod: boolean } {
  const condemned = !inRange(set, ordinalOf(pod));
  const byPod = deletesWhenScaled(set) && condemned;
  return { set: deletesWhenDeleted(set) && !byPod, pod: byPod };
}

/**
 * Returns false if the claim's owner references must change. A claim of an earlier set or pod with the same name is
 * left alone. A claim with another controller must not be owned by this set or pod.
 */
export function isOwnerUpToDate(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): boolean {
  if (hasStaleOwner(claim, set, STATEFUL_SET) || hasStaleOwner(claim, pod, POD)) return true;
  if (hasUnexpectedController(claim, set, pod)) return !ownedBy(claim, set) && !ownedBy(claim, pod);
  if (refsOf(claim).some((ref) => (ref.uid === uidOf(set) || ref.uid === uidOf(pod)) && !ref.controller)) return false;
  const want = desiredOwners(set, pod);
  return want.set === ownedBy(claim, set) && want.pod === ownedBy(claim, pod);
}

/**
 * Computes the owner references that the retention policy requires on the claim. Returns undefined if there are none.
 */
export function ownersFor(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): OwnerReference[] | undefined {
  const refs = refsOf(claim).filter((ref) => !refersTo(ref, set, STATEFUL_SET) && !refersTo(ref, pod, POD));
  if (!hasUnexpectedController(claim, set, pod)) {
    const want = desiredOwners(set, pod);
    const add = (owner: ApiObject, gvk: Gvk): void => {
      if (!refs.some((ref) => ref.uid === uidOf(owner))) refs.push(controllerRef(owner, gvk));
    };
    if (want.set) add(set, STATEFUL_SET);
    if (want.pod) add(pod, POD);
  }
  return refs.length > 0 ? refs : undefined;
}
