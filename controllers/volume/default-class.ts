/** Suggests a fix for a claim that is pending because the cluster has no default StorageClass. */

import { DEFAULT_CLASS_ANNOTATION, isDefaultClass } from "../../api/kinds/storage/storageclass/default-class.js";
import type { PersistentVolumeClaim } from "../../client/api.js";
import type { ClusterCommandWords } from "../../client/explanations/commands.js";
import type { StorageClass } from "./api.js";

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

/** Returns the command that makes an existing StorageClass the default, which also applies to pending claims. */
export function defaultClassCommand(classes: readonly StorageClass[]): ClusterCommandWords | undefined {
  const name = findProvisioningClass(classes)?.metadata.name;
  if (name === undefined) return undefined;
  return ["kubectl", "annotate", "--overwrite", "storageclass", name, `${DEFAULT_CLASS_ANNOTATION}=true`];
}

/** The way out if no class can provision volumes. */
export const START_CLUSTER_WITH_STORAGE = "mockube up --environment kind --name with-storage";
