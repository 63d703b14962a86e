/**
 * Server-side apply. Source: managedfields/internal structuredmerge.go, lastappliedmanager.go, lastappliedupdater.go,
 * conflict.go.
 */

import { isObject, sameJson } from "../../../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { type FieldPathSegments, findFields, valueAt } from "../../../../api/kinds/releases/fields.js";
import { DEFAULT_RELEASE, type Release } from "../../../../api/kinds/releases/index.js";
import { unqualifiedTypeName } from "../../../../api/kinds/schema/index.js";
import { messageOrRethrow } from "../../../../api/machinery/engine-errors.js";
import { withSortedKeys } from "../../../../api/machinery/sorted-keys.js";
import { stringify } from "../../../codec/encode.js";
import { badRequest, bareInternalError } from "../../../errors.js";
import { assertNoConflicts, LAST_APPLIED } from "./conflicts.js";
import { filterSet } from "./field-filter.js";
import { getMergeType } from "./from-schema.js";
import { decodeManaged, encodeManaged, type ManagedFields, managerIdentifier } from "./managed.js";
import {
  createEmptyObject,
  createFieldFilter,
  createManagerConverter,
  diffWrite,
  reconcileManaged,
  releaseChangedFields,
  reuseStoredEntries,
  stripMeta,
  trackUpdate,
  truncateToSeconds,
  type WriteContext,
  withManagedFields,
} from "./managers.js";
import { MergeError, merge } from "./merge.js";
import { removeAbandonedFields } from "./prune.js";
import { findTypeMismatches } from "./type-check.js";
import { type MergeType, withoutGoNormalization } from "./types.js";
import { normalizeAsGo } from "./values.js";
import { VersionConversionError } from "./versions.js";
import { formatTypeErrors, toFieldSet, validate } from "./walks.js";

export interface ApplyContext extends WriteContext {
  /** The applied configuration as decoded, without defaults. */
  readonly patchObject: ApiObject;
  readonly force?: boolean;
  /** The cluster's Kubernetes version, which determines which fields exist. Defaults to the newest. */
  readonly release?: Release;
}

export interface ServerSideApplyResult {
  /** The merged object, before defaulting, admission and validation. */
  readonly object: ApiObject;
  /** Whether the configuration changed the value of a field. */
  readonly isChanged: boolean;
}

const BEFORE_FIRST_APPLY = "before-first-apply";
const MAX_ANNOTATIONS_BYTES = 256 * 1024;

/** Formats a GroupVersionKind, such as `apps/v1, Kind=Deployment` or `/v1, Kind=ConfigMap`. */
function gvkText(object: { apiVersion?: unknown; kind?: unknown }): string {
  const apiVersion = typeof object.apiVersion === "string" ? object.apiVersion : "";
  const kind = typeof object.kind === "string" ? object.kind : "";
  return `${apiVersion.includes("/") ? apiVersion : `/${apiVersion}`}, Kind=${kind}`;
}

const describeObject = (object: ApiObject): string =>
  `${stringOrEmpty(object.metadata?.namespace)}/${stringOrEmpty(object.metadata?.name)}; ${gvkText(object)}`;
const stringOrEmpty = (value: unknown): string => (typeof value === "string" ? value : "");

/**
 * Applies a configuration to the live object, or creates the object. Does not modify its arguments. Throws a 400 if the
 * configuration has the wrong kind or sets managedFields. Throws a 409 if it conflicts with other managers and `force`
 * is not set. Throws a 500 if it does not match the schema.
 */
export function apply(context: ApplyContext): ServerSideApplyResult {
  const { patchObject } = context;
  const type = getMergeType(context.schema, context.release);
  // The last part of a schema's name is its kind.
  const kind = unqualifiedTypeName(context.schema.name);
  if (gvkText(patchObject) !== gvkText({ apiVersion: context.apiVersion, kind }))
    throw badRequest(`invalid object type: ${gvkText(patchObject)}`);

  const state = initialApplyState(context, type, kind);
  assertWellTyped(context, type, state.live);
  try {
    reconcileManaged(context, type, state.live, state.managed);
    const object = applyAndTransferOwnership(context, type, state);
    const isChanged = !sameJson(state.live, object);
    finishApplierEntry(context, state.managed, isChanged);
    return buildApplyResult(context, state, isChanged ? object : undefined);
  } catch (error) {
    if (error instanceof MergeError)
      throw bareInternalError(`failed to merge config: ${formatTypeErrors(error.errors)}`);
    throw error instanceof VersionConversionError ? bareInternalError(error.message) : error;
  }
}

/** Returns the final object, and leaves its managers in `managed`. */
function applyAndTransferOwnership(
  context: ApplyContext,
  storedType: MergeType,
  { live, managed }: ApplyState,
): ApiObject {
  const { patchObject, apiVersion, subresource = "" } = context;
  const type = withoutGoNormalization(storedType);
  const manager = applierName(context);
  const id = managerIdentifier(manager, "Apply", apiVersion, subresource);
  const previous = managed.get(id);
  const fieldSet = filterSet(toFieldSet(type, patchObject), createFieldFilter(context));
  const applier = { manager, operation: "Apply", apiVersion, subresource, fieldSet, time: previous?.time } as const;
  managed.set(id, applier);

  let object = merge(type, live, patchObject) as ApiObject;
  if (previous) {
    const convert = storedType.go ? undefined : createManagerConverter(context);
    object = removeAbandonedFields({ type, object }, { previous, applier, managers: [...managed.values()] }, convert);
  }

  const diff = diffWrite(context, type, live, object);
  if (!context.force) {
    const others = [...managed].filter(([otherId]) => otherId !== id);
    assertNoConflicts(context, { type, object: live }, others, diff);
  }
  releaseChangedFields(managed, diff, id);
  return object;
}

interface ApplyState {
  readonly live: ApiObject;
  readonly managed: ManagedFields;
}

/** Normalizes the live object and decodes its managers. If it has none, one manager is created to own all fields. */
function initialApplyState(context: ApplyContext, type: MergeType, kind: string): ApplyState {
  // The Go view of a built-in object has the fields that its Go struct would serialize.
  const toGoView = (object: ApiObject): ApiObject => (type.go ? (normalizeAsGo(type, object) as ApiObject) : object);
  const live = toGoView(context.live ?? createEmptyObject(context.apiVersion, kind));
  let managed: ManagedFields;
  try {
    managed = decodeManaged(context.live?.metadata?.managedFields);
  } catch (error) {
    throw bareInternalError(`failed to decode managed fields: ${messageOrRethrow(error)}`);
  }

  if (managed.size === 0 && context.live) {
    const mismatches = findTypeMismatches(type, live);
    if (mismatches.length) {
      throw bareInternalError(
        `failed to create manager for existing fields: failed to convert new object (${describeObject(live)}) to smd typed: ${formatTypeErrors(mismatches)}`,
      );
    }
    trackUpdate(
      { ...context, manager: BEFORE_FIRST_APPLY },
      type,
      toGoView(createEmptyObject(context.apiVersion, kind)),
      live,
      managed,
    );
  }
  return { live, managed };
}

/**
 * Whether the object has a well-formed managedFields, which is a list of objects. A malformed value is reported later,
 * by type checking. Source: Unstructured.GetManagedFields.
 */
function hasManagedFields({ metadata }: ApiObject): boolean {
  const entries: unknown = metadata?.managedFields;
  return Array.isArray(entries) && entries.every(isObject);
}

/**
 * Returns a predicate that matches the configuration's fields that do not exist in the cluster's Kubernetes version.
 * Returns undefined if there are none.
 */
function unknownFieldPredicate({
  release = DEFAULT_RELEASE,
  schema,
  patchObject,
}: ApplyContext): ((object: object, name: string) => boolean) | undefined {
  const paths = findFields(release.unknownFields, schema, patchObject);
  if (paths.length === 0) return undefined;
  const namesByParent = new Map<unknown, FieldPathSegments>();
  for (const path of paths) {
    const parent = valueAt(patchObject, path.slice(0, -1));
    namesByParent.set(parent, path.slice(-1).concat(namesByParent.get(parent) ?? []));
  }
  return (object, name) => namesByParent.get(object)?.includes(name) === true;
}

/** Throws if the configuration sets managedFields, or if it or the live object does not match the schema. */
function assertWellTyped(context: ApplyContext, type: MergeType, live: ApiObject): void {
  const { patchObject } = context;
  if (hasManagedFields(patchObject)) throw badRequest("metadata.managedFields must be nil");

  const errors = validate(withoutGoNormalization(type), patchObject, false, unknownFieldPredicate(context));
  if (errors.length)
    throw bareInternalError(
      `failed to create typed patch object (${describeObject(patchObject)}): ${formatTypeErrors(errors)}`,
    );

  const mismatches = findTypeMismatches(type, live);
  if (mismatches.length)
    throw bareInternalError(
      `failed to create typed live object (${describeObject(live)}): ${formatTypeErrors(mismatches)}`,
    );
}

const applierName = ({ manager }: ApplyContext): string => manager || "unknown";

/**
 * Removes the metadata fields that nobody owns from the applier's entry, and drops the entry if nothing is left. The
 * entry's time changes with every apply that changes the object.
 */
function finishApplierEntry(context: ApplyContext, managed: ManagedFields, hasChangedObject: boolean): void {
  const id = managerIdentifier(applierName(context), "Apply", context.apiVersion, context.subresource ?? "");
  const applier = managed.get(id);
  if (!applier) return;

  const fieldSet = stripMeta(applier.fieldSet);
  if (fieldSet.members.size === 0 && fieldSet.children.size === 0) managed.delete(id);
  else
    managed.set(id, {
      ...applier,
      fieldSet,
      time: hasChangedObject ? truncateToSeconds(context.nowIso) : applier.time,
    });
}

function buildApplyResult(
  context: ApplyContext,
  state: ApplyState,
  result: ApiObject | undefined,
): ServerSideApplyResult {
  const liveEntries = context.live?.metadata?.managedFields;
  let object = result ?? context.live ?? state.live;
  const encoded = encodeManaged(state.managed);
  const entries = encoded && liveEntries ? reuseStoredEntries(encoded, liveEntries) : encoded;
  object = withManagedFields(object, entries);
  if (context.manager === "kubectl" && object.metadata.annotations?.[LAST_APPLIED])
    object = withLastApplied(object, context.patchObject);
  return { object, isChanged: result !== undefined };
}

/**
 * Updates kubectl's annotation with the applied configuration, or removes it if the annotations would become too large.
 */
function withLastApplied(object: ApiObject, applied: ApiObject): ApiObject {
  const config = { ...applied, metadata: { ...applied.metadata } };
  if (config.metadata.annotations) {
    const { [LAST_APPLIED]: _, ...rest } = config.metadata.annotations;
    config.metadata.annotations = rest;
  }
  const annotations: Record<string, string> = { ...object.metadata.annotations, [LAST_APPLIED]: `${goJson(config)}\n` };
  let size = 0;
  for (const [name, value] of Object.entries(annotations)) size += Buffer.byteLength(name) + Buffer.byteLength(value);
  if (size > MAX_ANNOTATIONS_BYTES) delete annotations[LAST_APPLIED];
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Serializes a value as encoding/json does, with sorted keys and `<`, `>` and `&` escaped. */
const goJson = (value: unknown): string => stringify(withSortedKeys(value));
