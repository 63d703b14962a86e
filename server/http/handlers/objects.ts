/**
 * Handles requests for a single object or a subresource such as `status`. Source: apiserver pkg/endpoints/handlers
 * get.go, create.go, update.go, delete.go.
 */

import type { Services, VerbResponse } from "../../pipeline/contracts/types.js";
import { runRead, runUncachedRead } from "../../pipeline/read/read.js";
import { create } from "../../pipeline/verbs/create.js";
import { remove } from "../../pipeline/verbs/delete.js";
import { get } from "../../pipeline/verbs/get.js";
import { put } from "../../pipeline/verbs/update.js";
import { auditObject, auditOptions } from "../audit.js";
import { decodeBody, decodeDeleteOptions } from "../body.js";
import { parseDeleteQuery, parseWriteQuery } from "../query.js";
import type { ResourceCall } from "./call.js";
import { rememberGet } from "./replaced-object.js";

/** Handles GET. The `watch` parameter is ignored, because a single object is watched through its collection. */
export async function getObject(call: ResourceCall): Promise<void> {
  const { target, server } = call;
  const rendering = call.negotiate();
  const version = call.query.get("resourceVersion") ?? "";
  const getFromState = (state: Services): VerbResponse => {
    rememberGet(call, state.store.revision);
    return get(state, target, version);
  };
  const response =
    version === ""
      ? runUncachedRead(server.services, target, getFromState)
      : runRead(server.services, target.kind, getFromState, target.namespace);
  return call.send(response, rendering);
}

async function write(
  call: ResourceCall,
  options: "CreateOptions" | "UpdateOptions",
  verb: typeof create,
): Promise<void> {
  const { kind, request, server, target } = call;
  const rendering = call.negotiate();
  const ctx = call.createRequestContext(parseWriteQuery(call.query, options));
  const { release } = server.services.kinds;
  const decoded = await decodeBody(request, kind.schema, kind, ctx, { release });
  const object = auditObject(request, kind, decoded, release);
  return call.send(await verb(server.services, ctx, target, object), rendering);
}

export const createObject = (call: ResourceCall): Promise<void> => write(call, "CreateOptions", create);
export const updateObject = (call: ResourceCall): Promise<void> => write(call, "UpdateOptions", put);

export async function deleteObject(call: ResourceCall): Promise<void> {
  const { request, server, target } = call;
  const rendering = call.negotiate();
  const bodyOptions = auditOptions(request, await decodeDeleteOptions(request));
  const { options, dryRun } = parseDeleteQuery(call.query, bodyOptions, server.services.kinds.release);
  return call.send(await remove(server.services, call.createRequestContext({ dryRun }), target, options), rendering);
}
