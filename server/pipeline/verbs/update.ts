import type { KindHook } from "../../../api/kinds/kind.js";
import type { ApiObject, Unstructured } from "../../../api/kinds/object.js";
import { copyToEdit } from "../../objects/normalize.js";
import type { DecisionServices, RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { trackUpdate } from "../write/managed-fields.js";
import { checkName, dedupOwnerReferences, ensureNamespace } from "../write/metadata.js";
import { mutate, mutateInTransaction, type ObjectChange } from "../write/mutate.js";

/** Replaces an object or a subresource. `input` is decoded but not yet defaulted. Source: handlers.UpdateResource. */
export function put<T extends ApiObject>(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget<T>,
  input: T,
): Promise<VerbResponse> {
  const { kind } = target;
  const object = { ...input, metadata: { ...input.metadata } };
  ensureNamespace(object, kind, target.namespace);
  checkName(object, target);
  dedupOwnerReferences(object, ctx, false);
  return mutate(services, ctx, target, {
    allowCreate: kind.allowCreateOnUpdate === true,
    uid: object.metadata.uid,
    transform(current, attempt) {
      const next = copyToEdit(object);
      kind.defaults?.(next, services.kinds.release, services.now());
      return trackUpdate(attempt, ctx, target, current, next);
    },
  });
}

type Edit<T = ApiObject> = KindHook<[current: T], T | undefined>;

/**
 * Atomically reads, edits and writes an object for the in-process client. `edit` must not modify its argument.
 * Returning undefined or the same object changes nothing.
 */
export const modify = <T extends ApiObject>(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget<T>,
  edit: Edit<T>,
): Promise<VerbResponse> => mutate(services, ctx, target, editToChange(ctx, target, edit));

/** Like `modify`, but commits atomically with the enclosing write. */
export const modifyInTransaction = <T extends ApiObject>(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget<T>,
  edit: Edit<T>,
): void => mutateInTransaction(services, ctx, target, editToChange(ctx, target, edit));

/**
 * For a status update, makes `copy` share the top-level fields that the edit left unchanged, so that comparisons can
 * skip them by identity.
 */
function shareUnchangedFields(copy: Unstructured, edited: Unstructured, current: Unstructured | undefined): void {
  for (const name in copy) {
    if (name === "metadata" || name === "status") continue;
    if (edited[name] === current?.[name]) copy[name] = edited[name];
  }
}

function editToChange(ctx: RequestContext, target: RequestTarget, edit: Edit): ObjectChange {
  const { kind, subresource } = target;
  return {
    allowCreate: false,
    transform(current: Unstructured | undefined, services) {
      const next: Unstructured | undefined = edit(current as ApiObject);
      if (!next || next === current) return current as ApiObject;

      // If a status update leaves the spec unchanged, the spec is neither copied nor defaulted. `shareUnchangedFields`
      // restores the spec.
      const skipsSpec = subresource === "status" && kind.defaultsWithoutSpec && next.spec === current?.spec;
      // Copy first, because `next` may share parts with `current`, and later steps edit in place.
      const object: Unstructured = copyToEdit(skipsSpec ? { ...next, spec: undefined } : next);
      if (skipsSpec) kind.defaultsWithoutSpec?.(object);
      else kind.defaults?.(object, services.kinds.release, services.now());
      if (subresource === "status") shareUnchangedFields(object, next, current);
      return trackUpdate(services, ctx, target, current, object);
    },
  };
}
