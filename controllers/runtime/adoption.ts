/**
 * Adopts objects that match a controller's selector, and releases objects that no longer match. Source:
 * pkg/controller/controller_ref_manager.go.
 */

import type { Selector } from "../../api/kinds/labels.js";
import type { ApiObject, Gvk } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { aggregateErrors, errorMessage, isInvalid, isNotFound } from "../../client/errors.js";
import { controllerOf, controllerRef } from "../../client/helpers/pod-template.js";

const INDEX = "controller";
const STRATEGIC_MERGE = "application/strategic-merge-patch+json";
const orphanIndexKey = (namespace: string): string => `orphans/${namespace}`;

/**
 * Adds the index for `listControlledBy` and `listOrphans`: by the UID of the managing controller, or by namespace for
 * objects without one.
 */
export function addControllerIndex<T extends ApiObject>(informer: Informer<T>): void {
  informer.addIndex(INDEX, (object) => [controllerOf(object)?.uid ?? orphanIndexKey(object.metadata.namespace ?? "")]);
}

/** Objects whose managing controller has this UID. */
export const listControlledBy = <T extends ApiObject>(informer: Informer<T>, uid: string): readonly T[] =>
  informer.byIndex(INDEX, uid);

/** Objects of a namespace that no controller manages. */
export const listOrphans = <T extends ApiObject>(informer: Informer<T>, namespace: string): readonly T[] =>
  informer.byIndex(INDEX, orphanIndexKey(namespace));

interface ClaimObjectsOptions<T extends ApiObject> {
  readonly owner: ApiObject;
  /** The group, version and kind of the owner. */
  readonly ownerGvk: Gvk;
  readonly selector: Selector;
  /** The owner's objects, and the orphans in its namespace. */
  readonly candidates: readonly T[];
  /** An extra condition that objects must meet, in addition to the selector. */
  readonly filter?: (object: T) => boolean;
  /** The kind of the candidates, such as `Pod`. Used in error messages. */
  readonly candidateKind: string;
  /** The client that patches the candidates. */
  readonly resource: ResourceClient<T>;
  /** A finalizer that adopted objects get and released ones lose. */
  readonly finalizer?: string;
  /** Reads the latest owner. Called once, before the first adoption. */
  getLatestOwner(): Promise<ApiObject>;
}

interface TransferRule {
  patchFor(
    request: Pick<ClaimObjectsOptions<ApiObject>, "owner" | "ownerGvk" | "finalizer">,
    uid: string | undefined,
  ): object;
  isHarmless(error: unknown): boolean;
}

/** The two ways in which an object changes hands. */
const TRANSFERS: Record<"adopt" | "release", TransferRule> = {
  adopt: {
    patchFor: ({ owner, ownerGvk, finalizer }, uid) => adoptionPatch(owner, ownerGvk, uid, finalizer),
    isHarmless: isNotFound,
  },
  release: {
    patchFor: ({ owner, finalizer }, uid) => ({
      metadata: {
        uid,
        ownerReferences: [{ $patch: "delete", uid: owner.metadata.uid }],
        ...(finalizer ? { "$deleteFromPrimitiveList/finalizers": [finalizer] } : {}),
      },
    }),
    // The UID makes the patch invalid for a successor with the same name.
    isHarmless: (error) => isNotFound(error) || isInvalid(error),
  },
};

interface OwnershipPlan<T> {
  /** By position, the candidates that the owner keeps. Adoptions fill in their own positions. */
  readonly managed: (T | undefined)[];
  readonly transfers: { direction: keyof typeof TRANSFERS; object: T; position: number }[];
}

/** Compares what the owner has with what it wants. An owner that is being deleted leaves the differences alone. */
function planClaims<T extends ApiObject>({
  owner,
  candidates,
  selector,
  filter,
}: ClaimObjectsOptions<T>): OwnershipPlan<T> {
  const transfers: OwnershipPlan<T>["transfers"] = [];
  const managed = candidates.map((object, position) => {
    const controller = controllerOf(object);
    const isOwned = controller !== undefined && controller.uid === owner.metadata.uid;
    const isAvailable = !controller && !object.metadata.deletionTimestamp;
    const shouldOwn =
      (isOwned || isAvailable) && selector.matches(object.metadata.labels) && (!filter || filter(object));
    if (isOwned !== shouldOwn) transfers.push({ direction: shouldOwn ? "adopt" : "release", object, position });
    return isOwned && shouldOwn ? object : undefined;
  });
  return { managed, transfers: owner.metadata.deletionTimestamp ? [] : transfers };
}

/**
 * Returns why the owner must not adopt, if there is a reason. The cache may still hold a deleted owner, and the garbage
 * collector would delete whatever that adopts (kubernetes #42639).
 */
async function objectionToAdopting<T extends ApiObject>(request: ClaimObjectsOptions<T>): Promise<string | undefined> {
  const { namespace = "", name = "", uid } = request.owner.metadata;
  const key = `${namespace}/${name}`;
  const unconfirmed = "can't recheck DeletionTimestamp";
  try {
    const { uid: latestUid, deletionTimestamp } = (await request.getLatestOwner()).metadata;
    if (latestUid !== uid)
      return `${unconfirmed}: original ${request.ownerGvk.kind} ${key} is gone: got uid ${latestUid}, wanted ${uid}`;
    return deletionTimestamp ? `${key} has just been deleted at ${deletionTimestamp}` : undefined;
  } catch (error) {
    return `${unconfirmed}: ${errorMessage(error)}`;
  }
}

/**
 * Returns the objects that the owner manages. Unless the owner is being deleted, adopts matching orphans and releases
 * owned objects that no longer match. Throws if a patch fails, except with NotFound.
 */
export async function claimObjects<T extends ApiObject>(request: ClaimObjectsOptions<T>): Promise<T[]> {
  const { managed, transfers } = planClaims(request);
  const failures: unknown[] = [];
  let objection: Promise<string | undefined> | undefined;
  for (const { direction, object, position } of transfers) {
    const { namespace = "", name = "", uid } = object.metadata;
    if (direction === "adopt") {
      objection ??= objectionToAdopting(request);
      const reason = await objection;
      if (reason) {
        failures.push(new Error(`can't adopt ${request.candidateKind} ${namespace}/${name} (${uid}): ${reason}`));
        continue;
      }
    }
    const { patchFor, isHarmless } = TRANSFERS[direction];
    try {
      const patched = await request.resource.patch(namespace, name, STRATEGIC_MERGE, patchFor(request, uid));
      if (direction === "adopt") managed[position] = patched;
    } catch (error) {
      if (!isHarmless(error)) failures.push(error);
    }
  }
  if (failures.length > 0) throw aggregateErrors(failures);
  return managed.filter((object) => object !== undefined);
}

/**
 * Builds the patch that makes `owner` the controller. The UID makes the patch fail on a different object with the same
 * name.
 */
export const adoptionPatch = (owner: ApiObject, gvk: Gvk, uid: string | undefined, finalizer?: string): object => ({
  metadata: { ownerReferences: [controllerRef(owner, gvk)], uid, ...(finalizer ? { finalizers: [finalizer] } : {}) },
});
