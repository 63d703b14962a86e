import { type Kind, storageKey } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { ApiError, alreadyExists, bareInternalError } from "../../errors.js";
import { PendingDecision } from "../../objects/pending.js";
import { getResourceHook } from "../contracts/resource-hooks.js";
import { entryResponse, groupResourceOf, objectResponse } from "../contracts/responses.js";
import type { RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { validateResourceVersion } from "../options/resource-version.js";
import { commit } from "../write/commit.js";
import { wipeSystemFields } from "../write/metadata.js";
import { createWithGeneratedName, generatedNameConflict } from "../write/names.js";
import {
  initializeNewObject,
  mutateNewObject,
  newObjectAttributes,
  prepareNewObject,
  validateNewObject,
} from "../write/new-object.js";
import { createReview } from "../write/review.js";

/** Creates an object. `input` is decoded but not yet defaulted. */
export async function create(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  input: ApiObject,
): Promise<VerbResponse> {
  const { kind } = target;
  const hook = getResourceHook(services, kind);
  if (hook?.create) return hook.create(wipeSystemFields(input, target), target, ctx, services);
  if (hook?.review) return createReview(services, ctx, target, input, hook.review);
  const { name, generateName } = input.metadata;
  if (!name && generateName) {
    if (kind.generatesNoSuffix) return createNamed(services, ctx, target, input, generateName);
    return createWithGeneratedName(services, kind, generateName, (generatedName) =>
      createNamed(services, ctx, target, input, generatedName),
    );
  }
  return createNamed(services, ctx, target, input, name || (kind.namelessGetsUid ? services.uid() : ""));
}

/** Creates an object with an explicit or generated name. */
async function createNamed(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  input: ApiObject,
  name: string,
): Promise<VerbResponse> {
  const { kind, namespace } = target;
  let key = storageKey(kind, namespace, name);
  const result = await commit(
    services,
    ctx,
    kind,
    () => key,
    (current, attempt) => {
      const object = initializeNewObject(attempt, ctx, target, input);
      const attributes = newObjectAttributes(target, object);
      const isMutated = mutateNewObject(attempt, ctx, attributes);
      prepareNewObject(attempt, ctx, target, object, name);
      const decision = validateNewObject(attempt, ctx, attributes, isMutated);
      // if admission renamed the object, retry the write against the entry under the new key
      const admittedKey = storageKey(kind, namespace, decision.object.metadata.name ?? "");
      if (admittedKey !== key)
        throw new PendingDecision(async () => {
          key = admittedKey;
        });
      if (!ctx.dryRun) checkNoResourceVersion(object);
      if (current) throw existsError(kind, decision.object, current);
      return decision;
    },
  );
  return result.entry ? entryResponse(201, kind, result.entry) : objectResponse(201, result.object);
}

/**
 * Throws if a new object has a non-zero resourceVersion. An unparsable value is ignored. Source: etcd3 store.Create.
 */
function checkNoResourceVersion({ metadata: { resourceVersion = "" } }: ApiObject): void {
  if (validateResourceVersion(resourceVersion) === undefined && Number(resourceVersion) !== 0)
    throw bareInternalError("resourceVersion should not be set on objects to be created");
}

function existsError(kind: Kind, object: ApiObject, current: ApiObject): ApiError {
  const error = alreadyExists(groupResourceOf(kind), object.metadata.name ?? "");
  // Any object with `generateName` gets this error, even if it also has an explicit name.
  if (object.metadata.generateName) return generatedNameConflict(kind, error);
  if (!current.metadata.deletionTimestamp) return error;
  // Tell the client that the existing object is terminating. Source: registry.Store.Create
  return new ApiError({ ...error.status, message: `object is being deleted: ${error.status.message}` });
}
