/**
 * Removes the fields that an applier no longer configures, unless they are supported. A field is supported if somebody
 * owns it, or if it would exist without the applier's previous fields. Source: structured-merge-diff merge/update.go.
 */
import type { ApiObject } from "../../../../api/kinds/object.js";
import { difference, ensureNamedFields, type FieldSet, intersection, isEmpty, unionOf } from "./field-set.js";
import type { Manager } from "./managed.js";
import type { VersionConverter, VersionedObject } from "./versions.js";
import { removeItems, toFieldSet } from "./walks.js";

interface OwnershipChange {
  /** The applier's entry before this request. */
  readonly previous: Manager;
  readonly applier: Manager;
  /** All current managers, including the applier. */
  readonly managers: readonly Manager[];
}

const FAILED = "failed to prune fields";
/** What the client is told when the conversion of each object fails. */
const CONVERSION_FAILED = {
  original: `${FAILED}: failed to convert merged object to last applied version`,
  complete: `${FAILED}: failed add back owned items: failed to convert merged object at version`,
  supported: `${FAILED}: failed add back owned items: failed to convert pruned object at version`,
  survivor: `${FAILED}: failed add back dangling items: failed to convert pruned object to last applied version`,
};

const pathsOf = ({ type, object }: VersionedObject): FieldSet => ensureNamedFields(toFieldSet(type, object), type);

const without = ({ type, object }: VersionedObject, paths: FieldSet): VersionedObject => ({
  type,
  object: removeItems(type, object, paths) as ApiObject,
});

/** `convert` is undefined if all versions of the kind have the same fields. */
export function removeAbandonedFields(
  merged: VersionedObject,
  change: OwnershipChange,
  convert: VersionConverter | undefined,
): ApiObject {
  const { previous, applier, managers } = change;
  if (isEmpty(previous.fieldSet)) return merged.object;
  if (convert && [previous, ...managers].some(({ apiVersion }) => apiVersion !== applier.apiVersion))
    return removeAcrossVersions(merged.object, change, convert);
  if (isEmpty(difference(previous.fieldSet, applier.fieldSet))) return merged.object;
  return removeUnsupported(merged, previous, (stripped) => supportedPart(merged, stripped, managers));
}

/** Removes the fields of `previous` that `restore` does not bring back when it gets the object without any of them. */
function removeUnsupported(
  merged: VersionedObject,
  previous: Manager,
  restore: (stripped: VersionedObject) => VersionedObject,
): ApiObject {
  const atRisk = ensureNamedFields(previous.fieldSet, merged.type);
  const surviving = pathsOf(restore(without(merged, atRisk)));
  return without(merged, difference(intersection(pathsOf(merged), atRisk), surviving)).object;
}

/** Reduces an object to the paths that `base` has or one of the `owners` owns. */
function supportedPart(complete: VersionedObject, base: VersionedObject, owners: readonly Manager[]): VersionedObject {
  const owned = ensureNamedFields(unionOf(owners.map(({ fieldSet }) => fieldSet)), complete.type);
  const unowned = difference(pathsOf(complete), owned);
  return without(complete, difference(unowned, pathsOf(base)));
}

/** A manager's paths have meaning only in its own API version, so support is gathered one version at a time. */
function removeAcrossVersions(
  merged: ApiObject,
  { previous, applier, managers }: OwnershipChange,
  convert: VersionConverter,
): ApiObject {
  const original = convert(merged, previous.apiVersion, CONVERSION_FAILED.original);
  if (!original) return merged;
  const ownersByVersion = new Map<string, Manager[]>([previous, ...managers].map(({ apiVersion }) => [apiVersion, []]));
  for (const manager of managers) ownersByVersion.get(manager.apiVersion)?.push(manager);

  const result = removeUnsupported(original, previous, (stripped) => {
    let complete = original;
    let supported = stripped;
    for (const [version, owners] of ownersByVersion) {
      if (owners.length === 0) continue;
      const converted = convert(complete.object, version, `${CONVERSION_FAILED.complete} ${version}`);
      const base = converted && convert(supported.object, version, `${CONVERSION_FAILED.supported} ${version}`);
      if (!converted || !base) continue;
      complete = converted;
      supported = supportedPart(complete, base, owners);
    }
    return convert(supported.object, previous.apiVersion, CONVERSION_FAILED.survivor) ?? original;
  });
  return convert(result, applier.apiVersion, FAILED)?.object ?? result;
}
