/** Simulates the CPU load set by a Service's annotation. The load is divided evenly among the ready endpoints. */

import type { Pod } from "../client/api.js";
import type { Informers } from "../client/client.js";
import { type StoredService, serviceInformer, serviceKey, sliceInformer } from "./endpoints.js";

const WITH_LOAD_BY_NAMESPACE = "load/namespace";
const BY_SERVICE = "load/service";

/** Creates a function that returns a pod's share of its Services' load, or undefined if none of them sets a load. */
export function createLoad(
  informers: Informers,
  readServiceLoad: (service: StoredService) => number | undefined,
): (pod: Pod) => number | undefined {
  const services = serviceInformer(informers);
  const slices = sliceInformer(informers);
  services.addIndex(WITH_LOAD_BY_NAMESPACE, (service) =>
    readServiceLoad(service) === undefined ? [] : [service.metadata.namespace ?? ""],
  );
  slices.addIndex(BY_SERVICE, (slice) => [serviceKey(slice)]);
  return ({ metadata: { namespace = "", uid } }) => {
    let sum: number | undefined;
    for (const service of services.byIndex(WITH_LOAD_BY_NAMESPACE, namespace)) {
      // Map each pod UID to its readiness, so that a pod with several ports or addresses counts once.
      const endpoints = new Map(
        slices
          .byIndex(BY_SERVICE, `${namespace}/${service.metadata.name}`)
          .flatMap(({ endpoints = [] }) =>
            (endpoints ?? []).map(({ targetRef, conditions }) => [targetRef?.uid, conditions?.ready !== false]),
          ),
      );
      const isReady = endpoints.get(uid);
      if (isReady === undefined) continue;
      const readyCount = [...endpoints.values()].filter(Boolean).length;
      sum = (sum ?? 0) + (isReady ? Math.round((readServiceLoad(service) ?? 0) / readyCount) : 0);
    }
    return sum;
  };
}
