/**
 * Corrects the usage in the status of quotas. Admission adds what clients create; this controller subtracts what is
 * deleted, and counts what existed before the quota. Source: pkg/controller/resourcequota.
 */

import {
  calculateUsage,
  type Evaluator,
  evaluatorOf,
  type QuotaEvaluationContext,
  shouldReplenishQuota,
} from "../../api/kinds/core/resourcequota/usage/index.js";
import {
  addResourceLists,
  maskResourceList,
  type ResourceList,
  resourceListsEqual,
  subtractResourceLists,
} from "../../api/kinds/resource-list.js";
import { BUDGETS } from "../../api/machinery/budgets.js";
import {
  type ApiObject,
  DEVICE_CLASSES,
  keyOf,
  PODS,
  RESOURCE_CLAIMS,
  RESOURCE_QUOTAS,
  type ResourceQuota,
  splitKey,
} from "../../client/api.js";
import type { Timer } from "../../client/component/types.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ControllerContext, Reconcile, RunningController } from "../../client/controller/types.js";
import { isConflict, isNotFound } from "../../client/errors.js";
import { createWorkQueue } from "../../client/workqueue/work-queue.js";
import {
  type ServedResource,
  type ServedResources,
  syncWatchedResources,
  type WatchedResource,
} from "../runtime/served-resources.js";
import { blocksReplacements, hasUsageForAllLimits, plan } from "./plan.js";

/**
 * The interval between full recounts (--resource-quota-sync-period). A pod that is stuck terminating eventually stops
 * counting against the quota, and no watch event announces that.
 */
const FULL_RESYNC_MS = 5 * 60_000;
/** Changes within this many tasks of a busy cluster are batched into one recount. */
const BATCH_DELAY_TASKS = BUDGETS.batch;

/** Creates the ResourceQuota controller, which can count the resources in `served`. */
export function createResourceQuotaController(served: ServedResources): Controller {
  return { name: "resourcequota-controller", start: (ctx) => new QuotaController(ctx, served) };
}

interface CountedResource {
  readonly resource: ServedResource;
  readonly evaluator: Evaluator;
}

class QuotaController implements RunningController {
  private readonly quotas;
  private readonly client;
  private readonly queue;
  /** The queue for urgent recounts, which has no batch delay. */
  private readonly priorityQueue;
  /** The usage freed since the last recount, by quota key. */
  private readonly released = new Map<string, ResourceList>();
  private readonly cleanups: (() => void)[] = [];
  /** The running watches, by group and resource. A resource is watched once a quota limits it. */
  private readonly watched = new Map<string, WatchedResource>();
  private resyncTimer: Timer | undefined;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly served: ServedResources,
  ) {
    this.quotas = ctx.informers.informer(RESOURCE_QUOTAS);
    this.client = controllerClient(ctx.client, "resourcequota-controller").resource(RESOURCE_QUOTAS);
    this.queue = createWorkQueue(ctx, {
      name: "resourcequota",
      workers: 5,
      batchDelayTasks: BATCH_DELAY_TASKS,
      canDelay: (key) => {
        const { namespace, name } = splitKey(key);
        const quota = this.quotas.get(namespace, name);
        return quota === undefined || hasUsageForAllLimits(quota);
      },
      reconcile: this.reconcile,
    });
    this.priorityQueue = createWorkQueue(ctx, {
      name: "resourcequota-priority",
      workers: 5,
      reconcile: this.reconcile,
    });

    this.cleanups.push(
      this.quotas.handle({
        add: (quota) => {
          this.queue.add(keyOf(quota));
          this.scheduleResync();
        },
        // Status writes by this controller or by admission do not trigger a recount.
        update: (quota, old) => {
          if (!resourceListsEqual(quota.spec?.hard, old.spec?.hard)) this.queue.add(keyOf(quota));
          this.recountIfFull(quota);
        },
      }),
    );
    const unsubscribe = served.onChange?.(() => this.onKindsChanged());
    if (unsubscribe) this.cleanups.push(unsubscribe);
  }

  stop(): void {
    for (const cleanup of this.cleanups) cleanup();
    for (const { stop } of this.watched.values()) stop();
    this.ctx.clock.clearTimeout(this.resyncTimer);
    this.queue.stop();
    this.priorityQueue.stop();
  }

  /**
   * Skips the batch delay if the quota is nearly full. Deleted objects still count until the recount, so admission
   * could otherwise reject their replacements.
   */
  private recountIfFull(quota: ResourceQuota): void {
    const released = this.released.get(keyOf(quota));
    if (released && blocksReplacements(quota, released)) this.priorityQueue.add(keyOf(quota));
  }

  /** Recounts all quotas when the served resources change, because a quota may limit a new kind. */
  private onKindsChanged(): void {
    syncWatchedResources(this.watched, this.served.list());
    for (const quota of this.quotas.list()) this.queue.add(keyOf(quota));
  }

  /**
   * Starts the timer for the next full recount, unless it is already running. The timer repeats while any quota exists.
   */
  private scheduleResync(): void {
    const resync = (): void => {
      this.resyncTimer = undefined;
      const quotas = this.quotas.list();
      for (const quota of quotas) this.queue.add(keyOf(quota));
      if (quotas.length > 0) this.scheduleResync();
    };
    this.resyncTimer ??= this.ctx.clock.setTimeout(resync, FULL_RESYNC_MS, "periodic");
  }

  /** Lists the namespaced resources that quotas can limit. A resource with several versions is listed once. */
  private countableResources(): CountedResource[] {
    const seen = new Set<string>();
    const countable: CountedResource[] = [];
    for (const resource of this.served.list()) {
      const id = `${resource.group}/${resource.resource}`;
      if (seen.has(id)) continue;
      seen.add(id);
      if (!resource.namespaced) continue;
      const evaluator = evaluatorOf(resource.group, resource.resource);
      if (evaluator) countable.push({ resource, evaluator });
    }
    return countable;
  }

  private evaluationContext(): QuotaEvaluationContext {
    return {
      now: this.ctx.clock.now(),
      deviceClasses: () => this.ctx.informers.informer(DEVICE_CLASSES).list(),
      pod: (namespace, name) => this.ctx.informers.informer(PODS).get(namespace, name),
      resourceClaims: (namespace) => this.ctx.informers.informer(RESOURCE_CLAIMS).list(namespace),
    };
  }

  private readonly reconcile: Reconcile = async (key) => {
    const { namespace, name } = splitKey(key);
    const quota = this.quotas.get(namespace, name);
    this.released.delete(key);
    if (!quota) return;

    const context = this.evaluationContext();
    const limitNames = Object.keys(quota.spec?.hard ?? {});
    const limitedResources = this.countableResources().filter(
      ({ evaluator }) => evaluator.matchingResources(limitNames, context).length > 0,
    );
    for (const counted of limitedResources) this.watchResource(counted);
    const usageSources = limitedResources.map(({ resource, evaluator }) => ({
      evaluator,
      objects: () => this.ctx.informers.informer(resource).list(namespace),
    }));
    const status = plan(quota, calculateUsage(quota.spec ?? {}, usageSources, context));
    if (!status) return;

    try {
      // The write carries the resourceVersion that was read. If admission has added usage since then, the write fails
      // with a conflict instead of overwriting that usage.
      await this.client.updateStatus(namespace, { ...quota, status });
      // Admission only tracks the limits that appear in `status.used`. If this write added one, count again to include
      // objects that were created just before the write.
      if (!hasUsageForAllLimits(quota)) return { requeueAfterMs: 0 };
    } catch (error) {
      // Skip the backoff only if there is a newer quota to work with.
      const hasChanged = this.quotas.get(namespace, name)?.metadata.resourceVersion !== quota.metadata.resourceVersion;
      if (isConflict(error) && hasChanged) return { requeueAfterMs: 0 };
      if (!isNotFound(error)) throw error;
    }
  };

  /** Watches a resource, and recalculates quota usage when an object is deleted or shrinks. */
  private watchResource({ resource, evaluator }: CountedResource): void {
    const { group, resource: name } = resource;
    const id = `${group}/${name}`;
    if (this.watched.has(id)) return;
    const stop = this.ctx.informers.informer(resource).handle({
      update: (object, old) => {
        if (shouldReplenishQuota(group, name, object, old, this.ctx.clock.now()))
          this.releaseUsage(evaluator, old, object);
      },
      delete: (object) => this.releaseUsage(evaluator, object),
    });
    this.watched.set(id, { resource, stop });
  }

  /**
   * Records the usage that an update or deletion freed, and requeues the quotas that limit it. For a deletion, `object`
   * is absent.
   */
  private releaseUsage(evaluator: Evaluator, old: ApiObject, object?: ApiObject): void {
    const context = this.evaluationContext();
    let freed: ResourceList | undefined;
    for (const quota of this.quotas.list(old.metadata.namespace)) {
      const matchingLimits = evaluator.matchingResources(Object.keys(quota.status?.hard ?? {}), context);
      if (matchingLimits.length === 0) continue;
      const key = keyOf(quota);
      freed ??= subtractResourceLists(evaluator.usage(old, context), object && evaluator.usage(object, context));
      this.released.set(key, addResourceLists(this.released.get(key), maskResourceList(freed, matchingLimits)));
      this.queue.add(key);
      this.recountIfFull(quota);
    }
  }
}
