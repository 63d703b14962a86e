/**
 * Refuses an apply that changes the fields of other managers. Source: structured-merge-diff merge/update.go,
 * managedfields/internal conflict.go, lastappliedmanager.go.
 */
import { isObject } from "../../../../api/kinds/go-fmt.js";
import { byEntryKey } from "../../../../api/machinery/compare.js";
import { quote } from "../../../../api/machinery/field.js";
import { parseJson } from "../../../../api/machinery/json.js";
import { customError } from "../../../errors.js";
import { compare } from "./compare.js";
import { difference, EMPTY_FIELD_SET, type FieldSet, intersection, isEmpty, iterate, union } from "./field-set.js";
import { printPath } from "./fieldsv1.js";
import type { Manager } from "./managed.js";
import type { WriteContext, WriteDiff } from "./managers.js";
import type { VersionedObject } from "./versions.js";
import { toFieldSet, validate } from "./walks.js";

export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** Throws a 409 if the write adds or modifies a field of the `others`, which are given with their identifiers. */
export function assertNoConflicts(
  context: WriteContext,
  live: VersionedObject,
  others: readonly (readonly [string, Manager])[],
  diff: WriteDiff,
): void {
  const claims = others
    .toSorted(byEntryKey)
    .map(([, manager]) => ({ manager, fields: contestedFields(manager, diff) }));
  if (claims.every(({ fields }) => isEmpty(fields))) return;

  const inherited = context.manager === "kubectl" ? clientSideAppliedFields(live, context.apiVersion) : EMPTY_FIELD_SET;
  const conflicts = claims
    .map(({ manager, fields }) => ({
      owner: describeManager(manager),
      paths: printPaths(difference(fields, inherited)),
    }))
    .filter(({ paths }) => paths.length > 0);
  const causes = conflicts.flatMap(({ owner, paths }) =>
    paths.map((field) => ({ reason: "FieldManagerConflict", message: `conflict with ${owner}`, field })),
  );
  if (causes.length === 0) return;

  const lines = conflicts.flatMap(({ owner, paths }) => [
    `conflicts with ${owner}:`,
    ...paths.map((path) => `- ${path}`),
  ]);
  const summary =
    causes.length === 1
      ? `1 conflict: ${causes[0].message}: ${causes[0].field}`
      : `${causes.length} conflicts: ${lines.join("\n")}`;
  throw customError(409, "Conflict", `Apply failed with ${summary}`, { causes });
}

function contestedFields({ apiVersion, fieldSet }: Manager, diff: WriteDiff): FieldSet {
  const changes = diff.inVersion(apiVersion);
  if (!changes) return EMPTY_FIELD_SET;
  return union(intersection(fieldSet, changes.modified), intersection(fieldSet, changes.added));
}

/** Returns the fields that are still as client-side apply left them. kubectl may take these over without force. */
function clientSideAppliedFields({ type, object }: VersionedObject, apiVersion: string): FieldSet {
  let applied: unknown;
  try {
    applied = parseJson(object.metadata?.annotations?.[LAST_APPLIED] ?? "null");
  } catch {
    return EMPTY_FIELD_SET;
  }
  const isUsable =
    isObject(applied) &&
    typeof applied.kind === "string" &&
    applied.apiVersion === apiVersion &&
    [applied, object].every((value) => validate(type, value, /* allowDuplicates */ false).length === 0);
  if (!isUsable) return EMPTY_FIELD_SET;
  const { added, modified, removed } = compare(type, applied, object);
  return [added, modified, removed].reduce(difference, toFieldSet(type, applied));
}

function describeManager({ manager, subresource, operation, apiVersion }: Manager): string {
  const endpoint = subresource ? ` with subresource ${quote(subresource)}` : "";
  const version = operation === "Update" ? ` using ${apiVersion}` : "";
  return quote(manager) + endpoint + version;
}

function printPaths(fields: FieldSet): string[] {
  const paths: string[] = [];
  iterate(fields, (path) => paths.push(printPath(path)));
  return paths;
}
