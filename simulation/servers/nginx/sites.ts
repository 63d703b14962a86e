/** Selects the `server` block for a request. */

import { toHeaderBytes } from "../../../api/http/headers.js";
import { type ListenAddress, parseListen } from "./addresses.js";
import { directivesNamed, type NginxBlock, type NginxDirective } from "./config.js";
import { createScope, type NginxScope } from "./locations.js";

/** A `server` block. */
export interface NginxSite extends NginxScope {
  /** The block's file and line, such as `/etc/nginx/conf.d/default.conf:1`. */
  readonly sourceLocation: string;
  readonly listens: readonly ListenAddress[];
  /** The arguments of `server_name`, in lower case. */
  readonly serverNames: readonly string[];
}

function parseSite({ block = [], sourceLocation }: NginxDirective, http: NginxScope, isRoot: boolean): NginxSite {
  const configured = directivesNamed(block, "listen");
  const listens = configured.length > 0 ? configured : [{ args: [isRoot ? "80" : "8000"] }];
  return createScope(block, http, {
    sourceLocation,
    listens: listens.flatMap((directive) => parseListen(directive) ?? []),
    serverNames: directivesNamed(block, "server_name").flatMap(({ args }) => args.map((name) => name.toLowerCase())),
  });
}

/** The default port depends on whether nginx runs as root. Source: nginx.org/r/listen. */
export function parseSites(config: NginxBlock, isRoot: boolean): readonly NginxSite[] {
  const main = createScope(config, undefined, {});
  return directivesNamed(config, "http").flatMap(({ block = [] }) => {
    const http = createScope(block, main, {});
    return directivesNamed(block, "server").map((server) => parseSite(server, http, isRoot));
  });
}

export const primaryName = ({ serverNames }: NginxSite): string =>
  toHeaderBytes(serverNames[0] ?? "").replace(/^\./, "");

/** Whether the name is a regular expression, or another form that is not simulated. */
export const isNamePattern = (name: string): boolean => /^~|^\$hostname$|.\*.|[^.]\*|\*.*\*|\.\./.test(name);

/** Whether another server than the selected one might have the host's name. */
export function mayMatchOtherSite(
  sites: readonly NginxSite[],
  selected: NginxSite,
  port: number,
  host: string,
): boolean {
  const hasPattern = (site: NginxSite): boolean =>
    site !== selected && site.serverNames.some(isNamePattern) && site.listens.some((listen) => listen.port === port);
  return sites.some(hasPattern) && !matchingNames(host).some((name) => selected.serverNames.includes(name));
}

export const allListens = (sites: readonly NginxSite[]): ListenAddress[] => sites.flatMap(({ listens }) => listens);

/** The hosts to which a port is bound. */
export const listenHosts = (sites: readonly NginxSite[], port: number): readonly string[] => [
  ...new Set(allListens(sites).flatMap((listen) => (listen.port === port ? listen.host : []))),
];

/**
 * Lists the names that match a host, best first: the host itself, the longest name with a leading wildcard, and the
 * longest name with a trailing wildcard. `.example.com` also matches example.com. Source: nginx.org/r/server_name.
 */
function matchingNames(host: string): string[] {
  const dots = [...host.slice(0, 255).matchAll(/\./g)].map(({ index }) => index);
  const leading = dots.flatMap((dot) => [`*${host.slice(dot)}`, host.slice(dot)]);
  return [host, `.${host}`, ...leading, ...dots.toReversed().map((dot) => `${host.slice(0, dot)}.*`)];
}

/** Servers that listen on the connection's local address hide the servers that listen on all addresses. */
export function selectSite(sites: readonly NginxSite[], port: number, host?: string, localAddress = ""): NginxSite {
  const hosts = listenHosts(sites, port);
  const preferred = localAddress.includes(":") ? [`[${localAddress}]`, "[::]"] : [localAddress, "0.0.0.0"];
  const bound = preferred.find((address) => hosts.includes(address));
  const accepts = (listen: ListenAddress): boolean => listen.port === port && (!bound || listen.host === bound);
  const candidates = sites.filter(({ listens }) => listens.some(accepts));
  for (const name of host ? matchingNames(host) : []) {
    const site = candidates.find(({ serverNames }) => serverNames.includes(name));
    if (site) return site;
  }
  return (
    candidates.find(({ listens }) => listens.some((listen) => accepts(listen) && listen.isDefault)) ?? candidates[0]
  );
}
