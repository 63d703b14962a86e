import { storageKey } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { dropDisabledFields } from "../../../api/kinds/releases/rules.js";
import { adjustErrors, adjustWarnings } from "../../../api/kinds/releases/validation.js";
import { bareInternalError, conflict, invalid, notFound, OPTIMISTIC_LOCK_MESSAGE } from "../../errors.js";
import { canonicalize, pruneUnknownFields, sameContent } from "../../objects/normalize.js";
import type { AdmissionAttributes, ObjectType } from "../contracts/admission.js";
import { getResourceHook } from "../contracts/resource-hooks.js";
import { entryResponse, groupKindForInvalid, groupResourceOf, objectResponse } from "../contracts/responses.js";
import type { DecisionServices, RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { validateResourceVersion } from "../options/resource-version.js";
import { ignoreTimestamps } from "../patch/apply/managers.js";
import { type CommitDecision, type CommitResult, commit, commitInTransaction } from "./commit.js";
import { createByUpdate } from "./create-by-update.js";
import { noteIgnoredStatus } from "./dropped-fields.js";
import { dedupOwnerReferences, ensureNamespace, setTypeMeta } from "./metadata.js";
import { getSubresourceView, prepareForUpdate, validateUpdate } from "./strategy.js";
import { describeRefusal, describeUpdate, type UpdateVersions } from "./update-report.js";

/** How a write derives the new object from the current one. */
export interface ObjectChange {
  /**
   * Returns a fresh, editable object with up-to-date managedFields. `current` is shared and must not be modified. It is
   * undefined if the object is missing and `allowCreate` is set.
   */
  transform(current: ApiObject | undefined, services: DecisionServices): ApiObject;
  /** Whether a missing object is created. */
  readonly allowCreate: boolean;
  /** The UID precondition from the body of a PUT. */
  readonly uid?: string;
  /**
   * Set if admission sees another type than the object's, such as Scale. `transform` must then run mutating admission
   * itself.
   */
  readonly admissionView?: { readonly type: ObjectType; convert(object: ApiObject): ApiObject };
}

/**
 * Updates an existing object. PUT, PATCH, apply, subresource updates and the in-process `modify` all go through here.
 * The steps are: transform, mutating admission, resourceVersion check, strategy, validation, validating admission and
 * storage. An update that changes nothing stores nothing. An update that removes the last finalizer of a terminating
 * object deletes the object. Source: registry.Store.Update and rest.BeforeUpdate.
 */
export async function mutate(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  change: ObjectChange,
): Promise<VerbResponse> {
  const { kind } = target;
  const key = storageKey(kind, target.namespace, target.name);
  const observe = ctx.dryRun ? undefined : services.onUpdateResult;
  const versions: UpdateVersions = {};
  const observed: ObjectChange = {
    ...change,
    transform(current, attempt) {
      versions.after = change.transform(current, attempt);
      versions.before = current;
      return versions.after;
    },
  };
  let result: CommitResult;
  try {
    result = await commit(services, ctx, kind, key, (current, attempt) =>
      planUpdate(attempt, ctx, target, observed, current),
    );
  } catch (error) {
    const refused = describeRefusal(versions, error);
    if (refused) observe?.(describeUpdate(ctx, kind, refused.before), target.subresource, refused);
    throw error;
  }
  if (versions.before) observe?.(describeUpdate(ctx, kind, versions.before), target.subresource);
  if (result.action === "delete" && !ctx.dryRun)
    await getResourceHook(services, kind)?.afterDelete?.(result.object, ctx, services);
  const code = result.created && result.action === "put" ? 201 : 200;
  return result.entry && result.action !== "delete"
    ? entryResponse(code, kind, result.entry)
    : objectResponse(code, result.object);
}

/** Like `mutate`, but commits atomically with the enclosing write. */
export function mutateInTransaction(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  change: ObjectChange,
): void {
  const key = storageKey(target.kind, target.namespace, target.name);
  commitInTransaction(services, target.kind, key, (current) => planUpdate(services, ctx, target, change, current));
}

/** Decides an update of an object that does not exist, which creates the object if the change allows that. */
function planCreateByUpdate(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  change: ObjectChange,
): CommitDecision {
  const { kind } = target;
  if (!change.allowCreate) throw notFound(groupResourceOf(kind), target.name);
  if (change.uid) throw uidPreconditionError(target, ctx.dryRun, change.uid, undefined);
  const object = change.transform(undefined, services);
  ensureNamespace(object, kind, target.namespace);
  return createByUpdate(services, ctx, target, object);
}

/** Runs the steps listed at `mutate`, and returns whether to store, delete or keep the object. */
function planUpdate(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  change: ObjectChange,
  current: ApiObject | undefined,
): CommitDecision {
  const { kind, subresource } = target;
  if (!current) return planCreateByUpdate(services, ctx, target, change);
  if (change.uid && change.uid !== current.metadata.uid)
    throw uidPreconditionError(target, ctx.dryRun, change.uid, current);

  const hook = getResourceHook(services, kind);
  const restored = hook?.restoreHiddenFields?.(current) ?? current;
  const object = change.transform(restored, services);
  // `transform` returns its argument to signal that there is nothing to update.
  if (object === restored) return { action: "none", object: current };
  setTypeMeta(object, kind);

  const { admissionView } = change;
  const attributes: AdmissionAttributes = {
    operation: "UPDATE",
    kind,
    subresource,
    namespace: target.namespace,
    name: target.name,
    object,
    oldObject: current,
  };
  const isMutated = !admissionView && services.admission.admit(attributes, ctx, services);
  dedupOwnerReferences(object, ctx, /* afterAdmission */ true);
  hook?.authorizeUpdate?.(object, current, target, ctx, services);
  ensureCurrentResourceVersion(target, object, current);

  hook?.beginUpdate?.(object, current, subresource, ctx, services);
  const next = beforeUpdate(services, ctx, target, object, current);
  const viewAttributes = admissionView
    ? { objectType: admissionView.type, object: admissionView.convert(next), oldObject: admissionView.convert(current) }
    : { object: next };
  services.admission.validate({ ...attributes, ...viewAttributes }, ctx, services);

  if (shouldDeleteDuringUpdate(next, current) && (hook?.canDelete?.(next) ?? true)) {
    // Watchers see the stored object deleted, while the client gets its updated object back.
    return { action: "delete", object: current, response: next };
  }
  if (!sameContent(next, current)) return { action: "put", object: isMutated ? pruneUnknownFields(kind, next) : next };
  // The content is unchanged. A custom object is still passed on as a put, because its stored form changes with the
  // storage version or schema. `commit` skips the write if the bytes are equal.
  return { action: kind.schema.builtIn ? "none" : "put", object: current };
}

/**
 * Builds the 409 for a failed UID precondition. Source: storage.Preconditions.Check and storeerr.InterpretUpdateError.
 * In a dry run, the key lacks the etcd prefix.
 */
function uidPreconditionError(
  target: RequestTarget,
  dryRun: boolean,
  expectedUid: string,
  current: ApiObject | undefined,
): Error {
  const key = storageKey(target.kind, target.namespace, target.name);
  return conflict(
    groupResourceOf(target.kind),
    target.name,
    `StorageError: invalid object, Code: 4, Key: ${dryRun ? key.replace(/^\/registry/, "") : key}, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: ${expectedUid}, UID in object meta: ${current?.metadata.uid ?? ""}`,
  );
}

/** Throws unless the object's resourceVersion is current. For an unconditional update, it fills in the current one. */
function ensureCurrentResourceVersion(target: RequestTarget, object: ApiObject, current: ApiObject): void {
  const { kind } = target;
  const version = object.metadata.resourceVersion ?? "";
  const versionError = version === "" ? undefined : validateResourceVersion(version);
  if (versionError !== undefined) throw bareInternalError(versionError);
  const isUnconditional = version === "" || /^0+$/.test(version);
  if (isUnconditional) {
    if (kind.allowUnconditionalUpdate === false)
      throw invalid({ group: kind.group, kind: kind.resource }, target.name, [
        {
          type: "FieldValueInvalid",
          field: "metadata.resourceVersion",
          message: "Invalid value: 0: must be specified for an update",
        },
      ]);
    // Validation requires a resourceVersion even for an unconditional update.
    object.metadata.resourceVersion = current.metadata.resourceVersion;
    return;
  }
  if (Number(version) !== Number(current.metadata.resourceVersion))
    throw conflict(groupResourceOf(kind), target.name, OPTIMISTIC_LOCK_MESSAGE);
}

function restoreServerOwnedMetadata(
  { metadata: meta }: ApiObject,
  { metadata: old }: ApiObject,
  dryRun: boolean,
): void {
  meta.uid ||= old.uid;
  meta.creationTimestamp = old.creationTimestamp;
  // selfLink is never stored (PrepareObjectForStorage), but a dry run echoes it.
  if (!dryRun) meta.selfLink = undefined;
  if (old.deletionTimestamp) meta.deletionTimestamp = old.deletionTimestamp;
  meta.deletionGracePeriodSeconds ??= old.deletionGracePeriodSeconds;
}

function updateWarnings(
  { kinds }: DecisionServices,
  { kind, subresource }: RequestTarget,
  object: ApiObject,
  current: ApiObject,
): string[] {
  const view = subresource ? getSubresourceView(kind, subresource) : undefined;
  const warnings = view ? view.warningsOnUpdate?.(object, current) : kind.warnings?.(object, current, kinds.release);
  return warnings ?? [];
}

/**
 * Applies the kind's update strategy, restores server-owned metadata, validates and warns. Returns the canonical
 * object.
 */
function beforeUpdate(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  object: ApiObject,
  current: ApiObject,
): ApiObject {
  const { kind, subresource } = target;
  ensureNamespace(object, kind, target.namespace);
  const { release } = services.kinds;
  noteIgnoredStatus(ctx, target, object, current);
  const hasDroppedFields = dropDisabledFields(release, kind, object, current);
  prepareForUpdate(kind, subresource, object, current, {
    now: services.now(),
    user: ctx.user.name,
    release,
    hasDroppedFields,
  });
  restoreServerOwnedMetadata(object, current, ctx.dryRun);

  const hookErrors = getResourceHook(services, kind)?.validate?.(object, current, target, ctx, services);
  const errors = adjustErrors(
    release,
    kind,
    validateUpdate(target, object, current, release, hookErrors),
    object,
    current,
  );
  if (errors.length) throw invalid(groupKindForInvalid(kind), object.metadata.name ?? "", errors);

  // The cluster's own components ignore warnings.
  const warnings = ctx.trusted ? [] : updateWarnings(services, target, object, current);
  for (const warning of adjustWarnings(release, warnings)) ctx.warn(warning);

  const next = canonicalize(kind, object, current);
  next.metadata.resourceVersion = current.metadata.resourceVersion;
  return ignoreTimestamps(current, next);
}

/** Whether the update removes the last finalizer of a terminating object. Source: registry.ShouldDeleteDuringUpdate. */
function shouldDeleteDuringUpdate(next: ApiObject, current: ApiObject): boolean {
  if ((next.metadata.finalizers?.length ?? 0) > 0 || !current.metadata.deletionTimestamp) return false;
  return (current.metadata.deletionGracePeriodSeconds ?? 0) === 0;
}
