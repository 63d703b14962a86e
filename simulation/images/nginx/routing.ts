/** Takes a request through locations, internal redirects and error pages, until it has a response. */
import { fromHeaderBytes, toHeaderBytes } from "../../../api/http/headers.js";
import { isYieldDue } from "../../../api/machinery/work.js";
import { splitTarget } from "../web/text.js";
import { escapeCapture } from "./captures.js";
import { directivesNamed } from "./config.js";
import { effectiveDirectives, effectiveValue, selectLocation } from "./locations.js";
import {
  escapeUri,
  type LocationResult,
  logFailure,
  type NginxRequest,
  type NginxResponse,
  querySuffix,
} from "./request.js";
import { contentTypeHeader, serveStatic, tryFiles } from "./static.js";
import { proxyRequest, type Upstreams } from "./upstream.js";
import { parseSize } from "./values.js";
import { expandToBytes, expandVariables } from "./variables.js";

export const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
/** Source: nginx.org/r/internal. */
const MAX_INTERNAL_REDIRECTS = 10;
/** Each `set` can double a value. */
const MAX_VARIABLE_BYTES = 32_768;

/** With these statuses and no text, nginx closes the connection. */
export const closesConnection = ({ status, body }: NginxResponse): boolean =>
  body === undefined && [408, 444, 499].includes(status);

/** Handles `return 200 "text"`, `return 301 URL` or `return URL`. */
function handleReturn(context: NginxRequest, args: readonly string[]): NginxResponse {
  const [code, text = ""] = /^\d+$/.test(args[0]) ? args : ["302", ...args];
  const status = Number(code);
  context.variables.set("status", code);
  const bytes = expandToBytes(text, context);
  if (REDIRECT_STATUSES.includes(status)) return { status, headers: { Location: bytes } };
  if (status >= 400 && text === "") return { status };
  return { status, headers: contentTypeHeader(context), body: Buffer.from(bytes, "latin1") };
}

/** Runs the current block's `set` directives in order, up to its first `return`. Inner blocks inherit neither. */
function runSetAndReturn(context: NginxRequest): NginxResponse | undefined {
  for (const { name, args } of context.scope.directives) {
    if (name === "return") return handleReturn(context, args);
    if (name !== "set") continue;
    const captures = context.captures.map((text = "") => escapeCapture(text, context.request.target));
    const value = expandToBytes(args[1], { ...context, captures });
    if (value.length > MAX_VARIABLE_BYTES) context.ignored.add(`a value of more than ${MAX_VARIABLE_BYTES} bytes`);
    else if (args[0] === "$args") {
      context.query = fromHeaderBytes(value);
      context.isRedirected = true;
    } else context.variables.set(args[0].slice(1).toLowerCase(), value);
  }
  return undefined;
}

export class RequestRouter {
  private redirectCount = 0;
  private isInErrorPage = false;

  constructor(
    private readonly context: NginxRequest,
    private readonly upstreams: Upstreams,
  ) {}

  /** `refusal` is the status of a request that is too malformed to have a location. */
  async respond(refusal: number | undefined): Promise<NginxResponse> {
    const response = refusal ? { status: refusal } : await this.follow(await this.enterServer());
    return response.body === undefined && !closesConnection(response) ? this.applyErrorPage(response) : response;
  }

  private async enterServer(): Promise<LocationResult> {
    const { context } = this;
    if (isYieldDue()) await context.process.turn();
    context.scope = context.site;
    const returned = runSetAndReturn(context);
    if (returned) return returned;

    const { scope, matches, lacksSlash, error } = selectLocation(context.site, context.uri);
    if (error) return logFailure(context, 500, error);
    context.scope = scope;
    for (const { groups, namedGroups } of matches) {
      context.captures = groups;
      for (const [name, value = ""] of namedGroups) context.variables.set(name.toLowerCase(), toHeaderBytes(value));
    }
    const { length } = context.request.body;
    const limit = parseSize(effectiveValue(scope, "client_max_body_size") ?? "1m");
    if (limit > 0 && length > limit && !this.isInErrorPage)
      return logFailure(context, 413, `client intended to send too large body: ${length} bytes`);
    if (lacksSlash) return { status: 301, headers: { Location: `${escapeUri(context.uri)}/${querySuffix(context)}` } };
    return this.enterLocation();
  }

  private async enterLocation(): Promise<LocationResult> {
    const { context } = this;
    const { scope, site } = context;
    const returned = scope === site ? undefined : runSetAndReturn(context);
    if (returned) return returned;
    const [candidates] = directivesNamed(scope.directives, "try_files");
    const fallback = candidates && tryFiles(context, candidates);
    if (fallback) return fallback;
    const [proxyPass] = directivesNamed(scope.directives, "proxy_pass");
    return proxyPass ? proxyRequest(context, proxyPass, this.upstreams) : serveStatic(context);
  }

  private async follow(result: LocationResult): Promise<NginxResponse> {
    if ("status" in result) return result;
    const { context } = this;
    const { redirect } = result;
    const isNamed = redirect.startsWith("@");
    if (++this.redirectCount > MAX_INTERNAL_REDIRECTS) {
      const action = isNamed ? "redirect to named location" : "internally redirecting to";
      return logFailure(context, 500, `rewrite or internal redirection cycle while ${action} "${redirect}"`);
    }
    if (isNamed) {
      const location = context.site.locations.find(({ kind, path }) => kind === "named" && path === redirect);
      if (!location) return logFailure(context, 500, `could not find named location "${redirect}"`);
      context.scope = location;
      return this.follow(await this.enterLocation());
    }
    const target = "query" in result ? { path: redirect, query: result.query } : splitTarget(redirect);
    context.uri = target.path;
    context.query = target.query;
    context.isRedirected = true;
    return this.follow(await this.enterServer());
  }

  /** If the page itself fails, the client gets that failure. Source: nginx.org/r/error_page. */
  private async applyErrorPage(failure: NginxResponse): Promise<NginxResponse> {
    const { context } = this;
    const pages = effectiveDirectives(context.scope, "error_page");
    const args = pages.find((page) => page.args.slice(0, -1).includes(String(failure.status)))?.args;
    if (!args || this.redirectCount > MAX_INTERNAL_REDIRECTS) return failure;

    const [override, template] = args.slice(-2);
    // `=404` replaces the status. A bare `=` gives 0, and keeps the page's own status.
    const newStatus = override.startsWith("=") ? Number(override.slice(1)) : undefined;
    const target = expandVariables(template, context);
    if (!/^[/@]/.test(target)) {
      const status = REDIRECT_STATUSES.find((code) => code === newStatus) ?? 302;
      return { status, headers: { Location: toHeaderBytes(target) } };
    }
    if (target.startsWith("/") && context.method !== "HEAD") context.method = "GET";
    this.isInErrorPage = true;
    const forcedStatus = newStatus ?? failure.status;
    if (forcedStatus) context.variables.set("status", String(forcedStatus));
    const page = await this.follow({ redirect: target });
    const status = page.body === undefined ? page.status : forcedStatus || page.status;
    return { ...page, status, headers: { ...failure.headers, ...page.headers } };
  }
}
