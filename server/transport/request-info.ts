import type { FastifyReply, FastifyRequest } from "fastify";

/** Parses URL paths. Source: apiserver pkg/endpoints/request RequestInfoFactory. */
export interface ResourcePath {
  readonly group: string;
  readonly version: string;
  /** "" for cluster-scoped paths, and for `namespaces/x` itself. */
  readonly namespace: string;
  /** Whether the path has `namespaces/<something>/` before the resource, even if the name is empty. */
  readonly inNamespace: boolean;
  readonly resource: string;
  readonly name: string;
  readonly subresource: string;
  /** The path after the subresource (`/proxy/a/b`), without a leading slash. */
  readonly trailingPath: string;
  /** The legacy `/watch/` form. */
  readonly isLegacyWatch: boolean;
}

export type ParsedPath =
  | { readonly type: "resource"; readonly path: ResourcePath }
  | { readonly type: "other"; readonly parts: readonly string[] };

/** The index of the version among the segments of `api/VERSION` and `apis/GROUP/VERSION`. */
const VERSION_POSITIONS: ReadonlyMap<string, number> = new Map([
  ["api", 1],
  ["apis", 2],
]);

const isNamespaceSubresource = (segment: string): boolean => segment === "status" || segment === "finalize";

/** Splits a path into at least one segment, ignoring trailing slashes. An escaped slash does not separate. */
function decodeSegments(pathname: string): string[] {
  let end = pathname.length;
  while (pathname[end - 1] === "/") end--;
  const segments = pathname.slice(1, end).split("/");
  return pathname.includes("%") ? segments.map(decodeURIComponent) : segments;
}

/** Parses the path of a URL, without its query. Throws URIError on a malformed escape. */
export function parsePath(pathname: string): ParsedPath {
  const parts = pathname.startsWith("//") ? [""] : decodeSegments(pathname);
  const versionAt = VERSION_POSITIONS.get(parts[0]);
  const last = parts.length - 1;
  if (versionAt === undefined || versionAt >= last) return { type: "other", parts };

  // `watch` and `namespaces/NAME` are prefixes only if a segment remains for the resource.
  const isLegacyWatch = versionAt + 2 <= last && parts[versionAt + 1] === "watch";
  const scopeAt = versionAt + (isLegacyWatch ? 2 : 1);
  const inNamespace =
    scopeAt + 2 <= last && parts[scopeAt] === "namespaces" && !isNamespaceSubresource(parts[scopeAt + 2]);
  const resourceAt = inNamespace ? scopeAt + 2 : scopeAt;
  const path: ResourcePath = {
    group: parts[0] === "apis" ? parts[1] : "",
    version: parts[versionAt],
    namespace: inNamespace ? parts[scopeAt + 1] : "",
    inNamespace,
    resource: parts[resourceAt],
    name: parts[resourceAt + 1] ?? "",
    subresource: parts[resourceAt + 2] ?? "",
    trailingPath: resourceAt + 3 <= last ? parts.slice(resourceAt + 3).join("/") : "",
    isLegacyWatch,
  };
  return { type: "resource", path };
}

/** A URL without its query. */
export function stripQuery(url: string): string {
  const index = url.indexOf("?");
  return index < 0 ? url : url.slice(0, index);
}

/** The parsed request. */
export interface ApiRequest {
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  readonly pathname: string;
  readonly parsed: ParsedPath;
  readonly query: URLSearchParams;
}

/** Maps HTTP methods to the verbs used in authorization and error messages. */
export const VERB_BY_METHOD: Readonly<Record<string, string>> = {
  GET: "get",
  POST: "create",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};
