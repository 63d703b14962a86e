/**
 * Converts between managedFields and the managers of an object with their field sets. Source:
 * managedfields/internal/managedfields.go.
 */

import type { ManagedFieldsEntry } from "../../../../api/kinds/object.js";
import { compareValues } from "../../../../api/machinery/compare.js";
import { messageOrRethrow } from "../../../../api/machinery/engine-errors.js";
import { quote } from "../../../../api/machinery/field.js";
import { type FieldSet, isEmpty, unionOf } from "./field-set.js";
import { decodeFields, encodeFields } from "./fieldsv1.js";

export interface Manager {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  readonly subresource: string;
  readonly fieldSet: FieldSet;
  readonly time?: string;
  /**
   * The managedFields entry that this manager was decoded from. Encoding reuses the entry if the manager is unchanged.
   */
  readonly sourceEntry?: ManagedFieldsEntry;
}

/**
 * An object's managers, by identifier. A manager has one Apply entry across all API versions, but a separate Update
 * entry for each version.
 */
export type ManagedFields = Map<string, Manager>;

/**
 * Builds the identifier of a managedFields entry. The API version is part of it only for Update entries. Identifiers
 * also break ties when entries are sorted.
 */
export function managerIdentifier(
  manager: string,
  operation: "Apply" | "Update",
  apiVersion: string,
  subresource: string,
): string {
  const id: Record<string, string> = {};
  if (manager) id.manager = manager;
  id.operation = operation;
  if (operation === "Update" && apiVersion) id.apiVersion = apiVersion;
  if (subresource) id.subresource = subresource;
  return JSON.stringify(id);
}

/** Decodes managedFields; throws an Error when an entry is malformed. */
export function decodeManaged(entries: readonly ManagedFieldsEntry[] | null | undefined): ManagedFields {
  const managed: ManagedFields = new Map();
  (entries ?? []).forEach((entry, i) => {
    const { operation } = entry;
    if (operation !== "Apply" && operation !== "Update") throw new Error("operation must be `Apply` or `Update`");
    if (!entry.apiVersion) throw new Error("apiVersion must not be empty");
    if (!entry.fieldsType) throw new Error(`missing fieldsType in managed fields entry ${i}`);
    if (entry.fieldsType !== "FieldsV1")
      throw new Error(`invalid fieldsType ${quote(entry.fieldsType)} in managed fields entry ${i}`);
    const manager = entry.manager ?? "";
    const subresource = entry.subresource ?? "";
    managed.set(managerIdentifier(manager, operation, entry.apiVersion, subresource), {
      manager,
      operation,
      apiVersion: entry.apiVersion,
      subresource,
      fieldSet: decodeFields(entry.fieldsV1),
      time: entry.time ?? undefined,
      sourceEntry: entry,
    });
  });
  return managed;
}

/**
 * Validates managedFields after a webhook or policy changed them. Returns the error message, if any. Source:
 * managedfields.ValidateManagedFields.
 */
export function validateManagedFields(entries: readonly ManagedFieldsEntry[] | null | undefined): string | undefined {
  try {
    decodeManaged(entries);
    return undefined;
  } catch (error) {
    return messageOrRethrow(error);
  }
}

const epochSeconds = (time: string | undefined): number => (time ? Math.floor(Date.parse(time) / 1000) : 0);

const compareTimes = (left: string | undefined, right: string | undefined): number =>
  left === right ? 0 : epochSeconds(left) - epochSeconds(right);

function compareEntries(left: ManagedFieldsEntry, right: ManagedFieldsEntry): number {
  const compareField = (key: "operation" | "manager" | "apiVersion" | "subresource"): number =>
    compareValues(left[key] ?? "", right[key] ?? "");
  return (
    compareField("operation") ||
    compareTimes(left.time, right.time) ||
    compareField("manager") ||
    compareField("apiVersion") ||
    compareField("subresource")
  );
}

/** Encodes a manager. If it has not changed, returns the entry that it was decoded from. */
function encodeManager(manager: Manager): ManagedFieldsEntry {
  const fieldsV1 = encodeFields(manager.fieldSet);
  const { sourceEntry } = manager;
  if (
    sourceEntry?.fieldsV1 === fieldsV1 &&
    (sourceEntry.time ?? undefined) === manager.time &&
    sourceEntry.apiVersion === manager.apiVersion
  )
    return sourceEntry;

  const entry: ManagedFieldsEntry = {};
  if (manager.manager) entry.manager = manager.manager;
  entry.operation = manager.operation;
  entry.apiVersion = manager.apiVersion;
  if (manager.time !== undefined) entry.time = manager.time;
  entry.fieldsType = "FieldsV1";
  entry.fieldsV1 = fieldsV1;
  if (manager.subresource) entry.subresource = manager.subresource;
  return entry;
}

/** Encodes managers, sorted by operation, time, name, version and subresource; undefined when there are none. */
export function encodeManaged(managed: ManagedFields): ManagedFieldsEntry[] | undefined {
  if (managed.size === 0) return undefined;
  const result: ManagedFieldsEntry[] = [];
  for (const manager of managed.values()) result.push(encodeManager(manager));
  return result.sort(compareEntries);
}

const MAX_UPDATE_MANAGERS = 10;
const ANCIENT_CHANGES_MANAGER = "ancient-changes";

/**
 * Limits managedFields to ten Update entries, by merging the oldest entries of each API version into one named
 * "ancient-changes". Source: capmanagers.go.
 */
export function capUpdateManagers(managed: ManagedFields): void {
  if (managed.size <= MAX_UPDATE_MANAGERS) return;
  const byAge = [...managed]
    .filter(([, { operation }]) => operation === "Update")
    .map(([id, { apiVersion, time }]) => ({ id, apiVersion, seconds: epochSeconds(time) }))
    .sort((a, b) => a.seconds - b.seconds || compareValues(a.id, b.id));
  const excess = Math.max(byAge.length - MAX_UPDATE_MANAGERS, 0);

  // Each version needs one entry, so merging only its oldest would gain nothing.
  const oldest = new Map(byAge.toReversed().map(({ apiVersion, id }) => [apiVersion, id]));
  const surplus = byAge.filter(({ apiVersion, id }) => oldest.get(apiVersion) !== id).slice(0, excess);
  const surplusByVersion = new Map<string, string[]>(surplus.map(({ apiVersion }) => [apiVersion, []]));
  for (const { apiVersion, id } of surplus) surplusByVersion.get(apiVersion)?.push(id);
  for (const [apiVersion, ids] of surplusByVersion)
    absorbEntries(managed, apiVersion, oldest.get(apiVersion) as string, ids);
}

/** Replaces the surplus entries of one API version, given oldest first, with its "ancient-changes" entry. */
function absorbEntries(
  managed: ManagedFields,
  apiVersion: string,
  oldestId: string,
  surplusIds: readonly string[],
): void {
  const ancientId = managerIdentifier(ANCIENT_CHANGES_MANAGER, "Update", apiVersion, "");
  const sources = [managed.has(ancientId) ? ancientId : oldestId, ...surplusIds].map(
    (id) => managed.get(id) as Manager,
  );
  for (const id of surplusIds) managed.delete(id);

  // As upstream, ownership is lost if "ancient-changes" is itself surplus: its own if it comes last, and otherwise that
  // of the oldest entry.
  if (surplusIds.at(-1) === ancientId) return;
  if (!managed.has(ancientId)) managed.delete(oldestId);
  managed.set(ancientId, {
    manager: ANCIENT_CHANGES_MANAGER,
    operation: "Update",
    apiVersion,
    subresource: "",
    fieldSet: unionOf(sources.map(({ fieldSet }) => fieldSet)),
    time: sources.at(-1)?.time,
  });
}

/** Leaves a manager with only the `remaining` fields, and drops it if there are none. */
export function shrinkManager(managed: ManagedFields, id: string, remaining: FieldSet): void {
  const manager = managed.get(id) as Manager;
  if (isEmpty(remaining)) managed.delete(id);
  else if (remaining !== manager.fieldSet) managed.set(id, { ...manager, fieldSet: remaining });
}
