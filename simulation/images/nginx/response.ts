/**
 * Builds nginx's responses. `handleLocation` applies the matching location's `return`, `proxy_pass`, `try_files` or
 * static files. `finalResponse` then adds error pages and headers. A site is a `server` block, whose own directives are
 * the last entry of `outerDirectives`.
 */

import { fromHeaderBytes, toHeaderBytes } from "../../../api/http/headers.js";
import { escapePath } from "../../../api/machinery/url.js";
import { SystemError } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import type { Process } from "../../program.js";
import type { WebRequest, WebResponse } from "../web/http.js";
import { contentTypeFor } from "../web/types.js";
import { escapeCapture } from "./captures.js";
import type { NginxDirective } from "./config.js";
import { defaultStatusPage, formatErrno } from "./messages.js";
import { effectiveDirectives, type NginxLocation, type NginxSite, selectLocation } from "./sites.js";

export interface NginxRequest {
  readonly site: NginxSite;
  readonly location: NginxLocation | undefined;
  readonly port: number;
  readonly isSecure: boolean;
  readonly request: WebRequest;
  readonly process: Process;
  /** The files as the worker's user sees them. Logs are opened by the master, through `process`. */
  readonly files: ProcessFiles;
  /** The value of the Server header, such as `nginx/1.27.5`. */
  readonly serverHeader: string;
}

interface NginxResponse extends WebResponse {
  readonly status: number;
  /** The message for the error log. */
  readonly errorLogMessage?: string;
}

export interface LocationResult extends NginxResponse {
  readonly location?: NginxLocation | undefined;
  /** The `proxy_pass` directive, if the request must be proxied. */
  readonly proxyPass?: NginxDirective;
  /** The upstream URL, for the error log. */
  readonly upstream?: string;
  /** The response comes from an upstream server, and is passed on unchanged. */
  readonly isProxied?: true;
}

const hostOf = ({ request, process }: NginxRequest): string =>
  (request.headers.host ?? process.machine.network.address).replace(/:\d+$/, "");

const queryOf = ({ request }: NginxRequest): string => request.target.replace(/^[^?]*\??/, "");

/** Built-in variables. They are computed lazily, because most responses need none. */
const VARIABLES: Readonly<Record<string, (context: NginxRequest) => string>> = {
  uri: ({ request }) => request.path,
  document_uri: ({ request }) => request.path,
  request_uri: ({ request }) => request.target,
  args: queryOf,
  query_string: queryOf,
  is_args: (context) => (queryOf(context) === "" ? "" : "?"),
  host: (context) => fromHeaderBytes(hostOf(context)),
  hostname: ({ process }) => process.machine.hostname,
  scheme: ({ isSecure }) => (isSecure ? "https" : "http"),
  https: ({ isSecure }) => (isSecure ? "on" : ""),
  request_method: ({ request }) => request.method,
  request: ({ request }) => `${request.method} ${request.target} HTTP/${request.version}`,
  server_protocol: ({ request }) => `HTTP/${request.version}`,
  server_port: ({ port }) => String(port),
  server_addr: ({ process }) => process.machine.network.address,
  server_name: (context) => fromHeaderBytes(hostOf(context)),
  remote_addr: ({ request }) => request.remoteAddress,
  remote_port: ({ request }) => request.remoteEndpoint.slice(request.remoteEndpoint.lastIndexOf(":") + 1),
  remote_user: () => "",
  nginx_version: ({ serverHeader }) => serverHeader.slice("nginx/".length),
  time_iso8601: ({ process }) => new Date(process.now()).toISOString().replace(/\.\d+Z/, "+00:00"),
  msec: ({ process }) => (process.now() / 1000).toFixed(3),
};

/** Replaces `$uri`, `${host}` and other variables with their values. */
export const expandVariables = (text: string, context: NginxRequest): string =>
  text.includes("$") ? fromHeaderBytes(expandHeader(text, context)) : text;

/** Like `expandVariables`, but returns bytes, so that those of `$http_…` pass unchanged. */
export function expandHeader(
  text: string,
  context: NginxRequest,
  extraVariables: Readonly<Record<string, string>> = {},
): string {
  return toHeaderBytes(text).replace(
    /\$(?:\{(\w+)\}|([1-9]|\w+))/g,
    (_, braced: string | undefined, bareName: string | undefined) =>
      variableValue(braced ?? bareName ?? "", context, extraVariables),
  );
}

/** Returns the bytes of a variable, or "" if the variable is unknown. */
function variableValue(name: string, context: NginxRequest, extraVariables: Readonly<Record<string, string>>): string {
  if (Object.hasOwn(extraVariables, name)) return extraVariables[name];
  if (Object.hasOwn(VARIABLES, name)) return toHeaderBytes(VARIABLES[name](context));
  if (name.startsWith("arg_")) return toHeaderBytes(context.request.query.get(name.slice("arg_".length)) ?? "");
  if (name.startsWith("http_"))
    return String(context.request.headers[name.slice("http_".length).replaceAll("_", "-")] ?? "");

  const { site, location } = context;
  const match = location?.match;
  if (/^[1-9]$/.test(name)) return toHeaderBytes(match?.groups[Number(name)] ?? "");
  if (match?.namedGroups.has(name)) return toHeaderBytes(match.namedGroups.get(name) ?? "");

  const scopes = [location?.directives ?? [], site.outerDirectives.at(-1) ?? []];
  const setDirective = scopes.flat().find((directive) => directive.name === "set" && directive.args[0] === `$${name}`);
  if (!setDirective) return "";
  const captures = match?.groups.map((text = "") => toHeaderBytes(escapeCapture(text, context.request.target)));
  const numberedVariables = Object.fromEntries(captures?.entries() ?? []);
  // While expanding a variable's value, treat references to that same variable as empty. This prevents infinite
  // recursion.
  return expandHeader(setDirective.args[1] ?? "", context, { ...extraVariables, ...numberedVariables, [name]: "" });
}

/** The absolute URL of a redirect. Source: ngx_http_header_filter. */
function redirectUrl(context: NginxRequest, location: NginxLocation | undefined, to: string): string {
  const isOff = (name: string): boolean => effectiveDirectives(context.site, location, name)[0]?.args[0] === "off";
  if (!to.startsWith("/") || isOff("absolute_redirect")) return to;
  const isDefaultPort = context.port === (context.isSecure ? 443 : 80);
  const scheme = context.isSecure ? "https" : "http";
  const portSuffix = isDefaultPort || isOff("port_in_redirect") ? "" : `:${context.port}`;
  return `${scheme}://${hostOf(context)}${portSuffix}${to}`;
}

/** Handles the `return` directive: `return 200 "text"`, `return 301 URL` or `return URL`. */
function handleReturn(context: NginxRequest, { args }: NginxDirective, defaultType: string): NginxResponse {
  const hasStatusCode = /^\d{3}$/.test(args[0] ?? "");
  const status = hasStatusCode ? Number(args[0]) : 302;
  const text = expandVariables((hasStatusCode ? args[1] : args[0]) ?? "", context);
  if ([301, 302, 303, 307, 308].includes(status)) return { status, headers: { Location: toHeaderBytes(text) } };
  return { status, headers: { "Content-Type": defaultType }, ...(args.length > 1 ? { body: text } : {}) };
}

const MS_PER_SECOND = 1000;

function fileReply(files: ProcessFiles, path: string, defaultType: string): NginxResponse {
  const { modified, size } = files.stat(path);
  const etag = `"${Math.floor(modified / MS_PER_SECOND).toString(16)}-${size.toString(16)}"`;
  const headers = {
    "Content-Type": contentTypeFor(path) ?? defaultType,
    "Last-Modified": new Date(modified).toUTCString(),
    ETag: etag,
    "Accept-Ranges": "bytes",
  };
  return { status: 200, headers, body: files.read(path) };
}

/** Serves the file or directory index for a path, or an error. */
function serveStatic(
  context: NginxRequest,
  location: NginxLocation | undefined,
  uri: string,
  defaultType: string,
): NginxResponse {
  const { site, files } = context;
  // Unlike `root`, `alias` is not inherited, and it replaces the location's prefix of the URI. In a location with a
  // regular expression, it replaces the whole URI.
  const [alias] = effectiveDirectives({ ...site, outerDirectives: [] }, location, "alias");
  const [root] = effectiveDirectives(site, location, "root");
  const base = expandVariables(alias?.args[0] ?? root?.args[0] ?? "/etc/nginx/html", context);
  const aliasedLength = location?.kind === "regex" ? uri.length : location?.path.length;
  let path = base + (alias ? uri.slice(aliasedLength) : uri);
  const names = effectiveDirectives(site, location, "index")[0]?.args ?? ["index.html"];
  try {
    if (files.kind(path) !== "directory") return fileReply(files, path, defaultType);
    if (!uri.endsWith("/")) return { status: 301, headers: { Location: `${escapePath(uri)}/` } };
    const index = names
      .map((name) => (name.startsWith("/") ? base + name : path + name))
      .find((candidate) => files.kind(candidate) === "file");
    if (index) {
      path = index;
      return fileReply(files, index, defaultType);
    }
    if (effectiveDirectives(site, location, "autoindex")[0]?.args[0] === "on")
      return directoryListing(files, path, uri);
    return { status: 403, errorLogMessage: `directory index of "${path}" is forbidden` };
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    // Source: ngx_http_index_error.
    if (error.code === "EACCES" && path.endsWith("/"))
      return { status: 403, errorLogMessage: `"${path}${names[0]}" is forbidden ${formatErrno(error)}` };
    return {
      status: error.code === "EACCES" ? 403 : 404,
      errorLogMessage: `open() "${path}" failed ${formatErrno(error)}`,
    };
  }
}

function directoryListing(files: ProcessFiles, path: string, uri: string): NginxResponse {
  const names = files.names(path).map((name) => (files.kind(path + name) === "directory" ? `${name}/` : name));
  const links = ["../", ...names].map((name) => `<a href="${encodeURI(name)}">${name}</a>\r\n`).join("");
  const head = `<html>\r\n<head><title>Index of ${uri}</title></head>\r\n<body>\r\n<h1>Index of ${uri}</h1><hr><pre>`;
  return {
    status: 200,
    headers: { "Content-Type": "text/html" },
    body: `${head}${links}</pre><hr></body>\r\n</html>\r\n`,
  };
}

/**
 * Serves the first argument of `try_files` that exists. The last argument is the fallback: a URI, or a status such as
 * `=404`.
 */
function tryFiles(
  context: NginxRequest,
  location: NginxLocation | undefined,
  { args }: NginxDirective,
  defaultType: string,
): NginxResponse {
  const [root] = effectiveDirectives(context.site, location, "root");
  const base = expandVariables(root?.args[0] ?? "/etc/nginx/html", context);
  const candidates = args.slice(0, -1).map((arg) => expandVariables(arg, context));
  const found = candidates.find((uri) => context.files.kind(base + uri) === (uri.endsWith("/") ? "directory" : "file"));
  const fallback = expandVariables(args.at(-1) ?? "=404", context);
  if (found !== undefined) return serveStatic(context, location, found, defaultType);
  return fallback.startsWith("=")
    ? { status: Number(fallback.slice(1)) }
    : serveStatic(context, location, fallback.replace(/\?.*/s, ""), defaultType);
}

/** nginx's internal status for a request without TLS on a TLS port. The client sees 400. */
const HTTP_TO_HTTPS = 497;

export function handleLocation(context: NginxRequest): LocationResult {
  const { site, location, request } = context;
  if (context.isSecure && !request.isSecure) return { status: HTTP_TO_HTTPS };
  const defaultType = effectiveDirectives(site, location, "default_type")[0]?.args[0] ?? "text/plain";
  // A `return` in the `server` block takes precedence over one in the location.
  const returnDirective =
    site.outerDirectives.at(-1)?.find(({ name }) => name === "return") ??
    location?.directives.find(({ name }) => name === "return");
  if (returnDirective) return { ...handleReturn(context, returnDirective, defaultType), location };
  if (location?.matchError) return { status: 500, errorLogMessage: location.matchError };
  const proxyPass = location?.directives.find(({ name }) => name === "proxy_pass");
  // This status is never sent. The caller sees `proxyPass`, and proxies the request instead.
  if (proxyPass) return { status: 502, location, proxyPass };
  if (request.method !== "GET" && request.method !== "HEAD") return { status: 405, location };
  const [tryFilesDirective] = effectiveDirectives(site, location, "try_files");
  const response = tryFilesDirective
    ? tryFiles(context, location, tryFilesDirective, defaultType)
    : serveStatic(context, location, request.path, defaultType);
  return { ...response, location };
}

/**
 * Builds the response for a matching `error_page` directive, which names either a local page or a redirect URL. Returns
 * undefined if none matches, or if the page cannot be served. Source: ngx_http_send_error_page.
 */
function errorPage(
  context: NginxRequest,
  location: NginxLocation | undefined,
  status: number,
): NginxResponse | undefined {
  const errorPageDirective = effectiveDirectives(context.site, location, "error_page").find(({ args }) =>
    args.slice(0, -1).includes(String(status)),
  );
  if (!errorPageDirective) return undefined;

  const { args } = errorPageDirective;
  const target = args.at(-1) ?? "";
  if (/^https?:/.test(target))
    return { status: args.includes("=301") ? 301 : 302, headers: { Location: expandHeader(target, context) } };
  const pageLocation = selectLocation(context.site, target);
  if (pageLocation?.matchError) return { status: 500, errorLogMessage: pageLocation.matchError };
  const customPage = serveStatic(context, pageLocation, target, "text/html");
  if (customPage.status !== 200 || customPage.body === undefined) return undefined;
  // `=404` replaces the status, and a bare `=` takes that of the page.
  const override = args.at(-2) ?? "";
  return { status: override.startsWith("=") ? Number(override.slice(1)) || 200 : status, body: customPage.body };
}

/** Builds the final response, applying error pages. */
export function finalResponse(context: NginxRequest, { location, isProxied, ...found }: LocationResult): NginxResponse {
  const { site, serverHeader } = context;
  const response = { ...found, ...(isProxied ? {} : errorPage(context, location, found.status)) };
  const { status } = response;
  const addedHeaders = effectiveDirectives(site, location, "add_header")
    .filter(({ args }) => status < 400 || args[2] === "always")
    .map(({ args: [name = "", value = ""] }) => [name, expandHeader(value, context)] as const);
  const headers: Record<string, string | string[]> = {
    "Content-Type": "text/html",
    ...response.headers,
    ...Object.fromEntries(addedHeaders),
  };
  if (typeof headers.Location === "string") headers.Location = redirectUrl(context, location, headers.Location);
  return {
    ...response,
    status: status === HTTP_TO_HTTPS ? 400 : status,
    headers,
    body: response.body ?? defaultStatusPage(status, serverHeader),
  };
}
