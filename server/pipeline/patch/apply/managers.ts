/**
 * Updates metadata.managedFields on creates, updates and patches: diffs the stored (`live`) and new (`next`) object,
 * and moves the changed fields to the writer's entry. Source: managedfields/internal/fieldmanager.go,
 * structured-merge-diff merge/update.go.
 */

import { sameJson } from "../../../../api/kinds/go-fmt.js";
import type { ApiObject, ManagedFieldsEntry } from "../../../../api/kinds/object.js";
import type { Release } from "../../../../api/kinds/releases/types.js";
import type { ObjectMeta } from "../../../../api/kinds/schema/api/meta.v1.js";
import type { KindSchema } from "../../../../api/kinds/schema/schema.js";
import { type Comparison, compare } from "./compare.js";
import { type FieldFilter, filterComparison } from "./field-filter.js";
import { difference, EMPTY_FIELD_SET, type FieldSet, isEmpty, setOfFields, union } from "./field-set.js";
import { cachedFieldSet, cachedUnion } from "./fieldset-cache.js";
import { getMergeType } from "./from-schema.js";
import {
  capUpdateManagers,
  decodeManaged,
  encodeManaged,
  type ManagedFields,
  managerIdentifier,
  shrinkManager,
} from "./managed.js";
import { MergeError } from "./merge.js";
import { reconcileFieldSet } from "./reconcile.js";
import { findTypeMismatches } from "./type-check.js";
import type { MergeType } from "./types.js";
import { checkedConverter, VersionConversionError, type VersionConverter, type VersionedObject } from "./versions.js";

/** The common parts of updates and applies. */
export interface WriteContext {
  readonly schema: KindSchema;
  /** The stored object in the request's version; undefined on create. */
  readonly live: ApiObject | undefined;
  /** The name of the field manager; "" becomes "unknown". */
  readonly manager: string;
  /** "" or absent for the main resource. */
  readonly subresource?: string;
  /** The API version of the request, such as `apps/v1`. */
  readonly apiVersion: string;
  /** The time of the write in RFC 3339. It is truncated to seconds when stored. */
  readonly nowIso: string;
  /**
   * The paths of the fields that a write to this endpoint cannot change, because the resource's strategy resets them.
   * Each path includes all fields below it. Examples: `[["status"]]` for the main resource, and `[["spec"], …]` for its
   * status subresource.
   */
  readonly resetFields?: readonly (readonly string[])[];
  /**
   * Converts an object to another manager's API version. Returns undefined for a removed version, whose managers are
   * dropped. If omitted, versions accepted by `hasVersion` are assumed to have identical fields.
   */
  convert?(object: ApiObject, apiVersion: string): VersionedObject | undefined;
  /** Whether the kind has this API version. */
  hasVersion?(apiVersion: string): boolean;
}

export interface UpdateContext extends WriteContext {
  /** The object to be stored, decoded and defaulted, before admission and strategy. */
  readonly next: ApiObject;
  readonly release?: Release;
}

/** Fields that have no owner. */
const UNOWNED_FIELDS = setOfFields([
  ["apiVersion"],
  ["kind"],
  ["metadata"],
  ...[
    "name",
    "namespace",
    "creationTimestamp",
    "selfLink",
    "uid",
    "clusterName",
    "generation",
    "managedFields",
    "resourceVersion",
  ].map((name) => ["metadata", name]),
]);

export const stripMeta = (set: FieldSet): FieldSet => difference(set, UNOWNED_FIELDS);

const resetSets = new WeakMap<object, FieldSet>();

/** Creates the filter that excludes a write's reset fields from ownership. The compiled field set is cached. */
export function createFieldFilter(context: WriteContext): FieldFilter {
  const { resetFields } = context;
  if (!resetFields?.length) return { resetFields: undefined };
  let reset = resetSets.get(resetFields);
  if (!reset) {
    reset = setOfFields(resetFields);
    resetSets.set(resetFields, reset);
  }
  return { resetFields: reset };
}

/** Truncates an RFC 3339 time to seconds, the precision of metav1.Time. */
export const truncateToSeconds = (iso: string): string => (iso.includes(".") ? iso.replace(/\.\d+/, "") : iso);

/**
 * Returns a function that gives the write's diff in another API version, for managers that wrote in that version. Each
 * diff is computed on first use.
 */
function createVersionDiffer(
  context: WriteContext,
  live: ApiObject,
  next: ApiObject,
  requestDiff: Comparison,
): (apiVersion: string) => Comparison | undefined {
  const cache = new Map<string, Comparison | undefined>();
  // Writes to a custom object's main resource are not filtered here. Upstream excludes their status only in the
  // request's own API version. Source: customResourceStrategy.GetResetFields.
  const filter = context.schema.builtIn || context.subresource ? createFieldFilter(context) : {};
  return (apiVersion) => {
    if (!cache.has(apiVersion)) {
      const found = compareInVersion(context, apiVersion, live, next, requestDiff);
      cache.set(apiVersion, found && filterComparison(found, filter));
    }
    return cache.get(apiVersion);
  };
}

/**
 * Creates a converter to the kind's other API versions, or returns undefined if the kind needs no conversion. As
 * upstream, the converter throws VersionConversionError if a version cannot represent the object.
 */
export const createManagerConverter = (context: WriteContext): VersionConverter | undefined =>
  context.convert && checkedConverter((object, apiVersion) => context.convert?.(object, apiVersion));

function compareInVersion(
  context: WriteContext,
  apiVersion: string,
  live: ApiObject,
  next: ApiObject,
  requestDiff: Comparison,
): Comparison | undefined {
  const convertTo = createManagerConverter(context);
  if (!convertTo) return context.hasVersion?.(apiVersion) ? requestDiff : undefined;
  const before = convertTo(live, apiVersion, "failed to convert old object");
  const after = before && convertTo(next, apiVersion, "failed to convert new object");
  return after && compare(before.type, before.object, after.object, isManagedFields);
}

/** Whether a path is metadata.managedFields, which no manager owns. */
const isManagedFields = (path: readonly string[]): boolean =>
  path.length === 2 && path[1] === "f:managedFields" && path[0] === "f:metadata";

/** Creates the empty object against which a new object is diffed. */
export const createEmptyObject = (apiVersion: string, kind: string | undefined): ApiObject => ({
  apiVersion,
  kind,
  metadata: {},
});

/**
 * Returns the field managers that a write starts from. These are normally the stored ones. In a write to the main
 * resource, a client can replace them by sending valid managedFields, or clear them.
 */
function startingManagers(context: UpdateContext): ManagedFields {
  const stored = context.live?.metadata?.managedFields;
  const sent = context.subresource ? undefined : context.next.metadata?.managedFields;
  if (!sent) return decodeOrNone(stored);
  if (CLEARING_VALUES.some((value) => sameJson(value, sent))) return new Map();
  const requested = decodeOrNone(sent);
  return requested.size > 0 ? requested : decodeOrNone(stored);
}

/** The values of managedFields with which a client clears them. */
const CLEARING_VALUES = [[], [{}]];

function decodeOrNone(entries: readonly ManagedFieldsEntry[] | undefined): ManagedFields {
  try {
    return decodeManaged(entries);
  } catch {
    return new Map();
  }
}

/** Returns the object with these managedFields, without modifying the original. */
export function withManagedFields<T extends ApiObject>(object: T, entries: ManagedFieldsEntry[] | undefined): T {
  if (object.metadata && entries === object.metadata.managedFields) return object;
  const { managedFields: _, ...metadata }: ObjectMeta = object.metadata ?? {};
  return { ...object, metadata: entries ? Object.assign(metadata, { managedFields: entries }) : metadata };
}

/**
 * Adapts the field sets of a custom object's managers to its current schema. Modifies `managed`. Throws
 * VersionConversionError if the object cannot be converted to the API version of one of the managers. Source:
 * merge.Updater reconcileManagedFieldsWithSchemaChanges.
 */
export function reconcileManaged(
  context: WriteContext,
  type: MergeType,
  live: ApiObject,
  managed: ManagedFields,
): void {
  // A type that comes from a Go struct is built in, and its schema never changes.
  if (type.go) return;
  const convertTo = createManagerConverter(context);
  for (const [id, manager] of managed) {
    const needsConversion = convertTo !== undefined && manager.apiVersion !== context.apiVersion;
    const managerType = needsConversion ? convertTo(live, manager.apiVersion, /* errorContext */ "")?.type : type;
    const fieldSet = managerType && reconcileFieldSet(managerType, manager.fieldSet);
    if (fieldSet && fieldSet !== manager.fieldSet) managed.set(id, { ...manager, fieldSet, sourceEntry: undefined });
  }
}

/** What a write changes. */
export interface WriteDiff {
  /** The diff in the request's API version. */
  readonly own: Comparison;
  /** Returns the diff in a manager's API version, or undefined if that version no longer exists. */
  inVersion(apiVersion: string): Comparison | undefined;
}

export function diffWrite(context: WriteContext, type: MergeType, live: ApiObject, next: ApiObject): WriteDiff {
  const unfiltered = compare(type, live, next, isManagedFields);
  const own = filterComparison(unfiltered, createFieldFilter(context));
  let inOtherVersion: WriteDiff["inVersion"] | undefined;
  return {
    own,
    inVersion(apiVersion) {
      if (apiVersion === context.apiVersion) return own;
      inOtherVersion ??= createVersionDiffer(context, live, next, unfiltered);
      return inOtherVersion(apiVersion);
    },
  };
}

/** Takes every path that a write touched away from all managers but `exemptId`. Modifies `managed`. */
export function releaseChangedFields(managed: ManagedFields, diff: WriteDiff, exemptId?: string): void {
  for (const [id, { apiVersion, fieldSet }] of managed) {
    if (id === exemptId) continue;
    const changes = diff.inVersion(apiVersion);
    const remaining = changes
      ? [changes.added, changes.modified, changes.removed].reduce(difference, fieldSet)
      : EMPTY_FIELD_SET;
    shrinkManager(managed, id, remaining);
  }
}

/**
 * Updates ownership: moves the fields that changed between `live` and `next` to the manager's entry. Modifies
 * `managed`.
 */
export function trackUpdate(
  context: WriteContext,
  type: MergeType,
  live: ApiObject,
  next: ApiObject,
  managed: ManagedFields,
): void {
  const { apiVersion, subresource = "" } = context;
  const writtenFields = ({ own }: WriteDiff): FieldSet => stripMeta(union(own.added, own.modified));
  let acquired: FieldSet;
  if (!context.live && managed.size === 0) {
    acquired = cachedFieldSet(context.schema, type, subresource, next, () =>
      writtenFields(diffWrite(context, type, live, next)),
    );
  } else {
    reconcileManaged(context, type, live, managed);
    const diff = diffWrite(context, type, live, next);
    releaseChangedFields(managed, diff);
    acquired = writtenFields(diff);
  }

  if (!isEmpty(acquired)) {
    const manager = context.manager || "unknown";
    const id = managerIdentifier(manager, "Update", apiVersion, subresource);
    const owned = managed.get(id)?.fieldSet;
    const fieldSet = owned ? cachedUnion(owned, acquired) : acquired;
    managed.set(id, {
      manager,
      operation: "Update",
      apiVersion,
      subresource,
      fieldSet,
      time: truncateToSeconds(context.nowIso),
    });
  }
  capUpdateManagers(managed);
}

/**
 * Returns the object with managedFields updated for a non-apply write. Call this before mutating admission and the
 * strategy, so that their changes stay unowned. Arguments are not modified.
 */
export function updateManagedFields<T extends ApiObject>(context: UpdateContext & { readonly next: T }): T {
  const { next } = context;
  const managed = startingManagers(context);
  // An existing object without managedFields stays untracked until its first apply.
  if (managed.size === 0 && context.live?.metadata?.uid) return withManagedFields(next, undefined);

  const type = getMergeType(context.schema, context.release);
  const live = context.live ?? createEmptyObject(context.apiVersion, next.kind);
  // If ownership cannot be computed, newer Kubernetes versions keep the stored managedFields, and older ones drop them.
  const fallback = context.release?.features.UntrackedUpdateKeepsManagers ? live.metadata?.managedFields : undefined;
  if (findTypeMismatches(type, next).length > 0 || findTypeMismatches(type, live).length > 0)
    return withManagedFields(next, fallback);

  try {
    trackUpdate(context, type, live, next, managed);
  } catch (error) {
    if (error instanceof MergeError || error instanceof VersionConversionError)
      return withManagedFields(next, fallback);
    throw error;
  }
  const entries = encodeManaged(managed);
  return withManagedFields(next, entries && reuseStoredEntries(entries, context.live?.metadata?.managedFields));
}

/** Returns the stored list if the new one has the same entries, so that later comparisons are fast. */
export function reuseStoredEntries(
  entries: ManagedFieldsEntry[],
  stored: ManagedFieldsEntry[] | undefined,
): ManagedFieldsEntry[] {
  if (stored?.length !== entries.length) return entries;
  for (let i = 0; i < entries.length; i++) if (entries[i] !== stored[i]) return entries;
  return stored;
}

/**
 * If the new object differs from the stored one only in the timestamps of managedFields, restores the old timestamps,
 * so that the write counts as a no-op. Call this on the final object, just before the check that skips no-op writes.
 * Source: handlers/fieldmanager/equality.go IgnoreManagedFieldsTimestampsTransformer.
 */
export function ignoreTimestamps(live: ApiObject, next: ApiObject): ApiObject {
  const before = live.metadata?.managedFields;
  const after = next.metadata?.managedFields;
  if (before === after || !before?.length || before.length !== after?.length) return next;
  let timeChanged = false;
  for (let i = 0; i < after.length; i++) {
    const { time: oldTime, ...old } = before[i];
    const { time: newTime, ...newEntry } = after[i];
    if (oldTime !== newTime) timeChanged = true;
    if (!sameJson(old, newEntry)) return next;
  }
  if (!timeChanged) return next;
  const reverted = withManagedFields(next, before);
  return sameJson(live, reverted) ? reverted : next;
}
