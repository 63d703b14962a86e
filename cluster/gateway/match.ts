/** Pure functions that find the listener and the rule for a request. */

import { canonicalHeaderName } from "../../api/http/headers.js";
import type {
  GatewayListener,
  GatewayRoute,
  HTTPRouteMatch,
  HTTPRouteRule,
  HTTPValueMatch,
} from "../../api/kinds/gateway-api.js";
import { compareValues } from "../../api/machinery/compare.js";
import { RegExpError } from "../../api/regexp/index.js";
import { keyOf } from "../../client/api.js";
import { compileMatchPattern } from "../../controllers/gateway/routes.js";
import type { ProxyHeaders } from "../../server/proxy/headers.js";

export interface GatewayRequest {
  readonly method: string;
  /** In lower case, and without a port. */
  readonly host: string;
  /** As the client sent it. */
  readonly path: string;
  /** The query string with its leading `?`, or "". */
  readonly query: string;
  readonly headers: ProxyHeaders;
}

export interface MatchedRule {
  readonly route: GatewayRoute;
  readonly rule: HTTPRouteRule;
  readonly match: HTTPRouteMatch;
}

/** Lists the hostnames that match a host, the most specific first: `a.b.c`, `*.b.c`, `*.c`, and "" for any. */
export function hostnamesMatching(host: string): string[] {
  const wildcards = [...host.matchAll(/(?<=.)\./g)].map(({ index }) => `*${host.slice(index)}`);
  return [host, ...wildcards, ""];
}

/** Only the most specific listener gets a host's requests, even if it has no route for them. */
export const matchListener = <T extends GatewayListener>(listeners: readonly T[], host: string): T | undefined =>
  hostnamesMatching(host).flatMap((wanted) => listeners.filter(({ hostname = "" }) => hostname === wanted))[0];

export const withoutTrailingSlash = (path: string): string => (path.endsWith("/") ? path.slice(0, -1) : path);

function matchesText(type: string, value: string, text: string | null | undefined): boolean {
  if (typeof text !== "string") return false;
  if (type === "PathPrefix") return `${text}/`.startsWith(`${withoutTrailingSlash(value)}/`);
  if (type !== "RegularExpression") return text === value;
  const pattern = compileMatchPattern(value);
  return !(pattern instanceof RegExpError) && pattern.test(text);
}

/** Of header matches whose names differ only in case, the first one counts. */
const distinctHeaders = ({ headers = [] }: HTTPRouteMatch): HTTPValueMatch[] =>
  headers.filter((header) => header === headers.find(({ name }) => name.toLowerCase() === header.name.toLowerCase()));

function matchesRequest(match: HTTPRouteMatch, request: GatewayRequest): boolean {
  const { path, method = request.method, queryParams = [] } = match;
  const hasHeader = ({ type = "Exact", name, value }: HTTPValueMatch): boolean =>
    matchesText(type, value, request.headers.get(canonicalHeaderName(name))?.join(","));
  const hasParameter = ({ type = "Exact", name, value }: HTTPValueMatch): boolean =>
    matchesText(type, value, new URLSearchParams(request.query).get(name));
  return (
    method === request.method &&
    matchesText(path?.type ?? "PathPrefix", path?.value ?? "/", request.path) &&
    distinctHeaders(match).every(hasHeader) &&
    queryParams.every(hasParameter)
  );
}

/** From the lowest precedence to the highest. The specification leaves the place of regular expressions open. */
const PATH_TYPES = ["PathPrefix", "RegularExpression", "Exact"];

/** Source: the order of precedence in the reference of HTTPRouteRule.matches. */
function comparePrecedence(a: MatchedRule, b: MatchedRule): number {
  const higherFirst = (score: (match: HTTPRouteMatch) => number): number => score(b.match) - score(a.match);
  return (
    higherFirst(({ path }) => PATH_TYPES.indexOf(path?.type ?? "PathPrefix")) ||
    higherFirst(({ path }) => withoutTrailingSlash(path?.value ?? "/").length) ||
    higherFirst(({ method }) => (method ? 1 : 0)) ||
    higherFirst((match) => distinctHeaders(match).length) ||
    higherFirst(({ queryParams = [] }) => queryParams.length) ||
    compareValues(a.route.metadata.creationTimestamp ?? "", b.route.metadata.creationTimestamp ?? "") ||
    compareValues(keyOf(a.route), keyOf(b.route))
  );
}

/** Lists the rules that match a request, the best first. Equal rules of one route keep their order. */
export function matchRules(routes: readonly GatewayRoute[], request: GatewayRequest): MatchedRule[] {
  const matched: MatchedRule[] = [];
  for (const route of routes) {
    for (const rule of route.spec?.rules ?? []) {
      const matches = rule.matches?.length ? rule.matches : [{}];
      for (const match of matches) if (matchesRequest(match, request)) matched.push({ route, rule, match });
    }
  }
  return matched.sort(comparePrecedence);
}
