import type { EndpointAddress, EndpointPort, Endpoints } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import type { SlicePort } from "../runtime/endpoints/hash.js";
import { LAST_CHANGE_TRIGGER_TIME } from "../runtime/endpoints/pods.js";
import { repackSubsets } from "../runtime/endpoints/repack.js";
import {
  type AddressType,
  endpointKey,
  endpointsOf,
  MANAGED_BY,
  nullIfEmpty,
  portsKey,
  reuseDeletedSlices,
  SERVICE_NAME_LABEL,
  type SliceChanges,
  sameEndpoint,
  sameMap,
  sortPorts,
  updatePrecondition,
} from "./slices.js";

export const MIRRORING_CONTROLLER_NAME = "endpointslicemirroring-controller.k8s.io";
/** The default of --mirroring-max-endpoints-per-subset. */
const MAX_PER_SUBSET = 1000;
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

type MirrorWarning = readonly [reason: string, message: string];

interface MirrorPlan extends SliceChanges {
  /** The Warning Events to record for the Endpoints object. */
  readonly warnings: readonly MirrorWarning[];
}

const omitKeys = (map: Readonly<Record<string, string>> | undefined, ...keys: string[]): Record<string, string> =>
  Object.fromEntries(Object.entries(map ?? {}).filter(([k]) => !keys.includes(k)));

/** Returns undefined if `ip` does not look like an IP address. */
function familyOf(ip: string): AddressType | undefined {
  if (ip.includes(":")) return /^[0-9a-fA-F:.]+$/.test(ip) ? "IPv6" : undefined;
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(ip) ? "IPv4" : undefined;
}

const toEndpoint = (address: EndpointAddress, ready: boolean): Endpoint => ({
  addresses: [address.ip],
  conditions: { ready },
  ...(address.hostname ? { hostname: address.hostname } : {}),
  ...(address.targetRef ? { targetRef: address.targetRef } : {}),
  ...(address.nodeName ? { nodeName: address.nodeName } : {}),
});

const toSlicePort = (port: EndpointPort): SlicePort => ({
  name: port.name ?? "",
  port: port.port,
  protocol: port.protocol ?? "TCP",
  ...(port.appProtocol != null ? { appProtocol: port.appProtocol } : {}),
});

/** The endpoints that share an address type and ports. Each group is mirrored to one slice. */
interface EndpointGroup {
  readonly type: AddressType;
  readonly ports: SlicePort[];
  readonly endpoints: Map<string, Endpoint>;
}

/**
 * Plans the writes that make the slices mirror an Endpoints object. If `endpoints` is undefined, all slices are
 * deleted. Source: endpointslicemirroring/reconciler.go.
 */
export function planMirror(endpoints: Endpoints | undefined, existing: readonly EndpointSlice[]): MirrorPlan {
  if (!endpoints) return { create: [], update: [], delete: [...existing], warnings: [] };
  const { groups, warnings } = desiredGroups(endpoints);
  const changes: SliceChanges = { create: [], update: [], delete: [] };
  const existingByGroup = new Map<string, EndpointSlice[]>();
  for (const slice of existing) {
    const key = `${slice.addressType}-${portsKey(slice.ports)}`;
    existingByGroup.set(key, [...(existingByGroup.get(key) ?? []), slice]);
  }

  for (const [key, group] of groups) {
    const slices = existingByGroup.get(key) ?? [];
    if (group.endpoints.size === 0) {
      changes.delete.push(...slices);
      continue;
    }
    const [current, ...duplicates] = slices;
    changes.delete.push(...duplicates);
    if (!current) changes.create.push(buildMirrorSlice(endpoints, group));
    else if (!isUpToDate(current, endpoints, group)) changes.update.push(buildMirrorSlice(endpoints, group, current));
  }
  for (const [key, slices] of existingByGroup) {
    if (!groups.has(key)) changes.delete.push(...slices);
  }
  return { ...reuseDeletedSlices(changes, () => true), warnings };
}

/** Groups the addresses by address type and ports. The warnings report the addresses that cannot be mirrored. */
function desiredGroups(endpoints: Endpoints): { groups: Map<string, EndpointGroup>; warnings: MirrorWarning[] } {
  const groups = new Map<string, EndpointGroup>();
  let invalidCount = 0;
  let skippedCount = 0;
  for (const subset of repackSubsets(endpoints.subsets ?? [])) {
    const ports = sortPorts((subset.ports ?? []).map(toSlicePort));
    for (const type of ["IPv4", "IPv6"] as const) {
      const key = `${type}-${portsKey(ports)}`;
      if (!groups.has(key)) groups.set(key, { type, ports, endpoints: new Map() });
    }

    const addresses = [
      ...(subset.addresses ?? []).map((address) => ({ address, ready: true })),
      ...(subset.notReadyAddresses ?? []).map((address) => ({ address, ready: false })),
    ];
    let addedCount = 0;
    for (const { address, ready } of addresses) {
      if (addedCount >= MAX_PER_SUBSET) break;
      const type = familyOf(address.ip);
      if (!type) {
        invalidCount++;
        continue;
      }
      const endpoint = toEndpoint(address, ready);
      groups.get(`${type}-${portsKey(ports)}`)?.endpoints.set(endpointKey(endpoint), endpoint);
      addedCount++;
    }
    skippedCount += addresses.length - addedCount;
  }
  return { groups, warnings: skippedAddressWarnings(skippedCount, invalidCount) };
}

function skippedAddressWarnings(skippedCount: number, invalidCount: number): MirrorWarning[] {
  const warnings: MirrorWarning[] = [];
  if (invalidCount > 0) {
    warnings.push([
      "InvalidIPAddress",
      `Skipped ${invalidCount} invalid IP addresses when mirroring to EndpointSlices`,
    ]);
  }
  // `skippedCount` includes the invalid addresses. Any further skipped addresses exceeded MAX_PER_SUBSET.
  if (skippedCount > invalidCount) {
    warnings.push([
      "TooManyAddressesToMirror",
      `A max of ${MAX_PER_SUBSET} addresses can be mirrored to EndpointSlices per Endpoints subset. ${skippedCount} addresses were skipped`,
    ]);
  }
  return warnings;
}

function isUpToDate(slice: EndpointSlice, endpoints: Endpoints, group: EndpointGroup): boolean {
  const current = endpointsOf(slice);
  const isOwned = (slice.metadata.ownerReferences ?? []).some(
    (owner) => owner.kind === "Endpoints" && owner.uid === endpoints.metadata.uid,
  );
  return (
    isOwned &&
    current.length === group.endpoints.size &&
    current.every((endpoint) => {
      const wanted = group.endpoints.get(endpointKey(endpoint));
      return wanted !== undefined && sameEndpoint(wanted, endpoint);
    }) &&
    sameMap(endpoints.metadata.labels ?? {}, omitKeys(slice.metadata.labels, MANAGED_BY, SERVICE_NAME_LABEL)) &&
    sameMap(
      omitKeys(endpoints.metadata.annotations, LAST_CHANGE_TRIGGER_TIME, LAST_APPLIED),
      slice.metadata.annotations ?? {},
    )
  );
}

function buildMirrorSlice(endpoints: Endpoints, group: EndpointGroup, old?: EndpointSlice): EndpointSlice {
  const { name: endpointsName = "", namespace, uid = "" } = endpoints.metadata;
  const annotations = omitKeys(endpoints.metadata.annotations, LAST_CHANGE_TRIGGER_TIME, LAST_APPLIED);
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      ...(old ? updatePrecondition(old) : { generateName: `${endpointsName}-` }),
      namespace,
      labels: {
        ...endpoints.metadata.labels,
        [SERVICE_NAME_LABEL]: endpointsName,
        [MANAGED_BY]: MIRRORING_CONTROLLER_NAME,
      },
      ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
      ownerReferences: [
        { apiVersion: "v1", kind: "Endpoints", name: endpointsName, uid, controller: true, blockOwnerDeletion: true },
      ],
    },
    addressType: group.type,
    endpoints: nullIfEmpty([...group.endpoints.values()].slice(0, MAX_PER_SUBSET)),
    ports: nullIfEmpty(group.ports),
  };
}
