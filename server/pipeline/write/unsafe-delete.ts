/**
 * Handles the delete option for corrupt objects. Stored objects can always be decoded here, so the option always fails.
 * Source: apiserver handlers/delete.go, registry/corrupt_obj_deleter.go.
 */

import { storageKey } from "../../../api/kinds/kind.js";
import { invalid as invalidField, quote } from "../../../api/machinery/field.js";
import { conflict, forbidden, internalError, invalid, notFound } from "../../errors.js";
import { groupResourceOf } from "../contracts/responses.js";
import { actionOn, type RequestContext, type RequestTarget, type Services } from "../contracts/types.js";
import type { DeleteParameters } from "../options/delete-options.js";

export const UNSAFE_DELETE_OPTION = "ignoreStoreReadErrorWithClusterBreakingPotential";
const VERB = "unsafe-delete-ignore-read-errors";
const INCOMPATIBLE_OPTIONS = ["propagationPolicy", "orphanDependents", "gracePeriodSeconds", "preconditions"] as const;

const invalidOption = (details: readonly string[]): Error =>
  invalid(
    { group: "meta.k8s.io", kind: "DeleteOptions" },
    "",
    details.map((detail) => invalidField(UNSAFE_DELETE_OPTION, true, detail)),
  );

/** Throws if the options request an unsafe deletion. The deletion of a collection has no `target`. */
export function rejectUnsafeDelete(
  services: Services,
  ctx: RequestContext,
  options: DeleteParameters,
  target?: RequestTarget,
): void {
  if (!options[UNSAFE_DELETE_OPTION] || !services.kinds.release.features.AllowUnsafeMalformedObjectDeletion) return;
  const incompatible = INCOMPATIBLE_OPTIONS.filter((name) => options[name] !== undefined);
  if (incompatible.length > 0) throw invalidOption(incompatible.map((name) => `cannot be set together with .${name}`));
  if (!target) throw invalidOption(["is not allowed with DELETECOLLECTION, try again after removing the option"]);
  ctx.annotate?.("apiserver.k8s.io/unsafe-delete-ignore-read-error", "");
  const { kind, namespace, name } = target;
  const resource = groupResourceOf(kind);
  // Upstream wraps the storage of RBAC resources and Namespaces, and the wrappers do not support unsafe deletion.
  if (kind.group === "rbac.authorization.k8s.io" || (kind.group === "" && kind.resource === "namespaces"))
    throw internalError(`no unsafe deleter provided, can not honor ${UNSAFE_DELETE_OPTION}`);
  const { allowed, reason = "" } = services.authorizer.authorize(actionOn(ctx.user, VERB, target));
  if (!allowed) throw forbidden(resource, name, `not permitted to do ${quote(VERB)}, reason: ${reason}`);
  const key = storageKey(kind, namespace, name);
  if (!services.store.get(key)) throw notFound(resource, name);
  throw conflict(
    resource,
    name,
    `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0, AdditionalErrorMsg: unsafe deletion is not allowed because the object is decodable from storage`,
  );
}
