import type { EndpointAddress, EndpointPort, EndpointSubset } from "../../../api/kinds/schema/api/core.v1.js";
import { compareValues } from "../../../api/machinery/compare.js";
import { dumpSubset, dumpSubsetPort, sortByHash } from "./hash.js";

interface AddressesOfPort {
  /** Undefined for the addresses of subsets without ports. */
  readonly port: EndpointPort | undefined;
  /** Maps each address to whether it is ready. */
  readonly addresses: Map<EndpointAddress, boolean>;
}

interface SubsetGroup {
  readonly ports: EndpointPort[];
  /** Maps each address to whether it is ready. */
  readonly addresses: ReadonlyMap<EndpointAddress, boolean>;
}

const byAddress = (a: EndpointAddress, b: EndpointAddress): number =>
  compareValues(a.ip, b.ip) || compareValues(a.targetRef?.uid ?? "", b.targetRef?.uid ?? "");

function collectAddressesByPort(subsets: readonly EndpointSubset[]): Iterable<AddressesOfPort> {
  // Equal addresses share one object, so that they can be map keys.
  const canonicalById = new Map<string, EndpointAddress>();
  const addressesByPort = new Map<string, AddressesOfPort>();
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
    const isListedAsNotReady = entry.addresses.get(canonical) === false;
    if (!isListedAsNotReady) entry.addresses.set(canonical, ready);
  };

  for (const subset of subsets) {
    const ports = subset.ports?.length ? subset.ports : [undefined];
    for (const port of ports) {
      for (const address of subset.addresses ?? []) addAddress(address, port, true);
      for (const address of subset.notReadyAddresses ?? []) addAddress(address, port, false);
    }
  }
  return addressesByPort.values();
}

/** Merges the ports that have the same addresses with the same readiness. */
function mergePorts(entries: Iterable<AddressesOfPort>): SubsetGroup[] {
  const groups = new Map<string, SubsetGroup>();
  for (const { port, addresses } of entries) {
    const key = [...addresses]
      .sort(([a], [b]) => byAddress(a, b))
      .map(([a, ready]) => `${JSON.stringify(a)}${ready}`)
      .join();
    const group = groups.get(key) ?? { ports: [], addresses };
    if (port) group.ports.push(port);
    groups.set(key, group);
  }
  return [...groups.values()];
}

function toSubset({ ports, addresses }: SubsetGroup): EndpointSubset {
  const ready = [...addresses].filter(([, isReady]) => isReady).map(([address]) => address);
  const notReady = [...addresses].filter(([, isReady]) => !isReady).map(([address]) => address);
  return {
    ...(ready.length > 0 ? { addresses: ready.sort(byAddress) } : {}),
    ...(notReady.length > 0 ? { notReadyAddresses: notReady.sort(byAddress) } : {}),
    ...(ports.length > 0 ? { ports: sortByHash(ports, dumpSubsetPort) } : {}),
  };
}

/**
 * Converts subsets to their canonical, sorted form, in which ports with the same addresses share one subset. An address
 * listed as both ready and not ready counts as not ready. Source: pkg/api/v1/endpoints RepackSubsets.
 */
export function repackSubsets(subsets: readonly EndpointSubset[]): EndpointSubset[] {
  const groups = mergePorts(collectAddressesByPort(subsets));
  return sortByHash(groups.map(toSubset), dumpSubset);
}
