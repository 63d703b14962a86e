/** Computes field ownership after an update or apply. Source: structured-merge-diff merge/update.go. */
import { sameJson } from "../../../../api/kinds/go-fmt.js";
import { type Comparison, compare, isSame } from "./compare.js";
import {
  difference,
  EMPTY_FIELD_SET,
  ensureNamedFields,
  type FieldSet,
  type FieldSetPath,
  intersection,
  isEmpty,
  iterate,
  recursiveDifference,
  union,
} from "./field-set.js";
import { type ManagedFields, type Manager, managerIdentifier } from "./managed.js";
import { merge } from "./merge.js";
import type { MergeType } from "./types.js";
import { withErrorContext } from "./versions.js";
import { removeItems, toFieldSet } from "./walks.js";

/** Excludes the fields at and below `resetFields` from ownership. */
export interface FieldFilter {
  readonly resetFields?: FieldSet;
}

const filterSet = (set: FieldSet, { resetFields }: FieldFilter): FieldSet =>
  resetFields ? recursiveDifference(set, resetFields) : set;

export function filterComparison(comparison: Comparison, filter: FieldFilter): Comparison {
  if (!filter.resetFields) return comparison;
  return {
    removed: filterSet(comparison.removed, filter),
    modified: filterSet(comparison.modified, filter),
    added: filterSet(comparison.added, filter),
  };
}

/**
 * Returns the filtered comparison in another API version. Undefined if that version is gone, which drops its managers.
 */
type DiffInVersion = (apiVersion: string) => Comparison | undefined;

/** Two managers want different values for a field. */
export interface Conflict {
  /** Identifier of the other manager. */
  readonly managerId: string;
  readonly manager: Manager;
  readonly path: FieldSetPath;
}

export class FieldConflictsError extends Error {
  constructor(readonly conflicts: readonly Conflict[]) {
    super("conflict");
  }
}

/**
 * Removes the fields that a write changed or deleted from every manager except `writerId`. Changing another manager's
 * field is a conflict, unless `force` is set. Modifies `managed`.
 */
function updateOwnership(
  managed: ManagedFields,
  changesIn: DiffInVersion,
  { writerId, force }: { writerId?: string; force: boolean },
): void {
  const conflicts: Conflict[] = [];
  const managerUpdates: [id: string, manager: Manager][] = [];
  // Conflicts are reported in the order of their managers' identifiers.
  const ids = force ? managed.keys() : [...managed.keys()].sort();
  for (const managerId of ids) {
    if (managerId === writerId) continue;
    const manager = managed.get(managerId) as Manager;
    const comparison = changesIn(manager.apiVersion);
    if (!comparison) {
      // The manager's API version is gone, so it loses all its fields.
      managerUpdates.push([managerId, { ...manager, fieldSet: EMPTY_FIELD_SET }]);
      continue;
    }

    const lostFields = intersection(manager.fieldSet, union(comparison.modified, comparison.added));
    if (!isEmpty(lostFields) && !force) {
      iterate(lostFields, (path) => conflicts.push({ managerId, manager, path: path.slice() }));
      continue;
    }
    const kept = difference(difference(manager.fieldSet, lostFields), comparison.removed);
    if (kept !== manager.fieldSet)
      managerUpdates.push([managerId, { ...manager, fieldSet: kept, sourceEntry: undefined }]);
  }
  if (conflicts.length) throw new FieldConflictsError(conflicts);

  for (const [id, manager] of managerUpdates) managed.set(id, manager);
  dropEmptyManagers(managed);
}

function dropEmptyManagers(managed: ManagedFields): void {
  for (const [id, manager] of managed) {
    if (isEmpty(manager.fieldSet)) managed.delete(id);
  }
}

/**
 * Removes the fields that an update changed from their previous managers. Returns the added and modified fields, which
 * the writer now owns. Modifies `managed`.
 */
export function updateOwnershipAfterWrite(
  managed: ManagedFields,
  changes: Comparison,
  apiVersion: string,
  filter: FieldFilter,
  changesInOtherVersion: DiffInVersion,
): FieldSet {
  const filteredChanges = filterComparison(changes, filter);
  const changesIn: DiffInVersion = (version) =>
    version === apiVersion ? filteredChanges : changesInOtherVersion(version);
  if (isSame(filteredChanges)) {
    // No field changes its owner. Only drop the managers that own nothing, or whose API version is gone.
    for (const [id, manager] of managed) {
      if (isEmpty(manager.fieldSet) || !changesIn(manager.apiVersion)) managed.delete(id);
    }
    return filteredChanges.modified;
  }
  updateOwnership(managed, changesIn, { force: true });
  return union(filteredChanges.modified, filteredChanges.added);
}

interface ApplyStep {
  /**
   * The type without Go normalization. `live` must already be normalized, and `config` must be as sent. Both must be
   * valid.
   */
  readonly type: MergeType;
  readonly live: unknown;
  readonly config: unknown;
  readonly managed: ManagedFields;
  readonly manager: string;
  readonly apiVersion: string;
  readonly subresource: string;
  readonly filter: FieldFilter;
  /** Diffs the two objects in another manager's API version. Returns undefined if that version is gone. */
  readonly compareInVersion: (apiVersion: string, live: unknown, next: unknown) => Comparison | undefined;
  readonly force: boolean;
  /** Replaces `prune` if managers have written several versions with different fields. */
  pruneAcrossVersions?(merged: unknown, managed: ManagedFields, last: Manager): unknown;
}

/**
 * Performs a server-side apply. It merges the configuration into the live object, and removes the fields that the
 * manager no longer applies, unless another manager owns them. Then it updates the owners in `managed`. Returns the new
 * object, or undefined if nothing changed. Throws FieldConflictsError or MergeError.
 */
export function applyConfiguration(step: ApplyStep): unknown {
  const { type, live, config, managed, apiVersion, filter } = step;
  const merged = merge(type, live, config);
  const id = managerIdentifier(step.manager, "Apply", apiVersion, step.subresource);
  const last = managed.get(id);
  const fieldSet = filterSet(toFieldSet(type, config), filter);
  managed.set(id, {
    manager: step.manager,
    operation: "Apply",
    apiVersion,
    subresource: step.subresource,
    fieldSet,
    time: last?.time,
  });

  const next =
    step.pruneAcrossVersions && last
      ? withErrorContext("failed to prune fields", () => step.pruneAcrossVersions?.(merged, managed, last))
      : prune(type, merged, managed, fieldSet, last?.fieldSet);

  const changes = filterComparison(compare(type, live, next), filter);
  const changesIn: DiffInVersion = (version) =>
    version === apiVersion ? changes : step.compareInVersion(version, live, next);
  updateOwnership(managed, changesIn, { writerId: id, force: step.force });
  return sameJson(live, next) ? undefined : next;
}

/**
 * Removes fields that the manager previously applied but now omits. It keeps fields with another owner, and items with
 * fields that the last configuration did not set.
 */
function prune(
  type: MergeType,
  merged: unknown,
  managed: ManagedFields,
  appliedSet: FieldSet,
  lastSet: FieldSet | undefined,
): unknown {
  // If the configuration dropped no field, there is nothing to prune.
  if (!lastSet || isEmpty(lastSet) || isEmpty(difference(lastSet, appliedSet))) return merged;

  // 1. Remove everything that the manager applied last time.
  const last = ensureNamedFields(lastSet, type);
  let pruned = removeItems(type, merged, last);

  // 2. Add back the fields that any manager still owns.
  const mergedSet = ensureNamedFields(toFieldSet(type, merged), type);
  let owned: FieldSet = appliedSet;
  for (const manager of managed.values()) owned = union(owned, manager.fieldSet);
  const kept = union(ensureNamedFields(toFieldSet(type, pruned), type), ensureNamedFields(owned, type));
  pruned = removeItems(type, merged, difference(mergedSet, kept));

  // 3. Of the fields that are now missing, remove only those that the last configuration contained.
  const prunedSet = ensureNamedFields(toFieldSet(type, pruned), type);
  return removeItems(type, merged, intersection(difference(mergedSet, prunedSet), last));
}
