/**
 * Describes API routes as kube-apiserver registers them with go-restful. Both the OpenAPI v2 and v3 documents are built
 * from these descriptions.
 */

import { compareValues } from "../../../api/machinery/compare.js";

/** A JSON document, or a part of one. */
export interface OpenApiDocument {
  [key: string]: unknown;
}

/** A parameter that is not the body. */
export interface Param {
  readonly name: string;
  readonly in: "path" | "query";
  readonly type: "string" | "integer" | "boolean";
  readonly description?: string | undefined;
}

export type OpenApiMethod = "get" | "put" | "post" | "delete" | "options" | "head" | "patch";

/** The schema of a body: a definition's name, or plain text. */
export type Payload = { readonly ref: string } | "string";

/** One operation on one path. */
export interface OpenApiOperation {
  readonly path: string;
  readonly method: OpenApiMethod;
  /** The operation ID consists of `verb`, the group, the version and `noun`. */
  readonly verb: string;
  readonly noun: string;
  readonly description: string;
  readonly params: readonly Param[];
  readonly body?: { readonly payload: Payload; readonly required: boolean };
  readonly consumes: readonly string[];
  readonly produces: readonly string[];
  /** The operation's responses, except for 401, which every route has. */
  readonly responses: readonly { readonly code: number; readonly description: string; readonly payload: Payload }[];
  readonly action?: string;
  readonly gvk?: { readonly group: string; readonly version: string; readonly kind: string };
}

/** The descriptions of successful status codes. */
export const STATUS_DESCRIPTIONS: Readonly<Record<number, string>> = { 200: "OK", 201: "Created", 202: "Accepted" };

/** The order of methods in a path item. */
export const METHODS: readonly OpenApiMethod[] = ["get", "put", "post", "delete", "options", "head", "patch"];

const byNameAndLocation = (a: Param, b: Param): number => compareValues(a.name, b.name) || compareValues(a.in, b.in);

/**
 * Groups routes into sorted path items. Parameters that all of a path's routes share are moved to the path item, and
 * `renderOperation` receives each route's remaining ones. Source: kube-openapi builder findCommonParameters.
 */
export function buildPaths(
  routes: readonly OpenApiOperation[],
  renderOperation: (route: OpenApiOperation, ownParams: readonly Param[]) => OpenApiDocument,
  renderParameter: (param: Param) => OpenApiDocument,
): OpenApiDocument {
  const routesByPath = new Map<string, OpenApiOperation[]>();
  for (const route of routes) routesByPath.set(route.path, [...(routesByPath.get(route.path) ?? []), route]);

  const renderPath = (siblings: readonly OpenApiOperation[]): OpenApiDocument => {
    const isShared = (param: Param): boolean =>
      siblings.every(({ params }) => params.some((other) => other.name === param.name && other.in === param.in));
    const item: OpenApiDocument = {};
    for (const method of METHODS) {
      const route = siblings.find((sibling) => sibling.method === method);
      if (route)
        item[method] = renderOperation(route, route.params.filter((param) => !isShared(param)).sort(byNameAndLocation));
    }
    const shared = siblings[siblings.length - 1].params.filter(isShared).sort(byNameAndLocation);
    if (shared.length > 0) item.parameters = shared.map((param) => renderParameter(param));
    return item;
  };
  const sorted = [...routesByPath].sort(([a], [b]) => compareValues(a, b));
  return Object.fromEntries(sorted.map(([path, siblings]) => [path, renderPath(siblings)]));
}

/**
 * Returns an operation's ID, such as `listAppsV1NamespacedDeployment`, and its tag, such as `apps_v1`. Source:
 * apiserver pkg/endpoints/openapi GetOperationIDAndTags.
 */
export function operationId(route: OpenApiOperation): { readonly id: string; readonly tag: string } {
  const segments = route.path.split("/").filter((segment) => segment !== "");
  const groupVersion = groupVersionWords(segments);
  const tagParts = groupVersion.length > 0 ? groupVersion : segments.slice(0, 1);
  return {
    id: route.verb + [...groupVersion, route.noun].map(pascalCase).join(""),
    tag: tagParts.map(camelCase).join("_"),
  };
}

/** Returns the short name of a path's API group and its version, as far as it has them. */
function groupVersionWords([root, ...rest]: readonly string[]): string[] {
  if (root === "api") return ["core", ...rest.slice(0, 1)];
  return root === "apis" && rest.length > 0 ? [rest[0].replace(/\.k8s\.io$/, ""), ...rest.slice(1, 2)] : [];
}

const WORD_SEPARATOR = /^\d|[^\p{L}\d_]/u;

const capitalize = (word: string): string => word.replace(/^./u, (first) => first.toUpperCase());
const pascalCase = (text: string): string => text.split(WORD_SEPARATOR).map(capitalize).join("");

function camelCase(text: string): string {
  const [first, ...rest] = text.split(WORD_SEPARATOR);
  return first + rest.map(capitalize).join("");
}
