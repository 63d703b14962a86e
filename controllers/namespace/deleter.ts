/**
 * Empties a namespace, and reports the progress. Source:
 * pkg/controller/namespace/deletion/namespaced_resources_deleter.go.
 */

import type { ApiObject } from "../../api/kinds/object.js";
import type { Namespace } from "../../api/kinds/schema/api/core.v1.js";
import { NAMESPACES } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { errorMessage, isConflict, isNotFound } from "../../client/errors.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { MAX_NAMES_SHOWN } from "../runtime/explanations.js";
import type { ServedResource } from "../runtime/served-resources.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { explainTerminatingNamespace } from "./explanations.js";
import { planDeletionConditions, type RemainingContent } from "./plan.js";

const FINALIZER = "kubernetes";

interface ResourcesDeleter {
  /** Deletes the objects of these resources, and returns the remaining content. */
  deleteContents(resources: readonly ServedResource[], namespace: string): Promise<RemainingContent>;
  /** Describes the remaining content in the namespace's conditions. */
  reportRemaining(namespace: Namespace, content: RemainingContent): Promise<void>;
  /** Removes the finalizer, which lets the namespace be deleted. */
  finalize(namespace: Namespace): Promise<void>;
  /** Removes the journal's note that explains why the namespace is still terminating. */
  forget(namespace: string): void;
}

/** Increments the count of each finalizer once for every object that has it. */
function addFinalizerCounts(counts: Map<string, number>, objects: readonly ApiObject[]): void {
  for (const object of objects) {
    for (const finalizer of object.metadata.finalizers ?? []) counts.set(finalizer, (counts.get(finalizer) ?? 0) + 1);
  }
}

/** A background deletion changes a terminating object only by removing the garbage collector's finalizers. */
const needsDeletion = ({ metadata }: ApiObject): boolean =>
  !metadata.deletionTimestamp ||
  metadata.finalizers?.some((name) => name === "orphan" || name === "foregroundDeletion") === true;

export function createResourcesDeleter(ctx: ControllerContext, client: Client): ResourcesDeleter {
  const notes = ctx.journal.createNotes("namespace-controller", "Namespace");

  const finalize = async (namespace: Namespace): Promise<void> => {
    const withoutFinalizer = (current: Namespace): Namespace | undefined => {
      const finalizers: string[] = current.spec?.finalizers ?? [];
      if (!finalizers.includes(FINALIZER)) return undefined;
      return {
        ...current,
        spec: { ...current.spec, finalizers: finalizers.filter((finalizer) => finalizer !== FINALIZER).sort() },
      };
    };
    await modifyIfSameUid(client.resource(NAMESPACES), namespace, withoutFinalizer, "finalize");
  };

  const reportRemaining = async (namespace: Namespace, content: RemainingContent): Promise<void> => {
    const now = formatTimestamp(ctx.clock.now());
    const withConditions = (current: Namespace): Namespace | undefined => {
      const conditions = planDeletionConditions(current.status?.conditions ?? [], content, now);
      return conditions && { ...current, status: { ...current.status, conditions } };
    };
    await modifyIfSameUid(client.resource(NAMESPACES), namespace, withConditions, "status");
  };

  /** Deletes the objects of one resource. Returns the error of the first one that cannot be deleted. */
  const deleteAllOf = async (resource: ServedResource, namespace: string): Promise<string | undefined> => {
    const deleteObject = ({ metadata }: ApiObject): Promise<string | undefined> =>
      client
        .resource(resource)
        .delete(namespace, metadata.name ?? "", { propagationPolicy: "Background" })
        .then(
          () => undefined,
          (error) => (isNotFound(error) || isConflict(error) ? undefined : errorMessage(error)),
        );
    const objects = ctx.informers.informer(resource).list(namespace);
    const errors = await Promise.all(objects.filter(needsDeletion).map(deleteObject));
    return errors.find((error) => error !== undefined);
  };

  const deleteContents = async (resources: readonly ServedResource[], namespace: string): Promise<RemainingContent> => {
    const errors: string[] = [];
    const remaining = new Map<string, number>();
    const finalizers = new Map<string, number>();
    const examples: NamedObject[] = [];
    await Promise.all(
      resources.map(async (resource) => {
        // Upstream sends one deletecollection request for each resource, and counts its objects only if that succeeds.
        const error = await deleteAllOf(resource, namespace);
        if (error !== undefined) errors.push(error);
        const remainingObjects = error === undefined ? ctx.informers.informer(resource).list(namespace) : [];
        if (remainingObjects.length > 0)
          remaining.set(`${resource.resource}.${resource.group}`, remainingObjects.length);
        for (const object of remainingObjects.slice(0, MAX_NAMES_SHOWN))
          examples.push({ kind: resource.kind, namespace, name: object.metadata.name ?? "" });
        addFinalizerCounts(finalizers, remainingObjects);
      }),
    );
    notes.record(namespace, explainTerminatingNamespace(namespace, examples, errors));
    return { errors, remaining, finalizers };
  };

  return { deleteContents, reportRemaining, finalize, forget: (namespace) => notes.record(namespace) };
}
