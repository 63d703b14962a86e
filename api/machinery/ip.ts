/**
 * IP addresses and CIDRs. "Sloppy" parsing is that of Go 1.16's net.ParseIP (it accepts leading zeros in IPv4), which
 * k8s.io/utils/net keeps for old fields; strict parsing is netip's. Sources: apimachinery pkg/util/validation/ip.go,
 * k8s.io/utils/net.
 */
import { type FieldError, invalid, quote } from "./field.js";
import { contains } from "./lists.js";

/** A parsed address: 16 bytes, IPv4 in the mapped form ::ffff:a.b.c.d. */
export interface ParsedIP {
  readonly bytes: readonly number[];
  /** True for IPv4 and IPv4-mapped IPv6, as in net.IP.To4. */
  readonly is4: boolean;
  /** Whether an IPv4 address is written as IPv6 (with a colon). */
  readonly is4In6: boolean;
  /** Whether the text has leading zeros, which netip rejects. */
  readonly leadingZeros: boolean;
}

export interface ParsedCIDR {
  readonly ip: ParsedIP;
  /** The prefix length in the text. */
  readonly prefix: number;
  /** The number of address bits in the written family: 32 or 128. */
  readonly bits: number;
  /** Network address: host bits cleared. */
  readonly network: readonly number[];
  readonly leadingZeros: boolean;
}

const DOT = 0x2e;
const DIGIT_0 = 0x30;
const DIGIT_9 = 0x39;

function parseIPv4(text: string): { bytes: number[]; leadingZeros: boolean } | undefined {
  const bytes: number[] = [];
  let leadingZeros = false;
  let value = 0;
  let digits = 0;
  // Scan characters directly for speed, because every Service endpoint is parsed repeatedly.
  for (let i = 0; i <= text.length; i++) {
    const code = i < text.length ? text.charCodeAt(i) : DOT;
    if (code === DOT) {
      if (digits === 0 || bytes.length === 4) return undefined;
      bytes.push(value);
      value = 0;
      digits = 0;
    } else {
      if (code < DIGIT_0 || code > DIGIT_9) return undefined;
      if (digits === 1 && value === 0) leadingZeros = true;
      value = value * 10 + (code - DIGIT_0);
      if (value > 255) return undefined;
      digits++;
    }
  }
  return bytes.length === 4 ? { bytes, leadingZeros } : undefined;
}

function parseIPv6(text: string): { bytes: number[]; leadingZeros: boolean } | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  let leadingZeros = false;
  const parseGroups = (half: string, isLastHalf: boolean): number[] | undefined => {
    if (half === "") return [];
    const result: number[] = [];
    const groups = half.split(":");
    for (const [i, group] of groups.entries()) {
      if (isLastHalf && i === groups.length - 1 && group.includes(".")) {
        const v4 = parseIPv4(group);
        if (!v4) return undefined;
        leadingZeros ||= v4.leadingZeros;
        const [a, b, c, d] = v4.bytes as [number, number, number, number];
        result.push(a * 256 + b, c * 256 + d);
        continue;
      }
      if (!/^[0-9a-fA-F]+$/.test(group)) return undefined;
      const word = Number.parseInt(group, 16);
      if (word > 0xffff) return undefined;
      if (group.length > 4) leadingZeros = true;
      result.push(word);
    }
    return result;
  };
  const head = parseGroups(halves[0], halves.length === 1);
  const tail = halves.length === 2 ? parseGroups(halves[1], true) : [];
  if (!head || !tail) return undefined;
  // An address has eight groups, and `::` must stand for at least one.
  const omittedGroups = 8 - head.length - tail.length;
  if (halves.length === 1 ? omittedGroups !== 0 : omittedGroups < 1) return undefined;
  const groups = [...head, ...new Array<number>(halves.length === 2 ? omittedGroups : 0).fill(0), ...tail];
  return { bytes: groups.flatMap((w) => [w >> 8, w & 255]), leadingZeros };
}

const IPV4_MAPPED_PREFIX = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255];

/** Parses as Go 1.16 did; undefined for an invalid address. Zones ("%eth0") are rejected. */
export function parseIPSloppy(text: string): ParsedIP | undefined {
  if (text.includes(":")) {
    const v6 = parseIPv6(text);
    if (!v6) return undefined;
    const mapped = IPV4_MAPPED_PREFIX.every((b, i) => v6.bytes[i] === b);
    return { bytes: v6.bytes, is4: mapped, is4In6: mapped, leadingZeros: v6.leadingZeros };
  }
  const v4 = parseIPv4(text);
  return v4 && { bytes: [...IPV4_MAPPED_PREFIX, ...v4.bytes], is4: true, is4In6: false, leadingZeros: v4.leadingZeros };
}

const formatIPv6 = (bytes: readonly number[]): string => {
  const words = Array.from({ length: 8 }, (_, i) => bytes[2 * i] * 256 + bytes[2 * i + 1]);
  // RFC 5952: `::` replaces the longest run of two or more zero words, and the first run wins a tie.
  let start = -1;
  let length = 1;
  for (let i = 0; i < 8; i++) {
    let j = i;
    while (j < 8 && words[j] === 0) j++;
    if (j - i > length) {
      start = i;
      length = j - i;
    }
    if (j > i) i = j;
  }
  const hex = (part: number[]): string => part.map((w) => w.toString(16)).join(":");
  return start < 0 ? hex(words) : `${hex(words.slice(0, start))}::${hex(words.slice(start + length))}`;
};

const formatAddress = (bytes: readonly number[], is4: boolean): string =>
  is4 ? bytes.slice(12).join(".") : formatIPv6(bytes);

/** Formats an address like Go's net.IP.String, which prints IPv4-mapped addresses as IPv4. */
export const ipText = (ip: ParsedIP): string => formatAddress(ip.bytes, ip.is4);

/** Parses a CIDR, accepting leading zeros as Go 1.16 did. */
export function parseCIDRSloppy(text: string): ParsedCIDR | undefined {
  const slash = text.indexOf("/");
  if (slash < 0) return undefined;
  const addr = text.slice(0, slash);
  const length = text.slice(slash + 1);
  const ip = parseIPSloppy(addr);
  const bits = addr.includes(":") ? 128 : 32;
  if (!ip || !/^[0-9]+$/.test(length) || Number(length) > bits) return undefined;
  const prefix = Number(length);
  // An IPv4 prefix counts from bit 96 of the 16-byte form. Each byte keeps only its bits within the prefix.
  const mappedPrefixBits = 128 - bits;
  const network = ip.bytes.map((b, i) => {
    const keptBits = Math.min(8, Math.max(0, prefix + mappedPrefixBits - 8 * i));
    return b & (0xff << (8 - keptBits)) & 0xff;
  });
  return { ip, prefix, bits, network, leadingZeros: ip.leadingZeros || (length.length > 1 && length.startsWith("0")) };
}

/** Formats a network like Go's net.IPNet.String. */
export const cidrText = (cidr: ParsedCIDR): string => {
  const mapped = cidr.bits === 128 && cidr.ip.is4 && cidr.prefix >= 96;
  return `${formatAddress(cidr.network, cidr.bits === 32 || mapped)}/${mapped ? cidr.prefix - 96 : cidr.prefix}`;
};

/** Whether the network contains the address. */
export function cidrContains(cidr: ParsedCIDR, ip: ParsedIP): boolean {
  const mappedPrefixBits = 128 - cidr.bits;
  return cidr.network.every((b, i) => {
    const keptBits = Math.min(8, Math.max(0, cidr.prefix + mappedPrefixBits - 8 * i));
    return (ip.bytes[i] & (0xff << (8 - keptBits)) & 0xff) === b;
  });
}

export const isIPv4String = (s: string): boolean => parseIPSloppy(s)?.is4 === true;
export const isIPv6String = (s: string): boolean => parseIPSloppy(s)?.is4 === false;

function strictIPErrors(value: string): string[] {
  const ip = parseIPSloppy(value);
  if (!ip) return ["must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"];
  if (ip.leadingZeros) return ["must not have leading 0s"];
  return ip.is4In6 ? ["must not be an IPv4-mapped IPv6 address"] : [];
}

/**
 * Validates an IP in a legacy field. `strict` (StrictIPCIDRValidation) also rejects leading zeros and IPv4-mapped
 * addresses.
 */
export function isValidIPForLegacyField(
  field: string,
  value: string,
  strict: boolean,
  storedValues: readonly string[] = [],
): FieldError[] {
  if (contains(storedValues, value)) return [];
  if (strict) return strictIPErrors(value).map((text) => invalid(field, value, text));
  return parseIPSloppy(value)
    ? []
    : [invalid(field, value, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")];
}

/** Returns error messages unless an address is valid and canonical. */
export function canonicalIPErrors(value: string): string[] {
  const result = strictIPErrors(value);
  if (result.length > 0) return result;
  const canonical = ipText(parseIPSloppy(value) as ParsedIP);
  return value === canonical ? [] : [`must be in canonical form (${quote(canonical)})`];
}

/** Checks that an IP address is valid and canonical. */
export const isValidIP = (field: string, value: string): FieldError[] =>
  canonicalIPErrors(value).map((text) => invalid(field, value, text));

export function isValidCIDRForLegacyField(
  field: string,
  value: string,
  strict: boolean,
  storedValues: readonly string[] = [],
): FieldError[] {
  if (contains(storedValues, value)) return [];
  const cidr = parseCIDRSloppy(value);
  if (!cidr) return [invalid(field, value, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")];
  if (!strict) return [];
  if (cidr.leadingZeros) return [invalid(field, value, "must not have leading 0s in IP or prefix length")];
  if (cidr.ip.is4In6) return [invalid(field, value, "must not have an IPv4-mapped IPv6 address")];
  return cidr.network.some((b, i) => b !== cidr.ip.bytes[i])
    ? [invalid(field, value, "must not have bits set beyond the prefix length")]
    : [];
}

/** Checks that a CIDR is valid and canonical. */
export function isValidCIDR(field: string, value: string): FieldError[] {
  const errors = isValidCIDRForLegacyField(field, value, true);
  if (errors.length > 0) return errors;
  const canonical = cidrText(parseCIDRSloppy(value) as ParsedCIDR);
  return value === canonical ? [] : [invalid(field, value, `must be in canonical form (${quote(canonical)})`)];
}

/** Warns about a valid but unusual notation; [] for invalid addresses. */
export function warningsForIP(field: string, value: string): string[] {
  const ip = parseIPSloppy(value);
  if (!ip) return [];
  if (ip.leadingZeros || ip.is4In6)
    return [`${field}: non-standard IP address ${quote(value)} is invalid: use ${quote(ipText(ip))}`];
  const canonical = ipText(ip);
  if (!ip.is4 && canonical !== value)
    return [`${field}: IPv6 address ${quote(value)} should be in RFC 5952 canonical format (${quote(canonical)})`];
  return [];
}

export function warningsForCIDR(field: string, value: string): string[] {
  const cidr = parseCIDRSloppy(value);
  if (!cidr) return [];
  const result: string[] = [];
  if (cidr.network.some((b, i) => b !== cidr.ip.bytes[i])) {
    const singleAddressCidr = `${ipText(cidr.ip)}/${cidr.bits}`;
    result.push(
      `${field}: CIDR value ${quote(value)} is ambiguous in this context (should be ${quote(cidrText(cidr))} or ${quote(singleAddressCidr)}?)`,
    );
  }
  if (cidr.leadingZeros || cidr.ip.is4In6)
    result.push(`${field}: non-standard CIDR value ${quote(value)} is invalid: use ${quote(cidrText(cidr))}`);
  const canonical = cidrText(cidr);
  if (result.length === 0 && cidr.bits === 128 && canonical !== value)
    result.push(
      `${field}: IPv6 CIDR value ${quote(value)} should be in RFC 5952 canonical format (${quote(canonical)})`,
    );
  return result;
}
