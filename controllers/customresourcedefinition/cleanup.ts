/** Deletes the custom objects of a terminating CRD, and then removes the CRD's finalizer. */
import {
  canHaveObjects,
  markDeletionFinished,
  markDeletionInProgress,
} from "../../api/kinds/apiextensions/definition/deletion.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import type { Client, ResourceRef } from "../../client/client.js";
import type { ControllerContext, ReconcileResult } from "../../client/controller/types.js";
import { aggregateErrors, errorMessage, isConflict, isNotFound } from "../../client/errors.js";
import type { DecisionNotes } from "../../client/explanations/journal.js";
import { explainTerminatingDefinition } from "./explanations.js";

/**
 * How often to check whether a terminating CRD still has custom objects, in case a deletion event was missed. Source:
 * crd_finalizer.go.
 */
const RESYNC_MS = 5000;

interface CleanupDeps {
  readonly client: Client;
  /**
   * Updates the status and finalizers of a CRD. `next` receives the current CRD, and returns the new one, or undefined
   * for no change.
   */
  readonly modifyCrd: (
    name: string,
    next: (current: CustomResourceDefinition) => CustomResourceDefinition | undefined,
  ) => Promise<CustomResourceDefinition>;
  /** Requeues the CRD. */
  readonly requeue: (name: string) => void;
  readonly notes: DecisionNotes;
}

interface Cleanup {
  /** Deletes the objects of a CRD, and removes its finalizer when none is left. */
  run(name: string): Promise<ReconcileResult>;
  /** Stops watching the objects of a CRD. */
  forget(name: string): void;
  stop(): void;
}

/** The served versions of the resource, storage version first. */
function servedVersionsOf({ spec }: CustomResourceDefinition): ResourceRef[] {
  const { group, names, versions } = spec;
  const served = (versions ?? []).filter((version) => version.served);
  return served
    .sort((a, b) => Number(b.storage) - Number(a.storage))
    .map(({ name }) => ({ group, version: name, resource: names.plural }));
}

/** Lists the CRD's objects through a served version. Returns undefined if no version is served. */
async function listObjects(
  client: Client,
  crd: CustomResourceDefinition,
): Promise<{ ref: ResourceRef; items: readonly ApiObject[] } | undefined> {
  for (const ref of servedVersionsOf(crd)) {
    try {
      return { ref, items: (await client.resource(ref).list("")).items };
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
  return undefined;
}

/** Tries to delete every item, and then throws any errors together. Returns the objects that still exist. */
async function deleteAll(client: Client, ref: ResourceRef, items: readonly ApiObject[]): Promise<readonly ApiObject[]> {
  const resource = client.resource(ref);
  const errors: unknown[] = [];
  for (const { metadata } of items) {
    if (metadata.deletionTimestamp) continue;
    try {
      // Without a propagation policy, an orphan or foregroundDeletion finalizer of the object decides.
      await resource.delete(metadata.namespace ?? "", metadata.name ?? "");
    } catch (error) {
      if (!isNotFound(error) && !isConflict(error)) errors.push(error);
    }
  }

  const failure = aggregateErrors(errors);
  if (failure) throw failure;
  return (await resource.list("")).items;
}

export function createCleanup(ctx: ControllerContext, { client, modifyCrd, requeue, notes }: CleanupDeps): Cleanup {
  /**
   * Maps the name of each terminating CRD to a function that stops watching its objects. The watch requeues the CRD as
   * soon as an object is deleted.
   */
  const stopWatchByName = new Map<string, () => void>();
  const forget = (name: string): void => {
    stopWatchByName.get(name)?.();
    stopWatchByName.delete(name);
  };

  const watchObjects = (name: string, ref: ResourceRef): void => {
    if (!stopWatchByName.has(name))
      stopWatchByName.set(name, ctx.informers.informer(ref).handle({ delete: () => requeue(name) }));
  };

  /** Deletes the CRD's objects, and returns the objects that still exist. */
  const deleteObjects = async (crd: CustomResourceDefinition): Promise<readonly ApiObject[]> => {
    const listing = await listObjects(client, crd);
    if (!listing || listing.items.length === 0) return [];
    const { ref, items } = listing;
    watchObjects(crd.metadata.name ?? "", ref);
    return deleteAll(client, ref, items);
  };

  return {
    async run(name) {
      const crd = await modifyCrd(name, (current) => markDeletionInProgress(current, ctx.clock.now()));
      try {
        const remaining = canHaveObjects(crd) ? await deleteObjects(crd) : [];
        notes.record(name, explainTerminatingDefinition(crd, remaining));
        if (remaining.length > 0) return { requeueAfterMs: RESYNC_MS };
      } catch (error) {
        const failure = {
          reason: "InstanceDeletionFailed",
          message: `could not issue all deletes: ${errorMessage(error)}`,
        };
        await modifyCrd(name, (current) => markDeletionInProgress(current, ctx.clock.now(), failure));
        throw error;
      }

      forget(name);
      await modifyCrd(name, (current) => markDeletionFinished(current, ctx.clock.now()));
      return undefined;
    },
    forget,
    stop() {
      for (const name of [...stopWatchByName.keys()]) forget(name);
    },
  };
}
