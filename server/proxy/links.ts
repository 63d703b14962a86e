/**
 * Rewrites links in a response, so that they lead through the proxy. Source: apimachinery pkg/util/proxy,
 * Transport.rewriteURL.
 */
import path from "node:path";
import { escapedPath, escapePath, type GoURL, parseURL, percentEncode } from "../../api/machinery/url.js";

/** The origin of a response. */
export interface ProxyOrigin {
  /** The pod's host: `10.244.0.5:80`. */
  readonly host: string;
  /** The host in the client's request. */
  readonly requestHost: string;
  /** The prefix before the pod's own paths: `/api/v1/namespaces/default/pods/web/proxy`. */
  readonly prefix: string;
}

/** Characters that must be percent-encoded in a fragment. */
const FRAGMENT = /[^A-Za-z0-9\-._~$&+,/:;=?@!()*'%[\]]+/gu;

/** Formats the `//user@host` part of a URL. */
function formatAuthority({ scheme, user, host }: GoURL): string {
  if (user !== undefined) return `//${user}@${host}`;
  return host || scheme ? `//${host}` : "";
}

/**
 * Serializes a URL as Go does. The fragment and a trailing `?` are taken from `input`, the URL's original text. Source:
 * net/url String.
 */
function formatUrl(url: GoURL, input: string): string {
  const [beforeFragment = "", ...fragment] = input.split("#");
  const authority = formatAuthority(url);
  const urlPath = escapedPath(url);
  // A colon in the first segment of a relative path would be read as a scheme.
  const isAmbiguous = !url.scheme && !authority && /^[^/]*:/.test(urlPath);
  const query = url.query || beforeFragment.endsWith("?") ? `?${url.query}` : "";
  const encodedFragment = fragment.join("#").replace(FRAGMENT, percentEncode);
  const scheme = url.scheme ? `${url.scheme}:` : "";
  return `${scheme}${authority}${isAmbiguous ? "./" : ""}${urlPath}${query}${encodedFragment && `#${encodedFragment}`}`;
}

/** Makes a link relative to the client's origin, unless it already names the host that the client uses. */
const withClientOrigin = (url: GoURL, requestHost: string): GoURL =>
  url.host && url.host === requestHost ? url : { ...url, scheme: "", host: "" };

function withPathPrefix(url: GoURL, prefix: string): GoURL {
  if (url.path.startsWith(prefix)) return url;
  const joined = path.posix.join(prefix, url.path);
  return { ...url, path: joined, rawPath: escapePath(joined) };
}

/**
 * Rewrites a URL to go through the proxy, unless it points to another host. Returns an error object for an invalid URL.
 */
export function rewriteUrl(
  text: string,
  { host, requestHost, prefix }: ProxyOrigin,
): string | { readonly error: string } {
  const url = parseURL(text);
  if ("error" in url) return url;
  const isOpaque = url.scheme && !url.host && !url.path;
  if (isOpaque) return text;
  const leadsToBackend = url.path.startsWith("/") && ["", host, requestHost].includes(url.host);
  return formatUrl(leadsToBackend ? withPathPrefix(withClientOrigin(url, requestHost), prefix) : url, text);
}
