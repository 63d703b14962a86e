import { ipText, parseIPSloppy } from "../machinery/ip.js";

/** An IP address: its 4 or 16 bytes, and its text as written. */
export interface DnsAddress {
  readonly family: 4 | 6;
  readonly bytes: Uint8Array;
  readonly text: string;
}

/**
 * Parses an IP address like Go's net.ParseIP, or returns undefined if it is invalid. Leading zeros and IPv6 zones are
 * invalid. An IPv4-mapped address counts as IPv4.
 */
export function parseAddress(text: string): DnsAddress | undefined {
  const ip = parseIPSloppy(text);
  if (!ip || ip.hasLeadingZeros) return undefined;
  // The parser stores an IPv4 address in the last 4 of its 16 bytes.
  return { family: ip.is4 ? 4 : 6, bytes: Uint8Array.from(ip.is4 ? ip.bytes.slice(12) : ip.bytes), text };
}

/** The canonical text (RFC 5952) of an address. */
export const formatAddress = ({ family, bytes }: DnsAddress): string =>
  family === 4 ? bytes.join(".") : ipText({ bytes: [...bytes], is4: false, is4In6: false, hasLeadingZeros: false });

/**
 * Converts the lower-case labels of a reverse name to a canonical IP address. Returns undefined if the address is
 * incomplete. Source: CoreDNS plugin/pkg/dnsutil ExtractAddressFromReverse, which joins groups of four nibbles as text.
 */
export function parseReverseName(labels: readonly string[]): string | undefined {
  const zone = labels.slice(-2).join(".");
  const reversed = labels.slice(0, -2).toReversed();
  if (zone === "in-addr.arpa") {
    const address = parseAddress(reversed.join("."));
    return address?.family === 4 ? formatAddress(address) : undefined;
  }
  if (zone !== "ip6.arpa") return undefined;
  // Each label is one hex digit, and four digits form one group of the IPv6 address.
  const words: string[] = [];
  for (let i = 0; i + 4 <= reversed.length; i += 4) words.push(reversed.slice(i, i + 4).join(""));
  const address = parseAddress(words.join(":"));
  return address && formatAddress(address);
}
