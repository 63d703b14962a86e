/** Sorts ports and subsets in upstream's order, which is by the hash of a text dump of their Go structs. */
import type { EndpointAddress, EndpointPort, EndpointSubset } from "../../../api/kinds/schema/api/core.v1.js";
import type * as discoveryV1 from "../../../api/kinds/schema/api/discovery.v1.js";
import { compareValues } from "../../../api/machinery/compare.js";

const FNV_PRIME = (1n << 88n) + 0x13bn;
const FNV_OFFSET_BASIS = 0x6c62272e07bb014262b821756295c58dn;
const LOW_128_BITS = (1n << 128n) - 1n;

/** FNV-1a of 128 bits in hex (Go's fnv.New128a). Upstream sorts ports and subsets by it. */
export function fnv128a(text: string): string {
  let hash = FNV_OFFSET_BASIS;
  for (const byte of Buffer.from(text, "utf8")) hash = ((hash ^ BigInt(byte)) * FNV_PRIME) & LOW_128_BITS;
  return hash.toString(16).padStart(32, "0");
}

/** A discovery/v1 EndpointPort. */
export type SlicePort = discoveryV1.EndpointPort;

// The functions below format Go structs as k8s.io/utils/dump ForHash does.
const dumpPointer = (type: string, value: string | number | null | undefined): string =>
  `(*${type})${value ?? "<nil>"}`;

export const dumpSlicePort = (port: SlicePort): string =>
  `(v1.EndpointPort){Name:${dumpPointer("string", port.name)} Protocol:${dumpPointer("v1.Protocol", port.protocol)} Port:${dumpPointer("int32", port.port)} AppProtocol:${dumpPointer("string", port.appProtocol)}}`;

const subsetPortFields = (port: EndpointPort): string =>
  `{Name:(string)${port.name ?? ""} Port:(int32)${port.port} Protocol:(v1.Protocol)${port.protocol ?? ""} AppProtocol:${dumpPointer("string", port.appProtocol)}}`;
export const dumpSubsetPort = (port: EndpointPort): string => `(v1.EndpointPort)${subsetPortFields(port)}`;

function addressFields(address: EndpointAddress): string {
  const reference = address.targetRef;
  const target = reference
    ? `{Kind:(string)${reference.kind ?? ""} Namespace:(string)${reference.namespace ?? ""} Name:(string)${reference.name ?? ""} UID:(types.UID)${reference.uid ?? ""} APIVersion:(string)${reference.apiVersion ?? ""} ResourceVersion:(string)${reference.resourceVersion ?? ""} FieldPath:(string)${reference.fieldPath ?? ""}}`
    : "<nil>";
  return `{IP:(string)${address.ip} Hostname:(string)${address.hostname ?? ""} NodeName:${dumpPointer("string", address.nodeName)} TargetRef:(*v1.ObjectReference)${target}}`;
}

const dumpList = <T>(type: string, items: readonly T[] | undefined, dumpItem: (item: T) => string): string => {
  const contents = items === undefined || items.length === 0 ? "<nil>" : `[${items.map(dumpItem).join(" ")}]`;
  return `([]${type})${contents}`;
};

/** Formats a subset for hashing. Empty lists print as nil, as in the structs that RepackSubsets sorts. */
export const dumpSubset = (subset: EndpointSubset): string =>
  `(v1.EndpointSubset){Addresses:${dumpList("v1.EndpointAddress", subset.addresses, addressFields)} NotReadyAddresses:${dumpList("v1.EndpointAddress", subset.notReadyAddresses, addressFields)} Ports:${dumpList("v1.EndpointPort", subset.ports, subsetPortFields)}}`;

/** Sorts by the hash of each item's dump. */
export function sortByHash<T>(items: readonly T[], dump: (item: T) => string): T[] {
  if (items.length < 2) return [...items];
  return items
    .map((item) => ({ item, hash: fnv128a(dump(item)) }))
    .sort((a, b) => compareValues(a.hash, b.hash))
    .map(({ item }) => item);
}
