/**
 * Builds and recognizes the IPAddress objects that are allocated to Services. Source:
 * pkg/registry/core/service/ipallocator.
 */

import { ipText, isIPv6String, parseIPSloppy } from "../../../machinery/ip.js";
import type { ApiObject } from "../../object.js";
import type { IPAddress } from "../../schema/api/networking.v1.js";

export const FAMILY_LABEL = "ipaddress.kubernetes.io/ip-family";
const MANAGED_BY_LABEL = "ipaddress.kubernetes.io/managed-by";
const ALLOCATOR = "ipallocator.k8s.io";

export const familyOf = (address: string): string => (isIPv6String(address) ? "IPv6" : "IPv4");

/** Whether an address belongs to a Service. */
export const isAllocated = (object: IPAddress): boolean => object.metadata.labels?.[MANAGED_BY_LABEL] === ALLOCATOR;

/** Whether an IPAddress has the labels that the Service IP allocator sets. */
export const hasAllocatorLabels = (object: IPAddress, address: string): boolean =>
  isAllocated(object) && object.metadata.labels?.[FAMILY_LABEL] === familyOf(address);

/** Returns the name of an address's IPAddress: its canonical text. */
export const addressName = (text: string): string => {
  const ip = parseIPSloppy(text);
  return ip ? ipText(ip) : text;
};

/** Returns the IPAddress that assigns an address to a Service. */
export const buildIPAddress = (address: string, { metadata: { namespace = "", name = "" } }: ApiObject): IPAddress => ({
  metadata: {
    name: addressName(address),
    labels: { [FAMILY_LABEL]: familyOf(address), [MANAGED_BY_LABEL]: ALLOCATOR },
  },
  spec: { parentRef: { resource: "services", namespace, name } },
});
