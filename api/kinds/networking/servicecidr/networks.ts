/**
 * The networks of ServiceCIDRs: whether they overlap, and which addresses they contain. Source: pkg/api/servicecidr.
 */

import { cidrContains, type ParsedCIDR, type ParsedIP, parseCIDRSloppy, parseIPSloppy } from "../../../machinery/ip.js";
import type { ServiceCIDR } from "../../schema/api/networking.v1.js";

const nameOf = (object: ServiceCIDR): string => object.metadata.name ?? "";
/** Parses a ServiceCIDR's networks, skipping invalid entries. */
export const networksOf = (object: ServiceCIDR): ParsedCIDR[] =>
  (object.spec?.cidrs ?? []).flatMap((text) => parseCIDRSloppy(text) ?? []);
const networkIP = (network: ParsedCIDR): ParsedIP => ({ ...network.ip, bytes: network.network });
const sameFamily = (a: ParsedCIDR, b: ParsedCIDR): boolean => a.addressBits === b.addressBits;

/** Two networks overlap when the larger one contains the smaller one. */
const cidrsOverlap = (a: ParsedCIDR, b: ParsedCIDR): boolean =>
  sameFamily(a, b) &&
  (a.prefixLength <= b.prefixLength ? cidrContains(a, networkIP(b)) : cidrContains(b, networkIP(a)));

/** Returns the names of the ServiceCIDRs that overlap `object`. */
export const overlappingCIDRNames = (object: ServiceCIDR, serviceCidrs: readonly ServiceCIDR[]): string[] =>
  serviceCidrs
    .filter((other) => networksOf(other).some((a) => networksOf(object).some((b) => cidrsOverlap(a, b))))
    .map(nameOf);

/** Whether an IPv4 address has all of the network's host bits set. */
function isBroadcastAddress(network: ParsedCIDR, ip: ParsedIP): boolean {
  // An IPv4 address is the last four of the 16 bytes.
  const address = ip.bytes.slice(12).reduce((n, byte) => n * 256 + byte, 0);
  const networkSize = 2 ** (32 - network.prefixLength);
  return address % networkSize === networkSize - 1;
}

/**
 * Whether an IP in the network can be assigned to a Service. Excludes the network address and the IPv4 broadcast
 * address. Source: PrefixContainsIP.
 */
function isAssignable(network: ParsedCIDR, ip: ParsedIP): boolean {
  const isIPv4Network = network.addressBits === 32;
  if (isIPv4Network !== ip.is4 || !cidrContains(network, ip)) return false;
  const isNetworkAddress = network.network.every((byte, i) => byte === ip.bytes[i]);
  if (isNetworkAddress) return false;
  return !(ip.is4 && isBroadcastAddress(network, ip));
}

/** Returns the names of the ServiceCIDRs that can assign an address, once per matching network. */
export function findServiceCIDRsOf(address: string, serviceCidrs: readonly ServiceCIDR[]): string[] {
  const ip = parseIPSloppy(address);
  if (!ip) return [];
  return serviceCidrs.flatMap((object) =>
    networksOf(object).flatMap((network) => (isAssignable(network, ip) ? [nameOf(object)] : [])),
  );
}
