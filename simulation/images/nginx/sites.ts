/** Selects the `server` and `location` blocks for a request. */

import { tryWithWorkLimit, WorkLimitError, withWorkLimit } from "../../../api/machinery/work.js";
import { type LimitedMatch, LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { NginxConfigError, type NginxDirective } from "./config.js";

export interface NginxLocation {
  readonly kind: "prefix" | "exact" | "regex";
  readonly path: string;
  readonly regex?: LimitedRegExp;
  /** The match by which a regular expression was selected for a request. */
  readonly match?: LimitedMatch;
  /** Set if the search for a location gave up at this one. Its directives then do not apply. */
  readonly matchError?: string;
  /**
   * Whether the location has the `^~` modifier. If it is the longest matching prefix, regular expressions are not
   * tried.
   */
  readonly isFinal?: boolean;
  readonly directives: readonly NginxDirective[];
}

/** A `server` block. */
export interface NginxSite {
  /** The block's file and line, such as `/etc/nginx/conf.d/default.conf:1`. */
  readonly sourceLocation: string;
  readonly ports: readonly number[];
  /** The ports whose `listen` directive has the `ssl` parameter. */
  readonly securePorts: readonly number[];
  /** Whether a `listen` directive has the `default_server` parameter. */
  readonly isDefault: boolean;
  /** The arguments of `server_name`. */
  readonly serverNames: readonly string[];
  /** The directives of the main, `http` and `server` blocks, in that order. */
  readonly outerDirectives: readonly (readonly NginxDirective[])[];
  readonly locations: readonly NginxLocation[];
}

const DEFAULT_PORT = 80;

/** Returns the port of an address such as `8080`, `[::]:8080` or `localhost`, or undefined for a Unix socket. */
function parseListenPort(address: string): number | undefined {
  if (address.startsWith("unix:")) return undefined;
  const [, port] = /(?:^|:)(\d+)$/.exec(address) ?? [];
  return port === undefined ? DEFAULT_PORT : Number(port);
}

function parseLocation({ args, block = [], sourceLocation }: NginxDirective): NginxLocation {
  // With two arguments, the first is a modifier: `=`, `^~`, `~` or `~*`.
  const [first = "", path = first] = args;
  if (first === "~" || first === "~*") {
    try {
      // PCRE has two more ways to name a group.
      const source = path.replace(/\(\?(?:P<|')(\w+)[>']/g, "(?<$1>");
      return { kind: "regex", path, regex: new LimitedRegExp(source, first === "~*" ? "i" : ""), directives: block };
    } catch {
      throw new NginxConfigError(`pcre2_compile() failed: "${path}" in ${sourceLocation}`);
    }
  }
  return {
    kind: first === "=" && args.length > 1 ? "exact" : "prefix",
    path,
    isFinal: first === "^~",
    directives: block,
  };
}

function parseSite(
  enclosingBlocks: readonly (readonly NginxDirective[])[],
  { block = [], sourceLocation }: NginxDirective,
): NginxSite {
  const listens = block.filter(({ name }) => name === "listen");
  const portsOf = (directives: readonly NginxDirective[]): readonly number[] => [
    ...new Set(directives.flatMap(({ args }) => parseListenPort(args[0] ?? "") ?? [])),
  ];
  return {
    sourceLocation,
    ports: listens.length === 0 ? [DEFAULT_PORT] : portsOf(listens),
    securePorts: portsOf(listens.filter(({ args }) => args.includes("ssl"))),
    isDefault: listens.some(({ args }) => args.includes("default_server")),
    serverNames: block.filter(({ name }) => name === "server_name").flatMap(({ args }) => args),
    outerDirectives: [...enclosingBlocks, block],
    locations: block.filter(({ name }) => name === "location").map(parseLocation),
  };
}

export function parseSites(config: readonly NginxDirective[]): readonly NginxSite[] {
  return config
    .filter(({ name }) => name === "http")
    .flatMap(({ block = [] }) =>
      block.filter(({ name }) => name === "server").map((server) => parseSite([config, block], server)),
    );
}

/** Returns the host of an address. A bare port and `*` both mean `0.0.0.0`. */
function parseListenHost(address: string): string {
  const isBarePort = /^\d+$/.test(address);
  return isBarePort ? "0.0.0.0" : address.replace(/:\d+$/, "").replace("*", "0.0.0.0");
}

/** The hosts to which a port is bound, as nginx prints them: `0.0.0.0`, `[::]`. */
export function listenHosts(sites: readonly NginxSite[], port: number): readonly string[] {
  const addresses = sites.flatMap(({ outerDirectives }) => {
    const listens = outerDirectives.at(-1)?.filter(({ name }) => name === "listen") ?? [];
    return listens.length === 0 ? [`${DEFAULT_PORT}`] : listens.map(({ args }) => args[0] ?? "");
  });
  return [...new Set(addresses.filter((address) => parseListenPort(address) === port).map(parseListenHost))];
}

/** The name `*.example.com` matches any subdomain. `.example.com` also matches example.com itself. */
const matchesServerName = (site: NginxSite, host: string): boolean =>
  site.serverNames.some(
    (name) =>
      name === host ||
      (name.startsWith("*.") && host.endsWith(name.slice(1))) ||
      (name.startsWith(".") && `.${host}`.endsWith(name)),
  );

const sitesOnPort = (sites: readonly NginxSite[], port: number): readonly NginxSite[] =>
  sites.filter(({ ports }) => ports.includes(port));

export const namedSite = (sites: readonly NginxSite[], port: number, host: string): NginxSite | undefined =>
  sitesOnPort(sites, port).find((site) => matchesServerName(site, host));

export function defaultSite(sites: readonly NginxSite[], port: number): NginxSite | undefined {
  const candidates = sitesOnPort(sites, port);
  return candidates.find(({ isDefault }) => isDefault) ?? candidates[0];
}

export const selectSite = (sites: readonly NginxSite[], port: number, host: string): NginxSite | undefined =>
  namedSite(sites, port, host) ?? defaultSite(sites, port);

/** Returns the directives with this name from the innermost block that has any. */
export function effectiveDirectives(
  { outerDirectives }: NginxSite,
  location: NginxLocation | undefined,
  name: string,
): readonly NginxDirective[] {
  for (const scope of [location?.directives ?? [], ...outerDirectives.toReversed()]) {
    const found = scope.filter((directive) => directive.name === name);
    if (found.length > 0) return found;
  }
  return [];
}

/**
 * Selects the location for a path. An exact match wins, then the first matching regular expression, then the longest
 * prefix. A longest prefix marked `^~` wins over regular expressions. Source: ngx_http_core_find_location.
 */
export function selectLocation({ locations }: NginxSite, path: string): NginxLocation | undefined {
  const exact = locations.find((location) => location.kind === "exact" && location.path === path);
  if (exact) return exact;

  let longestPrefix: NginxLocation | undefined;
  for (const location of locations) {
    if (location.kind !== "prefix" || !path.startsWith(location.path)) continue;
    if (!longestPrefix || location.path.length > longestPrefix.path.length) longestPrefix = location;
  }
  if (longestPrefix?.isFinal) return longestPrefix;
  return withWorkLimit("request", () => findRegexLocation(locations, path)) ?? longestPrefix;
}

function findRegexLocation(locations: readonly NginxLocation[], path: string): NginxLocation | undefined {
  for (const location of locations) {
    const result = tryWithWorkLimit("request", () => location.regex?.find(path));
    if (result instanceof WorkLimitError)
      return {
        ...location,
        directives: [],
        matchError: `matching "${path}" using "${location.path}" failed: ${result.message}`,
      };
    if (result) return { ...location, match: result };
  }
  return undefined;
}
