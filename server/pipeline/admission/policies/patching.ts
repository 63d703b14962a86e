/**
 * Applies the patch of a MutatingAdmissionPolicy to an object. Source: apiserver pkg/admission/plugin/policy/mutating:
 * dispatcher.go dispatchOne, patch/.
 */
import {
  MutationError,
  type PolicyPatch,
} from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicy/mutator.js";
import { apiVersionOf } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { DecodeError } from "../../../../api/machinery/decode-error.js";
import { decodeLoosely, decodeValue } from "../../../codec/decode.js";
import { decodeForRelease } from "../../../codec/run.js";
import { internalError } from "../../../errors.js";
import { canonicalize } from "../../../objects/normalize.js";
import type { ObjectType } from "../../contracts/admission.js";
import type { DecisionServices } from "../../contracts/types.js";
import { ApplyConfigurationError, mergeConfiguration } from "../../patch/apply/merge-configuration.js";
import { applyOperations, JsonPatchError, JsonPatchTestError } from "../../patch/json-patch.js";
import { checkGvkUnchanged } from "../webhooks/patching.js";

type Operations = Extract<PolicyPatch, { operations: unknown }>["operations"];

/**
 * Applies a patch and defaults the result. Throws MutationError when the patch cannot be applied, and an ApiError when
 * the result is invalid.
 */
export function applyPolicyPatch(
  patch: PolicyPatch,
  type: ObjectType,
  object: ApiObject,
  services: DecisionServices,
): ApiObject {
  const patched = canonicalize(
    type,
    "operations" in patch
      ? decodeForRelease(services.kinds.release, () => applyPatchOperations(patch.operations, type, object))
      : applyConfiguration(patch.configuration, type, object, services),
  );
  type.defaults?.(patched, services.kinds.release);
  return patched;
}

function applyConfiguration(
  configuration: Readonly<Record<string, unknown>>,
  type: ObjectType,
  object: ApiObject,
  { kinds }: DecisionServices,
): ApiObject {
  const { group, version, kind, schema } = type;
  const patchError = (reason: string): MutationError => new MutationError(`error applying patch: ${reason}`);
  // subresource-only types, such as Scale, have no OpenAPI schema in their own group
  if (!kinds.findKind(group, version, kind))
    throw patchError(
      `failed to convert patch object to typed object: no corresponding type for ${group}/${version}, Kind=${kind}`,
    );
  try {
    const patched = mergeConfiguration(schema, object, { ...configuration, apiVersion: apiVersionOf(type), kind });
    return schema.builtIn ? decodeLoosely(schema, patched) : patched;
  } catch (error) {
    if (error instanceof ApplyConfigurationError) throw patchError(error.message);
    throw error instanceof DecodeError ? new MutationError(error.message) : error;
  }
}

function applyPatchOperations(operations: Operations, type: ObjectType, object: ApiObject): ApiObject {
  let patched: ApiObject;
  try {
    patched = applyOperations(object, operations);
  } catch (error) {
    // A failed `test` operation is not an error. It skips the whole patch.
    if (error instanceof JsonPatchTestError) return object;
    throw error instanceof JsonPatchError ? new MutationError(`JSON Patch: ${error.message}`) : error;
  }
  try {
    checkGvkUnchanged(type, patched);
    if (!type.schema.builtIn) return patched;
    const { object: decoded, strictErrors } = decodeValue(type.schema, patched);
    if (strictErrors.length > 0) throw internalError(`strict decoding error: ${strictErrors.toSorted().join(", ")}`);
    return decoded;
  } catch (error) {
    throw error instanceof DecodeError ? internalError(error.message) : error;
  }
}
