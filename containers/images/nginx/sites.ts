/** Selects the `server` and `location` blocks for a request. */
import { NginxConfigError, type NginxDirective } from "./config.js";

export interface NginxLocation {
  readonly kind: "prefix" | "exact" | "regex";
  readonly path: string;
  readonly regex?: RegExp;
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
  readonly at: string;
  readonly ports: readonly number[];
  readonly securePorts: readonly number[];
  readonly isDefault: boolean;
  readonly names: readonly string[];
  /** The directives of the main, `http` and `server` blocks, in that order. */
  readonly outerDirectives: readonly (readonly NginxDirective[])[];
  readonly locations: readonly NginxLocation[];
}

const DEFAULT_PORT = 80;

function parseListenPort(address: string): number | undefined {
  if (address.startsWith("unix:")) return undefined;
  const [, port] = /(?:^|:)(\d+)$/.exec(address) ?? [];
  return port === undefined ? DEFAULT_PORT : Number(port);
}

function parseLocation({ args, block = [], at }: NginxDirective): NginxLocation {
  // With two arguments, the first is a modifier: `=`, `^~`, `~` or `~*`.
  const [first = "", path = first] = args;
  if (first === "~" || first === "~*") {
    try {
      return { kind: "regex", path, regex: new RegExp(path, first === "~*" ? "i" : ""), directives: block };
    } catch {
      throw new NginxConfigError(`pcre2_compile() failed: "${path}" in ${at}`);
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
  { block = [], at }: NginxDirective,
): NginxSite {
  const listens = block.filter(({ name }) => name === "listen");
  const portsOf = (directives: readonly NginxDirective[]): readonly number[] => [
    ...new Set(directives.flatMap(({ args }) => parseListenPort(args[0] ?? "") ?? [])),
  ];
  return {
    at,
    ports: listens.length === 0 ? [DEFAULT_PORT] : portsOf(listens),
    securePorts: portsOf(listens.filter(({ args }) => args.includes("ssl"))),
    isDefault: listens.some(({ args }) => args.includes("default_server")),
    names: block.filter(({ name }) => name === "server_name").flatMap(({ args }) => args),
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

/** The addresses of a port as nginx prints them: `0.0.0.0:80`, `[::]:80`. */
export function listenAddresses(sites: readonly NginxSite[], port: number): readonly string[] {
  const listens = sites
    .flatMap(({ outerDirectives }) => outerDirectives.at(-1) ?? [])
    .filter(({ name, args }) => name === "listen" && parseListenPort(args[0] ?? "") === port);
  const hosts = listens.map(({ args: [address = ""] }) =>
    (/^\d+$/.test(address) ? "*" : address.replace(/:\d+$/, "")).replace("*", "0.0.0.0"),
  );
  return [...new Set(hosts.length > 0 ? hosts : ["0.0.0.0"])].map((host) => `${host}:${port}`);
}

const matchesServerName = (site: NginxSite, host: string): boolean =>
  site.names.some(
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
  const prefixes = locations.filter((location) => location.kind === "prefix" && path.startsWith(location.path));
  const longest = prefixes.reduce<NginxLocation | undefined>(
    (best, location) => (best && best.path.length >= location.path.length ? best : location),
    undefined,
  );
  if (longest?.isFinal) return longest;
  return locations.find((location) => location.regex?.test(path)) ?? longest;
}
