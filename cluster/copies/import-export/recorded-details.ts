/** Keeps for a recording what `toPortable` strips although it decides an upgrade, and gives that back in an import. Pure. */
import type { ConventionalObject } from "../../../api/kinds/conventions.js";
import type { ApiObject, ManagedFieldsEntry } from "../../../api/kinds/object.js";
import type { ResourceQuota, Service } from "../../../api/kinds/schema/api/core.v1.js";
import { isBuiltInKind } from "../../manifests/order.js";
import { LAST_APPLIED, type RecordedEntry } from "../../manifests/recording-file.js";

/** The times and the managers of the status would change the recording of an object that nobody has touched. */
const lastingManagersOf = ({ metadata }: ApiObject): ManagedFieldsEntry[] =>
  (metadata.managedFields ?? []).filter(({ subresource }) => subresource !== "status").map(({ time, ...rest }) => rest);

export function describeForRecording(object: ConventionalObject, file: string): RecordedEntry {
  const { apiVersion = "", kind = "", metadata } = object;
  return {
    file,
    apiVersion,
    kind,
    namespace: metadata.namespace,
    name: metadata.name ?? "",
    managedFields: lastingManagersOf(object),
    lastApplied: metadata.annotations?.[LAST_APPLIED],
    used: isBuiltInKind(object, /^ResourceQuota$/) ? (object as ResourceQuota).status?.used : undefined,
    clusterIP: isBuiltInKind(object, /^Service$/) ? (object as Service).spec?.clusterIP : undefined,
  };
}

export function withLastApplied(object: ApiObject, entry: RecordedEntry | undefined): ApiObject {
  if (entry?.lastApplied === undefined) return object;
  const annotations = { ...object.metadata.annotations, [LAST_APPLIED]: entry.lastApplied };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** The API server ignores an empty list, and clears the managers for a list with one empty entry. */
export const managersPatchOf = ({ managedFields }: RecordedEntry): object => ({
  managedFields: managedFields.length > 0 ? managedFields : [{}],
});
