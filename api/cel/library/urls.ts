/**
 * CEL's URL functions. Source: apiserver pkg/cel/library/urls.go, pkg/cel/url.go; net/url EscapedPath, ParseQuery,
 * Hostname.
 */
import { escapedPath, type GoURL, parseRequestURI, parseURL } from "../../machinery/url.js";
import { type CelLibrary, fail, type PlainMap, SpecialValue } from "../evaluate/values.js";

class URLValue extends SpecialValue {
  readonly type = "kubernetes.URL";
  constructor(
    readonly parts: GoURL,
    private readonly text: string,
  ) {
    super();
  }
  /** Compares URLs by their string form, as upstream does. */
  equals(other: URLValue): boolean {
    return this.text === other.text || this.toString() === other.toString();
  }
  override toString(): string {
    const { scheme, host, user, query, fragment } = this.parts;
    return JSON.stringify([scheme, host, user, escapedPath(this.parts), query, fragment]);
  }
}

function parse(text: string): URLValue {
  // Parse twice. `parseRequestURI` only validates the URL, by rejecting relative ones. It does not handle fragments, so
  // the result comes from `parseURL`.
  const requestURI = parseRequestURI(text);
  const parsed = "error" in requestURI ? requestURI : parseURL(text);
  if ("error" in parsed) return fail(`URL parse error during conversion from string: ${parsed.error}`);
  return new URLValue(parsed, text);
}

/** Decodes a query key or value. Returns undefined if it has an invalid escape sequence. */
function unescapeQuery(text: string): string | undefined {
  if (/%(?![0-9a-fA-F]{2})/.test(text)) return undefined;
  // The capture group puts the hex digits of each escape at the odd indexes.
  const parts = text.replaceAll("+", " ").split(/%([0-9a-fA-F]{2})/);
  return Buffer.concat(parts.map((part, i) => Buffer.from(part, i % 2 === 1 ? "hex" : "utf8"))).toString("utf8");
}

/** Matches a whole `key=value` or `key` between ampersands, unless it is empty or has a semicolon. */
const QUERY_PAIR = /(?:^|&)(?=[^&])([^&;=]*)(?:=([^&;]*))?(?=&|$)/g;

function parseQuery({ parts }: URLValue): PlainMap {
  const valuesByKey = new Map<string, string[]>();
  for (const pair of parts.query.matchAll(QUERY_PAIR)) {
    const [key, value] = [pair[1], pair[2] ?? ""].map(unescapeQuery);
    if (key === undefined || value === undefined) continue;
    const values = valuesByKey.get(key) ?? [];
    values.push(value);
    valuesByKey.set(key, values);
  }
  return Object.fromEntries(valuesByKey);
}

const PORT = /:(\d*)$/;

export const URLS: CelLibrary = {
  getEscapedPath: ({ parts }: URLValue) => escapedPath(parts),
  getHost: ({ parts }: URLValue) => parts.host,
  getHostname: ({ parts }: URLValue) => parts.host.replace(PORT, "").replace(/^\[(.*)\]$/, "$1"),
  getPort: ({ parts }: URLValue) => PORT.exec(parts.host)?.[1] ?? "",
  getQuery: parseQuery,
  getScheme: ({ parts }: URLValue) => parts.scheme,
  isURL: (text: string) => !("error" in parseRequestURI(text)),
  url: parse,
};
