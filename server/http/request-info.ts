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

const NAMESPACE_SUBRESOURCES = new Set(["status", "finalize"]);

/** The lookbehind keeps matching linear: only the first slash of a run can start a match. */
const TRAILING_SLASHES = /(?<!\/)\/+$/;

/** Splits a path into its percent-decoded segments, ignoring trailing slashes. */
function splitPath(pathname: string): string[] {
  const relativePath = pathname.slice(1);
  const trimmedPath = pathname.endsWith("/") ? relativePath.replace(TRAILING_SLASHES, "") : relativePath;
  const segments = trimmedPath.split("/");
  return pathname.includes("%") ? segments.map(decodeURIComponent) : segments;
}

/** Parses the path of a URL, without its query. Throws URIError on a malformed escape. */
export function parsePath(pathname: string): ParsedPath {
  // A path that starts with two slashes is never a resource path.
  if (pathname.startsWith("//")) return { type: "other", parts: [""] };
  const parts = splitPath(pathname);

  // The prefix is `api/<version>` for the core group, and `apis/<group>/<version>` for the others.
  const isCoreGroup = parts[0] === "api";
  const prefixLength = isCoreGroup ? 2 : 3;
  if ((!isCoreGroup && parts[0] !== "apis") || parts.length <= prefixLength) return { type: "other", parts };
  const group = isCoreGroup ? "" : parts[1];
  const version = parts[prefixLength - 1];

  // The rest is `[watch/][namespaces/<namespace>/]<resource>[/<name>[/<subresource>[/<trailing path>]]]`.
  let tail = parts.slice(prefixLength);
  const isLegacyWatch = tail[0] === "watch" && tail.length > 1;
  if (isLegacyWatch) tail = tail.slice(1);
  let namespace = "";
  let inNamespace = false;
  if (tail[0] === "namespaces" && tail.length > 2 && !NAMESPACE_SUBRESOURCES.has(tail[2])) {
    namespace = tail[1];
    inNamespace = true;
    tail = tail.slice(2);
  }
  const [resource = "", name = "", subresource = ""] = tail;
  const trailingPath = tail.length > 3 ? tail.slice(3).join("/") : "";
  return {
    type: "resource",
    path: { group, version, namespace, inNamespace, resource, name, subresource, trailingPath, isLegacyWatch },
  };
}

/** A URL without its query. */
export function stripQuery(url: string): string {
  const index = url.indexOf("?");
  return index < 0 ? url : url.slice(0, index);
}
