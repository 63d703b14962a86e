/**
 * Finds the endpoints of a backend. Ingress controllers and Gateways connect directly to endpoints, and bypass the
 * Service's cluster IP.
 */

import { findBackendPort } from "../../../api/kinds/networking/ingress/backend-port.js";
import type { ServicePort } from "../../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../../api/kinds/schema/api/discovery.v1.js";
import type { IngressServiceBackend } from "../../../api/kinds/schema/api/networking.v1.js";
import { ENDPOINT_SLICES, SERVICES } from "../../../client/api.js";
import type { Informers } from "../../../client/client.js";
import type { NetworkAddress } from "../../../containers/contract/index.js";

const SERVICE_NAME = "kubernetes.io/service-name";
const BY_SERVICE = "reverse-proxy/service";

export interface ServiceBackend extends IngressServiceBackend {
  readonly namespace: string;
}

/** Returns the first address of each ready endpoint, with the port that the Service's port maps to. */
function readyAddresses(slice: EndpointSlice, servicePort: ServicePort): NetworkAddress[] {
  const targetPort = slice.ports?.find((candidate) => (candidate.name ?? "") === (servicePort.name ?? ""))?.port;
  if (targetPort === undefined) return [];
  const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  return ready.flatMap(({ addresses }) => (addresses?.[0] ? [{ address: addresses[0], port: targetPort }] : []));
}

/** With `matchesTargetPort`, a backend may also name a port by its `targetPort`. */
export function createEndpointResolver(
  informers: Informers,
  { matchesTargetPort = false } = {},
): (backend: ServiceBackend) => readonly NetworkAddress[] {
  const services = informers.informer(SERVICES);
  const slices = informers.informer<EndpointSlice>(ENDPOINT_SLICES);
  slices.addIndex(BY_SERVICE, ({ metadata }) => [`${metadata.namespace}/${metadata.labels?.[SERVICE_NAME]}`]);
  return ({ namespace, name, port }) => {
    const ports: ServicePort[] = services.get(namespace, name)?.spec?.ports ?? [];
    const servicePort = findBackendPort(ports, port ?? {}, matchesTargetPort);
    if (!servicePort) return [];
    return slices.byIndex(BY_SERVICE, `${namespace}/${name}`).flatMap((slice) => readyAddresses(slice, servicePort));
  };
}
