/** What to do about a claim that waits because the cluster has no default StorageClass. Pure. */

import { isDefaultClass } from "../../api/kinds/storage/storageclass/default-class.js";
import type { PersistentVolumeClaim, StorageClass } from "./api.js";

/** An empty class name asks for an existing volume, so a default class would not help. */
export const needsDefaultClass = (
  { metadata, spec }: PersistentVolumeClaim,
  classes: readonly StorageClass[],
): boolean =>
  spec.storageClassName === undefined &&
  metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] === undefined &&
  !spec.volumeName &&
  !classes.some(isDefaultClass);

/** The command that gives such claims a class. A new default also applies to the claims that already wait. */
export function defaultClassCommand(classes: readonly StorageClass[]): string {
  const usable = classes.find(({ provisioner }) => provisioner !== "kubernetes.io/no-provisioner");
  return usable
    ? `kubectl annotate --overwrite storageclass ${usable.metadata.name} storageclass.kubernetes.io/is-default-class=true`
    : "mockube up --environment kind --state NEW_FOLDER";
}
