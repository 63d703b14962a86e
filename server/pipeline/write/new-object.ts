/** The creation steps shared by POST, PUT and apply. Source: registry.Store.Create and rest.BeforeCreate. */

import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { dropDisabledFields } from "../../../api/kinds/releases/rules.js";
import { adjustErrors, adjustWarnings } from "../../../api/kinds/releases/validation.js";
import { invalid } from "../../errors.js";
import { canonicalize, pruneUnknownFields } from "../../objects/normalize.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { AdmissionAttributes } from "../contracts/admission.js";
import { getResourceHook } from "../contracts/resource-hooks.js";
import { groupKindForInvalid } from "../contracts/responses.js";
import type { DecisionServices, RequestContext, RequestTarget } from "../contracts/types.js";
import type { CommitDecision } from "./commit.js";
import { noteIgnoredStatus } from "./dropped-fields.js";
import { trackUpdate } from "./managed-fields.js";
import { dedupOwnerReferences, ensureNamespace, setTypeMeta, wipeSystemFields } from "./metadata.js";
import { prepareForCreate, validateCreate } from "./strategy.js";

interface NewObjectAttributes extends AdmissionAttributes {
  readonly object: ApiObject;
}

/** Turns the body of a POST into an editable object with defaults and managed fields. */
export function initializeNewObject(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  input: ApiObject,
): ApiObject {
  const { kind } = target;
  const object = wipeSystemFields(input, target);
  setTypeMeta(object, kind);
  noteIgnoredStatus(ctx, target, object);
  kind.defaults?.(object, services.kinds.release, services.now());
  dedupOwnerReferences(object, ctx, /* afterAdmission */ false);
  return trackUpdate(services, ctx, { kind, subresource: "" }, undefined, object);
}

/**
 * Builds the admission attributes of a new object. If it has no name yet, `generateName` is used as the name. Source:
 * admission.extractResourceName.
 */
export function newObjectAttributes({ kind, namespace }: RequestTarget, object: ApiObject): NewObjectAttributes {
  const name = object.metadata.name || (object.metadata.generateName ?? "");
  return { operation: "CREATE", kind, subresource: "", namespace, name, object, oldObject: undefined };
}

/** Runs mutating admission. Returns whether admission modified the object. */
export function mutateNewObject(
  services: DecisionServices,
  ctx: RequestContext,
  attributes: NewObjectAttributes,
): boolean {
  const isMutated = services.admission.admit(attributes, ctx, services);
  dedupOwnerReferences(attributes.object, ctx, /* afterAdmission */ true);
  return isMutated;
}

/**
 * Allocates resources for a new object, then prepares and validates it in place. `name` is the generated name, which is
 * used if the object has no name of its own.
 */
export function prepareNewObject(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  object: ApiObject,
  name: string,
): void {
  const { kind } = target;
  const hook = getResourceHook(services, kind);
  hook?.authorizeCreate?.(object, target, ctx, services);

  ensureNamespace(object, kind, target.namespace);
  const meta = object.metadata;
  meta.creationTimestamp = formatTimestamp(services.now());
  meta.uid = services.uid();
  if (name && !meta.name && (meta.generateName || kind.namelessGetsUid)) meta.name = name;
  hook?.beginCreate?.(object, ctx, services);

  const { name: user, uid, groups, extra } = ctx.user;
  const { release } = services.kinds;
  dropDisabledFields(release, kind, object);
  prepareForCreate(kind, object, {
    release,
    uid,
    groups,
    extra,
    now: services.now(),
    user,
    warn: ctx.trusted ? undefined : (text) => ctx.warn(text),
  });

  const hookErrors = hook?.validate?.(object, undefined, target, ctx, services);
  const errors = adjustErrors(release, kind, validateCreate(kind, object, release, hookErrors), object);
  if (errors.length) throw invalid(groupKindForInvalid(kind), meta.name ?? "", errors);

  // Skip computing warnings for the cluster's own components, which never read them.
  if (ctx.trusted) return;
  const warnings = kind.warnings?.(object, undefined, release) ?? [];
  for (const warning of adjustWarnings(release, warnings)) ctx.warn(warning);
}

/** Runs validating admission on the final object. `isMutated` says whether mutating admission changed the object. */
export function validateNewObject(
  services: DecisionServices,
  ctx: RequestContext,
  attributes: NewObjectAttributes,
  isMutated: boolean,
): CommitDecision {
  const { kind, object } = attributes;
  const stored = canonicalize(kind, object);
  const name = stored.metadata.name ?? "";
  // Keep `decodedObject` before the spread, for speed. If a literal starts with a spread and then adds a property, Node
  // 20 creates a new hidden class on every call.
  services.admission.validate({ decodedObject: object, ...attributes, name, object: stored }, ctx, services);
  const next = kind.readBack ? readBackObject(kind, object) : stored;
  return { action: "put", object: isMutated ? pruneUnknownFields(kind, next) : next };
}

/** Applies the defaults that upstream adds when it reads a new object back from storage. */
function readBackObject(kind: Kind, object: ApiObject): ApiObject {
  kind.readBack?.(object);
  return canonicalize(kind, object);
}
