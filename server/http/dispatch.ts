/** Resolves a request on a resource path to a kind and a verb, and calls the handler of that verb. */
import { ALL_VERBS, type Kind, type Verb } from "../../api/kinds/kind.js";
import { servesResource } from "../../api/kinds/releases/index.js";
import { unknownResource } from "../errors.js";
import { getSubresourceView } from "../pipeline/write/strategy.js";
import type { ResourcePath } from "../transport/request-info.js";
import { BUILT_IN_ROUTING, unknownResourceError } from "./handlers/builtin.js";
import { type DispatchServices, ResourceCall, type ResourceHandler, type ResourceRequest } from "./handlers/call.js";
import { deleteCollection, listOrWatch } from "./handlers/collection.js";
import { connectObject } from "./handlers/connect.js";
import { CUSTOM_ROUTING } from "./handlers/custom.js";
import { createObject, deleteObject, getObject, updateObject } from "./handlers/objects.js";
import { patchObject } from "./handlers/patch.js";
import { SCALE_HANDLERS, SCALE_VERBS, type ScaleVerb } from "./handlers/scale.js";

const OBJECT_VERBS: Readonly<Record<string, Verb>> = { GET: "get", PUT: "update", PATCH: "patch", DELETE: "delete" };

const HANDLERS: Readonly<Record<Verb, ResourceHandler>> = {
  get: getObject,
  list: listOrWatch,
  watch: listOrWatch,
  create: createObject,
  update: updateObject,
  patch: (call) => patchObject(call),
  delete: deleteObject,
  deletecollection: deleteCollection,
};

/** Serves a request on a resource path. Throws ApiErrors. */
export async function dispatch(server: DispatchServices, resourceRequest: ResourceRequest): Promise<void> {
  const { path } = resourceRequest;
  const { kinds } = server.services;
  const kind = kinds.find(path.group, path.version, path.resource);
  if (!kind) throw servesResource(kinds.release, path) ? unknownResourceError(path, path.resource) : unknownResource();
  const call = new ResourceCall(server, resourceRequest, kind, kind.schema.builtIn ? BUILT_IN_ROUTING : CUSTOM_ROUTING);
  checkPath(kind, call.path);
  call.warnOfDeprecation();
  const handler = findHandler(call);
  return handler(call);
}

/** Throws 404 for a path that no object of the kind can have. */
function checkPath(kind: Kind, { inNamespace, name, trailingPath, subresource }: ResourcePath): void {
  const lacksNamespace = kind.namespaced && !inNamespace;
  if (!kind.namespaced && inNamespace) throw unknownResource();
  if (lacksNamespace && name) throw unknownResource();
  // Only a proxy path may continue after the subresource.
  if (trailingPath && subresource !== "proxy") throw unknownResource();
  // A kind with a single verb, such as TokenReview, can only be created, so only its collection path exists.
  if (kind.verbs?.length === 1 && (name || lacksNamespace)) throw unknownResource();
}

function findHandler(call: ResourceCall): ResourceHandler {
  const { kind, method, path, routing } = call;
  if (path.isLegacyWatch) {
    if (call.request.method !== "GET") throw routing.methodError(call);
    if (path.subresource) throw unknownResource();
    return HANDLERS[checkVerb(call, "list", kind.verbs)];
  }
  if (!path.name && !path.subresource) return HANDLERS[findCollectionVerb(call)];

  routing.checkNamespace(call);
  const verb = OBJECT_VERBS[method];
  if (!path.subresource) return HANDLERS[checkVerb(call, verb, kind.verbs)];
  if (path.subresource === "scale" && kind.scale)
    return SCALE_HANDLERS[checkVerb(call, verb, SCALE_VERBS) as ScaleVerb];
  const view = getSubresourceView(kind, path.subresource);
  return view ? HANDLERS[checkVerb(call, verb, view.verbs)] : connectObject;
}

/** Resolves the verb of a collection request. Writes across all namespaces are rejected. */
function findCollectionVerb(call: ResourceCall): Verb {
  const { kind, path, routing } = call;
  const verb = checkVerb(call, routing.collectionVerb(call.method), kind.verbs);
  if ((verb === "create" || verb === "deletecollection") && kind.namespaced && !path.inNamespace)
    throw routing.methodError(call);
  return verb;
}

/** Returns the verb if it is supported, and throws a 405 otherwise. */
function checkVerb(call: ResourceCall, verb: Verb | undefined, verbs: readonly Verb[] = ALL_VERBS): Verb {
  if (!verb || !verbs.includes(verb)) throw call.routing.methodError(call);
  return verb;
}
