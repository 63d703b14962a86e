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
const keyOf = (param: Param): string => `${param.in} ${param.name}`;

/** Returns the parameters that all of the routes have. */
function findCommonParams(routes: readonly OpenApiOperation[]): Param[] {
  const usages = new Map<string, { param: Param; count: number }>();
  for (const param of routes.flatMap(({ params }) => params)) {
    const earlierCount = usages.get(keyOf(param))?.count ?? 0;
    usages.set(keyOf(param), { param, count: earlierCount + 1 });
  }
  return [...usages.values()].filter(({ count }) => count === routes.length).map(({ param }) => param);
}

/**
 * Groups routes into sorted path items. Parameters that all of a path's routes share are moved to the path item, and
 * `renderOperation` receives each route's remaining ones. Source: kube-openapi builder findCommonParameters.
 */
export function buildPaths(
  routes: readonly OpenApiOperation[],
  renderOperation: (route: OpenApiOperation, ownParams: readonly Param[]) => OpenApiDocument,
  renderParameter: (param: Param) => OpenApiDocument,
): OpenApiDocument {
  const paths = new Map<string, OpenApiOperation[]>();
  for (const route of routes) paths.set(route.path, [...(paths.get(route.path) ?? []), route]);

  const items: OpenApiDocument = {};
  for (const [path, pathRoutes] of [...paths].sort(([a], [b]) => compareValues(a, b))) {
    const common = findCommonParams(pathRoutes);
    const commonKeys = new Set(common.map(keyOf));
    const item: OpenApiDocument = {};
    for (const method of METHODS) {
      const route = pathRoutes.find((operation) => operation.method === method);
      if (!route) continue;
      const ownParams = route.params.filter((param) => !commonKeys.has(keyOf(param)));
      item[method] = renderOperation(route, ownParams.sort(byNameAndLocation));
    }
    if (common.length) item.parameters = common.sort(byNameAndLocation).map(renderParameter);
    items[path] = item;
  }
  return items;
}

/**
 * Converts a string to a camel-case identifier of letters, digits and underscores. Source: apiserver
 * pkg/endpoints/openapi ToValidOperationID.
 */
function identifier(text: string, { capitalizeFirst }: { capitalizeFirst: boolean }): string {
  let result = "";
  let capitalizeNext = capitalizeFirst;
  for (const [i, char] of [...text].entries()) {
    const isAllowed = /[\p{L}_]/u.test(char) || (i > 0 && /[0-9]/.test(char));
    if (isAllowed) result += capitalizeNext ? char.toUpperCase() : char;
    // A dropped character starts a new word.
    capitalizeNext = !isAllowed;
  }
  return result;
}

const camelCase = (text: string): string => identifier(text, { capitalizeFirst: false });
const pascalCase = (text: string): string => identifier(text, { capitalizeFirst: true });

/**
 * Returns an operation's ID, such as `listAppsV1NamespacedDeployment`, and its tag, such as `apps_v1`. Source:
 * apiserver pkg/endpoints/openapi GetOperationIDAndTags.
 */
export function operationId(route: OpenApiOperation): { readonly id: string; readonly tag: string } {
  let parts = route.path.split("/").filter((segment) => segment !== "");
  if (parts[0] === "api") parts = ["apis", "core", ...parts.slice(1)];
  const [head = "", group, version] = parts;
  const noun = pascalCase(route.noun);
  if (head !== "apis" || group === undefined) return { id: route.verb + noun, tag: camelCase(head) };

  const shortGroup = group.replace(/\.k8s\.io$/, "");
  const tag = camelCase(shortGroup);
  if (version === undefined) return { id: route.verb + pascalCase(shortGroup) + noun, tag };
  return {
    id: route.verb + pascalCase(shortGroup) + pascalCase(version) + noun,
    tag: `${tag}_${camelCase(version)}`,
  };
}
