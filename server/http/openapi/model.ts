/**
 * Describes API routes as kube-apiserver registers them with go-restful. Both the OpenAPI v2 and v3 documents are built
 * from these descriptions.
 */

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
export const CODES: Readonly<Record<number, string>> = { 200: "OK", 201: "Created", 202: "Accepted" };

/** The order of methods in a path item. */
export const METHODS: readonly OpenApiMethod[] = ["get", "put", "post", "delete", "options", "head", "patch"];

const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
const byNameAndLocation = (a: Param, b: Param): number => compareStrings(a.name, b.name) || compareStrings(a.in, b.in);
const keyOf = (param: Param): string => `${param.in} ${param.name}`;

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
  const items = [...paths]
    .sort(([a], [b]) => compareStrings(a, b))
    .map(([path, pathRoutes]): [string, OpenApiDocument] => {
      const usages = new Map<string, { param: Param; count: number }>();
      for (const param of pathRoutes.flatMap((operation) => operation.params))
        usages.set(keyOf(param), { param, count: (usages.get(keyOf(param))?.count ?? 0) + 1 });
      const common = [...usages.values()]
        .filter((usage) => usage.count === pathRoutes.length)
        .map((usage) => usage.param);
      const commonKeys = new Set(common.map(keyOf));
      const item: OpenApiDocument = {};
      for (const method of METHODS) {
        const route = pathRoutes.find((operation) => operation.method === method);
        if (route)
          item[method] = renderOperation(
            route,
            route.params.filter((param) => !commonKeys.has(keyOf(param))).sort(byNameAndLocation),
          );
      }
      if (common.length) item.parameters = common.sort(byNameAndLocation).map(renderParameter);
      return [path, item];
    });
  return Object.fromEntries(items);
}

/**
 * Converts a string to a camel-case identifier of letters, digits and underscores. Source: apiserver
 * pkg/endpoints/openapi ToValidOperationID.
 */
function identifier(text: string, capitalizeFirst: boolean): string {
  let result = "";
  let capitalizeNext = capitalizeFirst;
  for (const [i, char] of [...text].entries()) {
    if (!/[\p{L}_]/u.test(char) && !(i > 0 && /[0-9]/.test(char))) capitalizeNext = true;
    else {
      result += capitalizeNext ? char.toUpperCase() : char;
      capitalizeNext = false;
    }
  }
  return result;
}

/**
 * Returns an operation's ID, such as `listAppsV1NamespacedDeployment`, and its tag, such as `apps_v1`. Source:
 * apiserver pkg/endpoints/openapi GetOperationIDAndTags.
 */
export function operationId(route: OpenApiOperation): { readonly id: string; readonly tag: string } {
  let parts = route.path.split("/").filter((segment) => segment !== "");
  if (parts[0] === "api") parts = ["apis", "core", ...parts.slice(1)];
  const [head = "", group, version] = parts;
  const noun = identifier(route.noun, true);
  if (head !== "apis" || group === undefined) return { id: route.verb + noun, tag: identifier(head, false) };
  const shortGroup = group.replace(/\.k8s\.io$/, "");
  const tag = identifier(shortGroup, false);
  if (version === undefined) return { id: route.verb + identifier(shortGroup, true) + noun, tag };
  return {
    id: route.verb + identifier(shortGroup, true) + identifier(version, true) + noun,
    tag: `${tag}_${identifier(version, false)}`,
  };
}
