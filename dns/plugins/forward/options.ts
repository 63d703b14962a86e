import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import path from "node:path";
import { rcodeNumber } from "../../../api/dns-wire/rcodes.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import {
  argError,
  type PropertyReaders,
  parseDurationArg,
  parseFlag,
  parseIntArg,
  parseProperties,
  requiredArgs,
  unknownProperty,
  withErrorLine,
} from "../../corefile/read.js";
import { normalizeZone, parseZones, splitHostPort, splitTransport } from "../../corefile/zones.js";
import { formatHostPort, type UpstreamAddress } from "./channel.js";

/**
 * The settings of one `forward` directive. Durations are in milliseconds. Zone names are in lower case, without the
 * trailing dot.
 */
export interface ForwardOptions {
  /** The zone whose names are forwarded. */
  readonly zone: string;
  /** The zones within `from` that are not forwarded. */
  readonly except: readonly string[];
  readonly upstreams: readonly UpstreamAddress[];
  readonly policy: "random" | "round_robin" | "sequential";
  readonly forceTcp: boolean;
  readonly preferUdp: boolean;
  /** The failure count above which a server is considered down. 0 disables the limit. */
  readonly maxFails: number;
  /** The maximum number of attempts for a query. 0 retries until the deadline. */
  readonly maxAttempts: number | undefined;
  /** The health check query: how often it is sent, whether it requests recursion, and the name that it asks for. */
  readonly health: { readonly intervalMs: number; readonly recursion: boolean; readonly name: string };
  /** The time after which an idle connection is closed. */
  readonly expire: number;
  /** The age after which a connection is no longer reused, or 0 for no limit. */
  readonly maxAge: number;
  /** The maximum number of idle connections per protocol, or 0 for no limit. */
  readonly maxIdle: number;
  readonly readTimeout: number;
  /** The maximum number of concurrent queries, or 0 for no limit. */
  readonly maxConcurrent: number;
  /** The response codes that cause the query to be passed to the next `forward` directive. */
  readonly nextRcodes: readonly number[];
  /** Whether a successful answer without records also passes the query to the next `forward` directive. */
  readonly nextOnNodata: boolean;
  /** The response codes that cause the query to be retried on the next upstream server. */
  readonly failoverRcodes: readonly number[];
  /** Fails at once if all servers are down. */
  readonly failfast: boolean;
}

const DEFAULT_PORT = 53;
const MAX_UPSTREAMS = 15;
const DEFAULTS: Omit<ForwardOptions, "zone" | "upstreams"> = {
  except: [],
  policy: "random",
  forceTcp: false,
  preferUdp: false,
  maxFails: 2,
  maxAttempts: undefined,
  health: { intervalMs: 500, recursion: true, name: "" },
  expire: 10_000,
  maxAge: 0,
  maxIdle: 0,
  readTimeout: 2000,
  maxConcurrent: 0,
  nextRcodes: [],
  nextOnNodata: false,
  failoverRcodes: [],
  failfast: false,
};
const UNSUPPORTED: readonly string[] = ["tls", "tls_servername", "doh_method", "resolver", "source_address"];

/** Parses a 32-bit unsigned integer like Go's strconv.ParseUint. */
function parseUint(text: string, line: number): number {
  if (!/^\d+$/.test(text))
    throw new CorefileError(line, `strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`);
  if (Number(text) > 0xffffffff)
    throw new CorefileError(line, `strconv.ParseUint: parsing ${JSON.stringify(text)}: value out of range`);
  return Number(text);
}

const firstArg = (property: CorefileDirective): string => requiredArgs(property)[0];

function nonNegativeDuration(property: CorefileDirective): number {
  const text = firstArg(property);
  const duration = parseDurationArg(text, property.line);
  if (duration < 0) throw new CorefileError(property.line, `${property.name} can't be negative: ${text}`);
  return duration;
}

function parseCount(property: CorefileDirective): number {
  const count = parseIntArg(firstArg(property), property.line);
  if (count < 0) throw new CorefileError(property.line, `${property.name} can't be negative: ${count}`);
  return count;
}

function parseReadTimeout(property: CorefileDirective): number {
  const text = firstArg(property);
  const duration = parseDurationArg(text, property.line);
  if (duration <= 0) throw new CorefileError(property.line, `read_timeout must be positive: ${text}`);
  return duration;
}

function parsePolicy(property: CorefileDirective): ForwardOptions["policy"] {
  const policy = firstArg(property);
  if (policy !== "random" && policy !== "round_robin" && policy !== "sequential")
    throw new CorefileError(property.line, `unknown policy '${policy}'`);
  return policy;
}

const parseRcodes = (property: CorefileDirective): number[] =>
  requiredArgs(property).map((text) => {
    const rcode = rcodeNumber(text.toUpperCase());
    if (rcode === undefined) throw new CorefileError(property.line, `${text} is not a valid rcode`);
    if (rcode === 0 && property.name === "failover")
      throw new CorefileError(property.line, "NoError cannot be used in failover");
    return rcode;
  });

function parseHealthDomain(property: CorefileDirective, domain: string | undefined): string {
  if (domain === undefined) throw argError(property);
  try {
    return normalizeZone(splitHostPort(domain).hosts[0]);
  } catch {
    throw new CorefileError(property.line, `health_check: invalid domain name ${domain}`);
  }
}

/** Parses `health_check DURATION [no_rec] [domain NAME]`. */
function parseHealthCheck(property: CorefileDirective): ForwardOptions["health"] {
  const { line } = property;
  const [intervalText, ...options] = requiredArgs(property);
  const intervalMs = parseDurationArg(intervalText, line);
  // The message shows the interval in nanoseconds.
  if (intervalMs < 0) throw new CorefileError(line, `health_check can't be negative: ${intervalMs * 1e6}`);

  const health = { ...DEFAULTS.health, intervalMs };
  while (options.length > 0) {
    const option = options.shift();
    if (option === "no_rec") health.recursion = false;
    else if (option === "domain") health.name = parseHealthDomain(property, options.shift());
    else throw new CorefileError(line, `health_check: unknown option ${option}`);
  }
  return health;
}

const PROPERTIES: PropertyReaders<typeof DEFAULTS> = {
  except: (property, { except }) => ({
    except: [
      ...except,
      ...requiredArgs(property).flatMap((name) => withErrorLine(property.line, () => parseZones(name))),
    ],
  }),
  next: (property, { nextRcodes }) => ({ nextRcodes: [...nextRcodes, ...parseRcodes(property)] }),
  failover: (property, { failoverRcodes }) => ({ failoverRcodes: [...failoverRcodes, ...parseRcodes(property)] }),
  max_fails: (property) => ({ maxFails: parseUint(firstArg(property), property.line) }),
  max_connect_attempts: (property) => ({ maxAttempts: parseUint(firstArg(property), property.line) }),
  health_check: (property) => ({ health: parseHealthCheck(property) }),
  force_tcp: (property) => ({ forceTcp: parseFlag(property) }),
  prefer_udp: (property) => ({ preferUdp: parseFlag(property) }),
  expire: (property) => ({ expire: nonNegativeDuration(property) }),
  max_age: (property) => ({ maxAge: nonNegativeDuration(property) }),
  max_idle_conns: (property) => ({ maxIdle: parseCount(property) }),
  read_timeout: (property) => ({ readTimeout: parseReadTimeout(property) }),
  policy: (property) => ({ policy: parsePolicy(property) }),
  max_concurrent: (property) => ({ maxConcurrent: parseCount(property) }),
  next_on_nodata: (property) => ({ nextOnNodata: parseFlag(property) }),
  failfast_all_unhealthy_upstreams: (property) => ({ failfast: parseFlag(property) }),
};

const propertyError = (property: CorefileDirective): CorefileError =>
  UNSUPPORTED.includes(property.name)
    ? new CorefileError(property.line, `${property.name} is not supported; other servers are asked over UDP and TCP`)
    : unknownProperty(property);

/** Removes a suffix such as `%eth0`. */
const withoutIPv6Zone = (host: string): string => host.replace(/%.*/, "");

/**
 * Reads the name servers from a file in resolv.conf format. If the file cannot be read, throws an error with CoreDNS's
 * wording.
 */
function readNameservers(file: string): UpstreamAddress[] {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    const missing = (error as NodeJS.ErrnoException).code === "ENOENT";
    throw new Error(
      missing ? `failed to open file "${file}": "open ${file}: no such file or directory"` : (error as Error).message,
    );
  }
  const lines = text.split("\n").map((line) => line.trim().split(/\s+/));
  return lines.flatMap(([word, host]) =>
    word === "nameserver" && host !== undefined ? [{ host: withoutIPv6Zone(host), port: DEFAULT_PORT }] : [],
  );
}

/**
 * Parses an upstream argument, which is either a file name or an address with an optional port. Source: CoreDNS
 * plugin/pkg/parse HostPortOrFile.
 */
function parseUpstream(text: string, folder: string): UpstreamAddress[] {
  const { transport, rest } = splitTransport(text);
  if (transport !== "dns")
    throw new Error(`'${transport}' is not supported as a destination protocol in forward: ${text}`);
  if (rest === "") throw new Error(`invalid address: ${JSON.stringify(text)}`);

  // Matches `[ipv6]:port` and `host:port`.
  const [, bracketed, bareHost, port] = /^(?:\[([^\]]*)\]|([^:]*)):(\d+)$/.exec(rest) ?? [];
  const host = bracketed ?? bareHost ?? rest.replace(/^\[|\]$/g, "");
  if (isIP(withoutIPv6Zone(host)) > 0) return [{ host, port: port === undefined ? DEFAULT_PORT : Number(port) }];

  const file = path.resolve(folder, rest);
  try {
    return readNameservers(file);
  } catch (error) {
    const looksLikeHostName = !/[/\\]/.test(rest) && /^[\w.-]+$/.test(host);
    if (looksLikeHostName)
      throw new Error(`names of servers are not supported: write the address of ${JSON.stringify(host)}`);
    throw new Error(`not an IP address or file ${JSON.stringify(rest)}: ${(error as Error).message}`);
  }
}

function parseUpstreams(args: readonly string[], folder: string): UpstreamAddress[] {
  const upstreams = args.flatMap((arg) => parseUpstream(arg, folder));
  const byAddress = new Map(upstreams.map((endpoint) => [formatHostPort(endpoint), endpoint]));
  if (byAddress.size === 0) throw new Error("no valid upstream addresses found");
  if (byAddress.size > MAX_UPSTREAMS) throw new Error(`more than ${MAX_UPSTREAMS} TOs configured: ${byAddress.size}`);
  return [...byAddress.values()];
}

function parseForwardedZone(from: string, line: number): string {
  try {
    return parseZones(from)[0];
  } catch {
    throw new CorefileError(line, `unable to normalize '${from}'`);
  }
}

/**
 * Reads a `forward` directive; relative file names start from `folder`. Throws CorefileError. Source: CoreDNS
 * plugin/forward/setup.go.
 */
export function parseForwardOptions(directive: CorefileDirective, folder: string): ForwardOptions {
  const { args, line } = directive;
  const [from, ...to] = args;
  if (from === undefined || to.length === 0) throw argError(directive);
  const zone = parseForwardedZone(from, line);
  const options = parseProperties(directive, DEFAULTS, PROPERTIES, propertyError);
  if (options.maxAge > 0 && options.maxAge < options.expire)
    throw new CorefileError(line, "max_age must not be less than expire");
  return { ...options, zone, upstreams: withErrorLine(line, () => parseUpstreams(to, folder)) };
}
