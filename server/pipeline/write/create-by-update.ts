import type { ApiObject } from "../../../api/kinds/object.js";
import { forbiddenStatusError } from "../../auth/forbidden.js";
import { bareInternalError } from "../../errors.js";
import { actionOn, type DecisionServices, type RequestContext, type RequestTarget } from "../contracts/types.js";
import { validateResourceVersion } from "../options/resource-version.js";
import type { CommitDecision } from "./commit.js";
import { SYSTEM_FIELDS, setTypeMeta } from "./metadata.js";
import { mutateNewObject, newObjectAttributes, prepareNewObject, validateNewObject } from "./new-object.js";

/** Handles a PUT or apply that creates the object. `object` already has defaults and managedFields. */
export function createByUpdate(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  object: ApiObject,
): CommitDecision {
  setTypeMeta(object, target.kind);
  const attributes = newObjectAttributes(target, object);
  const isMutated = mutateNewObject(services, ctx, attributes);
  const version = object.metadata.resourceVersion;
  const error = version ? validateResourceVersion(version) : undefined;
  if (error !== undefined) throw bareInternalError(error);
  if (services.kinds.release.features.CreateOnUpdateWipesSystemFields)
    for (const field of SYSTEM_FIELDS) delete object.metadata[field];
  prepareNewObject(services, ctx, target, object, target.name);
  authorizeCreate(services, ctx, target);
  return validateNewObject(services, ctx, attributes, isMutated);
}

/** Checks the `create` permission for a PUT or apply that creates an object. Source: handlers.withAuthorization. */
function authorizeCreate(
  { authorizer }: DecisionServices,
  { user, trusted }: RequestContext,
  target: RequestTarget,
): void {
  if (trusted) return;
  const attributes = actionOn(user, "create", target);
  const { allowed, reason } = authorizer.authorize(attributes);
  if (!allowed) throw forbiddenStatusError(attributes, reason);
}
