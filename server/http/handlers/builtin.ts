/**
 * Routing rules and errors for requests on built-in kinds. Source: apiserver pkg/endpoints/installer.go
 * registerResourceHandlers.
 */
import { scale } from "../../../api/kinds/autoscaling/scale/index.js";
import type { Verb } from "../../../api/kinds/kind.js";
import { servesResource } from "../../../api/kinds/releases/index.js";
import { badRequest, customError, methodNotSupported, unknownResource } from "../../errors.js";
import type { PatchType } from "../../pipeline/verbs/patch.js";
import type { KindRouting } from "./call.js";
import { unknownResourceError } from "./unknown-resource.js";

const COLLECTION_VERBS: Readonly<Record<string, Verb>> = { GET: "list", POST: "create", DELETE: "deletecollection" };

const PATCH_TYPES: readonly PatchType[] = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/strategic-merge-patch+json",
  "application/apply-patch+yaml",
];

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
    if (!PATCH_TYPES.includes(type)) throw customError(415, "UnsupportedMediaType", "415: Unsupported Media Type", {});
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
