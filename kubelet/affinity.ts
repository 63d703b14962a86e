import type { Place } from "../containers/container.js";

const MAX_SESSIONS = 10_000;

/**
 * Creates a function that applies session affinity to a Service's endpoints. It moves the endpoint that the client used
 * last to the front of the list, unless the session has timed out. Source: the `recent` rules of
 * pkg/proxy/iptables/proxier.go.
 */
export function createAffinity(
  now: () => number,
): (service: string, client: string, endpoints: readonly Place[], timeoutMs: number) => readonly Place[] {
  const sessions = new Map<string, Place & { readonly until: number }>();
  return (service, client, endpoints, timeoutMs) => {
    const key = `${service} ${client}`;
    const session = sessions.get(key);
    const isPrevious = ({ address, port }: Place): boolean => address === session?.address && port === session.port;
    const preferred = (session && session.until > now() && endpoints.find(isPrevious)) || endpoints[0];
    // deleting the key first moves it to the end of the Map, so that the oldest client is dropped first
    sessions.delete(key);
    if (!preferred) return endpoints;
    if (sessions.size === MAX_SESSIONS) sessions.delete(sessions.keys().next().value as string);
    sessions.set(key, { ...preferred, until: now() + timeoutMs });
    return [preferred, ...endpoints.filter((endpoint) => endpoint !== preferred)];
  };
}
