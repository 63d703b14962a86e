import { type DnsAddress, formatAddress, parseAddress } from "../../../api/dns-wire/address.js";
import { isInZone, normalizeZone } from "../../corefile/zones.js";

/** The maximum length of a name in the file, in bytes. */
const MAX_NAME_BYTES = 1024;

/** The parsed content of a hosts file. */
export interface HostsTable {
  /** The addresses for each host name. A name that starts with `*.` is a wildcard. */
  readonly addresses: ReadonlyMap<string, readonly DnsAddress[]>;
  /** The host names for each IP address, keyed by the address's canonical text. */
  readonly namesByAddress: ReadonlyMap<string, readonly string[]>;
}

export const EMPTY: HostsTable = { addresses: new Map(), namesByAddress: new Map() };

function push<V>(map: Map<string, V[]>, key: string, value: V): void {
  const list = map.get(key);
  if (list) list.push(value);
  else map.set(key, [value]);
}

/**
 * Parses a hosts file, keeping only the names within `zones`. If `reverse` is true, also indexes the names by address.
 * Lines that do not begin with an address are ignored. Source: CoreDNS plugin/hosts/hostsfile.go.
 */
export function parseHosts(text: string, zones: readonly string[], reverse: boolean): HostsTable {
  const addresses = new Map<string, DnsAddress[]>();
  const namesByAddress = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    const [addressText = "", ...hostNames] = line
      .replace(/#.*/s, "")
      .split(/[ \t\v\f\r]+/)
      .filter(Boolean);
    // Strip an IPv6 zone ID, as in `fe80::1%eth0`.
    const address = parseAddress(addressText.replace(/%.*/s, ""));
    if (!address) continue;
    for (const hostName of hostNames) {
      const name = normalizeZone(hostName);
      if (Buffer.byteLength(hostName) > MAX_NAME_BYTES || !zones.some((zone) => isInZone(name, zone))) continue;
      push(addresses, name, address);
      if (reverse && !name.startsWith("*.")) push(namesByAddress, formatAddress(address), name);
    }
  }
  return { addresses, namesByAddress };
}

/**
 * Turns `a.example.com` into `*.example.com`. An escaped dot does not end the first label. Returns undefined for a name
 * with only one label.
 */
const wildcardOf = (name: string): string | undefined =>
  /^(?:\\.|[^.\\])+\./s.test(name) ? name.replace(/^(?:\\.|[^.\\])+/s, "*") : undefined;

/** Finds a name's addresses in one IP family: exact match first, then wildcard. */
export function findAddresses({ addresses }: HostsTable, name: string, family: 4 | 6): readonly DnsAddress[] {
  const lookUp = (key: string): readonly DnsAddress[] =>
    (addresses.get(key) ?? []).filter((address) => address.family === family);
  const exact = lookUp(name);
  const wildcard = wildcardOf(name);
  return exact.length > 0 || wildcard === undefined ? exact : lookUp(wildcard);
}
