/** Suggests a fix for a claim that is pending because the cluster has no default StorageClass. */

import { isDefaultClass } from "../../api/kinds/storage/storageclass/default-class.js";
import type { PersistentVolumeClaim, StorageClass } from "./api.js";

/**
 * Whether the claim is waiting for a default class. A claim with an empty class name requests an existing volume, so a
 * default would not help it.
 */
export const needsDefaultClass = (
  { metadata, spec }: PersistentVolumeClaim,
  classes: readonly StorageClass[],
): boolean =>
  spec.storageClassName === undefined &&
  metadata.annotations?.["volume.beta.kubernetes.io/storage-class"] === undefined &&
  !spec.volumeName &&
  !classes.some(isDefaultClass);

export const findProvisioningClass = (classes: readonly StorageClass[]): StorageClass | undefined =>
  classes.find(({ provisioner }) => provisioner !== "kubernetes.io/no-provisioner");

/**
 * Returns a command that makes an existing StorageClass the default, which also applies to pending claims. If no class
 * can provision volumes, the command starts a new cluster instead.
 */
export function defaultClassCommand(classes: readonly StorageClass[]): string {
  const usable = findProvisioningClass(classes);
  return usable
    ? `kubectl annotate --overwrite storageclass ${usable.metadata.name} storageclass.kubernetes.io/is-default-class=true`
    : "mockube up --environment kind --name with-storage";
}
