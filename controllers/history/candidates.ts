/**
 * Builds and names new ControllerRevisions. Pods in existing state folders carry these names, so they must not change.
 * Source: pkg/controller/history/controller_history.go.
 */
import type { Int64 } from "../../api/machinery/int64.js";
import type { ApiObject, ControllerRevision, Gvk, PodTemplateSpec } from "../../client/api.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { fnv1 } from "../runtime/hash.js";
import { safeEncode } from "../runtime/safe-encode.js";
import { serializeTemplatePatch, templatePatch } from "./patch.js";

const HASH_LABEL = "controller.kubernetes.io/hash";
const MAX_PREFIX_LENGTH = 223;

export interface RevisionRequest {
  readonly parent: ApiObject;
  readonly template: PodTemplateSpec;
  readonly number: Int64;
  /** The count in the parent's status. */
  readonly collisionCount: number;
}

const hashOf = (template: PodTemplateSpec, collisionCount: number): string =>
  safeEncode(String(fnv1(`${serializeTemplatePatch(template)}${collisionCount}`)));

/** Builds the revision to try after `takenNames` names were found to hold other data. Only its name depends on that. */
export function candidateRevision(request: RevisionRequest, parentGvk: Gvk, takenNames: number): ControllerRevision {
  const { parent, template, number, collisionCount } = request;
  const { namespace, name = "", annotations = {} } = parent.metadata;
  const hash = hashOf(template, collisionCount);
  const suffix = takenNames === 0 ? hash : hashOf(template, collisionCount + takenNames);
  return {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: {
      name: `${name.slice(0, MAX_PREFIX_LENGTH)}-${suffix}`,
      namespace,
      labels: { ...template.metadata?.labels, [HASH_LABEL]: hash },
      ...(Object.keys(annotations).length > 0 && { annotations: { ...annotations } }),
      ownerReferences: [controllerRef(parent, parentGvk)],
    },
    data: templatePatch(template),
    revision: number as number,
  };
}
