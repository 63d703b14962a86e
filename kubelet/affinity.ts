import type { Place } from "../containers/container.js";

/** How many clients of services are remembered. */
const MOST = 10_000;

/**
 * Session affinity: puts the endpoint that served the client last first in `places`, until its timeout is over. Source:
 * the `recent` rules of pkg/proxy/iptables/proxier.go.
 */
export function createAffinity(
  now: () => number,
): (service: string, client: string, places: readonly Place[], ms: number) => readonly Place[] {
  const kept = new Map<string, Place & { readonly until: number }>();
  return (service, client, places, ms) => {
    const key = `${service} ${client}`;
    const last = kept.get(key);
    const isHis = ({ address, port }: Place): boolean => address === last?.address && port === last.port;
    const first = (last && last.until > now() && places.find(isHis)) || places[0];
    // deleting the key first moves it to the end of the Map, so that the oldest client is dropped first
    kept.delete(key);
    if (!first) return places;
    if (kept.size === MOST) kept.delete(kept.keys().next().value as string);
    kept.set(key, { ...first, until: now() + ms });
    return [first, ...places.filter((place) => place !== first)];
  };
}
