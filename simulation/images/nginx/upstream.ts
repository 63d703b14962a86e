/**
 * Passes requests on to other servers: `proxy_pass` and `upstream`. Sources: ngx_http_proxy_module.c,
 * ngx_http_upstream.c, ngx_http_upstream_round_robin.c.
 */

import { describeInvalidHeader, toHeaderBytes } from "../../../api/http/headers.js";
import { escapeNonAscii } from "../../../api/http/outgoing.js";
import { ProcessEnded, SystemError } from "../../errors.js";
import type { NetworkAddress } from "../../kernel/network.js";
import type { Process } from "../../program.js";
import {
  HostUnreachableError,
  NameResolutionError,
  OperationTimeoutError,
  withTimeout,
} from "../../shell/system/connection.js";
import { isAddress, resolveAddresses, resolverConfig, searchCandidates } from "../../shell/system/dns/resolver.js";
import { type HttpResponse, sendRequest } from "../../shell/system/http.js";
import { readResponseBody } from "../web/client.js";
import { NginxConfigError, type NginxDirective } from "./config.js";
import { expandHeader, expandVariables, type LocationResult, type NginxRequest } from "./response.js";
import { effectiveDirectives, type NginxLocation } from "./sites.js";

/** Servers that are selected round-robin. */
interface UpstreamGroup {
  readonly servers: readonly NetworkAddress[];
  nextIndex: number;
}

/** Upstream groups by their name in `proxy_pass`. Names are resolved once, at startup. */
export type Upstreams = ReadonlyMap<string, UpstreamGroup>;

interface ProxyPass {
  readonly scheme: string;
  /** The host as written in the URL, including any port. */
  readonly host: string;
  /** The part after the host. */
  readonly uri: string;
}

/** Parses a `proxy_pass` URL. Returns undefined if it is invalid. */
function parseProxyUrl(url: string): ProxyPass | undefined {
  const [, scheme, host, uri = ""] = /^(https?):\/\/([^/?]+)(.*)$/s.exec(url) ?? [];
  return scheme === undefined || host === undefined ? undefined : { scheme, host, uri };
}

function splitHostPort(host: string, scheme: string): { readonly name: string; readonly port: number } {
  const [, name = host, port] = /^(.*?|\[.*\])(?::(\d+))?$/.exec(host) ?? [];
  return { name, port: Number(port ?? (scheme === "https" ? 443 : 80)) };
}

const isValidPort = (port: number): boolean => port >= 1 && port <= 65535;

const flattenDirectives = (config: readonly NginxDirective[]): readonly NginxDirective[] =>
  config.flatMap((directive) => [directive, ...flattenDirectives(directive.block ?? [])]);

/** Resolves a host of the configuration. The last two parameters are for the error that is thrown on failure. */
async function resolveHost(
  process: Process,
  host: string,
  scheme: string,
  displayName: string,
  configLocation: string,
): Promise<readonly NetworkAddress[]> {
  const { name, port } = splitHostPort(host, scheme);
  if (!isValidPort(port)) throw new NginxConfigError(`invalid port in upstream "${host}" in ${configLocation}`);
  const addresses = await resolveAddresses(process, name);
  if (addresses.length === 0)
    throw new NginxConfigError(`host not found in upstream "${displayName}" in ${configLocation}`);
  return addresses.map((address) => ({ address, port }));
}

/** Resolves the servers of an `upstream` block, except Unix sockets and servers that are marked `down`. */
async function resolveUpstreamBlock(process: Process, block: readonly NginxDirective[]): Promise<UpstreamGroup> {
  const servers: NetworkAddress[] = [];
  for (const { name, args, sourceLocation } of block) {
    const [host = "", ...parameters] = args;
    if (name !== "server" || host.startsWith("unix:") || parameters.includes("down")) continue;
    servers.push(...(await resolveHost(process, host, "http", host, sourceLocation)));
  }
  return { servers, nextIndex: 0 };
}

/**
 * nginx looks up the hosts of `resolver` at startup. Only the names of Services are checked, because others may exist
 * outside the cluster. Source: ngx_resolver.c.
 */
async function checkResolvers(process: Process, directives: readonly NginxDirective[]): Promise<void> {
  for (const { args, sourceLocation } of directives.filter(({ name }) => name === "resolver")) {
    for (const host of args.filter((arg) => /^[\w-]+\.[\w-]+\.svc([.:]|$)/.test(arg))) {
      const [name] = host.split(":");
      // A real cluster would have this Service, so its absence is no fault of the manifest.
      const omitted = process.machine.network.omittedDnsService;
      if (omitted && searchCandidates(name, resolverConfig(process.files)).includes(omitted)) continue;
      const addresses = await resolveAddresses(process, name);
      if (addresses.length === 0)
        throw new NginxConfigError(`host not found in resolver "${host}" in ${sourceLocation}`);
    }
  }
}

/** Resolves the upstream servers. Throws NginxConfigError if a host name does not resolve. */
export async function resolveUpstreams(process: Process, config: readonly NginxDirective[]): Promise<Upstreams> {
  const groups = new Map<string, UpstreamGroup>();
  const directives = flattenDirectives(config);
  await checkResolvers(process, directives);
  for (const { args, block = [] } of directives.filter(({ name }) => name === "upstream")) {
    groups.set(args[0] ?? "", await resolveUpstreamBlock(process, block));
  }

  for (const { args, sourceLocation } of directives.filter(({ name }) => name === "proxy_pass")) {
    const [url = ""] = args;
    if (url.includes("$") || url.includes("://unix:")) continue;
    const target = parseProxyUrl(url);
    if (!target) throw new NginxConfigError(`invalid URL prefix in ${sourceLocation}`);
    const { host, scheme } = target;
    if (groups.has(host)) continue;
    const servers = await resolveHost(process, host, scheme, splitHostPort(host, scheme).name, sourceLocation);
    groups.set(host, { servers, nextIndex: 0 });
  }
  return groups;
}

/**
 * Resolves the host of a `proxy_pass` URL that contains variables. This happens on every request, and does not use the
 * DNS search list. Returns an error message on failure.
 */
async function resolveDynamicUpstream(
  { site, process }: NginxRequest,
  location: NginxLocation | undefined,
  { host, scheme }: ProxyPass,
): Promise<UpstreamGroup | string> {
  const { name, port } = splitHostPort(host, scheme);
  if (isAddress(name)) return { servers: [{ address: name, port }], nextIndex: 0 };
  if (effectiveDirectives(site, location, "resolver").length === 0) return `no resolver defined to resolve ${name}`;
  const addresses = await resolveAddresses(process, `${name}.`);
  return addresses.length > 0
    ? { servers: addresses.map((address) => ({ address, port })), nextIndex: 0 }
    : `${name} could not be resolved (3: Host not found)`;
}

/** Hop-by-hop headers, and those that nginx sets itself. */
const REPLACED_HEADERS = new Set([
  "host",
  "connection",
  "keep-alive",
  "transfer-encoding",
  "te",
  "expect",
  "upgrade",
  "content-length",
]);
/** Headers that are not passed on to the client. */
const HIDDEN_HEADERS = new Set([
  "date",
  "server",
  "x-pad",
  "connection",
  "keep-alive",
  "transfer-encoding",
  "content-length",
  "upgrade",
]);

function buildUpstreamHeaders(
  context: NginxRequest,
  location: NginxLocation | undefined,
  host: string,
): readonly (readonly [string, string])[] {
  const { request, site } = context;
  const extraVariables = {
    proxy_host: host,
    proxy_add_x_forwarded_for: [request.headers["x-forwarded-for"], request.remoteAddress].filter(Boolean).join(", "),
  };
  const configured = effectiveDirectives(site, location, "proxy_set_header").map(
    ({ args: [name = "", value = ""] }) => [name, expandHeader(value, context, extraVariables)] as const,
  );
  const configuredNames = new Set(configured.map(([name]) => name.toLowerCase()));
  const defaultHeaders = Object.entries({ Host: host, Connection: "close" }).filter(
    ([name]) => !configuredNames.has(name.toLowerCase()),
  );
  const contentLength = request.body.length > 0 ? [["Content-Length", String(request.body.length)] as const] : [];
  const clientHeaders = request.rawHeaders.filter(
    ([name]) => !REPLACED_HEADERS.has(name.toLowerCase()) && !configuredNames.has(name.toLowerCase()),
  );
  // Drop the Upgrade header, so that the upstream connection stays plain HTTP.
  return [
    ...defaultHeaders,
    ...configured.filter(([name, value]) => value !== "" && name.toLowerCase() !== "upgrade"),
    ...contentLength,
    ...clientHeaders,
  ];
}

const UPSTREAM_TIMEOUT_MS = 60_000;

function classifyUpstreamError(error: unknown): Pick<LocationResult, "status" | "errorLogMessage"> {
  const cause = error instanceof HostUnreachableError ? (error.cause as SystemError) : error;
  if (cause instanceof OperationTimeoutError || (cause instanceof SystemError && cause.code === "ETIMEDOUT"))
    return {
      status: 504,
      errorLogMessage: "upstream timed out (110: Connection timed out) while connecting to upstream",
    };
  if (error instanceof HostUnreachableError || error instanceof NameResolutionError) {
    // 111 is ECONNREFUSED, and 113 is EHOSTUNREACH.
    const errno = (cause as SystemError).code === "ECONNREFUSED" ? 111 : 113;
    return {
      status: 502,
      errorLogMessage: `connect() failed (${errno}: ${(cause as Error).message}) while connecting to upstream`,
    };
  }
  return {
    status: 502,
    errorLogMessage: "upstream prematurely closed connection while reading response header from upstream",
  };
}

/**
 * Returns the URI to request from the upstream server. If the `proxy_pass` URL has a path, that path replaces the
 * location's prefix. If the URL also has variables, the path replaces the whole request URI.
 */
function upstreamUri(
  { request }: NginxRequest,
  location: NginxLocation | undefined,
  target: ProxyPass,
  hasVariables: boolean,
): string {
  if (target.uri === "") return request.target;
  if (hasVariables) return target.uri;
  const locationPrefix = location?.kind === "regex" ? "" : (location?.path ?? "");
  const afterPrefix = request.target.startsWith(locationPrefix)
    ? request.target.slice(locationPrefix.length)
    : request.target;
  return target.uri + afterPrefix;
}

/** Forwards a request upstream, and returns the response for the client. */
export async function proxyRequest(
  context: NginxRequest,
  { args }: NginxDirective,
  location: NginxLocation | undefined,
  upstreams: Upstreams,
): Promise<LocationResult> {
  const { request, process, site } = context;
  const [rawUrl = ""] = args;
  const hasVariables = rawUrl.includes("$");
  const expanded = expandVariables(rawUrl, context);
  const target = parseProxyUrl(expanded);
  if (!target) return { status: 500, location, errorLogMessage: `invalid URL prefix in "${expanded}"` };
  if (!isValidPort(splitHostPort(target.host, target.scheme).port))
    return { status: 500, location, errorLogMessage: `invalid port in upstream "${target.host}${target.uri}"` };
  const group = upstreams.get(target.host) ?? (await resolveDynamicUpstream(context, location, target));
  if (typeof group === "string") return { status: 502, location, errorLogMessage: group };

  const uri = upstreamUri(context, location, target, hasVariables);
  const headers = buildUpstreamHeaders(context, location, target.host);
  const problem = describeInvalidHeader(headers);
  if (problem)
    return { status: 500, location, errorLogMessage: `mockube: a malformed request is not simulated: ${problem}` };
  const version = effectiveDirectives(site, location, "proxy_http_version")[0]?.args[0] ?? "1.0";
  let failure: LocationResult | undefined;
  // Try each server at most once, in round-robin order.
  for (const _ of group.servers) {
    const { address, port } = group.servers[group.nextIndex++ % group.servers.length] as NetworkAddress;
    const url = new URL(`${target.scheme}://${address.includes(":") ? `[${address}]` : address}:${port}${uri}`);
    try {
      const pendingReply = sendRequest(process, {
        method: request.method,
        url,
        target: escapeNonAscii(uri.replace(/^\?/, "/?")),
        version,
        headers,
        headerEncoding: "latin1",
        body: request.body,
        connectBy: process.now() + UPSTREAM_TIMEOUT_MS,
        tls: { skipsVerification: true },
      });
      const reply = await withTimeout(process, UPSTREAM_TIMEOUT_MS, pendingReply);
      return toProxiedResponse(context, location, target, reply, await readResponseBody(reply));
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      failure = { ...classifyUpstreamError(error), location, upstream: url.href };
    }
  }
  return failure ?? { status: 502, location, errorLogMessage: "no live upstreams while connecting to upstream" };
}

/** The spelling of the response headers that are later looked up by name, by their lowercase names. */
const CANONICAL_HEADER_NAMES = new Map([
  ["content-type", "Content-Type"],
  ["location", "Location"],
]);

function toProxiedResponse(
  { request, site }: NginxRequest,
  location: NginxLocation | undefined,
  target: ProxyPass,
  reply: HttpResponse,
  body: Buffer,
): LocationResult {
  const headers: Record<string, string | string[]> = {};
  // A redirect that points at the upstream server is rewritten to point at this location, as with `proxy_redirect
  // default`.
  const upstreamPrefix = `${target.scheme}://${target.host}${target.uri || (location?.path ?? "/")}`;
  const rewritesRedirects =
    location !== undefined && effectiveDirectives(site, location, "proxy_redirect")[0]?.args[0] !== "off";
  for (const [name, value] of reply.headers) {
    const lowerName = name.toLowerCase();
    if (HIDDEN_HEADERS.has(lowerName) || lowerName.startsWith("x-accel-")) continue;
    const headerName = CANONICAL_HEADER_NAMES.get(lowerName) ?? name;
    const rewritten =
      headerName === "Location" && rewritesRedirects && value.startsWith(upstreamPrefix)
        ? toHeaderBytes(location.path) + value.slice(upstreamPrefix.length)
        : value;
    const existing = headers[headerName];
    headers[headerName] = existing === undefined ? rewritten : [existing, rewritten].flat();
  }
  const length = reply.header("content-length");
  if (request.method === "HEAD" && length !== undefined) headers["Content-Length"] = length;
  return { status: reply.status, headers, body, location, isProxied: true };
}
