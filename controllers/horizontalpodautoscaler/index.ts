import { keyOf, PODS, SERVICES } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { explainKind } from "../../client/explanations/journal.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import type { ServedResources } from "../runtime/served-resources.js";
import { type AggregatedApiFetcher, createAdapterMetricsFetcher } from "./adapters.js";
import { explainAutoscaler } from "./explanations.js";
import type { Autoscaler } from "./plan.js";
import { AUTOSCALERS, createReconcile, SYNC_MS } from "./reconcile.js";

/** Scales the targets of HorizontalPodAutoscalers. */
export const horizontalPodAutoscalerController = (
  served: ServedResources,
  fetchAggregatedApi: AggregatedApiFetcher,
): Controller => ({
  name: "horizontal-pod-autoscaler",
  start(ctx) {
    const { features } = ctx.release;
    const autoscalers = ctx.informers.informer<Autoscaler>(AUTOSCALERS);
    const pods = ctx.informers.informer(PODS);
    const client = controllerClient(ctx.client, "horizontal-pod-autoscaler");
    const { reconcile, forget, autoscalersForPod, autoscalersInNamespace } = createReconcile({
      features,
      client,
      fetchAdapterMetrics: createAdapterMetricsFetcher({ client, served, fetchAggregatedApi }),
      autoscalers,
      pods,
      served,
      clock: ctx.clock,
      recorder: ctx.recorder("horizontal-pod-autoscaler"),
    });

    const queue = createWorkQueue(ctx, { name: "horizontal-pod-autoscaler", workers: 5, reconcile });
    const enqueue = (hpa: Autoscaler, shouldSyncNow: boolean): void =>
      shouldSyncNow ? queue.add(keyOf(hpa)) : queue.addAfter(keyOf(hpa), SYNC_MS, "scheduled");
    const unsubscribeAutoscalers = autoscalers.handle({
      add: (hpa) => enqueue(hpa, features.HPASyncOnCreate),
      update: (hpa, old) => enqueue(hpa, features.HPAGeneration && hpa.metadata.generation !== old.metadata.generation),
      delete: (hpa) => forget(keyOf(hpa)),
    });

    // A change to a pod or Service may change the pods' resource usage, which the next periodic sync will see. That
    // sync is marked as "scheduled", so that a clock that skips idle time jumps ahead to it.
    const scheduleSyncs = (keys: readonly string[]): void => {
      for (const key of keys) queue.addAfter(key, SYNC_MS, "scheduled");
    };
    const unsubscribePods = pods.handle({ update: (pod) => scheduleSyncs(autoscalersForPod(pod)) });
    const unsubscribeServices = ctx.informers
      .informer(SERVICES)
      .handle({ update: ({ metadata }) => scheduleSyncs(autoscalersInNamespace(metadata.namespace)) });

    const stopExplaining = ctx.journal.registerSource(
      "horizontal-pod-autoscaler",
      explainKind("HorizontalPodAutoscaler", autoscalers, explainAutoscaler),
    );
    return toRunningController(
      stopExplaining,
      unsubscribeAutoscalers,
      unsubscribePods,
      unsubscribeServices,
      queue.stop,
    );
  },
});
