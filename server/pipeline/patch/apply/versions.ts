/**
 * Supports server-side apply on objects whose field managers use different API versions. Source:
 * managedfields/internal/versionconverter.go, structured-merge-diff merge/update.go prune.
 */
import type { ApiObject } from "../../../../api/kinds/object.js";
import { ApiError } from "../../../errors.js";
import { difference, ensureNamedFields, type FieldSet, intersection, isEmpty, union } from "./field-set.js";
import type { ManagedFields, Manager } from "./managed.js";
import type { MergeType } from "./types.js";
import { formatTypeErrors, removeItems, toFieldSet, validate } from "./walks.js";

/** An object in another version of its kind. */
export interface VersionedObject {
  readonly type: MergeType;
  readonly object: ApiObject;
}

/** Thrown when a version conversion fails, because of a schema mismatch or a webhook error. */
export class VersionConversionError extends Error {}

/**
 * Converts an object to another API version, or returns undefined if that version no longer exists. `errorContext` is
 * upstream's prefix for error messages.
 */
export type VersionConverter = (
  object: ApiObject,
  apiVersion: string,
  errorContext: string,
) => VersionedObject | undefined;

/** Calls `run`. If it throws a VersionConversionError, prefixes the message with `errorContext`. */
export function withErrorContext<T>(errorContext: string, run: () => T): T {
  if (errorContext === "") return run();
  try {
    return run();
  } catch (error) {
    throw error instanceof VersionConversionError
      ? new VersionConversionError(`${errorContext}: ${error.message}`)
      : error;
  }
}

/** Wraps a converter to type-check its results. Only custom objects can fail the check. */
export const checkedConverter =
  (convert: (object: ApiObject, apiVersion: string) => VersionedObject | undefined): VersionConverter =>
  (object, apiVersion, errorContext) =>
    withErrorContext(errorContext, () => {
      let converted: VersionedObject | undefined;
      try {
        converted = convert(object, apiVersion);
      } catch (error) {
        throw error instanceof ApiError ? new VersionConversionError(error.message) : error;
      }
      if (!converted || converted.type.go) return converted;
      const errors = validate(converted.type, converted.object, /* allowDuplicates */ false);
      if (errors.length > 0) throw new VersionConversionError(formatTypeErrors(errors));
      return converted;
    });

interface PruneState {
  /** The stored object, merged with the applied configuration. */
  readonly merged: VersionedObject;
  /** The merged object without the fields that are to be removed. */
  readonly pruned: VersionedObject;
}

const computeFieldSet = ({ type, object }: VersionedObject): FieldSet =>
  ensureNamedFields(toFieldSet(type, object), type);
const removeFields = ({ type, object }: VersionedObject, removed: FieldSet): VersionedObject => ({
  type,
  object: removeItems(type, object, removed) as ApiObject,
});

/** Restores the fields that the managers of one version own. Source: addBackOwnedItemsForVersion. */
function addBackForVersion(
  state: PruneState,
  apiVersion: string,
  owned: FieldSet,
  convertTo: VersionConverter,
): PruneState {
  const merged = convertTo(state.merged.object, apiVersion, `failed to convert merged object at version ${apiVersion}`);
  if (!merged) return state;
  const pruned = convertTo(state.pruned.object, apiVersion, `failed to convert pruned object at version ${apiVersion}`);
  if (!pruned) return state;
  const kept = union(computeFieldSet(pruned), ensureNamedFields(owned, merged.type));
  return { merged, pruned: removeFields(merged, difference(computeFieldSet(merged), kept)) };
}

/** Restores every pruned field that some manager still owns, and returns the resulting object. */
function addBackOwnedFields(
  initial: PruneState,
  managed: ManagedFields,
  lastAppliedVersion: string,
  convertTo: VersionConverter,
): VersionedObject {
  const ownedByVersion = new Map<string, FieldSet>();
  for (const { apiVersion, fieldSet } of managed.values()) {
    ownedByVersion.set(apiVersion, union(ownedByVersion.get(apiVersion) ?? fieldSet, fieldSet));
  }

  // Start with the last applied version, because converting to other versions may need the fields restored there.
  const ownedInLastVersion = ownedByVersion.get(lastAppliedVersion);
  let state = ownedInLastVersion
    ? addBackForVersion(initial, lastAppliedVersion, ownedInLastVersion, convertTo)
    : initial;
  for (const [apiVersion, owned] of ownedByVersion) {
    if (apiVersion !== lastAppliedVersion) state = addBackForVersion(state, apiVersion, owned, convertTo);
  }
  return state.pruned;
}

/**
 * Removes the fields that a manager no longer applies, for an object whose managers use different API versions. Each
 * manager's ownership is checked in its own version. Nested fields that were never applied are kept.
 */
export function pruneAcrossVersions(
  merged: ApiObject,
  managed: ManagedFields,
  lastApplied: Manager,
  apiVersion: string,
  convertTo: VersionConverter,
): ApiObject {
  if (isEmpty(lastApplied.fieldSet)) return merged;
  const mergedInLastVersion = convertTo(
    merged,
    lastApplied.apiVersion,
    "failed to convert merged object to last applied version",
  );
  if (!mergedInLastVersion) return merged;

  // Remove everything that the manager applied last time, then restore what is still owned.
  const applied = ensureNamedFields(lastApplied.fieldSet, mergedInLastVersion.type);
  const initial = { merged: mergedInLastVersion, pruned: removeFields(mergedInLastVersion, applied) };
  const pruned = withErrorContext("failed add back owned items", () =>
    addBackOwnedFields(initial, managed, lastApplied.apiVersion, convertTo),
  );
  const restored = withErrorContext("failed add back dangling items", () =>
    convertTo(pruned.object, lastApplied.apiVersion, "failed to convert pruned object to last applied version"),
  );

  let result = mergedInLastVersion;
  if (restored) {
    // Of the fields that are still missing, remove only those that the last configuration contained.
    const missing = difference(computeFieldSet(mergedInLastVersion), computeFieldSet(restored));
    result = removeFields(mergedInLastVersion, intersection(missing, applied));
  }
  return (convertTo(result.object, apiVersion, /* errorContext */ "") ?? result).object;
}
