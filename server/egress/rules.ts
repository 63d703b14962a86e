/**
 * Finds the proxy for a request by the environment variables. Source: golang.org/x/net/http/httpproxy proxy.go, which
 * Go's ProxyFromEnvironment uses.
 */
import { domainToASCII } from "node:url";
import {
  cidrContains,
  type ParsedCIDR,
  type ParsedIP,
  parseCIDRSloppy,
  parseIPSloppy,
} from "../../api/machinery/ip.js";

/** The destination of a request. */
export interface EgressTarget {
  readonly protocol: "http:" | "https:";
  /** The host name or IP address, without brackets for IPv6. */
  readonly host: string;
  readonly port: number;
}

/**
 * Returns the proxy for a request, or undefined for a direct connection. Throws if HTTP_PROXY would be used in a CGI
 * environment, where clients can set it.
 */
export type FindProxy = (target: EgressTarget) => URL | undefined;

/** Builds the proxy lookup from environment variables. */
export function proxyFromEnvironment(env: NodeJS.ProcessEnv): FindProxy {
  const read = (name: string): string => env[name] || env[name.toLowerCase()] || "";
  const proxies = { "http:": parseProxyUrl(read("HTTP_PROXY")), "https:": parseProxyUrl(read("HTTPS_PROXY")) };
  const exemptions = read("NO_PROXY")
    .toLowerCase()
    .split(",")
    .map((entry) => parseExemption(entry.trim()));

  return ({ protocol, host, port }) => {
    const proxy = proxies[protocol];
    if (!proxy) return undefined;
    if (protocol === "http:" && env.REQUEST_METHOD)
      throw new Error("refusing to use HTTP_PROXY value in CGI environment; see golang.org/s/cgihttpproxy");
    const address = parseHostAddress(host);
    const isLocal = address ? isLoopback(address) : host === "localhost";
    const destination = address ?? toAscii(host).toLowerCase().trim();
    return isLocal || exemptions.some((entry) => exempts(entry, destination, port)) ? undefined : proxy;
  };
}

/** Parses a proxy's URL, whose scheme may be left out. */
function parseProxyUrl(text: string): URL | undefined {
  const readings = [text, `http://${text}`].filter((url) => URL.canParse(url)).map((url) => new URL(url));
  return readings.find(({ host }) => host !== "") ?? readings[0];
}

/** An entry of NO_PROXY. It exempts the hosts that fit any of its fields, but only on `port` if it has one. */
interface ProxyExemption {
  readonly everything?: true;
  readonly network?: ParsedCIDR;
  readonly address?: ParsedIP;
  readonly name?: string;
  readonly suffix?: string;
  readonly port?: string;
}

/** Matches `[HOST]:PORT` or `HOST:PORT`. */
const HOST_AND_PORT = /^(?:\[([^\]]*)\]|([^:]*)):([^:]*)$/;

function parseExemption(entry: string): ProxyExemption {
  if (entry === "*") return { everything: true };
  const network = parseCIDRSloppy(entry);
  if (network && !network.ip.hasLeadingZeros) return { network };

  const [, bracketed, plain, port] = HOST_AND_PORT.exec(entry) ?? [];
  const host = bracketed ?? plain ?? entry;
  const address = parseHostAddress(host);
  if (address || host === "") return { address, port };
  const domain = host.replace(/^\*?\./, "");
  const suffix = toAscii(`.${domain}`);
  return { suffix, name: domain === host ? suffix.slice(1) : undefined, port };
}

/** An IPv4-mapped network counts as IPv4 if it has no more than 32 host bits. */
const isIPv4Network = ({ ip, addressBits, prefixLength }: ParsedCIDR): boolean =>
  ip.is4 && addressBits - prefixLength <= 32;

function exempts(entry: ProxyExemption, host: ParsedIP | string, port: number): boolean {
  const { everything, network, address, name, suffix } = entry;
  if (everything) return true;
  if (entry.port && entry.port !== String(port)) return false;
  if (typeof host === "string") return host === name || (suffix !== undefined && host.endsWith(suffix));
  if (network) return isIPv4Network(network) === host.is4 && cidrContains(network, host);
  return address?.bytes.every((byte, i) => byte === host.bytes[i]) === true;
}

const parseHostAddress = (host: string): ParsedIP | undefined => {
  const ip = parseIPSloppy(host);
  return ip?.hasLeadingZeros ? undefined : ip;
};

/** Whether an address is in 127.0.0.0/8, or is ::1. An IPv4 address occupies the last 4 of the 16 bytes. */
const isLoopback = ({ bytes, is4 }: ParsedIP): boolean =>
  is4 ? bytes[12] === 127 : bytes.every((byte, i) => byte === (i === 15 ? 1 : 0));

/** Converts an internationalized host name to Punycode for comparison. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: all of ASCII is meant
const toAscii = (name: string): string => (/^[\x00-\x7f]*$/.test(name) ? name : domainToASCII(name) || name);
