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
function decode(text: string, isHost: boolean): string {
  const invalidOffset = (isHost ? INVALID_IN_HOST : INVALID_ESCAPE).exec(text)?.index;
  if (invalidOffset !== undefined && text[invalidOffset] === "%")
    throw new BadURL(`invalid URL escape ${quote(text.slice(invalidOffset, invalidOffset + 3))}`);
  if (invalidOffset !== undefined) throw new BadURL(`invalid character ${quote(text[invalidOffset])} in host name`);
  if (!text.includes("%")) return text;
  // The capture group puts the hex digits of each escape at the odd indexes.
  const parts = text.split(/%([0-9a-fA-F]{2})/);
  return Buffer.concat(parts.map((part, i) => Buffer.from(part, i % 2 === 1 ? "hex" : "utf8"))).toString("utf8");
}

function parseHost(scheme: string, host: string): string {
  const checkPort = (port: string): void => {
    if (port !== "" && !/^:[0-9]*$/.test(port)) throw new BadURL(`invalid port ${quote(port)} after host`);
  };
  const open = host.lastIndexOf("[");
  if (open > 0) throw new BadURL("invalid IP-literal");
  if (open === 0) {
    const close = host.lastIndexOf("]");
    if (close < 0) throw new BadURL("missing ']' in host");
    checkPort(host.slice(close + 1));
    const literal = host.slice(1, close);
    // text after an escaped percent sign is a zone, which may contain any escapes
    const zoneStart = literal.includes("%25") ? literal.indexOf("%25") : literal.length;
    const address = decode(literal.slice(0, zoneStart), true) + decode(literal.slice(zoneStart), false);
    const ip = parseAddress(address);
    if ("error" in ip) throw new BadURL(`invalid host: ${ip.error}`);
    if (ip.bytes.length === 4) throw new BadURL("invalid IP-literal");
    return `[${address}]${host.slice(close + 1)}`;
  }
  // Schemes other than HTTP(S) may list several host:port pairs, so they use the last colon.
  const colon = scheme === "http" || scheme === "https" ? host.indexOf(":") : host.lastIndexOf(":");
  if (colon >= 0) checkPort(host.slice(colon));
  return decode(host, true);
}

function splitScheme(text: string): [string, string] {
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (/[A-Za-z]/.test(char)) continue;
    if (/[0-9+.-]/.test(char)) {
      if (i === 0) return ["", text];
      continue;
    }
    if (char !== ":") return ["", text];
    if (i === 0) throw new BadURL("missing protocol scheme");
    return [text.slice(0, i).toLowerCase(), text.slice(i + 1)];
  }
  return ["", text];
}

function cut(text: string, separator: string): [string, string | undefined] {
  const i = text.indexOf(separator);
  return i < 0 ? [text, undefined] : [text.slice(0, i), text.slice(i + 1)];
}

function parse(text: string, forRequest: boolean): GoURL {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
  if (/[\x00-\x1f\x7f]/.test(text)) throw new BadURL("net/url: invalid control character in URL");
  if (forRequest && text === "") throw new BadURL("empty url");
  const [scheme, afterScheme] = splitScheme(text);
  const [path, query = ""] = cut(afterScheme, "?");
  let rest = path;
  const result = {
    scheme,
    host: "",
    user: undefined as string | undefined,
    path: "",
    rawPath: "",
    query,
    fragment: "",
  };
  if (!rest.startsWith("/") && text !== "*") {
    // An opaque URL, such as `mailto:user@host`, has no host or path.
    if (scheme) return result;
    if (forRequest) throw new BadURL("invalid URI for request");
    if (rest.split("/")[0].includes(":")) throw new BadURL("first path segment in URL cannot contain colon");
  }
  // `//` normally starts the authority (user and host). If there is no scheme, it belongs to the path in two cases: in
  // a request URI, and if a third slash follows.
  if ((scheme || !(forRequest || rest.startsWith("///"))) && rest.startsWith("//")) {
    const slash = rest.indexOf("/", 2);
    const authority = slash < 0 ? rest.slice(2) : rest.slice(2, slash);
    rest = slash < 0 ? "" : rest.slice(slash);
    const atSign = authority.lastIndexOf("@");
    result.host = parseHost(scheme, atSign < 0 ? authority : authority.slice(atSign + 1));
    if (atSign >= 0) {
      const userInfo = authority.slice(0, atSign);
      if (!/^[A-Za-z0-9\-._:~!$&'()*+,;=%@]*$/.test(userInfo)) throw new BadURL("net/url: invalid userinfo");
      decode(userInfo, false);
      result.user = userInfo;
    }
  }
  result.path = decode(rest, false);
  result.rawPath = rest;
  return result;
}

type Parsed = GoURL | { readonly error: string };

/** Runs `read`, and turns a BadURL that it throws into an error result that quotes the URL. */
function withURLInErrors(text: string, read: () => GoURL): Parsed {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof BadURL)) throw error;
    return { error: `parse ${quote(text)}: ${error.message}` };
  }
}

/** Parses a URL, or returns Go's error. */
export function parseURL(text: string): Parsed {
  const [url, fragment = ""] = cut(text, "#");
  const parsed = withURLInErrors(url, () => parse(url, false));
  return "error" in parsed || fragment === ""
    ? parsed
    : withURLInErrors(text, () => ({ ...parsed, fragment: decode(fragment, false) }));
}

/** Parses a request's URL, which must be absolute and has no fragment. Source: net/url ParseRequestURI. */
export const parseRequestURI = (text: string): Parsed => withURLInErrors(text, () => parse(text, true));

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
