/** Sets and checks the metadata that the API server controls. */
import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import type { ApiObject, OwnerReference } from "../../../api/kinds/object.js";
import { badRequest } from "../../errors.js";
import { copyToEdit } from "../../objects/normalize.js";
import type { RequestContext, RequestTarget } from "../contracts/types.js";

/**
 * The metadata fields that a POST clears. A PUT or apply that creates an object keeps the client's deletionTimestamp.
 */
export const SYSTEM_FIELDS = [
  "creationTimestamp",
  "uid",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "selfLink",
] as const;

/**
 * Copies the object of a POST without the fields that only the server may set. Source: rest.WipeObjectMetaSystemFields.
 */
export function wipeSystemFields(input: ApiObject, { kind, namespace }: RequestTarget): ApiObject {
  const object = copyToEdit(input);
  for (const field of SYSTEM_FIELDS) delete object.metadata[field];
  ensureNamespace(object, kind, namespace);
  return object;
}

/** Fills in or checks metadata.namespace. Source: rest.EnsureObjectNamespaceMatchesRequestNamespace. */
export function ensureNamespace(object: ApiObject, kind: Kind, namespace: string): void {
  const required = kind.namespaced && namespace ? namespace : undefined;
  const stated = object.metadata.namespace || undefined;
  if (stated === required) return;
  if (stated && required)
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  object.metadata.namespace = required;
}

/** Throws unless the object's name and namespace match the URL. Source: handlers.checkName. */
export function checkName(object: ApiObject, target: RequestTarget): void {
  checkNameOnly(object, target);
  const { namespace } = object.metadata;
  if (target.namespace && namespace && namespace !== target.namespace)
    throw badRequest(
      `the namespace of the object (${namespace}) does not match the namespace on the request (${target.namespace})`,
    );
}

export function checkNameOnly({ metadata: { name } }: ApiObject, target: RequestTarget): void {
  if (!name)
    throw badRequest(`the name of the object (${target.name} based on URL) was undeterminable: name must be provided`);
  if (name !== target.name)
    throw badRequest(`the name of the object (${name}) does not match the name on the URL (${target.name})`);
}

export function setTypeMeta(object: ApiObject, kind: Kind): void {
  object.kind = kind.kind;
  object.apiVersion = apiVersionOf(kind);
}

/** Removes duplicate ownerReferences, with upstream's warning. Source: handlers.dedupOwnerReferencesAndAddWarning. */
export function dedupOwnerReferences(object: ApiObject, ctx: RequestContext, afterAdmission: boolean): void {
  const refs = object.metadata.ownerReferences;
  if (!refs || refs.length < 2) return;
  const unique = new Map<string, OwnerReference>();
  const duplicates: string[] = [];
  for (const ref of refs) {
    const { apiVersion, kind, name, uid, controller, blockOwnerDeletion } = ref;
    const text = JSON.stringify([apiVersion, kind, name, uid, controller, blockOwnerDeletion]);
    if (unique.has(text)) duplicates.push(uid);
    else unique.set(text, ref);
  }
  if (duplicates.length === 0) return;
  object.metadata.ownerReferences = [...unique.values()];
  const uids = duplicates.join(", ");
  ctx.warn(
    afterAdmission
      ? `.metadata.ownerReferences contains duplicate entries after mutating admission happens; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${uids}`
      : `.metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${uids}`,
  );
}
