import type { EndpointAddress, EndpointPort, EndpointSubset } from "../../../api/kinds/schema/api/core.v1.js";
import { dumpSubset, dumpSubsetPort, sortByHash } from "./hash.js";

interface SubsetGroup {
  readonly ports: EndpointPort[];
  readonly addresses: ReadonlyMap<EndpointAddress, boolean>;
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
const byAddress = (a: EndpointAddress, b: EndpointAddress): number =>
  compare(a.ip, b.ip) || compare(a.targetRef?.uid ?? "", b.targetRef?.uid ?? "");

/**
 * The canonical form of subsets: each set of addresses once, with all its ports, sorted. An address listed as both
 * ready and not ready counts as not ready. Source: pkg/api/v1/endpoints RepackSubsets.
 */
export function repackSubsets(subsets: readonly EndpointSubset[]): EndpointSubset[] {
  const canonicalById = new Map<string, EndpointAddress>();
  const ports = new Map<string, { port: EndpointPort | undefined; addresses: Map<EndpointAddress, boolean> }>();
  const addAddress = (address: EndpointAddress, port: EndpointPort | undefined, ready: boolean): void => {
    const id = `${address.ip}|${address.targetRef?.uid ?? ""}`;
    const canonical = canonicalById.get(id) ?? address;
    canonicalById.set(id, canonical);
    const key = port ? dumpSubsetPort(port) : "";
    let entry = ports.get(key);
    if (!entry) {
      entry = { port, addresses: new Map() };
      ports.set(key, entry);
    }
    if (entry.addresses.get(canonical) !== false) entry.addresses.set(canonical, ready);
  };
  for (const s of subsets) {
    for (const port of s.ports?.length ? s.ports : [undefined]) {
      for (const a of s.addresses ?? []) addAddress(a, port, true);
      for (const a of s.notReadyAddresses ?? []) addAddress(a, port, false);
    }
  }
  const groups = new Map<string, SubsetGroup>();
  for (const { port, addresses } of ports.values()) {
    const key = [...addresses]
      .sort(([a], [b]) => byAddress(a, b))
      .map(([a, ready]) => `${JSON.stringify(a)}${ready}`)
      .join();
    const group = groups.get(key) ?? { ports: [], addresses };
    if (port) group.ports.push(port);
    groups.set(key, group);
  }
  const packed = [...groups.values()].map(({ ports: list, addresses }): EndpointSubset => {
    const ready = [...addresses].filter(([, r]) => r).map(([a]) => a);
    const notReady = [...addresses].filter(([, r]) => !r).map(([a]) => a);
    return {
      ...(ready.length > 0 ? { addresses: ready.sort(byAddress) } : {}),
      ...(notReady.length > 0 ? { notReadyAddresses: notReady.sort(byAddress) } : {}),
      ...(list.length > 0 ? { ports: sortByHash(list, dumpSubsetPort) } : {}),
    };
  });
  return sortByHash(packed, dumpSubset);
}
