import { type DnsAddress, parseAddress } from "../../api/dns-wire/address.js";
import { withoutTrailingDot } from "../../api/dns-wire/records.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

/** A parsed zone argument. A CIDR can expand to several zones. */
interface ZoneAddress {
  /** The host names as written, without the port. */
  readonly hosts: readonly string[];
  readonly port: number | undefined;
}

const MAX_NAME = 255;
const MAX_LABEL = 63;
/** The number of address bits in one label of a reverse name, by IP version. */
const LABEL_BITS = { 4: 8, 6: 4 } as const;

/**
 * Whether the text is a domain name, with or without its trailing dot. An escaped byte counts as one. Source: miekg/dns
 * IsDomainName.
 */
export function isDomainName(name: string): boolean {
  if (name === "") return false;
  if (name === ".") return true;
  // The length limits count bytes. Expand non-ASCII characters to their bytes, and reduce each escape sequence, such as
  // `\.` or `\046`, to one placeholder.
  const bytes = Buffer.from(name.replace(/\.$/, ""))
    .toString("latin1")
    .replace(/\\(\d{3}|.)/gs, "x");
  const labels = bytes.split(".");
  // The wire format adds two bytes: the first label's length and the terminating zero.
  return labels.every((label) => label.length > 0 && label.length <= MAX_LABEL) && bytes.length + 2 <= MAX_NAME + 1;
}

/** Parses CIDR notation, like Go's net.ParseCIDR. */
function parseCidr(text: string): { readonly address: DnsAddress; readonly bits: number } | undefined {
  const [, host, mask] = /^([^/]+)\/(\d{1,3})$/.exec(text) ?? [];
  const address = host === undefined ? undefined : parseAddress(host);
  const bits = Number(mask);
  return address && bits <= address.bytes.length * 8 ? { address, bits } : undefined;
}

/** Builds a name such as `2.0.10.in-addr.arpa.` from the leading bytes (IPv4) or nibbles (IPv6) of an address. */
function reverseZoneName(labelValues: readonly number[], isIPv4: boolean): string {
  const labels = labelValues.toReversed().map((value) => value.toString(isIPv4 ? 10 : 16));
  return [...labels, isIPv4 ? "in-addr.arpa." : "ip6.arpa."].join(".");
}

/**
 * Returns the reverse DNS zones of a network. There is one zone if the prefix length is a multiple of 8 bits (4 for
 * IPv6), and several otherwise.
 */
function reverseZones(address: DnsAddress, bits: number): string[] {
  const isIPv4 = address.family === 4;
  const bitsPerLabel = LABEL_BITS[address.family];
  // One value per label: a byte for IPv4, or a nibble for IPv6.
  const labelValues = [...address.bytes].flatMap((byte) => (isIPv4 ? [byte] : [byte >> 4, byte & 15]));
  const fullLabels = Math.floor(bits / bitsPerLabel);
  const fixedValues = labelValues.slice(0, fullLabels);
  const remainingBits = bits % bitsPerLabel;
  if (remainingBits === 0) return [reverseZoneName(fixedValues, isIPv4)];

  // List every value that the partly masked label can take.
  const count = 2 ** (bitsPerLabel - remainingBits);
  const first = labelValues[fullLabels] - (labelValues[fullLabels] % count);
  return Array.from({ length: count }, (_, i) => reverseZoneName([...fixedValues, first + i], isIPv4));
}

/**
 * Parses a zone with an optional port, expanding a CIDR to its reverse zones. Throws CoreDNS's error messages. Source:
 * CoreDNS plugin/normalize.go SplitHostPort.
 */
export function splitHostPort(text: string): ZoneAddress {
  if (text.endsWith(":")) throw new Error(`expecting data after last colon: ${JSON.stringify(text)}`);
  const colon = text.lastIndexOf(":");
  const isPort = colon >= 0 && /^[+-]?\d+$/.test(text.slice(colon + 1));
  const port = isPort ? Number(text.slice(colon + 1)) : undefined;
  const name = isPort ? text.slice(0, colon) : text;

  if (Buffer.byteLength(name) > MAX_NAME)
    throw new Error(`specified zone is too long: ${Buffer.byteLength(name)} > ${MAX_NAME}`);
  if (!isDomainName(name)) throw new Error(`zone is not a valid domain name: ${name}`);

  const network = parseCidr(name);
  if (!network) return { hosts: [name], port };
  // Reject IPv6 networks that start with `:` or `0`, such as `::/0`.
  if (name.startsWith(":") || (name.startsWith("0") && name.includes(":"))) throw new Error(`invalid CIDR ${name}`);
  return { hosts: reverseZones(network.address, network.bits), port };
}

/** Normalizes a zone name to lower case without the trailing dot. */
export const normalizeZone = (name: string): string => withoutTrailingDot(name.toLowerCase());

/** Parses a zone argument, ignoring its transport and port. Throws CoreDNS's error messages. */
export const parseZones = (text: string): string[] => splitHostPort(splitTransport(text).rest).hosts.map(normalizeZone);

/** Splits `tls://…` into `tls` and the rest; the default is `dns`. Source: CoreDNS plugin/pkg/parse Transport. */
export function splitTransport(text: string): { readonly transport: string; readonly rest: string } {
  const [, transport, rest] = /^(tls|dns|quic|grpc|https3|https|unix):\/\/(.*)$/s.exec(text) ?? [];
  return transport === undefined ? { transport: "dns", rest: text } : { transport, rest };
}

/**
 * The zones of a plugin: those in its arguments, or else those of its server block. Arguments that are not zones are
 * ignored. Source: CoreDNS plugin/normalize.go OriginsFromArgsOrServerBlock.
 */
export function resolvePluginZones(args: readonly string[], zones: readonly string[]): readonly string[] {
  if (args.length === 0) return zones;
  return args.flatMap((arg) => unlessThrows(() => parseZones(arg)) ?? []);
}

/**
 * Whether a name is the zone itself or below it. Both are in lower case, without the trailing dot, so the root zone is
 * "".
 */
export const isInZone = (name: string, zone: string): boolean =>
  zone === "" || name === zone || name.endsWith(`.${zone}`);

/**
 * Parses the zones of a `fallthrough` property. Without arguments it covers the root zone. Source: CoreDNS
 * plugin/pkg/fall.
 */
export const fallthroughZones = (args: readonly string[]): readonly string[] =>
  args.length === 0 ? [""] : resolvePluginZones(args, []);
