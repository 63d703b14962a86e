/** The effects of an HTTPRoute's filters on headers and URLs. */

import { canonicalHeaderName, toHeaderBytes } from "../../api/http/headers.js";
import { escapeNonAscii } from "../../api/http/outgoing.js";
import type {
  GatewayListener,
  HTTPHeaderFilter,
  HTTPRequestRedirect,
  HTTPRouteMatch,
  HTTPURLRewrite,
} from "../../api/kinds/gateway-api.js";
import type { ProxyHeaders } from "../../server/proxy/headers.js";
import { type GatewayRequest, withoutTrailingSlash } from "./match.js";

export function modifyHeaders(headers: ProxyHeaders, { set = [], add = [], remove = [] }: HTTPHeaderFilter = {}): void {
  for (const name of remove) headers.delete(canonicalHeaderName(name));
  for (const { name, value } of set) headers.set(canonicalHeaderName(name), [toHeaderBytes(value)]);
  for (const { name, value } of add) {
    const key = canonicalHeaderName(name);
    headers.set(key, [...(headers.get(key) ?? []), toHeaderBytes(value)]);
  }
}

/** `match` is the one that the path has matched. A prefix is replaced in whole segments. */
export function rewritePath(path: string, match: HTTPRouteMatch, modifier: HTTPURLRewrite["path"]): string {
  if (!modifier) return path;
  const { replaceFullPath, replacePrefixMatch = "" } = modifier;
  const rest = path.slice(withoutTrailingSlash(match.path?.value ?? "/").length);
  const rewritten = replaceFullPath ?? withoutTrailingSlash(replacePrefixMatch) + rest;
  return escapeNonAscii(rewritten.replace(/^\/?/, "/"));
}

const WELL_KNOWN_PORTS: Readonly<Record<string, number>> = { http: 80, https: 443 };

/** The default port is that of the redirect's scheme if it has one, and otherwise the listener's. */
export function redirectLocation(
  redirect: HTTPRequestRedirect,
  { host, path, query }: GatewayRequest,
  match: HTTPRouteMatch,
  listener: GatewayListener,
): string {
  const { scheme = listener.protocol.toLowerCase(), hostname = host } = redirect;
  const port = redirect.port ?? (redirect.scheme ? WELL_KNOWN_PORTS[scheme] : listener.port);
  const authority = port === WELL_KNOWN_PORTS[scheme] ? hostname : `${hostname}:${port}`;
  return `${scheme}://${authority}${rewritePath(path, match, redirect.path)}${query}`;
}
