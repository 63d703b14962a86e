/** IP addresses and networks. Sources: apiserver pkg/cel/library/ip.go, cidr.go; pkg/cel/ip.go, cidr.go. */

import { type AddressBytes, isIPv4Mapped, parseAddress, parsePrefix } from "../../machinery/addresses.js";
import { quote } from "../../machinery/field.js";
import { ipText } from "../../machinery/ip.js";
import { invoke, isCelError } from "../evaluate/step.js";
import { type CelLibrary, type CelValue, fail, SpecialValue } from "../evaluate/values.js";

const sameBytes = (a: AddressBytes, b: AddressBytes): boolean =>
  a.length === b.length && a.every((byte, i) => byte === b[i]);

const formatAddress = (bytes: AddressBytes): string =>
  bytes.length === 4 ? bytes.join(".") : ipText({ bytes, is4: false, is4In6: false, hasLeadingZeros: false });

class IP extends SpecialValue {
  readonly type = "net.IP";
  constructor(readonly bytes: AddressBytes) {
    super();
  }
  equals(other: IP): boolean {
    return sameBytes(this.bytes, other.bytes);
  }
  override get size(): number {
    return this.bytes.length;
  }
  /** Returns the text for `string()`. */
  override toString(): string {
    return formatAddress(this.bytes);
  }
}

class CIDR extends SpecialValue {
  readonly type = "net.CIDR";
  constructor(
    readonly bytes: AddressBytes,
    readonly prefixLength: number,
  ) {
    super();
  }
  equals(other: CIDR): boolean {
    return this.prefixLength === other.prefixLength && sameBytes(this.bytes, other.bytes);
  }
  override get size(): number {
    return Math.ceil(this.prefixLength / 8);
  }
  override toString(): string {
    return `${formatAddress(this.bytes)}/${this.prefixLength}`;
  }
  contains(bytes: AddressBytes): boolean {
    return (
      bytes.length === this.bytes.length &&
      sameBytes(masked(bytes, this.prefixLength), masked(this.bytes, this.prefixLength))
    );
  }
}

/** Sets the bits after the prefix to zero. */
const masked = (bytes: AddressBytes, prefixLength: number): AddressBytes =>
  bytes.map((byte, i) => {
    const keptBits = Math.min(8, Math.max(0, prefixLength - 8 * i));
    // The low byte of `0xff00 >> n` is a mask of n leading ones.
    return byte & (0xff00 >> keptBits);
  });

function parseIP(text: string): IP {
  const parsed = parseAddress(text);
  if ("error" in parsed)
    return fail(`IP Address ${quote(text)} parse error during conversion from string: ${parsed.error}`);
  if (parsed.zone !== "") fail(`IP address ${quote(text)} with zone value is not allowed`);
  return isIPv4Mapped(parsed.bytes)
    ? fail(`IPv4-mapped IPv6 address ${quote(text)} is not allowed`)
    : new IP(parsed.bytes);
}

const CIDR_ERROR_PREFIX = "network address parse error during conversion from string: ";

function parseCIDR(text: string): CIDR {
  const parsed = parsePrefix(text);
  // Upstream's message has this prefix twice.
  if ("error" in parsed) return fail(CIDR_ERROR_PREFIX + CIDR_ERROR_PREFIX + parsed.error);
  return isIPv4Mapped(parsed.bytes)
    ? fail(`${CIDR_ERROR_PREFIX}IPv4-mapped IPv6 address ${quote(text)} is not allowed`)
    : new CIDR(parsed.bytes, parsed.prefixLength);
}

const canParse =
  (read: (text: string) => CelValue) =>
  (text: string): boolean =>
    !isCelError(invoke(read, text));
const isIP = canParse(parseIP);

/** Combines an IPv4 predicate and an IPv6 predicate. */
const byFamily =
  (ipv4: (bytes: AddressBytes) => boolean, ipv6: (bytes: AddressBytes) => boolean) =>
  ({ bytes }: IP): boolean =>
    bytes.length === 4 ? ipv4(bytes) : ipv6(bytes);

const allBytesAre = (byte: number) => (bytes: AddressBytes) => bytes.every((item) => item === byte);
const isUnspecified = byFamily(allBytesAre(0), allBytesAre(0));
/** Matches 127.0.0.0/8 and ::1. */
const isLoopback = byFamily(
  ([a]) => a === 127,
  (bytes) => bytes.every((byte, i) => byte === (i === 15 ? 1 : 0)),
);
/** Matches 169.254.0.0/16 and fe80::/10. */
const isLinkLocalUnicast = byFamily(
  ([a, b]) => a === 169 && b === 254,
  ([a, b]) => a === 0xfe && (b & 0xc0) === 0x80,
);
/** Matches 224.0.0.0/4 and ff00::/8. */
const isMulticast = byFamily(
  ([a]) => (a & 0xf0) === 0xe0,
  ([a]) => a === 0xff,
);
const isBroadcast = byFamily(allBytesAre(255), () => false);

export const IPS: CelLibrary = {
  cidr: parseCIDR,
  containsCIDR: (net: CIDR, other: CIDR | string) => {
    const inner = typeof other === "string" ? parseCIDR(other) : other;
    return net.prefixLength <= inner.prefixLength && net.contains(inner.bytes);
  },
  containsIP: (net: CIDR, other: IP | string) => {
    if (typeof other !== "string") return net.contains(other.bytes);
    if (!isIP(other)) fail("no such overload");
    return net.contains(parseIP(other).bytes);
  },
  family: ({ bytes }: IP) => (bytes.length === 4 ? 4 : 6),
  ip: (value: string | CIDR) => (typeof value === "string" ? parseIP(value) : new IP(value.bytes)),
  "ip.isCanonical": (text: string) => parseIP(text).toString() === text,
  isCIDR: canParse(parseCIDR),
  isGlobalUnicast: (ip: IP) =>
    ![isUnspecified, isLoopback, isLinkLocalUnicast, isMulticast, isBroadcast].some((test) => test(ip)),
  isIP,
  // Matches 224.0.0.0/24, and IPv6 multicast with scope 2, such as ff02::1.
  isLinkLocalMulticast: byFamily(
    ([a, b, c]) => a === 224 && b === 0 && c === 0,
    ([a, b]) => a === 0xff && (b & 0x0f) === 2,
  ),
  isLinkLocalUnicast,
  isLoopback,
  isUnspecified,
  masked: (net: CIDR) => new CIDR(masked(net.bytes, net.prefixLength), net.prefixLength),
  prefixLength: (net: CIDR) => net.prefixLength,
};
