/**
 * Picks cluster IPs from the networks of ServiceCIDRs. Supports only single-stack IPv4. Source:
 * pkg/registry/core/service/ipallocator (cidrallocator.go, ipallocator.go).
 */

import type { ServiceCIDR } from "../../../api/kinds/schema/api/networking.v1.js";
import { cidrText, parseCIDRSloppy, parseIPSloppy } from "../../../api/machinery/ip.js";

/**
 * An IPv4 network from which cluster IPs are allocated. Several ServiceCIDRs may list the same one. Addresses are
 * stored as 32-bit integers.
 */
export interface AddressRange {
  readonly cidr: string;
  /** Whether new addresses may be allocated from the range. */
  readonly ready: boolean;
  /** The first usable address, which follows the network address. */
  readonly first: number;
  /** The last usable address, which precedes the broadcast address. */
  readonly last: number;
  /** The first address for automatic allocation. Lower addresses are reserved for explicitly requested cluster IPs. */
  readonly dynamic: number;
}

/** Upstream's messages for an address that cannot be allocated. */
export const MISMATCHED_NETWORK_MESSAGE = "the provided network does not match the current range";
export const ALREADY_ALLOCATED_MESSAGE = "provided IP is already allocated";
export const ALLOCATOR_NOT_READY_MESSAGE = "allocator not ready";
export const notInRange = (ip: string, range: AddressRange): string =>
  `the provided IP (${ip}) is not in the valid range. The range of valid IPs is ${range.cidr}`;

/** Parses an IPv4 address into a number, or returns undefined if it is invalid. */
export function ipv4ToNumber(text: string): number | undefined {
  const ip = parseIPSloppy(text);
  return ip?.is4 ? ipv4BytesToNumber(ip.bytes) : undefined;
}
/** Converts the last four bytes of a 16-byte address, which hold the IPv4 address, to a number. */
const ipv4BytesToNumber = (bytes: readonly number[]): number => bytes.slice(12).reduce((n, byte) => n * 256 + byte, 0);

/** Formats a numeric IPv4 address in dotted notation. */
const formatAddress = (n: number): string => [24, 16, 8, 0].map((shift) => Math.floor(n / 2 ** shift) % 256).join(".");

/** Returns the nth address of a network. Used for the built-in Services, which have fixed addresses. */
export const nthAddressOf = (cidr: string, n: number): string =>
  formatAddress(ipv4BytesToNumber(parseCIDRSloppy(cidr)?.network ?? []) + n);

/**
 * Returns how many addresses at the start of a range are reserved for explicitly requested IPs. That is 1/16 of the
 * range, clamped to 16–256, or none for a range of up to 16 addresses. Source: calculateRangeOffset.
 */
const reservedBandSize = (size: number): number =>
  size <= 16 ? 0 : Math.min(256, Math.max(16, Math.floor(size / 16)));

/**
 * A ServiceCIDR provides addresses unless its Ready condition is false, or it is being deleted. Source: isReady,
 * syncAllocators.
 */
function isReady(object: ServiceCIDR): boolean {
  if (object.metadata.deletionTimestamp) return false;
  const conditions = object.status?.conditions ?? [];
  const ready = conditions.find((condition) => condition.type === "Ready");
  return ready === undefined || ready.status === "True";
}

/** Returns the distinct IPv4 ranges of these ServiceCIDRs, in order. A range is ready if any of its ServiceCIDRs is. */
export function addressRanges(serviceCIDRs: readonly ServiceCIDR[]): AddressRange[] {
  const result = new Map<string, AddressRange>();
  for (const object of serviceCIDRs) {
    for (const text of object.spec?.cidrs ?? []) {
      const cidr = parseCIDRSloppy(text);
      const isIPv4 = cidr?.addressBits === 32;
      if (!isIPv4) continue;
      const ready = isReady(object) || (result.get(text)?.ready ?? false);
      const network = ipv4BytesToNumber(cidr.network);
      const size = 2 ** (32 - cidr.prefixLength);
      result.set(text, {
        cidr: cidrText(cidr),
        ready,
        first: network + 1,
        last: network + size - 2,
        dynamic: network + 1 + reservedBandSize(size),
      });
    }
  }
  return [...result.values()];
}

export const rangeContains = (range: AddressRange, address: number): boolean =>
  address >= range.first && address <= range.last;

/**
 * Picks a random free address. The addresses reserved for explicit requests are used only when all others are taken.
 * Returns undefined if the range is full.
 */
function pickFreeAddressInRange(
  { first, last, dynamic }: AddressRange,
  isAllocated: (address: string) => boolean,
  random: () => number,
): string | undefined {
  const dynamicBand = { base: dynamic, size: last - dynamic + 1 };
  const reservedBand = { base: first, size: dynamic - first };
  for (const { base, size } of [dynamicBand, reservedBand]) {
    const start = Math.floor(random() * size);
    for (let i = 0; i < size; i++) {
      const text = formatAddress(base + ((start + i) % size));
      if (!isAllocated(text)) return text;
    }
  }
  return undefined;
}

/** Picks a free address, trying the ready ranges from a random starting point. Returns undefined if all are full. */
export function pickFreeAddress(
  ranges: readonly AddressRange[],
  isAllocated: (address: string) => boolean,
  random: () => number,
): string | undefined {
  const ready = ranges.filter((range) => range.ready);
  const start = ready.length > 1 ? Math.floor(random() * ready.length) : 0;
  for (let i = 0; i < ready.length; i++) {
    const found = pickFreeAddressInRange(ready[(start + i) % ready.length], isAllocated, random);
    if (found !== undefined) return found;
  }
  return undefined;
}
