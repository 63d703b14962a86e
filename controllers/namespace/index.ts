import type { ApiObject } from "../../api/kinds/object.js";
import type { Namespace } from "../../api/kinds/schema/api/core.v1.js";
import { NAMESPACES, PODS } from "../../client/api.js";
import type { Client, Informer, ResourceRef } from "../../client/client.js";
import type {
  Controller,
  ControllerContext,
  ReconcileResult,
  RunningController,
} from "../../client/controller/types.js";
import { isNotFound } from "../../client/errors.js";
import { parseTime } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import {
  groupResourceKey,
  type ServedResources,
  syncWatchedResources,
  type WatchedResource,
} from "../runtime/served-resources.js";
import { createResourcesDeleter } from "./deleter.js";
import { estimateTerminationSeconds, FINALIZER_ESTIMATE_SECONDS, NO_CONTENT, type RemainingContent } from "./plan.js";

const USER = "system:serviceaccount:kube-system:namespace-controller";

const isPods = (resource: ResourceRef): boolean => resource.group === "" && resource.resource === "pods";

/**
 * The delay before a terminating namespace is checked again, if no event triggers a check sooner. It is half of the
 * estimated deletion time, plus a second.
 */
const recheckDelayMs = (estimateSeconds: number): number => (Math.floor(estimateSeconds / 2) + 1) * 1000;

export interface NamespaceOptions {
  /**
   * Milliseconds between the deletion of a namespace and the deletion of its objects. During this time, the client that
   * deleted the namespace can still read them. Upstream waits 5 s (namespaceDeletionGracePeriod).
   */
  readonly delayMs?: number;
  /** Deletes a namespace's objects in aggregated API servers, and reports the remaining objects. */
  readonly deleteAggregatedObjects?: (namespace: string) => Promise<Pick<RemainingContent, "remaining" | "errors">>;
}

/**
 * Deletes the contents of terminating namespaces, pods first, and then removes the "kubernetes" finalizer. A namespace
 * is checked again whenever one of its objects is gone. A timer based on upstream's time estimate is only a fallback.
 */
export function createNamespaceController(resources: ServedResources, options: NamespaceOptions = {}): Controller {
  return { name: "namespace-controller", start: (ctx) => start(ctx, resources, options) };
}

function setTerminatingPhase(client: Client, name: string): Promise<unknown> {
  const withPhase = (namespace: Namespace): Namespace | undefined =>
    namespace.metadata.deletionTimestamp
      ? { ...namespace, status: { ...namespace.status, phase: "Terminating" } }
      : undefined;
  return client.resource(NAMESPACES).modify("", name, withPhase, { subresource: "status" });
}

/** Adds what remains in aggregated API servers to what remains in this one. */
const mergeContent = (
  local: RemainingContent,
  aggregated: Pick<RemainingContent, "remaining" | "errors">,
): RemainingContent => ({
  ...local,
  remaining: new Map([...local.remaining, ...aggregated.remaining]),
  errors: [...local.errors, ...aggregated.errors],
});

function start(
  ctx: ControllerContext,
  resources: ServedResources,
  { delayMs = 500, deleteAggregatedObjects }: NamespaceOptions,
): RunningController {
  const client: Client = ctx.client.as(USER, "kube-controller-manager");
  const namespaces: Informer<Namespace> = ctx.informers.informer(NAMESPACES);
  const terminatingNames = new Set<string>();
  const watched = new Map<string, WatchedResource>();
  const deleter = createResourcesDeleter(ctx, client);

  const queue = createWorkQueue(ctx, {
    name: "namespace-controller",
    workers: 10,
    reconcile: (name) => reconcile(name),
  });

  const syncWatches = (): void => {
    const wanted = resources.list().filter((resource) => resource.namespaced);
    for (const resource of syncWatchedResources(watched, wanted)) {
      const informer = ctx.informers.informer(resource);
      // Sync on additions too, to catch objects created just before the namespace was deleted.
      const enqueueNamespaceOf = (object: ApiObject): void => {
        const namespace = object.metadata.namespace ?? "";
        if (terminatingNames.has(namespace)) queue.add(namespace);
      };
      // Existing objects matter only if a namespace is already terminating. If none is, pass an empty filter to
      // `handle`, so that it reports only later changes.
      const existingObjectsFilter = terminatingNames.size > 0 ? undefined : [];
      const stop = informer.handle({ add: enqueueNamespaceOf, delete: enqueueNamespaceOf }, existingObjectsFilter);
      watched.set(groupResourceKey(resource), { resource, stop });
    }
  };

  /** Deletes the namespace's objects, and removes its finalizer if none remain. */
  const emptyAndFinalize = async (namespace: Namespace): Promise<ReconcileResult> => {
    const { name = "" } = namespace.metadata;
    const namespaced = resources.list().filter((resource) => resource.namespaced);
    const podResource = namespaced.find(isPods);
    if (podResource) {
      const informer = ctx.informers.informer(PODS);
      const estimateSeconds = estimateTerminationSeconds(
        informer.list(name),
        parseTime(namespace.metadata.deletionTimestamp) ?? 0,
        ctx.clock.now(),
      );
      const content = await deleter.deleteContents([podResource], name);
      // Delete pods first (OrderedNamespaceDeletion). While any remain, other objects are neither deleted nor counted
      // in the conditions. Pods whose deletion is refused do not count as remaining.
      if (content.remaining.size > 0) {
        await deleter.reportRemaining(namespace, NO_CONTENT);
        return { requeueAfterMs: recheckDelayMs(estimateSeconds || FINALIZER_ESTIMATE_SECONDS) };
      }
    }

    const local = await deleter.deleteContents(namespaced, name);
    const aggregated = await deleteAggregatedObjects?.(name);
    const content = aggregated ? mergeContent(local, aggregated) : local;
    await deleter.reportRemaining(namespace, content);
    if (content.errors.length > 0) throw new Error(content.errors.join(", "));
    if (content.remaining.size > 0) return { requeueAfterMs: recheckDelayMs(FINALIZER_ESTIMATE_SECONDS) };

    await deleter.finalize(namespace);
    return undefined;
  };

  const reconcile = async (name: string): Promise<ReconcileResult> => {
    const namespace = namespaces.get("", name);
    if (!namespace?.metadata.deletionTimestamp) return undefined;
    terminatingNames.add(name);
    try {
      if (namespace.status?.phase !== "Terminating") await setTerminatingPhase(client, name);
      if (namespace.spec?.finalizers?.length) return await emptyAndFinalize(namespace);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    return undefined;
  };

  const enqueueIfTerminating = (namespace: Namespace): void => {
    if (!namespace.metadata.deletionTimestamp) return;
    queue.addAfter(namespace.metadata.name ?? "", delayMs);
  };

  syncWatches();
  const cleanups = [
    resources.onChange?.(syncWatches) ?? (() => {}),
    namespaces.handle({
      add: enqueueIfTerminating,
      update: (namespace, old) => {
        // Queue the namespace only when its deletion begins or it is replaced. Otherwise this controller's own status
        // writes would trigger more syncs.
        if (
          namespace.metadata.deletionTimestamp !== old.metadata.deletionTimestamp ||
          namespace.metadata.uid !== old.metadata.uid
        )
          enqueueIfTerminating(namespace);
      },
      delete: (namespace) => {
        terminatingNames.delete(namespace.metadata.name ?? "");
        deleter.forget(namespace.metadata.name ?? "");
      },
    }),
  ];
  const stopWatches = (): void => {
    for (const { stop } of watched.values()) stop();
  };
  return toRunningController(...cleanups, stopWatches, queue.stop);
}
