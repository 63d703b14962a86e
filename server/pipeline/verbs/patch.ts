/**
 * The PATCH verb: JSON patch, merge patch, strategic merge patch and server-side apply. The merge algorithms are in
 * patch/. This file selects one, decodes its result and builds upstream's error messages.
 */
import { formatGoValue, isObject } from "../../../api/kinds/go-fmt.js";
import { apiVersionOf, convertVersion, type Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { DEFAULT_RELEASE, type Release } from "../../../api/kinds/releases/index.js";
import type { BuiltInSchema, KindSchema } from "../../../api/kinds/schema/schema.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { invalid as invalidValue, quote } from "../../../api/machinery/field.js";
import { parsePatch as parsePatchText } from "../../../api/machinery/json.js";
import { withSortedKeys } from "../../../api/machinery/sorted-keys.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { checkPatchedGvk } from "../../codec/body.js";
import { decodeValue } from "../../codec/decode.js";
import { stringify } from "../../codec/encode.js";
import { findDuplicateFields, parsePatchBody } from "../../codec/patch-body.js";
import { type Decoded, decodeForRelease } from "../../codec/run.js";
import { fromUnstructured } from "../../codec/unstructured.js";
import {
  type ApiError,
  badRequest,
  bareInternalError,
  conflict,
  invalid,
  notFound,
  unsupportedMediaType,
} from "../../errors.js";
import { canonicalize } from "../../objects/normalize.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import { groupResourceOf } from "../contracts/responses.js";
import type { ReadServices, RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { apply } from "../patch/apply/apply.js";
import { applyJsonPatch, jsonPatchStrictErrors } from "../patch/json-patch.js";
import { applyMergePatch } from "../patch/merge-patch.js";
import { applyStrategicMergePatch } from "../patch/strategic.js";
import { notePrunedFields } from "../write/dropped-fields.js";
import { createVersionConverter, formatGoGvk, getFieldManager, trackUpdate } from "../write/managed-fields.js";
import { checkName, ensureNamespace } from "../write/metadata.js";
import { mutate } from "../write/mutate.js";
import { getFieldRules } from "../write/strategy.js";
import { checkTypeMeta } from "../write/type-meta.js";
import { conversionErrorText, SCALE_KIND, SCALE_SCHEMA, writeScale } from "./scale.js";

export type PatchType =
  | "application/json-patch+json"
  | "application/merge-patch+json"
  | "application/strategic-merge-patch+json"
  | "application/apply-patch+yaml";

export interface PatchBody {
  readonly type: PatchType;
  /** The raw bytes or the parsed value. Always parsed for apply. */
  readonly body: unknown;
  /** Strict decoding errors in the body itself, such as duplicate fields. */
  readonly strictErrors?: readonly string[];
  /** Apply only: take ownership of conflicting fields. */
  readonly force?: boolean;
  /** Apply only: the field manager, which clients are required to specify. */
  readonly manager?: string;
}

/** Custom resources do not support strategic merge patch. Source: customresource_handler.go supportedTypes. */
export const CUSTOM_PATCH_TYPES: readonly PatchType[] = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/apply-patch+yaml",
];

export const BUILT_IN_PATCH_TYPES: readonly PatchType[] = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/strategic-merge-patch+json",
  "application/apply-patch+yaml",
];

/** Patches an object or one of its subresources. Source: handlers.PatchResource. */
export function patch(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  request: PatchBody,
): Promise<VerbResponse> {
  const { kind, subresource } = target;
  const isApply = request.type === "application/apply-patch+yaml";
  // The HTTP layer also checks this, but in-process clients do not pass through it.
  if (request.type === "application/strategic-merge-patch+json" && !kind.schema.builtIn)
    throw unsupportedMediaType(CUSTOM_PATCH_TYPES);

  if (subresource === "scale")
    return writeScale(services, ctx, target, {
      isApply,
      transform: (scale, attempt) =>
        isApply
          ? applyScale(attempt, ctx, target, scale, request)
          : applyPatch(ctx, { schema: SCALE_SCHEMA }, scale, request),
    });

  return mutate(services, ctx, target, {
    allowCreate: (isApply && subresource === "") || kind.allowCreateOnUpdate === true,
    transform(current, attempt) {
      if (isApply) return applyServerSide(attempt, ctx, target, current, request);
      if (!current) throw notFound(groupResourceOf(kind), target.name);
      const next = patchExistingObject(attempt, ctx, target, current, request);
      return trackUpdate(attempt, ctx, target, current, next);
    },
  });
}

/** Applies a JSON, merge or strategic patch to an object, and checks and defaults the result. */
function patchExistingObject(
  services: ReadServices,
  ctx: RequestContext,
  target: RequestTarget,
  current: ApiObject,
  request: PatchBody,
): ApiObject {
  const { kind } = target;
  const { kinds } = services;
  const next = applyPatch(ctx, { schema: kind.schema, release: kinds.release }, current, request, (input) =>
    decodeInVersion(kind, kinds.findVersion(kind, input.apiVersion ?? "") ?? kind, input, kinds.release),
  );

  // The result of a strategic patch bypasses `decodeInVersion`, so check here that it can be converted. Upstream
  // reports a failure as a 500.
  const error = kind.conversionFault?.(next);
  if (error !== undefined) throw bareInternalError(error);
  ensureNamespace(next, kind, target.namespace);
  checkName(next, target);
  kind.defaults?.(next, services.kinds.release, services.now());
  return next;
}

/** Decodes a patched object, and converts it back if the patch changed its apiVersion. */
function decodeInVersion(kind: Kind, version: Kind, input: ApiObject, release: Release): Decoded {
  checkTypeMeta(kind, input);
  const decoded = decodeValue(version.schema, input);
  const error = version.conversionFault?.(decoded.object);
  if (error !== undefined) throw new DecodeError(error);
  if (version === kind) return decoded;
  version.defaults?.(decoded.object, release);
  return {
    object: canonicalize(kind, convertVersion(decoded.object, version, kind)),
    strictErrors: decoded.strictErrors,
  };
}

/**
 * Applies a JSON, merge or strategic patch, and decodes the result according to fieldValidation. Strategic patches do
 * not use `decode`.
 */
function applyPatch(
  ctx: RequestContext,
  { schema, release = DEFAULT_RELEASE }: { readonly schema: KindSchema; readonly release?: Release },
  current: ApiObject,
  request: PatchBody,
  decode = (input: ApiObject): Decoded => decodeValue(schema, input),
): ApiObject {
  const { value, patchStrictErrors } = mergePatchBody(ctx, schema, current, request);
  const patchForMessage = (): string => textForErrorMessage(schema, request, value);
  const invalidPatch = (reason: string): ApiError =>
    invalid({ group: "", kind: "" }, "", [invalidValue("patch", patchForMessage(), reason)]);

  let decoded: Decoded;
  try {
    if (request.type === "application/strategic-merge-patch+json") {
      // A strategic patch cannot change the object's type, even if it sets apiVersion or kind.
      decoded = decodeForRelease(release, () => fromUnstructured(schema, value));
    } else if (checkPatchedGvk(value, { ...parseGvk(current), schema }) === "versioned") {
      decoded = decodeForRelease(release, () => decodeWithUpstreamErrorOrder(decode, value, patchForMessage));
    } else {
      decoded = decodeWithChangedType(value as object);
    }
  } catch (error) {
    if (error instanceof DecodeError) throw invalidPatch(error.message);
    throw error;
  }

  const errors = [...patchStrictErrors, ...decoded.strictErrors];
  if (errors.length && ctx.fieldValidation === "Strict")
    throw invalidPatch(`strict decoding error: ${errors.join(", ")}`);
  notePrunedFields(ctx, schema, decoded.strictErrors);
  if (ctx.fieldValidation === "Warn") {
    for (const message of errors) ctx.warn(message);
  }
  return decoded.object;
}

/** Runs the patch type's merge algorithm. Also returns the strict decoding errors in the patch itself. */
function mergePatchBody(
  { fieldValidation }: RequestContext,
  schema: KindSchema,
  current: ApiObject,
  { type, body, strictErrors = [] }: PatchBody,
): { value: unknown; patchStrictErrors: string[] } {
  if (type === "application/json-patch+json") {
    const value = applyJsonPatch(current, body, { fieldValidation });
    return { value, patchStrictErrors: [...strictErrors, ...jsonPatchStrictErrors(tryParsePatch(body))] };
  }

  const value =
    type === "application/merge-patch+json"
      ? applyMergePatch(current, body, { fieldValidation })
      : applyStrategicMergePatch(schema as BuiltInSchema, current, body);
  const duplicates = body instanceof Uint8Array && fieldValidation !== "Ignore" ? findDuplicateFields(body) : [];
  return { value, patchStrictErrors: [...strictErrors, ...duplicates] };
}

/** Upstream's error message quotes the patched document. For a strategic patch, it quotes the patch instead. */
function textForErrorMessage(schema: KindSchema, { type, body }: PatchBody, patched: unknown): string {
  if (type === "application/strategic-merge-patch+json") return formatGoValue(tryParsePatch(body));
  if (!schema.builtIn) return stringify(withSortedKeys(patched));
  return patchedText(patched, touchedPaths(type, tryParsePatch(body)));
}

/**
 * Handles a patch that changed the object's type. Upstream then decodes into a Go type that has none of the object's
 * fields. They are all reported as unknown, and even the name is lost.
 */
function decodeWithChangedType(patched: object): Decoded {
  const unknownKeys = Object.keys(patched).filter((key) => key !== "kind" && key !== "apiVersion");
  return {
    object: { metadata: {} },
    strictErrors: unknownKeys.sort().map((key) => `unknown field ${quote(key)}`),
  };
}

/**
 * Decodes a patched object. If that fails, decodes `text()` instead, which has the keys in upstream's order. This
 * ensures that the same error is found first as upstream.
 */
function decodeWithUpstreamErrorOrder(
  decode: (input: ApiObject) => Decoded,
  value: unknown,
  text: () => string,
): Decoded {
  try {
    return decode(value as ApiObject);
  } catch (error) {
    if (error instanceof DecodeError) decode(parsePatchText(text()) as ApiObject);
    throw error;
  }
}

function parseGvk({ apiVersion = "", kind = "" }: ApiObject): { group: string; version: string; kind: string } {
  const slash = apiVersion.indexOf("/");
  const group = slash < 0 ? "" : apiVersion.slice(0, slash);
  return { group, version: apiVersion.slice(slash + 1), kind };
}

const tryParsePatch = (body: unknown): unknown => {
  if (!(body instanceof Uint8Array)) return body;
  return unlessThrows(() => parsePatchBody(body));
};

/**
 * Reports the strict decoding errors in an apply's body: as a single yaml.v2 error for Strict, or as one warning each
 * for Warn.
 */
function reportApplyStrictErrors(ctx: RequestContext, { features }: Release, errors: readonly string[]): void {
  if (ctx.fieldValidation === "Strict") {
    const subject = features.EarlyPatchDecoding ? "patch" : "YAML";
    throw badRequest(
      `error strict decoding ${subject}: error converting YAML to JSON: yaml: unmarshal errors:\n  ${errors.join("\n  ")}`,
    );
  }
  if (ctx.fieldValidation === "Warn") {
    for (const message of errors) ctx.warn(message);
  }
}

/** Server-side apply. Source: applyPatcher.applyPatchToCurrentObject and managedfields.FieldManager.Apply. */
function applyServerSide(
  services: ReadServices,
  ctx: RequestContext,
  target: RequestTarget,
  current: ApiObject | undefined,
  request: PatchBody,
): ApiObject {
  const { kind, subresource } = target;
  const patchObject = request.body as ApiObject;
  checkAppliedType(kind, patchObject);
  const { object, isChanged } = apply({
    schema: kind.schema,
    release: services.kinds.release,
    live: current,
    patchObject,
    manager: request.manager ?? getFieldManager(ctx),
    force: request.force === true,
    subresource,
    apiVersion: apiVersionOf(kind),
    nowIso: formatTimestamp(services.now()),
    ...getFieldRules(kind, subresource),
    ...createVersionConverter(services, kind),
  });
  if (request.strictErrors?.length) reportApplyStrictErrors(ctx, services.kinds.release, request.strictErrors);

  const decoded = decodeApplied(kind, patchObject, object);
  const error = kind.conversionFault?.(decoded);
  if (error !== undefined)
    throw bareInternalError(`failed to convert to unversioned ${describeApplied(kind, patchObject)}: ${error}`);
  const { uid } = decoded.metadata;
  if (!current && uid)
    throw conflict(
      groupResourceOf(kind),
      target.name,
      `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`,
    );
  ensureNamespace(decoded, kind, target.namespace);
  checkName(decoded, target);

  // Skip defaulting if the apply left an existing object unchanged. This holds even if the object was converted from
  // another API version, and so lacks this version's defaults.
  if (isChanged || !current) kind.defaults?.(decoded, services.kinds.release, services.now());
  return decoded;
}

/** Runs server-side apply on /scale. The Scale inherits the managers of the parent's replicas field. */
function applyScale(
  services: ReadServices,
  ctx: RequestContext,
  target: RequestTarget,
  scale: ApiObject,
  request: PatchBody,
): ApiObject {
  const patchObject = request.body as ApiObject;
  checkAppliedType(SCALE_KIND, patchObject);
  const isCustom = !target.kind.schema.builtIn;
  if (isCustom && !scale.metadata.managedFields?.length)
    throw bareInternalError(`failed to create manager for existing fields: ${conversionErrorText("live")}`);
  const { object, isChanged } = apply({
    schema: SCALE_SCHEMA,
    live: scale,
    patchObject,
    manager: request.manager ?? getFieldManager(ctx),
    force: request.force === true,
    subresource: "scale",
    apiVersion: "autoscaling/v1",
    nowIso: formatTimestamp(services.now()),
    resetFields: [],
  });
  const { namespace = "", name = "" } = patchObject.metadata ?? {};
  if (isCustom && isChanged) throw bareInternalError(conversionErrorText("new", `${namespace}/${name}`));
  return decodeApplied(SCALE_KIND, patchObject, object);
}

const describeApplied = (kind: Kind, { metadata }: ApiObject): string =>
  `(${metadata?.namespace ?? ""}/${metadata?.name ?? ""}; ${formatGoGvk(kind)})`;

/** Decodes the merged result of an apply with the kind's schema. */
function decodeApplied(kind: Kind, patchObject: ApiObject, merged: ApiObject): ApiObject {
  try {
    return fromUnstructured(kind.schema, merged).object;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const reason = `unable to convert unstructured object to ${formatGoGvk(kind)}: ${error.message}`;
    throw bareInternalError(
      `failed to convert new object ${describeApplied(kind, patchObject)} to proper version: ${reason}`,
    );
  }
}

/** Throws a 400 if the applied configuration names another apiVersion or kind. */
function checkAppliedType(kind: Pick<Kind, "group" | "version" | "kind">, object: ApiObject): void {
  const expected = apiVersionOf(kind);
  if ((object.apiVersion ?? expected) === expected && (object.kind ?? kind.kind) === kind.kind) return;

  // A value that is not a string counts as empty.
  const stringOrEmpty = (value: unknown): string => (typeof value === "string" ? value : "");
  const apiVersion = stringOrEmpty(object.apiVersion);
  const parts = apiVersion.split("/");
  // If the apiVersion is malformed, the message omits the kind as well.
  if (parts.length > 2) throw badRequest("invalid object type: /, Kind=");
  const [group, version] = parts.length === 2 ? parts : ["", apiVersion];
  // `/v1` is another spelling of `v1`.
  if (group === kind.group && version === kind.version && object.kind === kind.kind) return;
  throw badRequest(`invalid object type: ${group}/${version}, Kind=${stringOrEmpty(object.kind)}`);
}

/** A tree of the keys that a patch descends through. */
type TouchedPaths = { [key: string]: TouchedPaths } | undefined;

/** Returns a JSON Pointer's segments except the last. In a segment, ~1 stands for "/" and ~0 for "~". */
function parentKeysOf(pointer: unknown): string[] {
  if (typeof pointer !== "string") return [];
  return pointer
    .split("/")
    .slice(1, -1)
    .map((segment) => segment.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/**
 * Returns the tree of nested objects that a patch descends into. Upstream's patch library decodes only these objects
 * into Go maps, so only their keys end up sorted.
 */
function touchedPaths(type: PatchType, patch: unknown): TouchedPaths {
  if (type === "application/merge-patch+json") return patch as TouchedPaths;
  const empty = (): NonNullable<TouchedPaths> => Object.create(null);
  const root = empty();
  const pointers: unknown[] = Array.isArray(patch) ? patch.flatMap((op) => [op?.path, op?.from]) : [];
  for (const pointer of pointers) {
    let node = root;
    for (const key of parentKeysOf(pointer)) {
      node[key] ??= empty();
      node = node[key];
    }
  }
  return root;
}

/**
 * Serializes the patched document as Go does. Keys are sorted in the touched objects, and keep their stored order
 * elsewhere.
 */
function patchedText(value: unknown, touched: TouchedPaths): string {
  // Upstream's patch library fully decodes a list that comes from a merge patch, so all keys inside the list are
  // sorted.
  if (Array.isArray(touched) && Array.isArray(value)) return stringify(withSortedKeys(value));
  if (!isObject(touched) || !isObject(value)) return stringify(value);
  const keys = Object.keys(value).filter((key) => value[key] !== undefined);
  const members = keys.sort().map((key) => {
    const touchedBelow = Object.hasOwn(touched, key) ? touched[key] : undefined;
    return `${stringify(key)}:${patchedText(value[key], touchedBelow)}`;
  });
  return `{${members.join(",")}}`;
}
