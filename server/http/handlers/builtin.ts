/**
 * Routing rules and errors for requests on built-in kinds. Source: apiserver pkg/endpoints/installer.go
 * registerResourceHandlers.
 */
import { scale } from "../../../api/kinds/autoscaling/scale/index.js";
import type { Verb } from "../../../api/kinds/kind.js";
import { servesResource } from "../../../api/kinds/releases/index.js";
import { isUpstreamResource } from "../../../api/kinds/upstream.js";
import {
  type ApiError,
  badRequest,
  customError,
  methodNotSupported,
  resourceNotImplemented,
  unknownResource,
} from "../../errors.js";
import { BUILT_IN_PATCH_TYPES } from "../../pipeline/verbs/patch.js";
import type { ResourcePath } from "../../transport/request-info.js";
import type { KindRouting } from "./call.js";

const COLLECTION_VERBS: Readonly<Record<string, Verb>> = { GET: "list", POST: "create", DELETE: "deletecollection" };

export const BUILT_IN_ROUTING: KindRouting = {
  hasRouter: true,
  scaleKind: scale,
  pathFor: (path) => path,
  collectionVerb: (method) => COLLECTION_VERBS[method],
  // Only paths that name an object are checked. For a collection, an empty namespace makes a list cover all namespaces,
  // and makes a create fail validation.
  checkNamespace({ kind, path }) {
    if (kind.namespaced && path.inNamespace && path.namespace === "") throw badRequest("Namespace parameter required.");
  },
  // Rejects an unknown patch type with the router's error. Source: go-restful RouterJSR311.detectRoute
  checkPatch(type) {
    if (!BUILT_IN_PATCH_TYPES.includes(type))
      throw customError(415, "UnsupportedMediaType", "415: Unsupported Media Type", {});
  },
  methodError({ reply }) {
    // Upstream's router rejects the method before any handler runs, so the response has no deprecation warning.
    reply.removeHeader("warning");
    return methodNotSupported();
  },
  subresourceError({ path, server }) {
    const resource = `${path.resource}/${path.subresource}`;
    return servesResource(server.services.kinds.release, { ...path, resource })
      ? unknownResourceError(path, resource)
      : unknownResource();
  },
  scaleError: (error) => error,
};

/**
 * Builds the 404 for an unknown resource. If kube-apiserver has the resource, the message says that mockube does not
 * implement it.
 */
export function unknownResourceError({ group, version }: ResourcePath, name: string): ApiError {
  return isUpstreamResource(group, version, name)
    ? resourceNotImplemented(group ? `${name}.${group}` : name)
    : unknownResource();
}
