import { scale as scaleKind, validateScale } from "../../../api/kinds/autoscaling/scale/index.js";
import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Release } from "../../../api/kinds/releases/types.js";
import type { Scale } from "../../../api/kinds/schema/api/autoscaling.v1.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { collectErrors, quote } from "../../../api/machinery/field.js";
import { badRequest, bareInternalError, conflict, internalError, invalid } from "../../errors.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { AdmissionAttributes } from "../contracts/admission.js";
import { objectResponse } from "../contracts/responses.js";
import type {
  DecisionServices,
  ReadServices,
  RequestContext,
  RequestTarget,
  Services,
  VerbResponse,
} from "../contracts/types.js";
import { updateManagedFields } from "../patch/apply/managers.js";
import { fromScaleManagedFields, toScaleManagedFields } from "../patch/apply/scale.js";
import { getFieldManager } from "../write/managed-fields.js";
import { checkName, checkNameOnly, dedupOwnerReferences, ensureNamespace } from "../write/metadata.js";
import { mutate } from "../write/mutate.js";
import { get } from "./get.js";

/** The schema of autoscaling/v1 Scale, which every /scale subresource uses. */
export const SCALE_SCHEMA = scaleKind.schema;

export const SCALE_KIND: Kind = scaleKind;

/** Builds the Scale of an object. Source: the scaleFromX functions of pkg/registry/apps. */
function toScale(kind: Kind, object: ApiObject): Scale {
  const scale = kind.scale;
  if (!scale) throw badRequest(`${apiVersionOf(kind)} ${kind.kind} has no scale`);
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const error = scale.findFieldError?.(object);
  if (error !== undefined) throw bareInternalError(error);
  const replicas = scale.getReplicas(object);
  const selector = scale.getSelector(object);
  return {
    kind: "Scale",
    apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: replicas ? { replicas } : {},
    status: { replicas: scale.getStatusReplicas(object), ...(selector ? { selector } : {}) },
  };
}

/** Handles GET on /scale. Source: ScaleREST.Get of pkg/registry/apps. */
export function getScale(services: Services, target: RequestTarget): VerbResponse<Scale> {
  const { object } = get(services, target);
  const scale = toScale(target.kind, object);
  if (target.kind.scale?.getReplicas(object) === undefined)
    throw internalError(`the spec replicas field ${quote(formatReplicasPath(target.kind))} does not exist`);
  return objectResponse(200, scale);
}

const replicasPath = ({ scale }: Kind): readonly string[] => scale?.replicasPath ?? ["spec", "replicas"];
const formatReplicasPath = (kind: Kind): string => `.${replicasPath(kind).join(".")}`;

/**
 * A sentinel for replicas that are missing from the current Scale. An update must replace it. Source:
 * scaleUpdatedObjectInfo of custom resources.
 */
const NO_REPLICAS = -(2 ** 31);

/** How a request changes a Scale. */
interface ScaleChange {
  /**
   * Builds the new Scale: a copy of the body for PUT, or the patched `scale` for PATCH. The managedFields of `scale`
   * list the owners of the replicas field.
   */
  transform(scale: ApiObject, services: DecisionServices): ApiObject;
  /** Whether the change is a server-side apply, in which case the new Scale already has updated managedFields. */
  readonly isApply: boolean;
  /** For a PUT, the UID that the object must have. */
  readonly uid?: string;
}

/**
 * Updates an object's replicas through its /scale subresource. The Scale's resourceVersion and UID act as preconditions
 * on the object. The managedFields entries for the replicas are copied to the Scale before the change, and back
 * afterwards. Source: scaleUpdatedObjectInfo.UpdatedObject.
 */
export async function writeScale(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  change: ScaleChange,
): Promise<VerbResponse<Scale>> {
  const { kind } = target;
  const apiVersion = apiVersionOf(kind);
  const paths = kind.scale?.replicasPaths ?? { [apiVersion]: replicasPath(kind) };
  const response = await mutate(services, ctx, target, {
    allowCreate: false,
    uid: change.uid,
    admissionView: { type: SCALE_KIND, convert: (object) => toScale(kind, object) },
    transform(current, attempt) {
      const live = current as ApiObject;
      const oldScale = toScale(kind, live);
      if (kind.scale?.getReplicas(live) === undefined) oldScale.spec = { replicas: NO_REPLICAS };
      oldScale.metadata.managedFields = toScaleManagedFields(live.metadata.managedFields, paths);

      const updated = change.transform(oldScale, attempt) as Scale;
      const { uid } = updated.metadata;
      ensureNamespace(updated, kind, target.namespace);
      checkNameOnly(updated, target);
      let scale: Scale;
      if (change.isApply) scale = updated;
      else if (tracksOwnership(kind, oldScale)) scale = updateScaleManagers(attempt, ctx, oldScale, updated);
      else scale = withoutManagedFields(updated);

      const { namespace, subresource } = target;
      const attributes: AdmissionAttributes = {
        operation: "UPDATE",
        kind,
        subresource,
        objectType: SCALE_KIND,
        namespace,
        name: target.name,
        object: scale,
        oldObject: oldScale,
      };
      attempt.admission.admit(attributes, ctx, attempt);
      dedupOwnerReferences(scale, ctx, true);
      validateUpdatedScale(scale, target, services.kinds.release);
      if (uid && uid !== live.metadata.uid)
        throw conflict(
          { group: kind.group, resource: `${kind.resource}/scale` },
          target.name,
          `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${live.metadata.uid}`,
        );

      const object = withReplicasOf(scale, live, kind);
      object.metadata.managedFields = fromScaleManagedFields(
        live.metadata.managedFields,
        scale.metadata.managedFields,
        apiVersion,
        paths,
      );
      return object;
    },
  });
  return objectResponse(200, toScale(kind, response.object));
}

/**
 * Throws if the Scale of a built-in kind is invalid. For a custom kind, only requires the replicas to be set: the
 * object is validated later as a whole, so that errors name its own replicas field.
 */
function validateUpdatedScale(scale: Scale, { kind, name }: RequestTarget, release: Release): void {
  if (kind.schema.builtIn) {
    const errors = collectErrors(() => validateScale(scale, release));
    if (errors.length > 0) throw invalid(SCALE_KIND, name, errors);
  } else if (scale.spec?.replicas === NO_REPLICAS) {
    throw badRequest(`the spec replicas field ${quote(formatReplicasPath(kind))} cannot be empty`);
  }
}

/** Returns a copy of the object with the Scale's replicas and resourceVersion. */
function withReplicasOf(scale: Scale, live: ApiObject, kind: Kind): ApiObject {
  const object = cloneJson(live);
  // An update of a custom object requires a resourceVersion. If the Scale has none, use the current one, as
  // upstream does.
  object.metadata.resourceVersion =
    scale.metadata.resourceVersion || (kind.schema.builtIn ? undefined : live.metadata.resourceVersion);
  kind.scale?.setReplicas(object, scale.spec?.replicas ?? 0);
  // Setting the replicas may have created their parent field. Apply that field's defaults, as upstream does when it
  // reads the object from storage.
  if (!kind.schema.builtIn) kind.readBack?.(object);
  return object;
}

const withoutManagedFields = (scale: Scale): Scale => ({
  ...scale,
  metadata: { ...scale.metadata, managedFields: undefined },
});

/** Handles PUT on /scale. The name and namespace in the body are checked before the object is read. */
export function putScale(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  input: ApiObject,
): Promise<VerbResponse> {
  const scale = { ...input, metadata: { ...input.metadata } };
  ensureNamespace(scale, target.kind, target.namespace);
  checkName(scale, target);
  dedupOwnerReferences(scale, ctx, false);
  return writeScale(services, ctx, target, {
    isApply: false,
    uid: scale.metadata.uid,
    transform: () => cloneJson(scale),
  });
}

/**
 * Formats the error that upstream reports because it cannot convert the Scale of a custom kind. An apply fails with
 * this error if the replicas have no owner, or if it changes them. Other writes succeed, but leave unowned replicas
 * unowned. Source: managedfields skipNonAppliedManager, structuredMergeManager.Apply; observed with 1.36.3.
 */
export const conversionErrorText = (which: "live" | "new", object = "/"): string =>
  `failed to convert ${which} object (${object}; autoscaling/v1, Kind=Scale) to proper version: request to convert CR to an invalid group/version: autoscaling/v1`;

/**
 * Whether a write to the Scale updates field ownership. For a custom kind, it does so only if the replicas already have
 * an owner.
 */
const tracksOwnership = (kind: Kind, live: ApiObject): boolean =>
  kind.schema.builtIn || (live.metadata.managedFields ?? []).length > 0;

const updateScaleManagers = (services: ReadServices, ctx: RequestContext, live: Scale, next: Scale): Scale =>
  updateManagedFields({
    schema: SCALE_SCHEMA,
    live,
    next,
    manager: getFieldManager(ctx),
    subresource: "scale",
    apiVersion: "autoscaling/v1",
    nowIso: formatTimestamp(services.now()),
    resetFields: [],
  });
