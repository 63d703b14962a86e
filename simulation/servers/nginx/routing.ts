/** Takes a request through locations, internal redirects and error pages, until it has a response. */
import { toHeaderBytes } from "../../../api/http/headers.js";
import { isYieldDue, withWorkLimit } from "../../../api/machinery/work.js";
import { splitTarget } from "../web/text.js";
import { applyRealAddress, checkAccess } from "./access.js";
import { directivesNamed, type NginxDirective } from "./config.js";
import { checkStep } from "./governing.js";
import {
  createBranch,
  effectiveDirectives,
  effectiveValue,
  isEnabled,
  type NginxScope,
  selectLocation,
} from "./locations.js";
import {
  escapeUri,
  type LocationResult,
  logFailure,
  type NginxRequest,
  type NginxResponse,
  querySuffix,
  REDIRECT_STATUSES,
} from "./request.js";
import { runRewrites } from "./rewrite.js";
import { serveStatic, tryFiles } from "./static.js";
import { proxyRequest, type Upstreams } from "./upstream.js";
import { parseSize } from "./values.js";
import { expandVariables, storeCaptures } from "./variables.js";

/** Source: nginx.org/r/internal. */
const MAX_INTERNAL_REDIRECTS = 10;

/** With these statuses and no text, nginx closes the connection. */
export const closesConnection = ({ status, body }: NginxResponse): boolean =>
  body === undefined && [408, 444, 499].includes(status);

/** A request with another method than those of `limit_except` is handled by its block. GET includes HEAD. */
function limitByMethod(location: NginxScope, method: string): NginxScope {
  const [limit] = directivesNamed(location.directives, "limit_except");
  const isListed = (name: string): boolean => name === method || (name === "GET" && method === "HEAD");
  if (!limit || limit.args.some((name) => isListed(name.toUpperCase()))) return location;
  return createBranch(location, limit.block ?? [], "limit_except");
}

/** Source: nginx.org/r/stub_status. A request counts as soon as its head is complete, so none is being read. */
function statusPage({ counts: { open, accepted, requests, pending }, method }: NginxRequest): NginxResponse {
  if (method !== "GET" && method !== "HEAD") return { status: 405 };
  const body = `Active connections: ${open} \nserver accepts handled requests\n ${accepted} ${accepted} ${requests} \nReading: 0 Writing: ${pending} Waiting: ${Math.max(0, open - pending)} \n`;
  return { status: 200, headers: { "Content-Type": "text/plain" }, body };
}

const findErrorPage = (scope: NginxScope, status: number): NginxDirective | undefined =>
  effectiveDirectives(scope, "error_page").find(({ args }) => args.slice(0, -1).includes(String(status)));

export class RequestRouter {
  private redirectCount = 0;
  private isInErrorPage = false;

  constructor(
    private readonly context: NginxRequest,
    private readonly upstreams: Upstreams,
  ) {}

  /** `refusal` is the status of a request that is too malformed to have a location. */
  async respond(refusal: number | undefined): Promise<NginxResponse> {
    const { site, request } = this.context;
    checkStep(site, "entry");
    if (request.isSecure) checkStep(site, "tls");
    if (/^[^?]*\/\//.test(request.target)) checkStep(site, "doubleSlash");
    applyRealAddress(this.context);
    const response = refusal ? { status: refusal } : await this.follow(await this.enterServer());
    return response.body === undefined && !closesConnection(response) ? this.applyErrorPage(response) : response;
  }

  private async enterServer(): Promise<LocationResult> {
    const { context } = this;
    if (isYieldDue()) await context.process.turn();
    context.scope = context.site;
    context.rewriting = undefined;
    return withWorkLimit("request", () => runRewrites(context)) ?? this.findLocation();
  }

  private findLocation(): LocationResult | Promise<LocationResult> {
    const { context } = this;
    if (context.rewriting === "search") context.rewriting = undefined;
    const { scope, matches, lacksSlash, error } = selectLocation(context.site, context.uri);
    if (error) return logFailure(context, 500, error);
    context.scope = scope;
    for (const match of matches) storeCaptures(context, match);
    if (!context.isInternal && effectiveDirectives(scope, "internal").length > 0) return { status: 404 };
    const { length } = context.request.body;
    const limit = parseSize(effectiveValue(scope, "client_max_body_size") ?? "1m");
    if (limit > 0 && length > limit && !this.isInErrorPage)
      return logFailure(context, 413, `client intended to send too large body: ${length} bytes`);
    if (lacksSlash) return { status: 301, headers: { Location: `${escapeUri(context.uri)}/${querySuffix(context)}` } };
    return this.enterLocation();
  }

  private async enterLocation(): Promise<LocationResult> {
    const { context } = this;
    context.scope = limitByMethod(context.scope, context.method);
    checkStep(context.scope, "entry");
    const returned = context.scope === context.site ? undefined : withWorkLimit("request", () => runRewrites(context));
    if (returned) return returned;
    if (context.rewriting !== "search") return this.produceContent();
    if (++this.redirectCount > MAX_INTERNAL_REDIRECTS)
      return logFailure(context, 500, `rewrite or internal redirection cycle while processing "${context.uri}"`);
    if (isYieldDue()) await context.process.turn();
    return this.findLocation();
  }

  private async produceContent(): Promise<LocationResult> {
    const { context } = this;
    const { scope } = context;
    applyRealAddress(context);
    checkStep(scope, "access");
    const denial = checkAccess(context);
    if (denial) return denial;
    const find = (name: string): NginxDirective | undefined => scope.directives.find((own) => own.name === name);
    const candidates = find("try_files");
    const fallback = candidates && tryFiles(context, candidates);
    if (fallback) return fallback;
    checkStep(scope, "content");
    const proxyPass = find("proxy_pass");
    if (!proxyPass) return find("stub_status") ? statusPage(context) : serveStatic(context);
    const response = await proxyRequest(context, proxyPass, this.upstreams);
    const { status, headers: { "WWW-Authenticate": challenge } = {} } = response;
    if (!isEnabled(scope, "proxy_intercept_errors", "off") || !findErrorPage(scope, status)) return response;
    return { status, headers: status === 401 && challenge ? { "WWW-Authenticate": challenge } : {} };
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
    context.isInternal = true;
    if (isNamed) {
      if (context.rewriting === "search") context.rewriting = undefined;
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
    const { scope } = context;
    const args = findErrorPage(scope, failure.status)?.args;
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
    if (page.body === undefined) checkStep(scope, "failedErrorPage");
    const status = page.body === undefined ? page.status : forcedStatus || page.status;
    return { ...page, status, headers: { ...failure.headers, ...page.headers } };
  }
}
