/** Requests on `/scale`. */
import { runUncachedRead } from "../../pipeline/read/read.js";
import { getScale, putScale, SCALE_SCHEMA } from "../../pipeline/verbs/scale.js";
import { auditObject } from "../audit.js";
import { decodeBody } from "../body.js";
import { parseWriteQuery } from "../query.js";
import type { ResourceCall, ResourceHandler } from "./call.js";
import { patchObject } from "./patch.js";

async function readScale(call: ResourceCall): Promise<void> {
  const { target, routing } = call;
  const rendering = call.negotiate();
  const scale = runUncachedRead(call.server.services, target, (state) => getScale(state, target));
  return call.send(scale, rendering, routing.scaleKind);
}

async function updateScale(call: ResourceCall): Promise<void> {
  const { kind, request, routing, server, target } = call;
  const rendering = call.negotiate();
  const ctx = call.createRequestContext(parseWriteQuery(call.query, "UpdateOptions"));
  const expected = { ...kind, kind: "Scale", group: "autoscaling", version: "v1" };
  const scale = await decodeBody(request, SCALE_SCHEMA, expected, ctx).catch((error) => {
    throw routing.scaleError(error);
  });
  const audited = auditObject(request, routing.scaleKind, scale, server.services.kinds.release);
  const response = await putScale(server.services, ctx, target, audited);
  return call.send(response, rendering, routing.scaleKind);
}

async function patchScale(call: ResourceCall): Promise<void> {
  // negotiate first, so that 406 takes precedence over 415
  call.negotiate();
  return patchObject(call, call.routing.scaleKind);
}

export type ScaleVerb = "get" | "update" | "patch";
export const SCALE_VERBS: readonly ScaleVerb[] = ["get", "update", "patch"];
export const SCALE_HANDLERS: Readonly<Record<ScaleVerb, ResourceHandler>> = {
  get: readScale,
  update: updateScale,
  patch: patchScale,
};
