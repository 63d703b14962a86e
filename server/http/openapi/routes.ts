/**
 * Lists the OpenAPI operations of a built-in kind: those on its collection, on a single object and on its subresources.
 */

import { ALL_VERBS, type Kind, type Verb } from "../../../api/kinds/kind.js";
import { findDefinitionName } from "../../../api/kinds/schema/index.js";
import { BUILT_IN_PATCH_TYPES } from "../../pipeline/verbs/patch.js";
import { getSubresourceView } from "../../pipeline/write/strategy.js";
import { MEDIA_TYPES } from "../negotiate.js";
import { type OpenApiMethod, type OpenApiOperation, type Param, type Payload, STATUS_DESCRIPTIONS } from "./model.js";
import { metaParams, objectParams, type ParamDescriptionLookup, pathParam, prettyParam } from "./options.js";

/** Adds the media types of watch events. */
const STREAM_TYPES: readonly string[] = [
  ...MEDIA_TYPES,
  "application/json;stream=watch",
  "application/vnd.kubernetes.protobuf;stream=watch",
];

const META = "io.k8s.apimachinery.pkg.apis.meta.v1";
const CONNECT_METHODS: Readonly<Record<string, readonly OpenApiMethod[]>> = {
  attach: ["get", "post"],
  exec: ["get", "post"],
  portforward: ["get", "post"],
  proxy: ["get", "post", "put", "patch", "delete", "head", "options"],
};

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1).toLowerCase();

/**
 * Returns the indefinite article for a noun, padded with spaces. Plurals get only a space. Source:
 * installer.GetArticleForNoun.
 */
const paddedArticle = (noun: string): string => {
  if (noun.endsWith("s") && !noun.endsWith("ss")) return " ";
  return /^[aeiou]/i.test(noun) ? " an " : " a ";
};

/** The names of the schema definitions of a kind and its list. */
interface Definitions {
  readonly object: string;
  readonly list: string;
}

const definitionsOf = (kind: Kind): Definitions => ({
  object: kind.schema.name,
  list: findDefinitionName(kind.group, kind.version, kind.listKind ?? `${kind.kind}List`) ?? `${kind.schema.name}List`,
});

/**
 * Whether OpenAPI documents the response of a DELETE as the object, rather than a Status. Namespaces are a special
 * case. Deleting one returns the object, but is documented as a Status, because upstream's storage does not declare
 * otherwise (rest.MayReturnFullObjectDeleter).
 */
const deleteReturnsObject = (kind: Kind): boolean =>
  kind.returnDeletedObject === true && !(kind.group === "" && kind.resource === "namespaces");

interface RouteContext {
  readonly kind: Kind;
  readonly definitions: Definitions;
  /** Looks up the description of a parameter. */
  readonly text: ParamDescriptionLookup;
  /** The group version's path, such as `/apis/apps/v1`. */
  readonly root: string;
  /** Collects the generated operations. */
  readonly operations: OpenApiOperation[];
}

/** The properties shared by all operations on one path. */
interface RoutePath {
  readonly path: string;
  readonly params: readonly Param[];
  /** The kind of object that the path serves. For a subresource such as `scale`, it differs from the parent's kind. */
  readonly gvk: { readonly group: string; readonly version: string; readonly kind: string };
  /** The name of the subresource. */
  readonly sub?: string;
  /** The text before the kind in operation IDs. */
  readonly scope: "Namespaced" | "";
  /** The text at the end of operation IDs, such as `ForAllNamespaces`. */
  readonly suffix?: string;
}

/**
 * Builds the OpenAPI operations for a built-in kind and its subresources. Source: apiserver pkg/endpoints/installer.go
 * registerResourceHandlers.
 */
export function resourceRoutes(kind: Kind, text: ParamDescriptionLookup): OpenApiOperation[] {
  const definitions = definitionsOf(kind);
  const root = kind.group ? `/apis/${kind.group}/${kind.version}` : `/api/${kind.version}`;
  const ctx: RouteContext = { kind, definitions, text, root, operations: [] };

  const scope = kind.namespaced ? "Namespaced" : "";
  const gvk = { group: kind.group, version: kind.version, kind: kind.kind };
  const scopeParams = kind.namespaced ? [pathParam("namespace", text("request", "namespace"))] : [];
  const collection = kind.namespaced ? `namespaces/{namespace}/${kind.resource}` : kind.resource;
  const itemParams = [...scopeParams, pathParam("name", `name of the ${kind.kind}`)];
  const verbs = kind.verbs ?? ALL_VERBS;
  const collectionTarget: RoutePath = { path: collection, params: scopeParams, gvk, scope };
  const itemTarget: RoutePath = { path: `${collection}/{name}`, params: itemParams, gvk, scope };

  addCollectionRoutes(ctx, collectionTarget, verbs);
  addItemRoutes(ctx, itemTarget, verbs, { ref: definitions.object });
  if (kind.namespaced) {
    const allNamespacesTarget: RoutePath = {
      path: kind.resource,
      params: [],
      gvk,
      scope: "",
      suffix: "ForAllNamespaces",
    };
    addCollectionRoutes(ctx, allNamespacesTarget, verbs.filter(isListOrWatch));
  }
  addSubresourceRoutes(ctx, scopeParams, itemTarget.path);
  return ctx.operations;
}

const isListOrWatch = (verb: Verb): boolean => verb === "list" || verb === "watch";

/** Adds an operation on the target's path. `noun` is the part of the operation ID that names the resource. */
function addOperation(
  ctx: RouteContext,
  target: RoutePath,
  action: string,
  route: Omit<OpenApiOperation, "path" | "gvk" | "action" | "consumes" | "noun"> & {
    consumes?: readonly string[];
    noun?: string;
  },
): void {
  ctx.operations.push({
    consumes: ["*/*"],
    noun: target.scope + ctx.kind.kind + (target.sub ? capitalize(target.sub) : "") + (target.suffix ?? ""),
    ...route,
    path: `${ctx.root}/${target.path}`,
    action,
    gvk: target.gvk,
    params: [...route.params, ...target.params],
  });
}

const buildResponses = (payload: Payload, ...codes: number[]): OpenApiOperation["responses"] =>
  codes.map((code) => ({ code, description: STATUS_DESCRIPTIONS[code] ?? "", payload }));

function addCollectionRoutes(ctx: RouteContext, target: RoutePath, verbs: readonly Verb[]): void {
  const { kind, definitions, text } = ctx;
  const pretty = prettyParam(text);
  const list: Payload = { ref: definitions.list };
  const status: Payload = { ref: `${META}.Status` };
  if (verbs.includes("list"))
    addOperation(ctx, target, "list", {
      method: "get",
      verb: "list",
      description: `list ${verbs.includes("watch") ? "or watch " : ""}objects of kind ${kind.kind}`,
      params: [pretty, ...metaParams("ListOptions", text)],
      produces: STREAM_TYPES,
      responses: buildResponses(list, 200),
    });
  if (verbs.includes("create")) addCreateRoute(ctx, target, { ref: definitions.object });
  if (verbs.includes("deletecollection"))
    addOperation(ctx, target, "deletecollection", {
      method: "delete",
      verb: "delete",
      noun: `Collection${target.scope}${kind.kind}`,
      description: `delete collection of ${kind.kind}`,
      params: [
        pretty,
        ...metaParams("DeleteOptions", text),
        ...metaParams("ListOptions", text, ["watch", "allowWatchBookmarks"]),
      ],
      body: { payload: { ref: `${META}.DeleteOptions` }, required: false },
      produces: MEDIA_TYPES,
      responses: buildResponses(status, 200),
    });
  if (verbs.includes("watch") && verbs.includes("list"))
    addOperation(ctx, { ...target, path: `watch/${target.path}` }, "watchlist", {
      method: "get",
      verb: "watch",
      noun: `${target.scope}${kind.kind}List${target.suffix ?? ""}`,
      description: `watch individual changes to a list of ${kind.kind}. deprecated: use the 'watch' parameter with a list operation instead.`,
      params: [pretty, ...metaParams("ListOptions", text)],
      produces: STREAM_TYPES,
      responses: buildResponses({ ref: `${META}.WatchEvent` }, 200),
    });
}

function addCreateRoute(ctx: RouteContext, target: RoutePath, payload: Payload): void {
  const { kind, text } = ctx;
  addOperation(ctx, target, "post", {
    method: "post",
    verb: "create",
    description: target.sub
      ? `create ${target.sub} of${paddedArticle(kind.kind)}${kind.kind}`
      : `create${paddedArticle(kind.kind)}${kind.kind}`,
    params: [prettyParam(text), ...metaParams("CreateOptions", text)],
    body: { payload, required: true },
    produces: MEDIA_TYPES,
    responses: buildResponses(payload, 200, 201, 202),
  });
}

function addItemRoutes(ctx: RouteContext, target: RoutePath, verbs: readonly string[], payload: Payload): void {
  const { kind, text } = ctx;
  const pretty = prettyParam(text);
  const subject = target.sub ? `${target.sub} of the specified` : "the specified";
  if (verbs.includes("get"))
    addOperation(ctx, target, "get", {
      method: "get",
      verb: "read",
      description: `read ${subject} ${kind.kind}`,
      params: [pretty],
      produces: MEDIA_TYPES,
      responses: buildResponses(payload, 200),
    });
  if (verbs.includes("update"))
    addOperation(ctx, target, "put", {
      method: "put",
      verb: "replace",
      description: `replace ${subject} ${kind.kind}`,
      params: [pretty, ...metaParams("UpdateOptions", text)],
      body: { payload, required: true },
      produces: MEDIA_TYPES,
      responses: buildResponses(payload, 200, 201),
    });
  if (verbs.includes("patch"))
    addOperation(ctx, target, "patch", {
      method: "patch",
      verb: "patch",
      description: `partially update ${subject} ${kind.kind}`,
      params: [pretty, ...metaParams("PatchOptions", text)],
      body: { payload: { ref: `${META}.Patch` }, required: true },
      consumes: BUILT_IN_PATCH_TYPES,
      produces: MEDIA_TYPES,
      responses: buildResponses(payload, 200, 201),
    });
  if (verbs.includes("delete"))
    addOperation(ctx, target, "delete", {
      method: "delete",
      verb: "delete",
      description: `delete${paddedArticle(kind.kind)}${kind.kind}`,
      params: [pretty, ...metaParams("DeleteOptions", text)],
      body: { payload: { ref: `${META}.DeleteOptions` }, required: false },
      produces: MEDIA_TYPES,
      responses: buildResponses(deleteReturnsObject(kind) ? payload : { ref: `${META}.Status` }, 200, 202),
    });
  if (verbs.includes("watch"))
    addOperation(ctx, { ...target, path: `watch/${target.path}` }, "watch", {
      method: "get",
      verb: "watch",
      description: `watch changes to an object of kind ${kind.kind}. deprecated: use the 'watch' parameter with a list operation instead, filtered to a single item with the 'fieldSelector' parameter.`,
      params: [pretty, ...metaParams("ListOptions", text)],
      produces: STREAM_TYPES,
      responses: buildResponses({ ref: `${META}.WatchEvent` }, 200),
    });
}

function addSubresourceRoutes(ctx: RouteContext, scopeParams: readonly Param[], itemPath: string): void {
  const { kind, definitions } = ctx;
  const scope = kind.namespaced ? "Namespaced" : "";
  const ownGvk = { group: kind.group, version: kind.version, kind: kind.kind };
  const target = (sub: string, gvk: RoutePath["gvk"]): RoutePath => ({
    path: `${itemPath}/${sub}`,
    params: [...scopeParams, pathParam("name", `name of the ${gvk.kind}`)],
    gvk,
    sub,
    scope,
  });

  const viewNames = (kind.views ?? []).map((subresource) => subresource.name);
  if (kind.status) viewNames.unshift("status");
  for (const name of viewNames) {
    const view = getSubresourceView(kind, name);
    if (view) addItemRoutes(ctx, target(name, ownGvk), view.verbs, { ref: definitions.object });
  }
  if (kind.scale) {
    const gvk = { group: "autoscaling", version: "v1", kind: "Scale" };
    addItemRoutes(ctx, target("scale", gvk), ["get", "patch", "update"], { ref: "io.k8s.api.autoscaling.v1.Scale" });
  }
  for (const sub of kind.connect ?? []) {
    const gvk = { group: sub.group ?? kind.group, version: sub.version ?? kind.version, kind: sub.kind };
    addActionRoutes(ctx, sub.name, target(sub.name, gvk));
  }
}

/** Adds the operations of a subresource that is not a view of the object, such as `log`, `exec` or `eviction`. */
function addActionRoutes(ctx: RouteContext, subresource: string, target: RoutePath): void {
  const { gvk } = target;
  if (subresource === "log") {
    addLogRoute(ctx, target);
  } else if (CONNECT_METHODS[subresource] && gvk.kind.endsWith("Options")) {
    addConnectRoutes(ctx, target);
  } else {
    const schema = findDefinitionName(gvk.group, gvk.version, gvk.kind);
    if (schema) addCreateRoute(ctx, target, { ref: schema });
  }
}

/** Adds the operation that reads a pod's log. It is an ordinary GET, except that the response is text. */
function addLogRoute(ctx: RouteContext, target: RoutePath): void {
  const options = objectParams("io.k8s.api.core.v1.PodLogOptions", ctx.text);
  addOperation(ctx, target, "get", {
    method: "get",
    verb: "read",
    description: `read ${target.sub} of the specified ${ctx.kind.kind}`,
    params: [prettyParam(ctx.text), ...options],
    produces: ["text/plain", ...MEDIA_TYPES],
    responses: buildResponses("string", 200),
  });
}

function addConnectRoutes(ctx: RouteContext, target: RoutePath): void {
  const { kind, text } = ctx;
  const sub = target.sub ?? "";
  const options = objectParams(findDefinitionName(target.gvk.group, target.gvk.version, target.gvk.kind) ?? "", text);
  const targetWithSubpath: RoutePath = {
    ...target,
    path: `${target.path}/{path}`,
    suffix: "WithPath",
    params: [...target.params, pathParam("path", text("request", "path"))],
  };

  const paths = sub === "proxy" ? [target, targetWithSubpath] : [target];
  for (const path of paths) {
    for (const method of CONNECT_METHODS[sub] ?? []) {
      addOperation(ctx, path, "connect", {
        method,
        verb: "connect",
        noun: `${capitalize(method)}${path.scope}${kind.kind}${capitalize(sub)}${path.suffix ?? ""}`,
        description: `connect ${method.toUpperCase()} requests to ${sub} of ${kind.kind}`,
        params: options,
        produces: ["*/*"],
        responses: buildResponses("string", 200),
      });
    }
  }
}
