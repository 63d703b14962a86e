import type { Pod, Service } from "../../../api/kinds/schema/api/core.v1.js";
import { keyOf } from "../../../client/api.js";
import { CHANGES_ONLY, type Informer } from "../../../client/client.js";
import { indexServices, labelsChanged, podEndpointsChanged } from "./pods.js";

/**
 * Enqueues a Service when it changes, or when a pod that it selects or used to select changes. Returns functions that
 * remove the handlers.
 */
export function watchServicesAndPods(
  services: Informer<Service>,
  pods: Informer<Pod>,
  enqueue: (key: string) => void,
): (() => void)[] {
  const servicesOf = indexServices(services);
  const enqueueService = (service: Service): void => enqueue(keyOf(service));
  const enqueueServicesOf = (pod: Pod): void => {
    for (const service of servicesOf(pod)) enqueueService(service);
  };
  const update = (pod: Pod, old: Pod): void => {
    if (!podEndpointsChanged(pod, old)) return;
    if (labelsChanged(pod, old)) enqueueServicesOf(old);
    enqueueServicesOf(pod);
  };
  return [
    services.handle({ canWait: true, add: enqueueService, update: enqueueService, delete: enqueueService }),
    pods.handle({ add: enqueueServicesOf, update, delete: enqueueServicesOf }, CHANGES_ONLY),
  ];
}
