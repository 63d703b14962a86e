/** Converts managedFields between a resource and its Scale. Source: managedfields/scalehandler.go. */
import type { ManagedFieldsEntry } from "../../../../api/kinds/object.js";
import { difference, type FieldSet, intersection, isEmpty, setOfFields } from "./field-set.js";
import { decodeManaged, encodeManaged, type ManagedFields, type Manager, shrinkManager } from "./managed.js";

const SCALE_VERSION = "autoscaling/v1";
const SCALE_REPLICAS = setOfFields([["spec", "replicas"]]);

/**
 * The path of the replicas field in each API version of a resource, such as `{"apps/v1": ["spec", "replicas"]}`. Each
 * path ends at a leaf field. It is null for a version without a scale subresource.
 */
export type ReplicasPaths = Readonly<Record<string, readonly string[] | null>>;

/**
 * Builds a Scale's managedFields from the managers of the parent's replicas field. Throws an Error on malformed
 * entries.
 */
export function toScaleManagedFields(
  parent: readonly ManagedFieldsEntry[] | undefined,
  paths: ReplicasPaths,
): ManagedFieldsEntry[] | undefined {
  const holders: ManagedFields = new Map();
  for (const [id, manager] of decodeManaged(parent)) {
    if (owns(manager, replicasField(paths, manager.apiVersion)))
      holders.set(id, { ...manager, apiVersion: SCALE_VERSION, fieldSet: SCALE_REPLICAS, sourceEntry: undefined });
  }
  return encodeManaged(holders);
}

/**
 * Maps a Scale's ownership of replicas back to the parent's managedFields. New managers are added with `apiVersion`.
 */
export function fromScaleManagedFields(
  parent: readonly ManagedFieldsEntry[] | undefined,
  scale: readonly ManagedFieldsEntry[] | undefined,
  apiVersion: string,
  paths: ReplicasPaths,
): ManagedFieldsEntry[] | undefined {
  const before = decodeManaged(parent);
  const scaleManagers = decodeManaged(scale);
  const after: ManagedFields = new Map([...before].filter(([, manager]) => Object.hasOwn(paths, manager.apiVersion)));
  const holders = new Map([...after].filter(([, manager]) => owns(manager, replicasField(paths, manager.apiVersion))));
  const losers = [...holders].filter(([id]) => !scaleManagers.has(id));
  const winners = [...scaleManagers].filter(([id, manager]) => !holders.has(id) && owns(manager, SCALE_REPLICAS));

  for (const [id, loser] of losers)
    shrinkManager(after, id, difference(loser.fieldSet, replicasField(paths, loser.apiVersion)));
  const fieldSet = replicasField(paths, apiVersion);
  for (const [id, winner] of winners)
    after.set(id, { ...winner, apiVersion, fieldSet, time: before.get(id)?.time, sourceEntry: undefined });
  return encodeManaged(after);
}

/** Returns the set with the replicas field of a version, which is empty if it has none. */
function replicasField(paths: ReplicasPaths, apiVersion: string): FieldSet {
  const path = Object.hasOwn(paths, apiVersion) && paths[apiVersion];
  return setOfFields(path ? [path] : []);
}

function owns({ fieldSet }: Manager, field: FieldSet): boolean {
  return !isEmpty(intersection(fieldSet, field));
}
