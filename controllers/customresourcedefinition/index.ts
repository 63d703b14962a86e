import { conditionOf } from "../../api/kinds/apiextensions/definition/conditions.js";
import { awaitsCleanup } from "../../api/kinds/apiextensions/definition/deletion.js";
import { planStatus } from "../../api/kinds/apiextensions/definition/status.js";
import { CRDS } from "../../api/kinds/resources.js";
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import type {
  Controller,
  ControllerContext,
  ReconcileResult,
  RunningController,
} from "../../client/controller/types.js";
import { isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { createCleanup } from "./cleanup.js";
import { explainUnservedDefinition } from "./explanations.js";

/**
 * A Helm chart can install hundreds of CRDs. Reconciling many at once lets the store commit their status writes in
 * batches.
 */
const WORKERS = 32;

/**
 * Sets the accepted names and the conditions of CRDs. When a CRD is deleted, this controller deletes its custom
 * objects. Upstream has one controller for each condition. Source: apiextensions-apiserver pkg/controller.
 */
export const customResourceDefinitionController: Controller = {
  name: "customresourcedefinition-controller",
  start(ctx: ControllerContext): RunningController {
    const client = ctx.client.as("system:apiserver", "kube-apiserver");
    const crds = ctx.informers.informer(CRDS);
    const notes = ctx.journal.createNotes("customresourcedefinition-controller", "CustomResourceDefinition");

    const modifyStatus = (
      name: string,
      next: (current: CustomResourceDefinition) => CustomResourceDefinition | undefined,
    ): Promise<CustomResourceDefinition> => client.resource(CRDS).modify("", name, next, { subresource: "status" });

    /**
     * CRDs with a status write in flight. Their names are reserved, so that another CRD cannot claim them meanwhile.
     */
    const pendingWrites = new Map<string, CustomResourceDefinition>();
    const listOtherCrds = (name: string): CustomResourceDefinition[] =>
      crds
        .list()
        .filter((other) => other.metadata.name !== name)
        .map((other) => pendingWrites.get(other.metadata.name ?? "") ?? other);

    /**
     * Returns the CRD with its new status, and reserves its names in `pendingWrites`. Returns undefined if the status
     * is up to date.
     */
    const planStatusAndReserveNames = (current: CustomResourceDefinition): CustomResourceDefinition | undefined => {
      const { name = "" } = current.metadata;
      const status = planStatus(current, () => listOtherCrds(name), ctx.clock.now());
      if (!status) return undefined;
      const updatedCrd = { ...current, status };
      pendingWrites.set(name, updatedCrd);
      return updatedCrd;
    };

    const reconcile = async (name: string): Promise<ReconcileResult> => {
      const crd = crds.get("", name);
      if (!crd) {
        // Clear the explanation for `mockube why`.
        notes.record(name);
        return undefined;
      }
      try {
        const updatedCrd = planStatusAndReserveNames(crd);
        // Plan again only if the CRD has changed since it was read.
        if (updatedCrd)
          await modifyStatus(name, (current) => (current === crd ? updatedCrd : planStatusAndReserveNames(current)));
        if (awaitsCleanup(crd)) return await cleanup.run(name);
        notes.record(name, explainUnservedDefinition(updatedCrd ?? crd));
        return undefined;
      } catch (error) {
        if (!isNotFound(error)) throw error;
        return undefined;
      } finally {
        pendingWrites.delete(name);
      }
    };

    const queue = createWorkQueue(ctx, { name: "customresourcedefinition", workers: WORKERS, reconcile });
    const cleanup = createCleanup(ctx, { client, modifyCrd: modifyStatus, requeue: (name) => queue.add(name), notes });
    const enqueue = ({ metadata }: CustomResourceDefinition): void => queue.add(metadata.name ?? "");

    /**
     * Maps the name of each CRD with a name conflict to its API group. A change to another CRD in that group may
     * resolve the conflict.
     */
    const conflictingCrds = new Map<string, string>();
    const enqueueConflicting = ({ spec, metadata }: CustomResourceDefinition): void => {
      for (const [name, group] of conflictingCrds) if (group === spec.group && name !== metadata.name) queue.add(name);
    };
    const trackConflict = (crd: CustomResourceDefinition): void => {
      const { name = "" } = crd.metadata;
      if (conditionOf(crd, "NamesAccepted")?.status === "False") conflictingCrds.set(name, crd.spec.group);
      else conflictingCrds.delete(name);
    };

    const unsubscribe = crds.handle({
      add(crd) {
        trackConflict(crd);
        enqueue(crd);
      },
      update(crd, old) {
        trackConflict(crd);
        // The cleanup of a terminating CRD writes its status. Those updates need not trigger another reconcile.
        if (!awaitsCleanup(old)) enqueue(crd);
        enqueueConflicting(crd);
      },
      delete(crd) {
        const { name = "" } = crd.metadata;
        conflictingCrds.delete(name);
        cleanup.forget(name);
        enqueueConflicting(crd);
      },
    });
    return toRunningController(unsubscribe, cleanup.stop, queue.stop);
  },
};
