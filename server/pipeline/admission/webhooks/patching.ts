/**
 * Applies a webhook's patch to an object. Source: callAttrMutatingHook of apiserver
 * pkg/admission/plugin/webhook/mutating/dispatcher.go.
 */
import type { AdmissionWebhookResult } from "../../../../api/kinds/admissionregistration/review.js";
import { isObject, jsonKind } from "../../../../api/kinds/go-fmt.js";
import { apiVersionOf } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { Release } from "../../../../api/kinds/releases/types.js";
import { schemaOfKind } from "../../../../api/kinds/schema/index.js";
import { DecodeError } from "../../../../api/machinery/decode-error.js";
import { messageOrRethrow } from "../../../../api/machinery/engine-errors.js";
import { quote } from "../../../../api/machinery/field.js";
import { goJson } from "../../../../api/machinery/go-json.js";
import { parsePatch } from "../../../../api/machinery/json.js";
import { withSortedKeys } from "../../../../api/machinery/sorted-keys.js";
import { decodeLoosely } from "../../../codec/decode.js";
import { decodeForRelease } from "../../../codec/run.js";
import { bareInternalError, internalError } from "../../../errors.js";
import { canonicalize, equalIgnoringEmpty } from "../../../objects/normalize.js";
import type { ObjectType } from "../../contracts/admission.js";
import { applyOperations, JsonPatchError } from "../../patch/json-patch.js";
import { type VersionedAttributes, WebhookCallError } from "./call.js";

type JsonPatchOperation = Readonly<Record<string, unknown>>;

interface WebhookPatchResult {
  readonly object: ApiObject;
  readonly operations: readonly (JsonPatchOperation | null)[];
  /** Whether the object differs after the patch. */
  readonly isChanged: boolean;
}

/**
 * Parses a JSON Patch into its operations. Throws WebhookCallError if it is malformed. Source: jsonpatch.DecodePatch.
 */
function decodePatch(text: string): readonly (JsonPatchOperation | null)[] {
  const undecodable = (reason: string): WebhookCallError =>
    new WebhookCallError(`received undecodable patch in webhook response: ${reason}`);
  let value: unknown;
  try {
    value = parsePatch(text);
  } catch (error) {
    throw undecodable(messageOrRethrow(error));
  }
  if (value === null) return [];
  if (!Array.isArray(value))
    throw undecodable(`json: cannot unmarshal ${jsonKind(value)} into Go value of type jsonpatch.Patch`);
  const invalidItem = value.find((item) => item !== null && !isObject(item));
  if (invalidItem !== undefined)
    throw undecodable(`json: cannot unmarshal ${jsonKind(invalidItem)} into Go value of type jsonpatch.Operation`);
  return value;
}

/**
 * Throws if a patch has changed the object's apiVersion or kind. A built-in object may omit these fields, in which case
 * they count as unchanged.
 */
export function checkGvkUnchanged(type: ObjectType, { kind, apiVersion, ...rest }: ApiObject): void {
  if (!type.schema.builtIn) {
    if (!kind || !apiVersion)
      throw internalError(`Object 'Kind' is missing in '${goJson(withSortedKeys({ apiVersion, kind, ...rest }))}'`);
    return;
  }

  // Reverse the parts, because the core group's apiVersion has only a version.
  const [version = "", group = ""] = (apiVersion || apiVersionOf(type)).split("/").reverse();
  if ((kind || type.kind) === type.kind && group === type.group && version === type.version) return;

  const schema = schemaOfKind(group, version, kind || type.kind);
  if (!schema)
    throw internalError(
      `no kind ${quote(kind ?? "")} is registered for version ${quote(apiVersion ?? "")} in scheme "pkg/runtime/scheme.go:111"`,
    );
  // Decode only for its errors, which take precedence over the conversion error.
  decodeLoosely(schema, rest);
  const goPackage = type.group.split(".")[0] || "core";
  throw bareInternalError(`converting (${version}.${kind}) to (${goPackage}.${type.kind}): unknown conversion`);
}

/**
 * Applies a webhook's patch, and sets defaults on the result. Returns undefined if there is no patch. An invalid result
 * fails the request, regardless of failurePolicy. With `countsNoOpAsChange`, the object is reported as changed even if
 * the patch had no effect.
 */
export function applyWebhookPatch(
  webhook: string,
  { objectType, object }: VersionedAttributes,
  { patch, patchType }: AdmissionWebhookResult,
  countsNoOpAsChange: boolean,
  release: Release,
): WebhookPatchResult | undefined {
  const operations = patch === "" ? [] : decodePatch(patch);
  if (operations.length === 0) return undefined;
  if (!object)
    throw internalError(
      `admission webhook ${quote(webhook)} attempted to modify the object, which is not supported for this operation`,
    );
  if (patchType !== "JSONPatch") throw new WebhookCallError(`unsupported patch type ${quote(patchType)}`);

  try {
    const next = applyOperations(object, operations);
    checkGvkUnchanged(objectType, next);
    // Unknown fields are dropped here only for built-in kinds. Upstream drops those of a custom object when it reads
    // the object from storage.
    const decoded = canonicalize(
      objectType,
      objectType.schema.builtIn ? decodeForRelease(release, () => decodeLoosely(objectType.schema, next)) : next,
    );
    const isChanged = countsNoOpAsChange || !equalIgnoringEmpty(object, decoded);
    objectType.defaults?.(decoded, release);
    return { object: decoded, operations, isChanged };
  } catch (error) {
    throw error instanceof JsonPatchError || error instanceof DecodeError ? internalError(error.message) : error;
  }
}
