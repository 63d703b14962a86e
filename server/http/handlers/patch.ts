import { type PatchBody, type PatchType, patch } from "../../pipeline/verbs/patch.js";
import { getContentType } from "../../transport/content-type.js";
import { auditPatch } from "../audit.js";
import { checkPatchSyntax, decodeApply } from "../body.js";
import { parseWriteQuery } from "../query.js";
import type { ResourceCall } from "./call.js";

/**
 * Handles PATCH of an object or a subresource. `responseKind` is the kind of the response. Source:
 * handlers.PatchResource.
 */
export async function patchObject(call: ResourceCall, responseKind = call.kind): Promise<void> {
  const { request, server, target } = call;
  const type = getContentType(request).split(";")[0]?.trim() as PatchType;
  call.routing.checkPatch(type, call.path);
  const rendering = call.negotiate();
  const isApply = type === "application/apply-patch+yaml";
  const options = parseWriteQuery(call.query, "PatchOptions", isApply);
  const ctx = call.createRequestContext(options);

  const { release } = server.services.kinds;
  if (!isApply && release.features.EarlyPatchDecoding) checkPatchSyntax(request);
  const body: PatchBody = isApply
    ? { type, ...(await decodeApply(request, release)), force: options.force, manager: options.fieldManager }
    : { type, body: request.body ?? Buffer.alloc(0) };
  auditPatch(request, body.body);
  return call.send(await patch(server.services, ctx, target, body), rendering, responseKind);
}
