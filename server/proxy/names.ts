/** Parses the target of a proxy request: the server and its path. */
import path from "node:path";

export interface SchemeNamePort {
  /** "", "http" or "https". */
  readonly scheme: string;
  readonly name: string;
  /** The port's number or name, or "" if none was given. */
  readonly port: string;
}

/**
 * Parses `NAME`, `NAME:PORT` or `SCHEME:NAME:PORT`; undefined for other text. Source: apimachinery pkg/util/net
 * SplitSchemeNamePort.
 */
export function splitSchemeNamePort(id: string): SchemeNamePort | undefined {
  const parts = id.split(":");
  if (parts.length > 3) return undefined;
  const [scheme = "", name = "", port = ""] = parts.length === 3 ? parts : ["", ...parts];
  if (name === "" || !["", "http", "https"].includes(scheme)) return undefined;
  return { scheme, name, port };
}

/**
 * Returns the path after `/proxy`, with the request's trailing slash. Source: apiserver pkg/endpoints/handlers
 * getRequestOptions.
 */
export function getProxyPath(rest: string, pathname: string): string {
  const subpath = rest === "" || rest.startsWith("/") ? rest : `/${rest}`;
  return pathname.endsWith("/") && !subpath.endsWith("/") ? `${subpath}/` : subpath;
}

/** The path without `.` and `..` segments. Source: apimachinery pkg/util/net JoinPreservingTrailingSlash. */
export const normalizeProxyPath = (input: string): string => input && path.posix.normalize(input);
