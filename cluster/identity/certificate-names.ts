import { isIP, isIPv4 } from "node:net";
import os from "node:os";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

/** The names and addresses in a server's certificate. */
export interface ServerNames {
  readonly dnsNames: readonly string[];
  readonly addresses: readonly string[];
}

const NAMES = ["localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"];
const ADDRESSES = ["127.0.0.1", "::1"];
/** The names by which containers of Docker and Podman reach the machine that they run on. */
const CONTAINER_HOST_NAMES = ["host.docker.internal", "host.containers.internal"];

/** Matches a character that cannot occur in a host name, even in an internationalized one. */
const INVALID_HOST_CHARACTER = /[^\p{L}\p{M}\p{N}.*_-]/u;
/** Matches dot-separated labels, with an optional leading `*.`. */
const HOST_NAME = /^(\*\.)?[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*$/;

/** URL parsing gives the canonical form of an IPv6 address, in brackets. */
const normalizeIPv6 = (address: string): string => new URL(`http://[${address}]`).hostname.slice(1, -1);

/**
 * Returns the canonical form of an IP address or host name: `[::1]` and `0::1` become `::1`. Throws if it is neither.
 */
export function normalizeHost(text: string): string {
  // Almost all clusters listen on an IPv4 address, which needs no parsing.
  if (isIPv4(text)) return text;

  // Remove brackets, and split off the zone of a link-local address (`fe80::1%eth0`).
  const [address, zone] = text.replace(/^\[(.*)\]$/, "$1").split("%");
  if (isIP(address) === 6) return normalizeIPv6(address) + (zone ? `%${zone}` : "");

  if (URL.canParse(`http://${text}`) && !INVALID_HOST_CHARACTER.test(text)) {
    // URL parsing lowercases a host name, and converts Unicode to Punycode.
    const { hostname } = new URL(`http://${text}`);
    if (HOST_NAME.test(hostname)) return hostname;
  }
  throw new Error(`"${text}" is neither an IP address nor a host name`);
}

/** Whether a server that listens at this address can be reached at every address of the machine. */
export const isUnspecifiedAddress = (host: string): boolean => host === "0.0.0.0" || host === "::";

/** The host part of a URL by which this machine reaches the server. */
export function urlHost(host: string): string {
  if (host === "0.0.0.0") return "127.0.0.1";
  if (host === "::") return "[::1]";
  return host.includes(":") ? `[${host}]` : host;
}

/** Returns the subject alternative names for a server that listens on `host`, including `extraNames`. */
export function serverNames(
  host: string,
  extraNames: readonly string[] = [],
  getHostNames = localHostNames,
): ServerNames {
  const names = [host, ...extraNames.map(normalizeHost)].filter((entry) => !isUnspecifiedAddress(entry));
  if (isUnspecifiedAddress(host)) names.push(...getHostNames(), ...CONTAINER_HOST_NAMES);
  const isAddress = (entry: string): boolean => isIP(entry) !== 0;
  // Drop the zone of a link-local address (`fe80::1%eth0`).
  const addresses = names.filter(isAddress).map((entry) => entry.split("%")[0]);
  return {
    dnsNames: [...new Set([...NAMES, ...names.filter((entry) => !isAddress(entry))])],
    addresses: [...new Set([...ADDRESSES, ...addresses])],
  };
}

/** Adds the fully qualified name of the `kubernetes` Service, after its shorter names. */
export const withClusterDomain = ({ dnsNames, addresses }: ServerNames, clusterDomain: string): ServerNames => ({
  dnsNames: [...new Set([...NAMES, `kubernetes.default.svc.${clusterDomain}`, ...dnsNames])],
  addresses,
});

/**
 * Returns the machine's name and addresses. Link-local addresses are left out: they come and go with containers, and
 * clients do not use them.
 */
function localHostNames(): string[] {
  const addresses = Object.values(os.networkInterfaces()).flatMap((list = []) =>
    list.filter(({ internal }) => !internal).map(({ address }) => address),
  );
  return [os.hostname(), ...addresses.filter((address) => !address.startsWith("fe80:"))].flatMap((entry) => {
    // The machine's name may not be a valid host name.
    return unlessThrows(() => [normalizeHost(entry)]) ?? [];
  });
}
