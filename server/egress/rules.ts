/**
 * Finds the proxy for a request by the environment variables. Source: golang.org/x/net/http/httpproxy proxy.go, which
 * Go's ProxyFromEnvironment uses.
 */
import { domainToASCII } from "node:url";
import { cidrContains, type ParsedIP, parseCIDRSloppy, parseIPSloppy } from "../../api/machinery/ip.js";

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

/** Whether a NO_PROXY entry matches a destination. `ip` is set if the host is an IP address. */
type NoProxyMatcher = (host: string, port: string, ip: ParsedIP | undefined) => boolean;

/** Builds the proxy lookup from environment variables. */
export function proxyFromEnvironment(env: NodeJS.ProcessEnv): FindProxy {
  const getVariable = (name: string): string => env[name] || env[name.toLowerCase()] || "";
  const proxies = {
    "http:": parseProxyUrl(getVariable("HTTP_PROXY")),
    "https:": parseProxyUrl(getVariable("HTTPS_PROXY")),
  };
  const noProxyMatchers = parseNoProxy(getVariable("NO_PROXY"));
  return ({ protocol, host, port }) => {
    const proxy = proxies[protocol];
    if (!proxy) return undefined;
    // A CGI server copies the client's `Proxy` header into HTTP_PROXY, so the variable cannot be trusted there.
    if (protocol === "http:" && env.REQUEST_METHOD)
      throw new Error("refusing to use HTTP_PROXY value in CGI environment; see golang.org/s/cgihttpproxy");
    const ip = parseHostAddress(host);
    if (host === "localhost" || (ip && isLoopback(ip))) return undefined;
    const name = toAscii(host).toLowerCase().trim();
    return noProxyMatchers.some((matches) => matches(name, String(port), ip)) ? undefined : proxy;
  };
}

/** Parses a proxy URL, treating `host:port` as HTTP. Returns undefined if invalid. */
function parseProxyUrl(text: string): URL | undefined {
  if (text === "") return undefined;
  const parsed = URL.canParse(text) ? new URL(text) : undefined;
  if (parsed?.host) return parsed;
  return URL.canParse(`http://${text}`) ? new URL(`http://${text}`) : parsed;
}

function parseNoProxy(list: string): readonly NoProxyMatcher[] {
  const entries = list.split(",").map((entry) => entry.trim().toLowerCase());
  // The entry `*` disables the proxy for all hosts, so the other entries are not parsed.
  return entries.includes("*") ? [() => true] : entries.flatMap((entry) => parseNoProxyEntry(entry) ?? []);
}

function parseNoProxyEntry(entry: string): NoProxyMatcher | undefined {
  const network = parseCIDRSloppy(entry);
  if (network && !network.ip.hasLeadingZeros) {
    // An IPv4-mapped IPv6 network, such as ::ffff:10.0.0.0/104, counts as IPv4. A network matches only addresses of its
    // own family.
    const is4 = network.addressBits === 32 || (network.ip.is4 && network.prefixLength >= 96);
    return (_host, _port, ip) => ip?.is4 === is4 && cidrContains(network, ip);
  }

  // Splits `[ipv6]:port` or `name:port`. Any other entry is a host without a port.
  const [, ipv6Address, name = entry, entryPort = ""] = /^(?:\[([^\]]*)\]|([^:]*)):([^:]*)$/.exec(entry) ?? [];
  const host = ipv6Address ?? name;
  if (host === "") return undefined;
  const matchesPort = (port: string): boolean => entryPort === "" || entryPort === port;
  const entryIp = parseHostAddress(host);
  const matchesHost = entryIp ? addressMatcher(entryIp) : domainMatcher(host);
  return (targetHost, port, ip) => matchesHost(targetHost, ip) && matchesPort(port);
}

type NoProxyHostMatcher = (host: string, ip: ParsedIP | undefined) => boolean;

function addressMatcher({ bytes }: ParsedIP): NoProxyHostMatcher {
  return (_host, ip) => ip !== undefined && bytes.every((byte, i) => byte === ip.bytes[i]);
}

/** `example.com` matches itself and its subdomains. `.example.com` and `*.example.com` match only subdomains. */
function domainMatcher(host: string): NoProxyHostMatcher {
  const domain = host.replace(/^\*\./, ".");
  const suffix = toAscii(domain.startsWith(".") ? domain : `.${domain}`);
  const isDomainItself = (name: string): boolean => !domain.startsWith(".") && name === suffix.slice(1);
  return (name, ip) => ip === undefined && (name.endsWith(suffix) || isDomainItself(name));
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
