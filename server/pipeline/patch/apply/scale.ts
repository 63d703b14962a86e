/** Converts managedFields between a resource and its Scale. Source: managedfields/scalehandler.go. */
import type { ManagedFieldsEntry } from "../../../../api/kinds/object.js";
import { difference, EMPTY, type FieldSet, has, isEmpty, setOfFields } from "./field-set.js";
import { decodeManaged, encodeManaged, type ManagedFields } from "./managed.js";

const SCALE_VERSION = "autoscaling/v1";
const SCALE_REPLICAS = setOfFields([["spec", "replicas"]]);
const SCALE_PATH = ["f:spec", "f:replicas"];

/**
 * The path of the replicas in each version of the resource: `{"apps/v1": ["spec", "replicas"]}`; null in a version
 * without scale. All are leaf fields.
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
  const out: ManagedFields = new Map();
  for (const [id, m] of decodeManaged(parent)) {
    const names = paths[m.apiVersion];
    if (names && has(m.set, toFieldPath(names)))
      out.set(id, { ...m, apiVersion: SCALE_VERSION, set: SCALE_REPLICAS, source: undefined });
  }
  return encodeManaged(out);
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
  const after = decodeManaged(scale);
  const out: ManagedFields = new Map();
  for (const [id, m] of before) {
    const names = paths[m.apiVersion];
    if (names === undefined) continue;
    if (names === null || !has(m.set, toFieldPath(names))) {
      out.set(id, m);
    } else if (after.has(id)) {
      out.set(id, m);
      after.delete(id);
    } else {
      const rest = difference(m.set, setOfFields([names]));
      if (!isEmpty(rest)) out.set(id, { ...m, set: rest });
    }
  }
  const replicasPath = paths[apiVersion];
  const replicas: FieldSet = replicasPath ? setOfFields([replicasPath]) : EMPTY;
  for (const [id, m] of after) {
    if (!has(m.set, SCALE_PATH)) continue;
    // upstream looks up the time in the resource's entries, so a manager that is new there has none
    out.set(id, { ...m, apiVersion, set: replicas, time: before.get(id)?.time, source: undefined });
  }
  return encodeManaged(out);
}
