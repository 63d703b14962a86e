import { BoundedMap } from "../../api/machinery/bounded-map.js";
import type { NetworkAddress } from "../../containers/contract/index.js";

const MAX_SESSIONS = 10_000;

/** The endpoint that a client used last, and when its session times out. */
type AffinitySession = NetworkAddress & { readonly expiresAt: number };

/**
 * Creates a function that applies session affinity to a Service's endpoints. It moves the endpoint that the client used
 * last to the front of the list, unless the session has timed out. Source: the `recent` rules of
 * pkg/proxy/iptables/proxier.go.
 */
export function createSessionAffinity(
  now: () => number,
): (
  service: string,
  client: string,
  endpoints: readonly NetworkAddress[],
  timeoutMs: number,
) => readonly NetworkAddress[] {
  // Ordered from the least to the most recently used.
  const sessions = new BoundedMap<string, AffinitySession>(MAX_SESSIONS);

  const findLastUsed = (key: string, endpoints: readonly NetworkAddress[]): NetworkAddress | undefined => {
    const session = sessions.get(key);
    const isActive = session !== undefined && session.expiresAt > now();
    if (!isActive) return undefined;
    return endpoints.find(({ address, port }) => address === session.address && port === session.port);
  };

  return (service, client, endpoints, timeoutMs) => {
    const key = `${service} ${client}`;
    const preferred = findLastUsed(key, endpoints) ?? endpoints[0];
    sessions.delete(key);
    if (!preferred) return endpoints;

    sessions.set(key, { ...preferred, expiresAt: now() + timeoutMs });
    return [preferred, ...endpoints.filter((endpoint) => endpoint !== preferred)];
  };
}
