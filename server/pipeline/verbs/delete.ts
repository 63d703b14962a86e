/** Deletes an object, at once or after its grace period and finalizers. */
import { apiVersionOf, type Kind, storageKey, storedKind, usesConversionWebhook } from "../../../api/kinds/kind.js";
import type { ApiObject, ObjectMeta } from "../../../api/kinds/object.js";
import { secondsToMs } from "../../../api/machinery/int64.js";
import { conflict, notFound } from "../../errors.js";
import { toServedVersion } from "../../objects/entries.js";
import { canonicalize, sameContent } from "../../objects/normalize.js";
import { retryWhilePending } from "../../objects/pending.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { AdmissionAttributes } from "../contracts/admission.js";
import { getResourceHook } from "../contracts/resource-hooks.js";
import { entryResponse, groupResourceOf, objectResponse, successStatus } from "../contracts/responses.js";
import type { DecisionServices, RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import type { DeleteParameters } from "../options/delete-options.js";
import { runUncachedRead } from "../read/read.js";
import { type CommitDecision, commit } from "../write/commit.js";
import { decideWithoutWrite } from "../write/deciding.js";
import { rejectUnsafeDelete } from "../write/unsafe-delete.js";

const ORPHAN = "orphan";
const FOREGROUND = "foregroundDeletion";

/** Set when a deletion is part of another request. */
interface DeletionOrigin {
  /** Set if the deletion is part of a deletecollection request. Admission then sees an empty name. */
  readonly isDeleteCollection?: true;
  /** The enclosing request, such as an eviction, has already passed admission. */
  readonly skipAdmission?: true;
}

interface Deletion {
  readonly target: RequestTarget;
  readonly options: DeleteParameters;
  readonly origin: DeletionOrigin;
}

/**
 * The result of a deletion's first write. "gone": the object was removed. "marked": it stays, with a deletionTimestamp.
 * "pending": it was already terminating. "zero-grace": it was marked, and a second write removes it.
 */
type DeletionOutcome = "gone" | "marked" | "pending" | "zero-grace";

/**
 * DELETE on one object. Source: registry.Store.Delete, rest.BeforeDelete. An object with finalizers, or with a grace
 * period, is only marked. With a grace period of zero, it is first marked (which watchers see) and then removed.
 */
export async function remove(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  options: DeleteParameters,
  origin: DeletionOrigin = {},
): Promise<VerbResponse> {
  rejectUnsafeDelete(services, ctx, options, target);
  if (!origin.isDeleteCollection) getResourceHook(services, target.kind)?.beforeDelete?.(target);
  // Deletion needs only the metadata, so it works on the storage version.
  const kind = storedKind(target.kind);
  warnOfPropagation(kind, ctx, options);
  // Read the object first and discard it, so that the request fails if the conversion webhook does.
  if (!ctx.trusted && usesConversionWebhook(target.kind)) await runUncachedRead(services, target, () => {});

  const key = storageKey(kind, target.namespace, target.name);
  const deletion: Deletion = { target, options, origin };
  let outcome: DeletionOutcome = "gone";
  const result = await commit(services, ctx, kind, key, (current, attempt) => {
    const [decision, plannedOutcome] = planDeletion(attempt, ctx, deletion, current);
    outcome = plannedOutcome;
    return decision;
  });

  // If the object is not removed at once, the status code is 202 for `orphanDependents=false`, and 200 otherwise.
  // Source: handlers.DeleteResource.
  const pendingCode = options.orphanDependents === false ? 202 : 200;
  const afterDelete = async (object: ApiObject): Promise<void> => {
    if (!ctx.dryRun) await getResourceHook(services, kind)?.afterDelete?.(object, ctx, services);
  };
  if (outcome === "gone") {
    await afterDelete(result.object);
    return deletionResponse(services, target.kind, result.object, 200);
  }
  if (outcome === "pending") return deletionResponse(services, target.kind, result.object, pendingCode);
  const servedObject = (): Promise<ApiObject> =>
    decideWithoutWrite(services, (attempt) => toServedVersion(target.kind, result.object, attempt));
  if (outcome === "marked") {
    const { entry } = result;
    return entry
      ? retryWhilePending(() => entryResponse(pendingCode, target.kind, entry))
      : objectResponse(pendingCode, await servedObject());
  }

  // The outcome is "zero-grace": the object is now marked, and a second commit removes it.
  if (ctx.dryRun) return objectResponse(200, await servedObject());
  const removal = await commit(services, ctx, kind, key, (current, attempt) => {
    if (!current || current.metadata.uid !== result.object.metadata.uid)
      return { action: "none", object: result.object };
    // Upstream runs admission again, on the marked object.
    admit(attempt, ctx, deletion, { ...options, gracePeriodSeconds: 0 }, current);
    return { action: "delete", object: current };
  });
  await afterDelete(removal.object);
  return deletionResponse(services, target.kind, removal.object, 200);
}

/** Warns about a kind's surprising default propagation policy, unless the client chose a policy. */
export function warnOfPropagation(kind: Kind, ctx: RequestContext, options: DeleteParameters): void {
  if (kind.deleteWarning && options.propagationPolicy === undefined && options.orphanDependents === undefined)
    ctx.warn(kind.deleteWarning);
}

/**
 * Builds a DELETE response: the deleted object or a Status, depending on the kind. `object` is in the storage version.
 * Source: registry.Store.finalizeDelete.
 */
function deletionResponse(services: Services, kind: Kind, object: ApiObject, code: VerbResponse["code"]): VerbResponse {
  if (kind.returnDeletedObject) return objectResponse(code, toServedVersion(kind, object));
  const details = {
    name: object.metadata.name,
    ...(kind.group ? { group: kind.group } : {}),
    kind: kind.resource,
    uid: object.metadata.uid,
  };
  return objectResponse(code, { ...successStatus(services, object), details });
}

/** Checks preconditions, runs admission, and decides whether to remove the object or only mark it as terminating. */
function planDeletion(
  services: DecisionServices,
  ctx: RequestContext,
  deletion: Deletion,
  current: ApiObject | undefined,
): [CommitDecision, DeletionOutcome] {
  const { target, options } = deletion;
  const kind = storedKind(target.kind);
  if (!current) throw notFound(groupResourceOf(target.kind), target.name);
  const storeIfChanged = (object: ApiObject): CommitDecision => {
    const next = canonicalize(kind, object, current);
    return sameContent(next, current) ? { action: "none", object: current } : { action: "put", object: next };
  };

  // A resource's hook can replace the standard deletion with a write of its own.
  const override = getResourceHook(services, kind)?.beginDelete?.(current, options, ctx, services);
  if (override) {
    if (override.objectToStore !== current) admit(services, ctx, deletion, override.options ?? options, current);
    return [storeIfChanged(override.objectToStore), "marked"];
  }
  checkPreconditions(kind, current, options);

  const { metadata } = current;
  const now = services.now();
  const deadline = graceDeadline(kind, current, options, now);
  if (deadline === "unchanged") return [{ action: "none", object: current }, "pending"];
  const startsGrace = deadline && !metadata.deletionTimestamp;
  admit(services, ctx, deletion, startsGrace ? { ...options, gracePeriodSeconds: deadline.seconds } : options, current);

  const finalizers = deletionFinalizers(kind, metadata, options);
  if (!deadline && !finalizers?.length) return [{ action: "delete", object: current }, "gone"];
  const { timestamp, seconds } = deadline ?? immediateDeadline(metadata, now);
  const marked = { ...metadata, finalizers, deletionTimestamp: timestamp, deletionGracePeriodSeconds: seconds };
  if (marked.generation && !metadata.deletionTimestamp) marked.generation++;
  const decision = storeIfChanged({ kind: kind.kind, apiVersion: apiVersionOf(kind), ...current, metadata: marked });
  return [decision, finalizers?.length || seconds > 0 ? "marked" : "zero-grace"];
}

/** When a terminating object is due, and the grace period that ends then. Huge periods are bigints at run time. */
interface DeletionDeadline {
  readonly timestamp: string;
  readonly seconds: number;
}

/**
 * Returns the deadline that a request sets, or undefined if no grace period applies. A period that has begun can only
 * be shortened. Source: rest.BeforeDelete.
 */
function graceDeadline(
  { gracefulDeletion }: Kind,
  object: ApiObject,
  { gracePeriodSeconds }: DeleteParameters,
  now: number,
): DeletionDeadline | "unchanged" | undefined {
  const requested = (gracePeriodSeconds ?? 0) < 0 ? 1 : gracePeriodSeconds;
  const { deletionTimestamp, deletionGracePeriodSeconds: running } = object.metadata;
  const endingAt = (time: number, seconds: number): DeletionDeadline => ({ timestamp: formatTimestamp(time), seconds });
  if (!deletionTimestamp) {
    const seconds = gracefulDeletion?.gracePeriod(object, requested);
    return seconds === undefined ? undefined : endingAt(now + secondsToMs(seconds), seconds);
  }
  if (!gracefulDeletion || !running) return undefined;
  if (requested === undefined || requested >= running) return "unchanged";
  const due = Date.parse(deletionTimestamp) - secondsToMs(running) + secondsToMs(requested);
  // An overdue object keeps one second, since only the client may force its removal.
  return due < now ? endingAt(now, requested === 0 ? 0 : 1) : endingAt(due, requested);
}

/** Returns the deadline of an object that waits only for its finalizers. Source: registry.markAsDeleting. */
const immediateDeadline = ({ deletionTimestamp }: ObjectMeta, now: number): DeletionDeadline => ({
  timestamp: deletionTimestamp && Date.parse(deletionTimestamp) <= now ? deletionTimestamp : formatTimestamp(now),
  seconds: 0,
});

/** Runs admission for a deletion. Plugins see `options` instead of the client's original options. */
function admit(
  services: DecisionServices,
  ctx: RequestContext,
  { target, origin }: Deletion,
  options: DeleteParameters,
  current: ApiObject,
): void {
  if (origin.skipAdmission) return;
  const { kind, namespace } = target;
  const attributes: AdmissionAttributes = {
    operation: "DELETE",
    kind,
    subresource: "",
    namespace,
    name: origin.isDeleteCollection ? "" : target.name,
    object: undefined,
    // The object is converted lazily, because most plugins ignore deletions.
    get oldObject() {
      return toServedVersion(kind, current, services);
    },
    options,
  };
  services.admission.admit(attributes, ctx, services);
  services.admission.validate(attributes, ctx, services);
}

export function checkPreconditions(
  { group, kind }: Kind,
  { metadata }: ApiObject,
  { preconditions }: DeleteParameters,
): void {
  if (!preconditions) return;
  const check = (description: string, expected: string | undefined, reason: string, actual = ""): void => {
    if (expected === undefined || expected === actual) return;
    const text = `the ${description} in the precondition (${expected}) does not match the ${description} in record (${actual}). The object might have been ${reason}`;
    throw conflict({ group, resource: kind }, metadata.name ?? "", text);
  };
  check("UID", preconditions.uid, "deleted and then recreated", metadata.uid);
  check("ResourceVersion", preconditions.resourceVersion, "modified", metadata.resourceVersion);
}

/**
 * Returns the finalizers with `orphan` and `foregroundDeletion` set according to the options. Source:
 * deletionFinalizersForGarbageCollection.
 */
export function deletionFinalizers(
  kind: Pick<Kind, "defaultPropagation">,
  meta: ObjectMeta,
  options: DeleteParameters,
): string[] | undefined {
  const finalizers = meta.finalizers ?? [];
  const present = finalizers.filter(isPropagationFinalizer);
  const byDefault = kind.defaultPropagation === "orphan" ? [ORPHAN] : [];
  const wanted = requestedFinalizers(options) ?? (present.length > 0 ? [present[0]] : byDefault);
  if (present.length === wanted.length && present[0] === wanted[0]) return meta.finalizers;
  return [...finalizers.filter((name) => !isPropagationFinalizer(name)), ...wanted];
}

const isPropagationFinalizer = (name: string): boolean => name === ORPHAN || name === FOREGROUND;

/** Returns the finalizers of the client's propagation policy, or undefined if it chose no policy. */
function requestedFinalizers({ orphanDependents, propagationPolicy }: DeleteParameters): string[] | undefined {
  if (orphanDependents !== undefined) return orphanDependents ? [ORPHAN] : [];
  if (propagationPolicy === "Orphan") return [ORPHAN];
  if (propagationPolicy === "Foreground") return [FOREGROUND];
  return propagationPolicy ? [] : undefined;
}
