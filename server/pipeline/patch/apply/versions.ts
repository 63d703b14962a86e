/**
 * Converts objects to the versions of other managers. Source: managedfields/internal/versionconverter.go,
 * structured-merge-diff merge/update.go prune.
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

/** Prefixes any error message with `errorContext`. */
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
      const errors = converted && !converted.type.go ? validate(converted.type, converted.object, false) : [];
      if (errors.length > 0) throw new VersionConversionError(formatTypeErrors(errors));
      return converted;
    });

interface PruneState {
  readonly merged: VersionedObject;
  readonly pruned: VersionedObject;
}

const computeFieldSet = ({ type, object }: VersionedObject): FieldSet =>
  ensureNamedFields(toFieldSet(type, object), type);
const removeFields = ({ type, object }: VersionedObject, removed: FieldSet): VersionedObject => ({
  type,
  object: removeItems(type, object, removed) as ApiObject,
});

/** Restores the fields that the managers of one version own. Source: addBackOwnedItemsForVersion. */
function addBack(state: PruneState, apiVersion: string, owned: FieldSet, convertTo: VersionConverter): PruneState {
  const merged = convertTo(state.merged.object, apiVersion, `failed to convert merged object at version ${apiVersion}`);
  const pruned =
    merged && convertTo(state.pruned.object, apiVersion, `failed to convert pruned object at version ${apiVersion}`);
  if (!pruned) return state;
  const kept = union(computeFieldSet(pruned), ensureNamedFields(owned, merged.type));
  return { merged, pruned: removeFields(merged, difference(computeFieldSet(merged), kept)) };
}

/**
 * Removes the fields that a manager no longer applies, for an object whose managers use different API versions. Each
 * manager's ownership is checked in its own version. Nested fields that were never applied are kept.
 */
export function pruneAcrossVersions(
  merged: ApiObject,
  managed: ManagedFields,
  last: Manager,
  apiVersion: string,
  convertTo: VersionConverter,
): ApiObject {
  if (isEmpty(last.set)) return merged;
  const mergedInLastVersion = convertTo(
    merged,
    last.apiVersion,
    "failed to convert merged object to last applied version",
  );
  if (!mergedInLastVersion) return merged;
  const owned = new Map<string, FieldSet>();
  for (const { apiVersion: version, set } of managed.values())
    owned.set(version, union(owned.get(version) ?? set, set));
  // start with the last applied version, because conversion may need the fields restored there
  const versions = [...owned.keys()].sort((a, b) => Number(b === last.apiVersion) - Number(a === last.apiVersion));
  const applied = ensureNamedFields(last.set, mergedInLastVersion.type);
  const { pruned } = withErrorContext("failed add back owned items", () =>
    versions.reduce((state, version) => addBack(state, version, owned.get(version) as FieldSet, convertTo), {
      merged: mergedInLastVersion,
      pruned: removeFields(mergedInLastVersion, applied),
    }),
  );
  const restored = withErrorContext("failed add back dangling items", () =>
    convertTo(pruned.object, last.apiVersion, "failed to convert pruned object to last applied version"),
  );
  // Of the fields that are still missing, remove only those that the last configuration contained.
  const result = restored
    ? removeFields(
        mergedInLastVersion,
        intersection(difference(computeFieldSet(mergedInLastVersion), computeFieldSet(restored)), applied),
      )
    : mergedInLastVersion;
  return (convertTo(result.object, apiVersion, "") ?? result).object;
}
