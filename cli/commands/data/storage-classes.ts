/** Finds imported claims whose StorageClass does not exist in this cluster. */

import type { ApiObject } from "../../../api/kinds/object.js";
import type { StatefulSet } from "../../../api/kinds/schema/api/apps.v1.js";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/kinds/schema/api/core.v1.js";
import type { StorageClass } from "../../../api/kinds/schema/api/storage.v1.js";
import { isDefaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  STATEFUL_SETS,
  STORAGE_CLASSES,
  type TypedResource,
} from "../../../client/api.js";
import type { Cluster } from "../../../cluster/index.js";

const classOf = ({ spec }: PersistentVolumeClaim | PersistentVolume): string => spec?.storageClassName ?? "";

interface StorageObjects {
  readonly claims: readonly PersistentVolumeClaim[];
  readonly sets: readonly StatefulSet[];
  readonly volumes: readonly PersistentVolume[];
  readonly classes: readonly StorageClass[];
}

function describeAvailableClasses(classes: readonly StorageClass[]): string {
  if (classes.length === 0) return "there are none";
  const names = classes.map(
    (storageClass) => `${storageClass.metadata.name}${isDefaultClass(storageClass) ? " (default)" : ""}`,
  );
  return `there ${names.length === 1 ? "is" : "are"} ${names.join(", ")}`;
}

/**
 * Returns a message for each missing StorageClass, listing the existing classes. A class name that a PersistentVolume
 * uses counts as existing, because claims can bind to that volume without a StorageClass object.
 */
export function describeMissingClasses({ claims, sets, volumes, classes }: StorageObjects): readonly string[] {
  // An empty class name requests no class, so it is never missing.
  const existing = new Set([...classes.map(({ metadata }) => metadata.name ?? ""), ...volumes.map(classOf), ""]);

  // For each class name, a description of the first claim or StatefulSet that requests it.
  const requesterByClass = new Map<string, string>();
  const record = (claim: PersistentVolumeClaim, requester: string): void => {
    if (!requesterByClass.has(classOf(claim))) requesterByClass.set(classOf(claim), requester);
  };
  for (const claim of claims) record(claim, `claim ${claim.metadata.namespace}/${claim.metadata.name}`);
  for (const { metadata, spec } of sets) {
    for (const template of spec?.volumeClaimTemplates ?? [])
      record(template, `StatefulSet ${metadata.namespace}/${metadata.name}`);
  }

  const available = describeAvailableClasses(classes);
  return [...requesterByClass]
    .filter(([name]) => !existing.has(name))
    .map(
      ([name, requester]) =>
        `${requester} is waiting for storage class ${name}, which does not exist: ${available}. Use --environment for other classes`,
    );
}

export async function findMissingClasses({ client }: Pick<Cluster, "client">): Promise<readonly string[]> {
  const list = async <T extends ApiObject>(resource: TypedResource<T>): Promise<readonly T[]> =>
    (await client.resource<T>(resource).list("")).items;
  const [claims, sets, volumes, classes] = await Promise.all([
    list(PERSISTENT_VOLUME_CLAIMS),
    list(STATEFUL_SETS),
    list(PERSISTENT_VOLUMES),
    list(STORAGE_CLASSES),
  ]);
  return describeMissingClasses({ claims, sets, volumes, classes });
}
