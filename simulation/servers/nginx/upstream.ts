/**
 * Passes requests on to other servers: `proxy_pass` and `upstream`. Sources: ngx_http_proxy_module.c,
 * ngx_http_upstream.c, ngx_http_upstream_round_robin.c.
 */

import {
  describeInvalidHeader,
  fromHeaderBytes,
  toHeaderBytes,
  UNSIMULATED_HEADER,
} from "../../../api/http/headers.js";
import { escapeNonAscii } from "../../../api/http/outgoing.js";
import type { NetworkAddress } from "../../../containers/contract/index.js";
import { ProcessEnded, SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { getAddressInfo, isAddress, resolveAddresses, resolverConfig } from "../../lib/dns/resolver.js";
import { type DnsFailure, searchCandidates } from "../../lib/dns/search.js";
import {
  HostUnreachableError,
  NameResolutionError,
  OperationTimeoutError,
  withTimeout,
} from "../../lib/net/connection.js";
import { PIECE_BYTES, type WebBody } from "../../lib/net/http-body.js";
import { type HttpResponse, sendRequest } from "../../lib/net/http-client.js";
import { readResponseBody } from "../web/client.js";
import { refuseRequest, UnsimulatedSetting } from "../web/refusal.js";
import { isValidPort, type ProxyPass, parseProxyUrl, splitHostPort } from "./addresses.js";
import { isOlderThan } from "./builds.js";
import { flattenDirectives, NginxConfigError, type NginxDirective } from "./config.js";
import { checkStep } from "./governing.js";
import { effectiveDirectives, effectiveValue, isEnabled } from "./locations.js";
import { escapeUri, logFailure, type NginxRequest, type NginxResponse, querySuffix, redirectUrl } from "./request.js";
import { parseTime } from "./values.js";
import { expandLeniently, expandVariables } from "./variables.js";

/** Servers that are selected round-robin. */
interface UpstreamGroup {
  readonly servers: readonly NetworkAddress[];
  /** Tried only if all other servers fail. */
  readonly backups?: readonly NetworkAddress[];
  nextIndex: number;
}

/** Upstream groups by their name in `proxy_pass`. Names are resolved once, at startup. */
export type Upstreams = ReadonlyMap<string, UpstreamGroup>;

/** Resolves a host of the configuration. The last two parameters are for the error that is thrown on failure. */
async function resolveHost(
  process: Process,
  host: string,
  scheme: string,
  displayName: string,
  configLocation: string,
): Promise<readonly NetworkAddress[]> {
  const { name, port } = splitHostPort(host, scheme);
  const addresses = await resolveAddresses(process, name.replace(/^\[(.*)\]$/, "$1"));
  if (addresses.length === 0)
    throw new NginxConfigError(`host not found in upstream "${displayName}" in ${configLocation}`);
  return addresses.map((address) => ({ address, port }));
}

/** Resolves the servers of an `upstream` block, except Unix sockets. */
async function resolveUpstreamBlock(process: Process, block: readonly NginxDirective[]): Promise<UpstreamGroup> {
  const servers: NetworkAddress[] = [];
  const backups: NetworkAddress[] = [];
  for (const { name, args, sourceLocation } of block) {
    const [host = "", ...parameters] = args;
    if (name !== "server" || host.startsWith("unix:")) continue;
    // With `resolve`, a name need not exist yet.
    if (parameters.includes("resolve") && (await resolveAddresses(process, splitHostPort(host).name)).length === 0)
      continue;
    const addresses = await resolveHost(process, host, "http", host, sourceLocation);
    if (!parameters.includes("down")) (parameters.includes("backup") ? backups : servers).push(...addresses);
  }
  return { servers, backups, nextIndex: 0 };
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

const OTHER_PASS = /^(?:fastcgi|grpc|memcached|scgi|uwsgi)_pass$/;

/** Resolves the upstream servers. Throws NginxConfigError if a host name does not resolve. */
export async function resolveUpstreams(process: Process, config: readonly NginxDirective[]): Promise<Upstreams> {
  const groups = new Map<string, UpstreamGroup>();
  const directives = flattenDirectives(config);
  await checkResolvers(process, directives);
  for (const { args, block = [] } of directives.filter(({ name }) => name === "upstream")) {
    groups.set(args[0].toLowerCase(), await resolveUpstreamBlock(process, block));
  }

  for (const { args, sourceLocation } of directives.filter(({ name }) => name === "proxy_pass")) {
    const [url = ""] = args;
    const target = parseProxyUrl(url);
    if (!target || url.includes("$") || target.host.startsWith("unix:")) continue;
    const { host, scheme } = target;
    if (groups.has(host.toLowerCase())) continue;
    const servers = await resolveHost(process, host, scheme, splitHostPort(host, scheme).name, sourceLocation);
    groups.set(host.toLowerCase(), { servers, nextIndex: 0 });
  }

  // These protocols are not simulated, but nginx does not start without their hosts either.
  for (const { args, sourceLocation } of directives.filter(({ name }) => OTHER_PASS.test(name))) {
    const host = args[0].replace(/^\w+:\/\//, "");
    if (!/^unix:|\$/.test(host) && !groups.has(host.toLowerCase()))
      await resolveHost(process, host, "http", splitHostPort(host).name, sourceLocation);
  }
  return groups;
}

/** How nginx's own resolver words a failure. It ignores other responses, and times out. */
const RESOLVER_ERRORS: Partial<Record<DnsFailure, string>> = {
  SERVFAIL: "2: Server failure",
  NXDOMAIN: "3: Host not found",
  NODATA: "3: Host not found",
  NOTIMP: "4: Unimplemented",
  REFUSED: "5: Operation refused",
};

/**
 * Resolves the host of a `proxy_pass` URL that contains variables. This happens on every request, and does not use the
 * DNS search list. Returns an error message on failure.
 */
async function resolveDynamicUpstream(
  { scope, process }: NginxRequest,
  { host, scheme }: ProxyPass,
): Promise<UpstreamGroup | string> {
  const { name, port } = splitHostPort(host, scheme);
  if (isAddress(name)) return { servers: [{ address: name, port }], nextIndex: 0 };
  if (effectiveDirectives(scope, "resolver").length === 0) return `no resolver defined to resolve ${name}`;
  const found = await getAddressInfo(process, `${name}.`);
  return found instanceof NameResolutionError
    ? `${name} could not be resolved (${RESOLVER_ERRORS[found.failure] ?? "110: Operation timed out"})`
    : { servers: found.map((address) => ({ address, port })), nextIndex: 0 };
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

/** Since this version, requests to upstream servers use HTTP/1.1 and have no `Connection: close` by default. */
const KEEPALIVE_VERSION = "1.29.7";

function buildUpstreamHeaders(context: NginxRequest, target: ProxyPass): readonly (readonly [string, string])[] {
  const { request, scope, version } = context;
  const host = target.host.replace(target.scheme === "https" ? /:443$/ : /:80$/, "");
  context.variables.set("proxy_host", host);
  const configured = effectiveDirectives(scope, "proxy_set_header").map(
    ({ args: [name = "", value = ""] }) => [name, expandLeniently(value, context)] as const,
  );
  const configuredNames = new Set(configured.map(([name]) => name.toLowerCase()));
  const connection = isOlderThan(version, KEEPALIVE_VERSION) ? { Connection: "close" } : {};
  const defaultHeaders = Object.entries({ Host: host, ...connection }).filter(
    ([name]) => !configuredNames.has(name.toLowerCase()),
  );
  const contentLength =
    (request.body.length > 0 || "content-length" in request.headers) && !configuredNames.has("content-length")
      ? [["Content-Length", String(request.body.length)] as const]
      : [];
  const validName = isEnabled(scope, "underscores_in_headers", "off") ? /^[\w-]+$/ : /^[a-z\d-]+$/i;
  const clientHeaders = request.rawHeaders.filter(
    ([name]) =>
      validName.test(name) && !REPLACED_HEADERS.has(name.toLowerCase()) && !configuredNames.has(name.toLowerCase()),
  );
  // Drop the Upgrade header, so that the upstream connection stays plain HTTP.
  if (request.headers.upgrade && configuredNames.has("upgrade")) context.ignored.add("the Upgrade header");
  return [
    ...defaultHeaders,
    ...configured.filter(([name, value]) => value !== "" && name.toLowerCase() !== "upgrade"),
    ...contentLength,
    ...clientHeaders,
  ];
}

function classifyUpstreamError(error: unknown): { status: number; message: string } {
  const cause = error instanceof HostUnreachableError ? (error.cause as SystemError) : error;
  if (cause instanceof OperationTimeoutError || (cause instanceof SystemError && cause.code === "ETIMEDOUT"))
    return {
      status: 504,
      message: "upstream timed out (110: Connection timed out) while connecting to upstream",
    };
  if (error instanceof HostUnreachableError || error instanceof NameResolutionError) {
    // 111 is ECONNREFUSED, and 113 is EHOSTUNREACH.
    const errno = (cause as SystemError).code === "ECONNREFUSED" ? 111 : 113;
    return {
      status: 502,
      message: `connect() failed (${errno}: ${(cause as Error).message}) while connecting to upstream`,
    };
  }
  return {
    status: 502,
    message: "upstream prematurely closed connection while reading response header from upstream",
  };
}

/**
 * Returns the URI to request from the upstream server. If the `proxy_pass` URL has a path, that path replaces the
 * location's prefix. If the URL also has variables, the path replaces the whole request URI.
 */
function upstreamUri(context: NginxRequest, target: ProxyPass, hasVariables: boolean): string {
  const { request, scope, uri, isRedirected } = context;
  if (target.uri === "" && !isRedirected) return request.target;
  if (target.uri !== "" && hasVariables) return target.uri;
  // After a rewrite with `break`, the location's prefix no longer applies.
  const base = context.rewriting === "stay" ? "" : target.uri;
  const rest = base === "" ? uri : uri.slice(scope.path?.length);
  return base + (isRedirected || /^[^?]*%/.test(request.target) ? escapeUri(rest) : rest) + querySuffix(context);
}

function upstreamHttpVersion({ scope, version }: NginxRequest): string {
  const defaultVersion = isOlderThan(version, KEEPALIVE_VERSION) ? "1.0" : "1.1";
  return (effectiveValue(scope, "proxy_http_version") ?? defaultVersion) === "1.0" ? "1.0" : "1.1";
}

/** Yields each server once, in round-robin order, and then the backups. */
function* serversToTry(group: UpstreamGroup): Generator<NetworkAddress> {
  for (const _ of group.servers) yield group.servers[group.nextIndex++ % group.servers.length];
  yield* group.backups ?? [];
}

/** Throws UnsimulatedSetting. Returns the check for a failed attempt, after which nginx might try another server. */
function checkUpstream(
  { scope }: NginxRequest,
  { host }: ProxyPass,
  { servers, backups = [] }: UpstreamGroup,
): () => void {
  checkStep(scope, "proxy");
  const named = effectiveDirectives(scope, "upstream").find(({ args }) => args[0].toLowerCase() === host.toLowerCase());
  const steps = servers.length > 1 ? (["entry", "proxy", "balancing"] as const) : (["entry", "proxy"] as const);
  if (named?.block) for (const step of steps) checkStep({ directives: named.block, parent: undefined }, step);
  return () => {
    if (servers.length + backups.length > 1) checkStep(scope, "retry");
  };
}

/** A large body of a known length is passed on as it arrives. */
function proxiedBody({ method }: NginxRequest, reply: HttpResponse): WebBody | Promise<WebBody> {
  const length = Number(reply.header("content-length"));
  const isLarge = length > PIECE_BYTES && method !== "HEAD" && !reply.header("transfer-encoding");
  return isLarge ? { length, pieces: reply.body } : readResponseBody(reply);
}

/** Forwards a request upstream, and returns the response for the client. */
export async function proxyRequest(
  context: NginxRequest,
  { args: [rawUrl] }: NginxDirective,
  upstreams: Upstreams,
): Promise<NginxResponse> {
  const hasVariables = rawUrl.includes("$");
  const expanded = expandVariables(rawUrl, context);
  const target = parseProxyUrl(expanded);
  if (!target) return logFailure(context, 500, `invalid URL prefix in "${expanded}"`);
  if (target.host.startsWith("unix:")) refuseRequest("proxy_pass (socket)");
  if (target.host === "") return logFailure(context, 500, `no host in upstream "${target.uri}"`);
  if (!isValidPort(splitHostPort(target.host).port))
    return logFailure(context, 500, `invalid port in upstream "${target.host}${target.uri}"`);
  const group = upstreams.get(target.host.toLowerCase()) ?? (await resolveDynamicUpstream(context, target));
  if (typeof group === "string") return logFailure(context, 502, group);
  return sendToGroup(context, target, group, hasVariables);
}

async function sendToGroup(
  context: NginxRequest,
  target: ProxyPass,
  group: UpstreamGroup,
  hasVariables: boolean,
): Promise<NginxResponse> {
  const { request, process, scope } = context;
  const checkRetry = checkUpstream(context, target, group);
  const uri = upstreamUri(context, target, hasVariables);
  if (uri.includes(" ")) context.ignored.add("a space in a proxied URI");
  const headers = buildUpstreamHeaders(context, target);
  const problem = describeInvalidHeader(headers);
  if (problem) return logFailure(context, 500, `mockube: a malformed request is not simulated: ${problem}`);
  const timeoutOf = (name: string): number => Math.min(parseTime(effectiveValue(scope, name) ?? "60s"), 2 ** 31 - 1);
  let failure: NginxResponse | undefined;
  for (const { address, port } of serversToTry(group)) {
    const url = new URL(`${target.scheme}://${address.includes(":") ? `[${address}]` : address}:${port}${uri}`);
    try {
      const pendingReply = sendRequest(process, {
        method: context.method,
        url,
        target: escapeNonAscii(uri.replace(/^\?/, "/?")),
        version: upstreamHttpVersion(context),
        headers,
        headerEncoding: "latin1",
        body: request.body,
        connectBy: process.now() + timeoutOf("proxy_connect_timeout"),
        tls: { skipsVerification: true },
      });
      const reply = await withTimeout(process, timeoutOf("proxy_read_timeout"), pendingReply);
      if (reply.status >= 400) checkRetry();
      return toProxiedResponse(context, hasVariables ? undefined : target, reply, await proxiedBody(context, reply));
    } catch (error) {
      if (error instanceof ProcessEnded || error instanceof UnsimulatedSetting) throw error;
      checkRetry();
      const { status, message } = classifyUpstreamError(error);
      context.errors.push({ message, upstream: url.href });
      failure = { status };
    }
  }
  return failure ?? logFailure(context, 502, "no live upstreams while connecting to upstream");
}

/** The spelling of the response headers that are later looked up by name, by their lowercase names. */
const CANONICAL_HEADER_NAMES = new Map([
  ["content-type", "Content-Type"],
  ["location", "Location"],
  ["www-authenticate", "WWW-Authenticate"],
]);

/** Makes a redirect to the upstream server point at this location. Source: nginx.org/r/proxy_redirect. */
function rewriteRedirect(context: NginxRequest, { scheme, host, uri }: ProxyPass, url: string): string {
  const { scope } = context;
  const prefix = `${scheme}://${host}${uri || "/"}`;
  if (!url.startsWith(prefix) || effectiveValue(scope, "proxy_redirect") === "off") return url;
  return redirectUrl(context, (uri ? toHeaderBytes(scope.path ?? "") : "/") + url.slice(prefix.length));
}

/** `target` is undefined if its URL has variables. Redirects then stay as they are. */
function toProxiedResponse(
  context: NginxRequest,
  target: ProxyPass | undefined,
  reply: HttpResponse,
  body: WebBody,
): NginxResponse {
  const headers: Record<string, string | string[]> = {};
  // Neither an error page nor a hidden header may disguise another server's refusal.
  const refused = reply.header(UNSIMULATED_HEADER);
  if (refused !== undefined) refuseRequest(fromHeaderBytes(refused));
  const namesIn = (directive: string): string[] =>
    effectiveDirectives(context.scope, directive).flatMap(({ args }) => args.map((name) => name.toLowerCase()));
  if (reply.header("x-accel-redirect") && !namesIn("proxy_ignore_headers").includes("x-accel-redirect"))
    refuseRequest("the X-Accel-Redirect header");
  if (reply.header("location")) checkStep(context.scope, "proxiedRedirect");
  const hidden = namesIn("proxy_hide_header");
  for (const [name, value] of reply.headers) {
    const lowerName = name.toLowerCase();
    if (HIDDEN_HEADERS.has(lowerName) || hidden.includes(lowerName) || lowerName.startsWith("x-accel-")) continue;
    const headerName = CANONICAL_HEADER_NAMES.get(lowerName) ?? name;
    const rewritten = headerName === "Location" && target ? rewriteRedirect(context, target, value) : value;
    const existing = headers[headerName];
    headers[headerName] = existing === undefined ? rewritten : [existing, rewritten].flat();
  }
  const length = reply.header("content-length");
  if (context.method === "HEAD" && length !== undefined) headers["Content-Length"] = length;
  return { status: reply.status, headers, body, isProxied: true };
}
