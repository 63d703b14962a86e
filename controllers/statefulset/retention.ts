/**
 * Implements persistentVolumeClaimRetentionPolicy, by deciding which owner references a StatefulSet's claims must have.
 * Source: pkg/controller/statefulset/stateful_set_utils.go.
 */
import type { Gvk, OwnerReference, PersistentVolumeClaim, Pod, StatefulSet } from "../../client/api.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { isOrdinalInRange, ordinalOf, STATEFUL_SET } from "./identity.js";

const POD: Gvk = { apiVersion: "v1", kind: "Pod" };

const referencesOf = (claim: PersistentVolumeClaim): readonly OwnerReference[] => claim.metadata.ownerReferences ?? [];

/** The two objects that the policy can make the owner of a claim, as the references that they would get. */
const candidatesFor = (set: StatefulSet, pod: Pod): readonly [set: OwnerReference, pod: OwnerReference] => [
  controllerRef(set, STATEFUL_SET),
  controllerRef(pod, POD),
];

const sameName = (a: OwnerReference, b: OwnerReference): boolean =>
  a.name === b.name && a.kind === b.kind && a.apiVersion === b.apiVersion;
const sameUid = (a: OwnerReference, b: OwnerReference): boolean => (a.uid ?? "") === (b.uid ?? "");

/** Whether the claim belongs to an earlier object with the candidate's name. */
function belongsToPredecessor(claim: PersistentVolumeClaim, candidate: OwnerReference): boolean {
  const namesake = referencesOf(claim).find((reference) => sameName(reference, candidate));
  return namesake !== undefined && !sameUid(namesake, candidate);
}

/**
 * Whether the claim is owned by an earlier pod with the same name. Such a claim is about to be deleted, so the new pod
 * must wait.
 */
export const isClaimStale = (claim: PersistentVolumeClaim, pod: Pod): boolean =>
  belongsToPredecessor(claim, controllerRef(pod, POD));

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
  const candidates = candidatesFor(set, pod);
  return referencesOf(claim).some((reference) => {
    const named = candidates.find((candidate) => sameName(reference, candidate));
    return named ? !sameUid(reference, named) : reference.controller;
  });
}

/** The object with which the claim should be deleted, if any. */
function rightfulOwner(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): OwnerReference | undefined {
  if (hasUnexpectedController(claim, set, pod)) return undefined;
  if (deletesWhenScaled(set) && !isOrdinalInRange(set, ordinalOf(pod))) return controllerRef(pod, POD);
  return deletesWhenDeleted(set) ? controllerRef(set, STATEFUL_SET) : undefined;
}

/** Returns false if the claim's owner references must be updated to match the retention policy. */
export function isOwnerUpToDate(claim: PersistentVolumeClaim, set: StatefulSet, pod: Pod): boolean {
  const owner = rightfulOwner(claim, set, pod);
  const references = referencesOf(claim);
  if (references.length === 0) return owner === undefined;

  const hasRightRole = (candidate: OwnerReference): boolean => {
    const links = references.filter((reference) => sameUid(reference, candidate));
    return candidate.kind === owner?.kind
      ? links.length > 0 && links.every((link) => link.controller)
      : links.length === 0;
  };
  const candidates = candidatesFor(set, pod);
  // A predecessor's claim is left to the garbage collector.
  return candidates.every(hasRightRole) || candidates.some((candidate) => belongsToPredecessor(claim, candidate));
}

/**
 * Computes the owner references that the retention policy requires on the claim. Returns undefined if there are none.
 */
export function desiredClaimOwners(
  claim: PersistentVolumeClaim,
  set: StatefulSet,
  pod: Pod,
): OwnerReference[] | undefined {
  const candidates = candidatesFor(set, pod);
  const others = referencesOf(claim).filter(
    (reference) => !candidates.some((candidate) => sameName(reference, candidate)),
  );
  const owner = rightfulOwner(claim, set, pod);
  if (owner && !others.some((reference) => sameUid(reference, owner))) return [...others, owner];
  return others.length > 0 ? others : undefined;
}
