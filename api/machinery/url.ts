/** URLs as Go parses them, with its errors. Source: net/url Parse. */

import { parseAddress } from "./addresses.js";
import { quote } from "./field.js";

export interface GoURL {
  readonly scheme: string;
  /** Includes the port. */
  readonly host: string;
  readonly user: string | undefined;
  readonly path: string;
  /** The path with its original escapes. */
  readonly rawPath: string;
  readonly query: string;
  readonly fragment: string;
}

/** A URL parse error. It does not extend `Error`, because capturing a stack trace costs more than parsing. */
class BadURL {
  constructor(readonly message: string) {}
}

/**
 * Matches a malformed percent escape. The host pattern also matches escaped ASCII and most symbols. Source: net/url
 * unescape.
 */
const INVALID_ESCAPE = /%(?![0-9a-fA-F]{2})/;
const INVALID_IN_HOST = /%(?![0-9a-fA-F]{2})|%(?!25)[0-7]|[^A-Za-z0-9\-._~!$&'()*+,;=:[\]<>"%\u0080-\uffff]/;

/** Decodes the percent escapes in a URL component. Throws BadURL if an escape, or a character of a host, is invalid. */
function decode(text: string, invalidPattern = INVALID_ESCAPE): string {
  const invalidOffset = invalidPattern.exec(text)?.index;
  if (invalidOffset !== undefined && text[invalidOffset] === "%")
    throw new BadURL(`invalid URL escape ${quote(text.slice(invalidOffset, invalidOffset + 3))}`);
  if (invalidOffset !== undefined) throw new BadURL(`invalid character ${quote(text[invalidOffset])} in host name`);
  if (!text.includes("%")) return text;
  // The capture group puts the hex digits of each escape at the odd indexes.
  const parts = text.split(/%([0-9a-fA-F]{2})/);
  return Buffer.concat(parts.map((part, i) => Buffer.from(part, i % 2 === 1 ? "hex" : "utf8"))).toString("utf8");
}

/** Throws BadURL unless `port` is empty, or a colon followed by digits. */
function checkPort(port: string): void {
  if (port !== "" && !/^:[0-9]*$/.test(port)) throw new BadURL(`invalid port ${quote(port)} after host`);
}

/** Parses a host of the form `[IPv6 address]`, with an optional port. */
function parseBracketedHost(host: string): string {
  const close = host.lastIndexOf("]");
  if (close < 0) throw new BadURL("missing ']' in host");
  checkPort(host.slice(close + 1));

  const literal = host.slice(1, close);
  // The text after an escaped percent sign is a zone, which may contain any escapes.
  const zoneStart = literal.includes("%25") ? literal.indexOf("%25") : literal.length;
  const address = decode(literal.slice(0, zoneStart), INVALID_IN_HOST) + decode(literal.slice(zoneStart));
  const ip = parseAddress(address);
  if ("error" in ip) throw new BadURL(`invalid host: ${ip.error}`);
  if (ip.bytes.length === 4) throw new BadURL("invalid IP-literal");
  return `[${address}]${host.slice(close + 1)}`;
}

function parseHost(scheme: string, host: string): string {
  const open = host.lastIndexOf("[");
  if (open > 0) throw new BadURL("invalid IP-literal");
  if (open === 0) return parseBracketedHost(host);

  // Schemes other than HTTP(S) may list several host:port pairs, so they use the last colon.
  const colon = scheme === "http" || scheme === "https" ? host.indexOf(":") : host.lastIndexOf(":");
  if (colon >= 0) checkPort(host.slice(colon));
  return decode(host, INVALID_IN_HOST);
}

/** Splits off the scheme, which is empty if the text has none. */
function splitScheme(text: string): [scheme: string, rest: string] {
  if (text.startsWith(":")) throw new BadURL("missing protocol scheme");
  const [scheme, rest] = cut(text, ":");
  const hasScheme = rest !== undefined && /^[A-Za-z][A-Za-z0-9+.-]*$/.test(scheme);
  return hasScheme ? [scheme.toLowerCase(), rest] : ["", text];
}

/** Splits a text at the first occurrence of a character. */
function cut(text: string, separator: string): [before: string, after: string | undefined] {
  const i = text.indexOf(separator);
  return i < 0 ? [text, undefined] : [text.slice(0, i), text.slice(i + 1)];
}

/** Parses `user@host:port`, in which the user and the port are optional. */
function parseAuthority(scheme: string, authority: string): Pick<GoURL, "host" | "user"> {
  const atSign = authority.lastIndexOf("@");
  if (atSign < 0) return { host: parseHost(scheme, authority), user: undefined };

  const host = parseHost(scheme, authority.slice(atSign + 1));
  const userInfo = authority.slice(0, atSign);
  if (!/^[A-Za-z0-9\-._:~!$&'()*+,;=%@]*$/.test(userInfo)) throw new BadURL("net/url: invalid userinfo");
  // Decode only to reject invalid escapes.
  decode(userInfo);
  return { host, user: userInfo };
}

/**
 * Whether the text after the scheme starts with an authority (user and host). Without a scheme, `//` instead belongs to
 * the path in two cases: in a request URI, and if a third slash follows.
 */
function startsWithAuthority(rest: string, scheme: string, forRequest: boolean): boolean {
  if (!rest.startsWith("//")) return false;
  if (scheme) return true;
  return !forRequest && !rest.startsWith("///");
}

function parse(text: string, { forRequest }: { forRequest: boolean }): GoURL {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern detects control characters
  if (/[\x00-\x1f\x7f]/.test(text)) throw new BadURL("net/url: invalid control character in URL");
  if (forRequest && text === "") throw new BadURL("empty url");

  const [scheme, afterScheme] = splitScheme(text);
  const [rest, query = ""] = cut(afterScheme, "?");
  const url: GoURL = { scheme, host: "", user: undefined, path: "", rawPath: "", query, fragment: "" };
  if (!rest.startsWith("/") && text !== "*") {
    // An opaque URL, such as `mailto:user@host`, has no host or path.
    if (scheme) return url;
    if (forRequest) throw new BadURL("invalid URI for request");
    if (rest.split("/")[0].includes(":")) throw new BadURL("first path segment in URL cannot contain colon");
  }
  if (!startsWithAuthority(rest, scheme, forRequest)) return { ...url, path: decode(rest), rawPath: rest };

  const [authority, afterSlash] = cut(rest.slice("//".length), "/");
  const rawPath = afterSlash === undefined ? "" : `/${afterSlash}`;
  return { ...url, ...parseAuthority(scheme, authority), path: decode(rawPath), rawPath };
}

type GoURLOrError = GoURL | { readonly error: string };

/** Runs `read`, and turns a BadURL that it throws into an error result that quotes the URL. */
function withURLInErrors(text: string, read: () => GoURL): GoURLOrError {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof BadURL)) throw error;
    return { error: `parse ${quote(text)}: ${error.message}` };
  }
}

/** Parses a URL, or returns Go's error. */
export function parseURL(text: string): GoURLOrError {
  const [url, fragment = ""] = cut(text, "#");
  const parsed = withURLInErrors(url, () => parse(url, { forRequest: false }));
  if ("error" in parsed || fragment === "") return parsed;
  return withURLInErrors(text, () => ({ ...parsed, fragment: decode(fragment) }));
}

/** Parses a request's URL, which must be absolute and has no fragment. Source: net/url ParseRequestURI. */
export const parseRequestURI = (text: string): GoURLOrError =>
  withURLInErrors(text, () => parse(text, { forRequest: true }));

/** Characters that a path may contain without escapes. */
const PATH_CHARACTERS = "A-Za-z0-9\\-._~$&+,/:;=@";
const NEEDS_ESCAPING = new RegExp(`[^${PATH_CHARACTERS}]+`, "gu");
const VALID_ENCODED_PATH = new RegExp(`^[${PATH_CHARACTERS}!'()*[\\]%]*$`);

/** Percent-encodes every byte. */
export const percentEncode = (text: string): string =>
  Array.from(Buffer.from(text), (byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`).join("");

/** Escapes a path for a URL. Source: net/url escape with encodePath. */
export const escapePath = (path: string): string => path.replace(NEEDS_ESCAPING, percentEncode);

/** Returns the path with its original escapes, if they are valid. Source: net/url EscapedPath. */
export const escapedPath = ({ path, rawPath }: GoURL): string =>
  VALID_ENCODED_PATH.test(rawPath) || path === "*" ? rawPath : escapePath(path);
