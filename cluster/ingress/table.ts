/**
 * Combines the rules of all Ingresses by host. Pure. Source: ingress-nginx internal/ingress/controller
 * getBackendServers, template buildLocation.
 */

import type { HTTPIngressPath, Ingress, IngressBackend } from "../../api/kinds/schema/api/networking.v1.js";
import { compareValues } from "../../api/machinery/compare.js";
import { ANNOTATION_PREFIX, type ANNOTATIONS, creationSortKey } from "../../client/helpers/ingress-nginx.js";
import type { ServiceBackend } from "../network/reverse-proxy/endpoints.js";

export interface IngressUpstream extends ServiceBackend {
  /** The Ingress that names this backend. */
  readonly ingressUid: string | undefined;
}

export interface IngressPath {
  readonly path: string;
  /**
   * How the path is matched. `text` is a string prefix, `elements` is a prefix of path segments, and `pattern` is a
   * regular expression anchored at the start.
   */
  readonly matchType: "exact" | "elements" | "text" | "pattern";
  /** Undefined if the backend is not a Service. */
  readonly backend: IngressUpstream | undefined;
  /** The path for the backend, from `rewrite-target`. */
  readonly rewriteTarget?: string;
  /** The request body limit, from the `proxy-body-size` annotation. */
  readonly maxBodyBytes: number;
}

export interface IngressHost {
  /** The first location that matches is used. */
  readonly locations: readonly IngressPath[];
  /** The default backend, for paths that match no location. */
  readonly defaultBackend?: Pick<IngressPath, "maxBodyBytes"> & { readonly backend: IngressUpstream };
  /** `namespace/name` of the Secret with the certificate. */
  readonly tlsSecretKey?: string;
  /** Whether HTTP requests are redirected to HTTPS. */
  readonly redirectsToHttps: boolean;
}

/** The key for rules without a host. */
export const ANY_HOST = "";

const MATCH_BY_PATH_TYPE = { Exact: "exact", Prefix: "elements", ImplementationSpecific: "text" } as const;

const toServiceBackend = ({ metadata }: Ingress, { service }: IngressBackend): IngressUpstream | undefined =>
  service && { ...service, namespace: metadata.namespace ?? "", ingressUid: metadata.uid };

/** Replaces the first label with a wildcard: `a.example.com` becomes `*.example.com`. */
export const toWildcard = (host: string): string => host.replace(/^[^.]+/, "*");

/** Source: config.go, the default of `proxy-body-size`. */
export const DEFAULT_MAX_BODY_BYTES = 2 ** 20;
const UNITS: Readonly<Record<string, number>> = { "": 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };

/**
 * Parses a size such as `8m`, where 0 means no limit. An invalid value falls back to the default. Source: template.go
 * isValidByteSize.
 */
function parseBodySize(size: string | undefined): number {
  const [, digits, unit = ""] = /^(\d+)([kmg]?)$/i.exec(size?.trim() ?? "") ?? [];
  if (digits === undefined) return DEFAULT_MAX_BODY_BYTES;
  const bytes = Number(digits) * (UNITS[unit.toLowerCase()] ?? 1);
  return bytes === 0 ? Number.POSITIVE_INFINITY : bytes;
}

interface DeclaredPath extends Omit<IngressPath, "matchType"> {
  readonly type: keyof typeof MATCH_BY_PATH_TYPE;
  readonly isPattern: boolean;
}

/** Converts a host's paths to locations, in the order in which nginx matches them. */
function toSortedLocations(paths: readonly DeclaredPath[]): IngressPath[] {
  // If any path of the host is a regular expression, all its paths are matched as regular expressions. Source:
  // template.go enforceRegexModifier, location.go updateServerLocations.
  return paths.some(({ isPattern }) => isPattern) ? toPatternLocations(paths) : toLiteralLocations(paths);
}

const EXACT_MATCH_RANK = 1e6;

/** Puts exact paths first, and longer paths before shorter ones. */
function toLiteralLocations(paths: readonly DeclaredPath[]): IngressPath[] {
  const rank = ({ matchType, path }: IngressPath): number =>
    (matchType === "exact" ? EXACT_MATCH_RANK : 0) + path.length;
  return paths
    .map(({ type, isPattern: _, ...rest }) => ({ ...rest, matchType: MATCH_BY_PATH_TYPE[type] }))
    .sort((a, b) => rank(b) - rank(a));
}

/** Sorts longer paths first, and paths of equal length in reverse alphabetical order. */
function compareLongestFirst({ path: a }: DeclaredPath, { path: b }: DeclaredPath): number {
  return b.length - a.length || compareValues(b, a);
}

/** Makes every path a pattern. A Prefix path that is also declared as Exact gets a trailing slash. */
function toPatternLocations(paths: readonly DeclaredPath[]): IngressPath[] {
  const hasExactSibling = ({ path, type, isPattern }: DeclaredPath): boolean =>
    type === "Prefix" &&
    !isPattern &&
    !path.endsWith("/") &&
    paths.some((entry) => entry.type === "Exact" && entry.path === path);
  return paths.toSorted(compareLongestFirst).map((entry) => {
    const { type: _, isPattern: __, ...rest } = entry;
    return { ...rest, path: hasExactSibling(entry) ? `${entry.path}/` : entry.path, matchType: "pattern" };
  });
}

interface IngressHostBuilder {
  paths: DeclaredPath[];
  defaultBackend?: IngressHost["defaultBackend"];
  tlsSecretKey?: string;
  redirectsToHttps: boolean;
}

const nginxAnnotation = (ingress: Ingress, name: (typeof ANNOTATIONS)[number]): string | undefined =>
  ingress.metadata.annotations?.[ANNOTATION_PREFIX + name];
const maxBodyBytesOf = (ingress: Ingress): number => parseBodySize(nginxAnnotation(ingress, "proxy-body-size"));

/** Applies the Ingress's first TLS entry that covers the host. An entry without hosts covers all of them. */
function applyTls(site: IngressHostBuilder, ingress: Ingress, host: string): void {
  const tlsEntry = ingress.spec?.tls?.find(
    ({ hosts = [] }) => hosts.length === 0 || hosts.includes(host) || hosts.includes(toWildcard(host)),
  );
  if (!tlsEntry) return;
  if (tlsEntry.secretName) site.tlsSecretKey ??= `${ingress.metadata.namespace}/${tlsEntry.secretName}`;
  site.redirectsToHttps ||= nginxAnnotation(ingress, "ssl-redirect") !== "false";
}

/** Adds a path, unless the host already has the same path with the same type. */
function addPath(site: IngressHostBuilder, ingress: Ingress, { path = "/", pathType, backend }: HTTPIngressPath): void {
  const type = pathType as keyof typeof MATCH_BY_PATH_TYPE;
  if (site.paths.some((entry) => entry.path === path && entry.type === type)) return;

  const rewriteTarget = nginxAnnotation(ingress, "rewrite-target");
  const isRewritten = Boolean(rewriteTarget) && rewriteTarget !== path;
  const isPattern = isRewritten || nginxAnnotation(ingress, "use-regex") === "true";
  site.paths.push({
    path,
    type,
    isPattern,
    backend: toServiceBackend(ingress, backend),
    ...(isRewritten && { rewriteTarget }),
    maxBodyBytes: maxBodyBytesOf(ingress),
  });
}

/** Groups the Ingress rules by host. If several Ingresses have the same path, the oldest wins. */
export function buildRoutingTable(ingresses: readonly Ingress[]): ReadonlyMap<string, IngressHost> {
  const sites = new Map<string, IngressHostBuilder>();
  const getOrAddHost = (host: string): IngressHostBuilder => {
    return sites.getOrInsertComputed(host, () => ({ paths: [], redirectsToHttps: false }));
  };

  for (const ingress of ingresses.toSorted((a, b) => (creationSortKey(a) < creationSortKey(b) ? -1 : 1))) {
    const { rules = [], defaultBackend } = ingress.spec ?? {};
    const defaultService = defaultBackend && toServiceBackend(ingress, defaultBackend);
    const fallback = defaultService && { backend: defaultService, maxBodyBytes: maxBodyBytesOf(ingress) };
    if (fallback && rules.length === 0) getOrAddHost(ANY_HOST).defaultBackend ??= fallback;
    for (const { host = ANY_HOST, http } of rules) {
      const site = getOrAddHost(host);
      if (fallback) site.defaultBackend ??= fallback;
      applyTls(site, ingress, host);
      for (const path of http?.paths ?? []) addPath(site, ingress, path);
    }
  }
  return new Map(
    [...sites].map(([host, { paths, ...site }]) => [host, { ...site, locations: toSortedLocations(paths) }]),
  );
}
