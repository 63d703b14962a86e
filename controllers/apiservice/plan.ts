import { localCondition } from "../../api/kinds/apiregistration/apiservice/index.js";
import type { APIService, APIServiceCondition } from "../../api/kinds/schema/api/apiregistration.v1.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { formatTime } from "../../api/kinds/time.js";

/** The Service of an aggregated API, with its EndpointSlices. */
export interface APIServiceBackend {
  readonly service: Service | undefined;
  readonly slices: readonly EndpointSlice[];
  /** The Service points outside the cluster, so its endpoints do not matter. */
  readonly isExternal?: boolean;
}

const hasReadyEndpoint = (slices: readonly EndpointSlice[], portName: string): boolean =>
  slices.some(
    (slice) =>
      (slice.endpoints ?? []).some((endpoint) => endpoint.conditions?.ready !== false) &&
      (slice.ports ?? []).some((port) => (port.name ?? "") === portName && typeof port.port === "number"),
  );

/**
 * Checks the Service and endpoints of an aggregated API. Returns the reason and message if they are unusable. Source:
 * kube-aggregator pkg/controllers/status/remote sync.
 */
export function findBackendProblem(
  apiService: APIService,
  { service, slices, isExternal }: APIServiceBackend,
): readonly [reason: string, message: string] | undefined {
  const ref = apiService.spec.service ?? {};
  const port: number = ref.port ?? 443;
  const serviceLabel = `service/${ref.name} in ${JSON.stringify(ref.namespace)}`;
  if (!service) return ["ServiceNotFound", `${serviceLabel} is not present`];
  const { type, ports = [] } = service.spec ?? {};
  if (type !== "ClusterIP") return undefined;

  const servicePort = ports.find((p) => p.port === port);
  if (!servicePort) return ["ServicePortError", `${serviceLabel} is not listening on port ${port}`];
  if (isExternal) return undefined;

  if (slices.length === 0) return ["EndpointsNotFound", `cannot find endpointslices for ${serviceLabel}`];
  const name = servicePort.name ?? "";
  if (!hasReadyEndpoint(slices, name))
    return [
      "MissingEndpoints",
      `endpointslices for ${serviceLabel} have no addresses with port name ${JSON.stringify(name)}`,
    ];
  return undefined;
}

/** Computes the Available condition of an APIService that is backed by a Service. */
function remoteCondition(
  apiService: APIService,
  backend: APIServiceBackend,
  now: number,
  discoveryError: string | undefined,
): APIServiceCondition {
  const [reason, message] =
    findBackendProblem(apiService, backend) ??
    (discoveryError === undefined ? ["Passed", "all checks passed"] : ["FailedDiscoveryCheck", discoveryError]);
  return {
    type: "Available",
    status: reason === "Passed" ? "True" : "False",
    lastTransitionTime: formatTime(now),
    reason,
    message,
  };
}

/**
 * Computes the new status of an APIService, or returns undefined if it is unchanged. `discoveryError` is set if the
 * discovery request failed.
 */
export function planAvailability(
  apiService: APIService,
  backend: APIServiceBackend,
  now: number,
  discoveryError?: string,
): { readonly conditions: APIServiceCondition[] } | undefined {
  const conditions = apiService.status?.conditions ?? [];
  const current = conditions.find((condition) => condition.type === "Available");
  let wanted = apiService.spec?.service
    ? remoteCondition(apiService, backend, now, discoveryError)
    : localCondition(now);
  if (current?.status === wanted.status) {
    if (current.reason === wanted.reason && current.message === wanted.message) return undefined;
    wanted = { ...wanted, lastTransitionTime: current.lastTransitionTime };
  }
  return {
    conditions: current
      ? conditions.map((condition) => (condition === current ? wanted : condition))
      : [...conditions, wanted],
  };
}
