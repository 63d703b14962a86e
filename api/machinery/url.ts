/** URLs as Go parses them, with its errors. Source: net/url Parse. */
import { parseAddress } from "./addresses.js";
import { quote } from "./field.js";
import { unlessThrows } from "./unless-throws.js";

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

type GoURLOrError = GoURL | { readonly error: string };

/** A URL without its fragment, split but neither checked nor decoded. */
interface RawURLParts extends Omit<GoURL, "path" | "fragment"> {
  readonly text: string;
  readonly isRequest: boolean;
}

const SCHEME_BODY_QUERY = /^(?:([A-Za-z][A-Za-z0-9+.-]*):)?([^?]*)\??(.*)/s;
const USER_HOST_PATH = /^\/\/(?:([^/]*)@)?([^/]*)(.*)/s;

function splitURL(text: string, isRequest: boolean): RawURLParts {
  const [, scheme = "", body, query] = SCHEME_BODY_QUERY.exec(text) as RegExpExecArray;
  const allowsAuthority = scheme !== "" || !(isRequest || body.startsWith("///"));
  const isOpaque = scheme !== "" && !body.startsWith("/");
  const authority = allowsAuthority ? USER_HOST_PATH.exec(body) : null;
  const [, user, host = "", path = body] = authority ?? [];
  return { text, isRequest, scheme: scheme.toLowerCase(), user, host, rawPath: isOpaque ? "" : path, query };
}

/** Decodes well-formed escapes. */
function percentDecode(text: string): string {
  if (!text.includes("%")) return text;
  // The capture group puts the hex digits of each escape at the odd indexes.
  return Buffer.concat(
    text.split(/%(..)/).map((part, i) => Buffer.from(part, i % 2 === 1 ? "hex" : "utf8")),
  ).toString();
}

function decodeURL({ scheme, host, user, rawPath, query }: RawURLParts, fragment: string): GoURL {
  return {
    scheme,
    host: percentDecode(host),
    user,
    path: percentDecode(rawPath),
    rawPath,
    query,
    fragment: percentDecode(fragment),
  };
}

const BAD_ESCAPE = /%(?![\da-fA-F]{2}).{0,2}/s;
/** In a host, the only ASCII character that may be escaped is the percent sign. */
const BAD_HOST_TEXT = /%(?!25|[89a-fA-F][\da-fA-F]).{0,2}|[^\w\-.~!$&'()*+,;=:[\]<>"%\x80-\uffff]/s;

function escapeFault(component: string, forbidden = BAD_ESCAPE): string | undefined {
  const found = forbidden.exec(component)?.[0];
  if (found === undefined) return undefined;
  return found.startsWith("%")
    ? `invalid URL escape ${quote(found)}`
    : `invalid character ${quote(found)} in host name`;
}

function outlineFault({ text, scheme, host, rawPath, isRequest }: RawURLParts): string | undefined {
  if (/[^ -~\x80-\uffff]/.test(text)) return "net/url: invalid control character in URL";
  if (isRequest && text === "") return "empty url";
  if (text.startsWith(":")) return "missing protocol scheme";

  const isRelative = scheme === "" && !text.startsWith("/") && text !== "*";
  if (isRelative && isRequest) return "invalid URI for request";
  if (isRelative && /^[^/]*:/.test(rawPath)) return "first path segment in URL cannot contain colon";
  if (host.includes("[", 1)) return "invalid IP-literal";
  if (host.startsWith("[") && !host.includes("]")) return "missing ']' in host";
  return undefined;
}

function portFault({ scheme, host }: RawURLParts): string | undefined {
  const colon = scheme === "http" || scheme === "https" ? host.indexOf(":") : host.lastIndexOf(":");
  const start = host.startsWith("[") ? host.lastIndexOf("]") + 1 : colon;
  const port = start < 0 ? "" : host.slice(start);
  return /^(?::\d*)?$/.test(port) ? undefined : `invalid port ${quote(port)} after host`;
}

function ipv6Fault(text: string): string | undefined {
  const address = parseAddress(text);
  if ("error" in address) return `invalid host: ${address.error}`;
  return address.bytes.length === 4 ? "invalid IP-literal" : undefined;
}

function hostFault({ host }: RawURLParts): string | undefined {
  if (!host.startsWith("[")) return escapeFault(host, BAD_HOST_TEXT);
  const literal = host.slice(1, host.lastIndexOf("]"));
  const [withoutZone] = literal.split("%25", 1);
  return escapeFault(withoutZone, BAD_HOST_TEXT) ?? escapeFault(literal) ?? ipv6Fault(percentDecode(literal));
}

const userFault = ({ user = "" }: RawURLParts): string | undefined =>
  /[^\w\-.:~!$&'()*+,;=%@]/.test(user) ? "net/url: invalid userinfo" : escapeFault(user);

const urlFault = (url: RawURLParts): string | undefined =>
  outlineFault(url) ?? portFault(url) ?? hostFault(url) ?? userFault(url) ?? escapeFault(url.rawPath);

const failure = (text: string, reason: string | undefined): GoURLOrError | undefined =>
  reason === undefined ? undefined : { error: `parse ${quote(text)}: ${reason}` };

/** Parses a URL, or returns Go's error. */
export function parseURL(text: string): GoURLOrError {
  const [reference] = text.split("#", 1);
  const fragment = text.slice(reference.length + 1);
  const parts = splitURL(reference, /* isRequest */ false);
  return failure(reference, urlFault(parts)) ?? failure(text, escapeFault(fragment)) ?? decodeURL(parts, fragment);
}

/** Parses a request's URL, which must be absolute and has no fragment. Source: net/url ParseRequestURI. */
export const parseRequestURI = (text: string): GoURLOrError => {
  const parts = splitURL(text, /* isRequest */ true);
  return failure(text, urlFault(parts)) ?? decodeURL(parts, "");
};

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

/** Decodes percent escapes, or returns the text unchanged if one is invalid. */
export const decodeIfValid = (text: string): string => unlessThrows(() => decodeURIComponent(text)) ?? text;
