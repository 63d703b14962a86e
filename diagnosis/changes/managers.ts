/** Tells from managedFields who has made a write. Pure. */
import { isObject, sameJson } from "../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { ManagedFieldsEntry } from "../../api/kinds/schema/api/meta.v1.js";

/** Follows one key of a field set: `f:` names a field, `k:` the keys of a list item, and `v:` its value. */
function childOf(value: unknown, key: string): unknown {
  const [type, rest] = [key.slice(0, 2), key.slice(2)];
  if (type === "f:") return isObject(value) ? value[rest] : undefined;
  if (!Array.isArray(value) || (type !== "k:" && type !== "v:")) return undefined;
  const wanted: unknown = JSON.parse(rest);
  if (type === "v:" || !isObject(wanted)) return value.find((item) => sameJson(item, wanted));
  return value.find((item) => Object.entries(wanted).every(([field, part]) => Object(item)[field] === part));
}

const keysOf = (fields: unknown): string[] => Object.keys(Object(fields)).filter((key) => key !== ".");

/** Whether a field set has a value of `to` that `from` lacks. `all` are the field sets of all managers at this position. */
function ownsDifference(fields: unknown, all: readonly unknown[], from: unknown, to: unknown): boolean {
  if (to === undefined || sameJson(from, to)) return false;
  const keys = keysOf(fields);
  // Whoever has written an empty struct does not own what others have put into it.
  if (keys.length === 0) return all.every((other) => keysOf(other).length === 0);
  return keys.some((key) => {
    const below = all.map((other) => Object(other)[key]);
    return ownsDifference(Object(fields)[key], below, childOf(from, key), childOf(to, key));
  });
}

const entriesOf = (object: ApiObject | undefined): readonly ManagedFieldsEntry[] =>
  object?.metadata.managedFields ?? [];

/** Lists the managers that own what `to` has and `from` lacks. */
export function listOwnersOfDifference(from: ApiObject | undefined, to: ApiObject): string[] {
  const all = [...entriesOf(from), ...entriesOf(to)].map(({ fieldsV1 }) => fieldsV1);
  const owners = entriesOf(to).filter(({ fieldsV1 }) => ownsDifference(fieldsV1, all, from, to));
  return [...new Set(owners.map(({ manager = "" }) => manager))];
}

const isSameEntry = (a: ManagedFieldsEntry, b: ManagedFieldsEntry): boolean =>
  a.manager === b.manager && a.operation === b.operation && a.subresource === b.subresource;

/** A write takes over the fields that it sets. An apply that only removes fields gets a new time. */
export function findWriter(before: ApiObject | undefined, after: ApiObject): string | undefined {
  const owners = listOwnersOfDifference(before, after);
  if (owners.length > 0) return owners.length === 1 ? owners[0] : undefined;
  const renewed = entriesOf(after).filter(
    (entry) => !entriesOf(before).some((old) => isSameEntry(old, entry) && old.time === entry.time),
  );
  return renewed.length === 1 ? renewed[0].manager : undefined;
}
