import { type PatchBody, type PatchType, patch } from "../../pipeline/patch.js";
import { auditPatch } from "../audited.js";
import { decodeApply } from "../body.js";
import { contentTypeOf } from "../contenttype.js";
import { writeQuery } from "../query.js";
import type { ResourceCall } from "./call.js";

/** PATCH on an object, a view of it, or its scale; `shown` is the kind of the answer. Source: handlers.PatchResource. */
export async function patchObject(call: ResourceCall, shown = call.kind): Promise<void> {
  const { request, server, target } = call;
  const type = contentTypeOf(request).split(";")[0]?.trim() as PatchType;
  call.routing.checkPatch(type, call.path);
  const rendering = call.negotiate();
  const applying = type === "application/apply-patch+yaml";
  const options = writeQuery(call.query, "PatchOptions", applying);
  const ctx = call.contextOf(options);
  const body: PatchBody = applying
    ? { type, ...(await decodeApply(request)), force: options.force, manager: options.fieldManager }
    : { type, body: request.body ?? Buffer.alloc(0) };
  auditPatch(request, body.body);
  return call.send(await patch(server.services, ctx, target, body), rendering, shown);
}
