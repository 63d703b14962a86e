/** Requests on built-in kinds. Source: apiserver pkg/endpoints/installer.go registerResourceHandlers. */
import { scale } from "../../../api/kinds/autoscaling/scale/index.js";
import type { Verb } from "../../../api/kinds/kind.js";
import { serves } from "../../../api/kinds/releases/index.js";
import { badRequest, customError, methodNotSupported, unknownResource } from "../../errors.js";
import type { PatchType } from "../../pipeline/patch.js";
import { type KindRouting, resourceError } from "./routing.js";

const COLLECTION_VERBS: Readonly<Record<string, Verb>> = { GET: "list", POST: "create", DELETE: "deletecollection" };

const PATCH_TYPES: readonly PatchType[] = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/strategic-merge-patch+json",
  "application/apply-patch+yaml",
];

export const BUILT_IN_ROUTING: KindRouting = {
  hasRouter: true,
  scale,
  pathFor: (path) => path,
  collectionVerb: (method) => COLLECTION_VERBS[method],
  // with an empty namespace, a list covers all namespaces and a create fails validation
  checkNamespace({ kind, path }) {
    if (kind.namespaced && path.inNamespace && path.namespace === "") throw badRequest("Namespace parameter required.");
  },
  // Source: go-restful RouterJSR311.detectRoute
  checkPatch(type) {
    if (!PATCH_TYPES.includes(type)) throw customError(415, "UnsupportedMediaType", "415: Unsupported Media Type", {});
  },
  methodError({ reply }) {
    // the router refuses before the handler that would warn
    reply.removeHeader("warning");
    return methodNotSupported();
  },
  subresourceError({ path, server }) {
    const resource = `${path.resource}/${path.subresource}`;
    return serves(server.services.kinds.release, { ...path, resource })
      ? resourceError(path, resource)
      : unknownResource();
  },
  scaleError: (error) => error,
};
