/** Selects the endpoints of a service that a connection may use. Pure. Source: pkg/proxy/topology.go. */
import type { Endpoint } from "../../api/kinds/schema/api/discovery.v1.js";
import type { NetworkAddress } from "../../containers/contract/index.js";

export interface ServiceEndpoint extends Endpoint {
  /** The endpoint's address and port. */
  readonly place: NetworkAddress;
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
 * Returns the endpoints that are hinted for the client's node or zone, whose name is `clientLocation`. Returns
 * undefined unless every endpoint has such hints and at least one of them matches.
 */
function filterByHint(
  endpoints: readonly ServiceEndpoint[],
  hintType: "forNodes" | "forZones",
  clientLocation: string | undefined,
): readonly ServiceEndpoint[] | undefined {
  const hintsOf = ({ hints }: Endpoint): readonly { readonly name: string }[] => hints?.[hintType] ?? [];
  if (endpoints.some((endpoint) => hintsOf(endpoint).length === 0)) return undefined;
  const matching = endpoints.filter((endpoint) => hintsOf(endpoint).some(({ name }) => name === clientLocation));
  return matching.length > 0 ? matching : undefined;
}

/** Narrows the endpoints by their topology hints. Node hints take precedence over zone hints. */
const applyHints = (ready: readonly ServiceEndpoint[], { node, zone }: TrafficOrigin): readonly ServiceEndpoint[] =>
  filterByHint(ready, "forNodes", node) ?? filterByHint(ready, "forZones", zone) ?? ready;

function preferReady(endpoints: readonly ServiceEndpoint[]): readonly ServiceEndpoint[] {
  const ready = endpoints.filter(isReady);
  return ready.length > 0 ? ready : endpoints.filter(isServingTerminating);
}

/**
 * Selects the endpoints for a connection. `elsewhere` means that endpoints exist, but the traffic policy excludes all
 * of them.
 */
export function selectEndpoints(
  endpoints: readonly ServiceEndpoint[],
  origin: TrafficOrigin,
): readonly ServiceEndpoint[] | "elsewhere" {
  const usable = preferReady(endpoints);
  if (!origin.isLocal) return usable.some(isReady) ? applyHints(usable, origin) : usable;

  const local = preferReady(endpoints.filter(({ nodeName }) => nodeName === origin.node));
  return local.length === 0 && usable.length > 0 ? "elsewhere" : local;
}
