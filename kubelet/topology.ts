/** Selects the endpoints of a service that a connection may use. Pure. Source: pkg/proxy/topology.go. */
import type { Endpoint } from "../api/kinds/schema/api/discovery.v1.js";
import type { Place } from "../containers/container.js";

export interface ServiceEndpoint extends Endpoint {
  /** The endpoint's address and port. */
  readonly place: Place;
}

/** The location of the client that opens a connection. */
export interface TrafficOrigin {
  readonly node: string | undefined;
  readonly zone: string | undefined;
  /** Whether the traffic policy is Local, which allows only endpoints on the client's node. */
  readonly isLocal: boolean;
}

const isReady = ({ conditions }: Endpoint): boolean => conditions?.ready !== false;
/** Whether an endpoint is terminating but still serving. Such endpoints are used only if none is ready. */
const isServingTerminating = ({ conditions }: Endpoint): boolean =>
  conditions?.serving !== false && conditions?.terminating === true;

/**
 * Applies topology hints. Hints are ignored unless every endpoint has them and at least one matches the client's node
 * or zone.
 */
function filterByHints(ready: readonly ServiceEndpoint[], { node, zone }: TrafficOrigin): readonly ServiceEndpoint[] {
  const includesName = (list: readonly { readonly name: string }[] | undefined, name: string | undefined): boolean =>
    list?.some((hint) => hint.name === name) === true;
  const hintKinds = [
    {
      isHinted: ({ hints }: Endpoint) => (hints?.forNodes?.length ?? 0) > 0,
      matchesClient: ({ hints }: Endpoint) => includesName(hints?.forNodes, node),
    },
    {
      isHinted: ({ hints }: Endpoint) => (hints?.forZones?.length ?? 0) > 0,
      matchesClient: ({ hints }: Endpoint) => includesName(hints?.forZones, zone),
    },
  ];
  for (const { isHinted, matchesClient } of hintKinds)
    if (ready.every(isHinted) && ready.some(matchesClient)) return ready.filter(matchesClient);
  return ready;
}

/**
 * Selects the endpoints for a connection. `elsewhere` means that endpoints exist, but the traffic policy excludes all
 * of them.
 */
export function selectEndpoints(
  endpoints: readonly ServiceEndpoint[],
  origin: TrafficOrigin,
): readonly ServiceEndpoint[] | "elsewhere" {
  const preferReady = (endpoints: readonly ServiceEndpoint[]): readonly ServiceEndpoint[] => {
    const ready = endpoints.filter(isReady);
    return ready.length > 0 ? ready : endpoints.filter(isServingTerminating);
  };
  const usable = preferReady(endpoints);
  if (!origin.isLocal) return usable.length > 0 && usable.every(isReady) ? filterByHints(usable, origin) : usable;
  const local = preferReady(endpoints.filter(({ nodeName }) => nodeName === origin.node));
  return local.length === 0 && usable.length > 0 ? "elsewhere" : local;
}
