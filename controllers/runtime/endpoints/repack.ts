/** The canonical form of the subsets of an Endpoints object. */

import type { EndpointAddress, EndpointPort, EndpointSubset } from "../../../api/kinds/schema/api/core.v1.js";
import { compareValues } from "../../../api/machinery/compare.js";
import { dumpSubset, dumpSubsetPort, sortByHash } from "./hash.js";

const byAddress = (a: EndpointAddress, b: EndpointAddress): number =>
  compareValues(a.ip, b.ip) || compareValues(a.targetRef?.uid ?? "", b.targetRef?.uid ?? "");

/** Builds a subset, omitting empty address lists. */
export const buildSubset = (
  addresses: EndpointAddress[],
  notReadyAddresses: EndpointAddress[],
  ports: EndpointPort[] | undefined,
): EndpointSubset => ({
  ...(addresses.length > 0 && { addresses }),
  ...(notReadyAddresses.length > 0 && { notReadyAddresses }),
  ...(ports && { ports }),
});

/** The statement that an address serves a port. `port` is undefined for a subset without ports. */
interface PortOffer {
  /** The position of the address among the distinct addresses. */
  readonly id: number;
  readonly port: EndpointPort | undefined;
  readonly portKey: string;
  readonly isReady: boolean;
}

/** Flattens subsets into their distinct addresses, and what those offer. */
function listOffers(subsets: readonly EndpointSubset[]): { addresses: EndpointAddress[]; offers: PortOffer[] } {
  const addresses: EndpointAddress[] = [];
  const ids = new Map<string, number>();
  const idOf = (address: EndpointAddress): number => {
    const key = `${address.ip}/${address.targetRef?.uid ?? ""}`;
    const id = ids.get(key) ?? addresses.length;
    if (id === addresses.length) {
      ids.set(key, id);
      addresses.push(address);
    }
    return id;
  };
  const offers: PortOffer[] = [];
  for (const subset of subsets) {
    for (const port of subset.ports?.length ? subset.ports : [undefined]) {
      const portKey = port ? dumpSubsetPort(port) : "";
      for (const address of subset.addresses ?? []) offers.push({ id: idOf(address), port, portKey, isReady: true });
      for (const address of subset.notReadyAddresses ?? [])
        offers.push({ id: idOf(address), port, portKey, isReady: false });
    }
  }
  return { addresses, offers };
}

/** Summarizes the offers for one port as two ascending lists of address IDs. */
function backendsOf(offers: readonly PortOffer[]): { port?: EndpointPort; ready: number[]; unready: number[] } {
  const ids = [...new Set(offers.map(({ id }) => id))].sort((a, b) => a - b);
  const unready = new Set(offers.filter(({ isReady }) => !isReady).map(({ id }) => id));
  return {
    port: offers[0].port,
    ready: ids.filter((id) => !unready.has(id)),
    unready: ids.filter((id) => unready.has(id)),
  };
}

/**
 * Converts subsets to their canonical, sorted form, in which ports with the same addresses share one subset. An address
 * listed as both ready and not ready counts as not ready. Source: pkg/api/v1/endpoints RepackSubsets.
 */
export function repackSubsets(subsets: readonly EndpointSubset[]): EndpointSubset[] {
  const { addresses, offers } = listOffers(subsets);
  const resolve = (ids: readonly number[]): EndpointAddress[] => ids.map((id) => addresses[id]).sort(byAddress);
  const backends = [...Map.groupBy(offers, ({ portKey }) => portKey).values()].map(backendsOf);
  const groups = Map.groupBy(backends, ({ ready, unready }) => `${ready}/${unready}`);
  const repacked = [...groups.values()].map((group) => {
    const [{ ready, unready }] = group;
    const ports = group.flatMap(({ port }) => port ?? []);
    return buildSubset(
      resolve(ready),
      resolve(unready),
      ports.length > 0 ? sortByHash(ports, dumpSubsetPort) : undefined,
    );
  });
  return sortByHash(repacked, dumpSubset);
}
