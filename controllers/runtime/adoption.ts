/**
 * Adopts objects that match a controller's selector, and releases objects that no longer match. Source:
 * pkg/controller/controller_ref_manager.go.
 */

import type { Selector } from "../../api/kinds/labels.js";
import type { ApiObject, Gvk } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { aggregateErrors, errorMessage, ignoreErrors, isInvalid, isNotFound } from "../../client/errors.js";
import { controllerOf, controllerRef } from "../../client/helpers/pod-template.js";

const INDEX = "controller";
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

function matchesOwner<T extends ApiObject>({ selector, filter }: ClaimObjectsOptions<T>, object: T): boolean {
  return selector.matches(object.metadata.labels) && (!filter || filter(object));
}

function chooseClaimAction<T extends ApiObject>(
  request: ClaimObjectsOptions<T>,
  object: T,
): "keep" | "release" | "adopt" | "ignore" {
  const { owner } = request;
  const isOwnerDeleting = Boolean(owner.metadata.deletionTimestamp);
  const controller = controllerOf(object);
  if (!controller) {
    const canAdopt = !isOwnerDeleting && matchesOwner(request, object) && !object.metadata.deletionTimestamp;
    return canAdopt ? "adopt" : "ignore";
  }
  if (controller.uid !== owner.metadata.uid) return "ignore";
  if (matchesOwner(request, object)) return "keep";
  return isOwnerDeleting ? "ignore" : "release";
}

/**
 * Returns the objects that the owner manages. Unless the owner is being deleted, adopts matching orphans and releases
 * owned objects that no longer match. Throws if a patch fails, except with NotFound.
 */
export async function claimObjects<T extends ApiObject>(request: ClaimObjectsOptions<T>): Promise<T[]> {
  const claimed: T[] = [];
  const errors: unknown[] = [];
  let ownerCheck: Promise<void> | undefined;
  for (const object of request.candidates) {
    try {
      const action = chooseClaimAction(request, object);
      if (action === "keep") claimed.push(object);
      else if (action === "release") await release(request, object);
      else if (action === "adopt") {
        ownerCheck ??= recheckDeletionTimestamp(request);
        claimed.push(await adopt(request, object, ownerCheck));
      }
    } catch (error) {
      if (!isNotFound(error)) errors.push(error);
    }
  }
  const failure = aggregateErrors(errors);
  if (failure) throw failure;
  return claimed;
}

/** Prevents adoptions by an owner that is being deleted or has been replaced (kubernetes #42639). */
async function recheckDeletionTimestamp(
  request: Pick<ClaimObjectsOptions<ApiObject>, "owner" | "ownerGvk" | "getLatestOwner">,
): Promise<void> {
  let fresh: ApiObject;
  const { namespace, name, uid } = request.owner.metadata;
  try {
    fresh = await request.getLatestOwner();
  } catch (error) {
    throw new Error(`can't recheck DeletionTimestamp: ${errorMessage(error)}`);
  }
  if (fresh.metadata.uid !== uid) {
    const goneMessage = `original ${request.ownerGvk.kind} ${namespace}/${name} is gone: got uid ${fresh.metadata.uid}, wanted ${uid}`;
    throw new Error(`can't recheck DeletionTimestamp: ${goneMessage}`);
  }
  if (fresh.metadata.deletionTimestamp)
    throw new Error(`${namespace}/${name} has just been deleted at ${fresh.metadata.deletionTimestamp}`);
}

async function adopt<T extends ApiObject>(
  request: ClaimObjectsOptions<T>,
  object: T,
  ownerCheck: Promise<void>,
): Promise<T> {
  const { namespace = "", name = "", uid } = object.metadata;
  try {
    await ownerCheck;
  } catch (error) {
    throw new Error(`can't adopt ${request.candidateKind} ${namespace}/${name} (${uid}): ${errorMessage(error)}`);
  }
  return request.resource.patch(
    namespace,
    name,
    "application/strategic-merge-patch+json",
    adoptionPatch(request.owner, request.ownerGvk, uid, request.finalizer),
  );
}

/**
 * Builds the patch that makes `owner` the controller. The UID makes the patch fail on a different object with the same
 * name.
 */
export const adoptionPatch = (owner: ApiObject, gvk: Gvk, uid: string | undefined, finalizer?: string): object => ({
  metadata: { ownerReferences: [controllerRef(owner, gvk)], uid, ...(finalizer ? { finalizers: [finalizer] } : {}) },
});

async function release<T extends ApiObject>(
  { resource, owner, finalizer }: ClaimObjectsOptions<T>,
  object: T,
): Promise<void> {
  const { namespace = "", name = "", uid } = object.metadata;
  const finalizers = finalizer ? { "$deleteFromPrimitiveList/finalizers": [finalizer] } : {};
  const patch = { metadata: { uid, ownerReferences: [{ $patch: "delete", uid: owner.metadata.uid }], ...finalizers } };
  // Ignore the error if the object was deleted, replaced or already released.
  await resource
    .patch(namespace, name, "application/strategic-merge-patch+json", patch)
    .catch(ignoreErrors(isNotFound, isInvalid));
}
