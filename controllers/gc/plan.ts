import type { ApiObject, OwnerReference } from "../../api/kinds/object.js";

export const ORPHAN_FINALIZER = "orphan";
export const FOREGROUND_FINALIZER = "foregroundDeletion";

/**
 * The result of looking up an owner. "unknown" means that no lookup is possible, for example because the kind is not
 * served in that version; the dependent is then kept.
 */
export type OwnerState =
  { readonly kind: "unknown" } | { readonly kind: "absent" } | { readonly kind: "there"; readonly object: ApiObject };

type Propagation = "Background" | "Foreground" | "Orphan";

/** The collector's action for one object. */
export type GarbageDecision =
  | { readonly do: "nothing" }
  /** Remove the object from its dependents' owner references, then remove its orphan finalizer. */
  | { readonly do: "orphan dependents" }
  /** Keep the object until the dependents that block its foreground deletion are gone. */
  | { readonly do: "wait for dependents" }
  /** Remove the foreground finalizer, because no dependent blocks the deletion any more. */
  | { readonly do: "drop finalizer" }
  /** Remove references to owners that no longer exist or are in foreground deletion. */
  | { readonly do: "drop references"; readonly uids: readonly string[] }
  /** Clear `blockOwnerDeletion` in the object's references. If that changes nothing, delete it in the foreground. */
  | { readonly do: "unblock owners" }
  | { readonly do: "delete"; readonly policy: Propagation };

const hasFinalizer = (object: ApiObject, finalizer: string): boolean =>
  object.metadata.finalizers?.includes(finalizer) ?? false;

/** Whether the object is being deleted, and waits for its dependents. */
export const isInForegroundDeletion = (object: ApiObject): boolean =>
  object.metadata.deletionTimestamp !== undefined && hasFinalizer(object, FOREGROUND_FINALIZER);

/** Whether the dependent blocks a foreground deletion of the owner. */
export const blocksDeletionOf = (dependent: ApiObject, owner: ApiObject): boolean =>
  (dependent.metadata.ownerReferences ?? []).some((r) => r.uid === owner.metadata.uid && r.blockOwnerDeletion === true);

/** Decides how to continue the deletion of an object that already has a deletion timestamp. */
function decideFinalization(object: ApiObject, dependents: readonly ApiObject[]): GarbageDecision {
  if (hasFinalizer(object, ORPHAN_FINALIZER)) return { do: "orphan dependents" };
  if (!hasFinalizer(object, FOREGROUND_FINALIZER)) return { do: "nothing" };
  const isBlocked = dependents.some((dependent) => blocksDeletionOf(dependent, object));
  return isBlocked ? { do: "wait for dependents" } : { do: "drop finalizer" };
}

const isLiveOwner = (owner: OwnerState): boolean => owner.kind === "there" && !isInForegroundDeletion(owner.object);

/**
 * Decides how to garbage-collect an object, given its current owners and dependents. Source:
 * pkg/controller/garbagecollector attemptToDeleteItem, processDeletingDependentsItem, processTransitions.
 */
export function planGarbageCollection(
  object: ApiObject,
  owners: readonly (readonly [OwnerReference, OwnerState])[],
  dependents: readonly ApiObject[],
  hasBegunForegroundDeletion: (dependent: ApiObject) => boolean = isInForegroundDeletion,
): GarbageDecision {
  if (object.metadata.deletionTimestamp) return decideFinalization(object, dependents);
  if (owners.length === 0 || owners.some(([, owner]) => owner.kind === "unknown")) return { do: "nothing" };

  // One live owner is enough to keep the object.
  if (owners.some(([, owner]) => isLiveOwner(owner))) {
    const lostOwnerUids = owners.filter(([, owner]) => !isLiveOwner(owner)).map(([ref]) => ref.uid);
    return lostOwnerUids.length === 0 ? { do: "nothing" } : { do: "drop references", uids: lostOwnerUids };
  }

  const hasWaitingOwner = owners.some(([, owner]) => owner.kind === "there" && isInForegroundDeletion(owner.object));
  if (!hasWaitingOwner || dependents.length === 0) return { do: "delete", policy: policyFromFinalizers(object) };
  // If one of this object's dependents is also in foreground deletion, the owner references may form a cycle. To avoid
  // a deadlock, this object then stops blocking its owners.
  return dependents.some(hasBegunForegroundDeletion)
    ? { do: "unblock owners" }
    : { do: "delete", policy: "Foreground" };
}

function policyFromFinalizers(object: ApiObject): Propagation {
  if (hasFinalizer(object, ORPHAN_FINALIZER)) return "Orphan";
  return hasFinalizer(object, FOREGROUND_FINALIZER) ? "Foreground" : "Background";
}

/** The message of the OwnerRefInvalidNamespace Event. Source: graph.go objectReference.String. */
export const invalidNamespaceMessage = (ref: OwnerReference, namespace: string): string =>
  `ownerRef [${ref.apiVersion}/${ref.kind}, namespace: ${namespace}, name: ${ref.name}, uid: ${ref.uid}] does not exist in namespace "${namespace}"`;

const sameReference = (a: OwnerReference, b: OwnerReference): boolean =>
  a.uid === b.uid &&
  a.name === b.name &&
  a.kind === b.kind &&
  a.apiVersion === b.apiVersion &&
  a.blockOwnerDeletion === b.blockOwnerDeletion;

/** Whether two lists of owner references are equal, ignoring the `controller` field. */
export function sameReferences(a: readonly OwnerReference[] = [], b: readonly OwnerReference[] = []): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every((ref, i) => sameReference(ref, b[i]));
}
