/** Converts managedFields between a resource and its Scale. Source: managedfields/scalehandler.go. */
import type { ManagedFieldsEntry } from "../../../../api/kinds/object.js";
import { difference, EMPTY_FIELD_SET, type FieldSet, has, isEmpty, setOfFields } from "./field-set.js";
import { decodeManaged, encodeManaged, type ManagedFields } from "./managed.js";

const SCALE_VERSION = "autoscaling/v1";
const SCALE_REPLICAS = setOfFields([["spec", "replicas"]]);
const SCALE_PATH = ["f:spec", "f:replicas"];

/**
 * The path of the replicas field in each API version of a resource, such as `{"apps/v1": ["spec", "replicas"]}`. Each
 * path ends at a leaf field. It is null for a version without a scale subresource.
 */
export type ReplicasPaths = Readonly<Record<string, readonly string[] | null>>;

const toFieldPath = (names: readonly string[]): string[] => names.map((name) => `f:${name}`);

/**
 * Builds a Scale's managedFields from the managers of the parent's replicas field. Throws an Error on malformed
 * entries.
 */
export function toScaleManagedFields(
  parent: readonly ManagedFieldsEntry[] | undefined,
  paths: ReplicasPaths,
): ManagedFieldsEntry[] | undefined {
  const managed: ManagedFields = new Map();
  for (const [id, manager] of decodeManaged(parent)) {
    const names = paths[manager.apiVersion];
    if (names && has(manager.fieldSet, toFieldPath(names)))
      managed.set(id, { ...manager, apiVersion: SCALE_VERSION, fieldSet: SCALE_REPLICAS, sourceEntry: undefined });
  }
  return encodeManaged(managed);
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
  const parentManagers = decodeManaged(parent);
  const scaleManagers = decodeManaged(scale);
  const managed: ManagedFields = new Map();
  for (const [id, manager] of parentManagers) {
    const names = paths[manager.apiVersion];
    // Drop the managers of API versions that are not in `paths`.
    if (names === undefined) continue;
    const ownedReplicas = names !== null && has(manager.fieldSet, toFieldPath(names));
    if (!ownedReplicas) {
      managed.set(id, manager);
    } else if (scaleManagers.has(id)) {
      // The manager still owns the replicas, so the loop below need not add it.
      managed.set(id, manager);
      scaleManagers.delete(id);
    } else {
      // The write to the Scale took the replicas field away from this manager.
      const rest = difference(manager.fieldSet, setOfFields([names]));
      if (!isEmpty(rest)) managed.set(id, { ...manager, fieldSet: rest });
    }
  }

  const replicasPath = paths[apiVersion];
  const replicas: FieldSet = replicasPath ? setOfFields([replicasPath]) : EMPTY_FIELD_SET;
  for (const [id, manager] of scaleManagers) {
    if (!has(manager.fieldSet, SCALE_PATH)) continue;
    // As upstream, take the timestamp from the parent's managedFields. A manager that is new to the parent therefore
    // gets no timestamp.
    managed.set(id, {
      ...manager,
      apiVersion,
      fieldSet: replicas,
      time: parentManagers.get(id)?.time,
      sourceEntry: undefined,
    });
  }
  return encodeManaged(managed);
}
