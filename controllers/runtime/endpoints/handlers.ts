import type { Pod, Service } from "../../../api/kinds/schema/api/core.v1.js";
import { keyOf } from "../../../client/api.js";
import { CHANGES_ONLY, type Informer } from "../../../client/client.js";
import { indexServices, labelsChanged, podEndpointsChanged } from "./pods.js";

/**
 * Adds a service's key whenever the service changes, or a pod that it selects or has selected. Returns a function that
 * stops this.
 */
export function watchServicesAndPods(
  services: Informer<Service>,
  pods: Informer<Pod>,
  add: (key: string) => void,
): (() => void)[] {
  const servicesOf = indexServices(services);
  const serviceMoved = (service: Service): void => add(keyOf(service));
  const podMoved = (pod: Pod): void => {
    for (const service of servicesOf(pod)) serviceMoved(service);
  };
  const update = (pod: Pod, old: Pod): void => {
    if (!podEndpointsChanged(pod, old)) return;
    if (labelsChanged(pod, old)) podMoved(old);
    podMoved(pod);
  };
  return [
    services.handle({ canWait: true, add: serviceMoved, update: serviceMoved, delete: serviceMoved }),
    pods.handle({ add: podMoved, update, delete: podMoved }, CHANGES_ONLY),
  ];
}
