/** Plans the EndpointSlices that mirror an Endpoints object. Source: pkg/controller/endpointslicemirroring. */

import type { EndpointAddress, EndpointPort, EndpointSubset, Endpoints } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { sumBy } from "../runtime/collections.js";
import type { SlicePort } from "../runtime/endpoints/hash.js";
import { LAST_CHANGE_TRIGGER_TIME } from "../runtime/endpoints/pods.js";
import { repackSubsets } from "../runtime/endpoints/repack.js";
import {
  type AddressType,
  endpointKey,
  endpointsOf,
  joinChanges,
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

interface MirroredSubset {
  /** One group for each IP family, possibly empty. */
  readonly groups: readonly EndpointGroup[];
  /** The number of invalid addresses before the limit was reached. */
  readonly invalid: number;
  /** The number of addresses after that, valid or not. */
  readonly excess: number;
}

function mirrorSubset(subset: EndpointSubset): MirroredSubset {
  const ready = subset.addresses ?? [];
  const addresses = [...ready, ...(subset.notReadyAddresses ?? [])];
  const accepted = addresses
    .map((address, position) => ({ address, position, family: familyOf(address.ip) }))
    .filter(({ family }) => family)
    .slice(0, MAX_PER_SUBSET);
  const examined = accepted.length < MAX_PER_SUBSET ? addresses.length : accepted[MAX_PER_SUBSET - 1].position + 1;

  const ports = sortPorts((subset.ports ?? []).map(toSlicePort));
  const groupOf = (type: AddressType): EndpointGroup => {
    const endpoints = accepted
      .filter(({ family }) => family === type)
      .map(({ address, position }) => toEndpoint(address, position < ready.length));
    return { type, ports, endpoints: new Map(endpoints.map((endpoint) => [endpointKey(endpoint), endpoint])) };
  };
  return {
    groups: [groupOf("IPv4"), groupOf("IPv6")],
    invalid: examined - accepted.length,
    excess: addresses.length - examined,
  };
}

function warningsFor(subsets: readonly MirroredSubset[]): MirrorWarning[] {
  const invalid = sumBy(subsets, (subset) => subset.invalid);
  const excess = sumBy(subsets, (subset) => subset.excess);
  const warnings: MirrorWarning[] = [];
  if (invalid > 0)
    warnings.push(["InvalidIPAddress", `Skipped ${invalid} invalid IP addresses when mirroring to EndpointSlices`]);
  if (excess > 0) {
    const limit = `A max of ${MAX_PER_SUBSET} addresses can be mirrored to EndpointSlices per Endpoints subset`;
    warnings.push(["TooManyAddressesToMirror", `${limit}. ${excess + invalid} addresses were skipped`]);
  }
  return warnings;
}

const mergeGroups = (a: EndpointGroup, b: EndpointGroup): EndpointGroup => ({
  ...a,
  endpoints: new Map([...a.endpoints, ...b.endpoints]),
});

/** Leaves a group with exactly one slice, or with none if it has no endpoints. */
function planGroup(
  endpoints: Endpoints,
  group: EndpointGroup | undefined,
  slices: EndpointSlice[],
): Partial<SliceChanges> {
  if (!group?.endpoints.size) return { delete: slices };
  if (slices.length === 0) return { create: [buildMirrorSlice(endpoints, group)] };
  const [kept, ...surplus] = slices;
  return {
    update: isUpToDate(kept, endpoints, group) ? [] : [buildMirrorSlice(endpoints, group, kept)],
    delete: surplus,
  };
}

/**
 * Plans the writes that make the slices mirror an Endpoints object. If `endpoints` is undefined, all slices are
 * deleted. Source: endpointslicemirroring/reconciler.go.
 */
export function planMirror(endpoints: Endpoints | undefined, existing: readonly EndpointSlice[]): MirrorPlan {
  if (!endpoints) return { create: [], update: [], delete: [...existing], warnings: [] };
  const subsets = repackSubsets(endpoints.subsets ?? []).map(mirrorSubset);
  const groups = subsets.flatMap((subset) => subset.groups);
  const wanted = Map.groupBy(groups, ({ type, ports }) => type + portsKey(ports));
  const present = Map.groupBy(existing, ({ addressType, ports }) => addressType + portsKey(ports));
  const changes = [...new Set([...wanted.keys(), ...present.keys()])].map((key) =>
    planGroup(endpoints, wanted.get(key)?.reduce(mergeGroups), present.get(key) ?? []),
  );
  return { ...reuseDeletedSlices(joinChanges(changes), () => true), warnings: warningsFor(subsets) };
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
