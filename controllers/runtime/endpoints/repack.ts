import type { EndpointAddress, EndpointPort, EndpointSubset } from "../../../api/kinds/schema/api/core.v1.js";
import { dumpSubset, dumpSubsetPort, sortByHash } from "./hash.js";

interface SubsetGroup {
  readonly ports: EndpointPort[];
  /** Maps each address to whether it is ready. */
  readonly addresses: ReadonlyMap<EndpointAddress, boolean>;
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
const byAddress = (a: EndpointAddress, b: EndpointAddress): number =>
  compare(a.ip, b.ip) || compare(a.targetRef?.uid ?? "", b.targetRef?.uid ?? "");

/**
 * Converts subsets to their canonical, sorted form, in which ports with the same addresses share one subset. An address
 * listed as both ready and not ready counts as not ready. Source: pkg/api/v1/endpoints RepackSubsets.
 */
export function repackSubsets(subsets: readonly EndpointSubset[]): EndpointSubset[] {
  // First collect the addresses of each port. Equal addresses share one object, so that they can be map keys.
  const canonicalById = new Map<string, EndpointAddress>();
  const addressesByPort = new Map<
    string,
    { port: EndpointPort | undefined; addresses: Map<EndpointAddress, boolean> }
  >();
  const addAddress = (address: EndpointAddress, port: EndpointPort | undefined, ready: boolean): void => {
    const id = `${address.ip}|${address.targetRef?.uid ?? ""}`;
    const canonical = canonicalById.get(id) ?? address;
    canonicalById.set(id, canonical);
    const key = port ? dumpSubsetPort(port) : "";
    let entry = addressesByPort.get(key);
    if (!entry) {
      entry = { port, addresses: new Map() };
      addressesByPort.set(key, entry);
    }
    if (entry.addresses.get(canonical) !== false) entry.addresses.set(canonical, ready);
  };
  for (const subset of subsets) {
    // The addresses of a subset without ports are collected under the port `undefined`.
    for (const port of subset.ports?.length ? subset.ports : [undefined]) {
      for (const address of subset.addresses ?? []) addAddress(address, port, true);
      for (const address of subset.notReadyAddresses ?? []) addAddress(address, port, false);
    }
  }
  // Then merge the ports that have the same addresses with the same readiness.
  const groups = new Map<string, SubsetGroup>();
  for (const { port, addresses } of addressesByPort.values()) {
    const key = [...addresses]
      .sort(([a], [b]) => byAddress(a, b))
      .map(([a, ready]) => `${JSON.stringify(a)}${ready}`)
      .join();
    const group = groups.get(key) ?? { ports: [], addresses };
    if (port) group.ports.push(port);
    groups.set(key, group);
  }
  const packed = [...groups.values()].map(({ ports: groupPorts, addresses }): EndpointSubset => {
    const ready = [...addresses].filter(([, isReady]) => isReady).map(([address]) => address);
    const notReady = [...addresses].filter(([, isReady]) => !isReady).map(([address]) => address);
    return {
      ...(ready.length > 0 ? { addresses: ready.sort(byAddress) } : {}),
      ...(notReady.length > 0 ? { notReadyAddresses: notReady.sort(byAddress) } : {}),
      ...(groupPorts.length > 0 ? { ports: sortByHash(groupPorts, dumpSubsetPort) } : {}),
    };
  });
  return sortByHash(packed, dumpSubset);
}
