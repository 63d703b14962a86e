/**
 * The in-tree host-path provisioner and deleter of kube-controller-manager. Source: pkg/volume/hostpath/host_path.go.
 * Unlike upstream, it removes nothing outside the cluster's own volumes directory.
 */

import type { PersistentVolume, PersistentVolumeClaim } from "../../../client/api.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { BOUND_BY_CONTROLLER, claimReference, IN_TREE_FINALIZER, type StorageClass } from "../api.js";
import type { VolumeDirectories } from "./directory.js";

export const HOST_PATH_PLUGIN = "kubernetes.io/host-path";

/**
 * Returns whether kube-controller-manager's plugin for this type of volume can delete and recycle it. Returns undefined
 * if there is no such plugin. Source: cmd/kube-controller-manager/app/plugins.go.
 */
export function inTreePlugin(
  volume: PersistentVolume,
): { readonly canDelete: boolean; readonly canRecycle: boolean } | undefined {
  const spec = volume.spec;
  if (spec.hostPath) return { canDelete: true, canRecycle: true };
  if (spec.nfs) return { canDelete: false, canRecycle: true };
  if (spec.local || spec.fc || spec.iscsi || spec.csi) return { canDelete: false, canRecycle: false };
  return undefined;
}

/** Builds the hostPath PersistentVolume for a claim, pre-bound to the claim. `path` is its directory. */
export function hostPathVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  name: string,
  path: string,
): PersistentVolume {
  const policy = storageClass.reclaimPolicy ?? "Delete";
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: {
      name,
      annotations: {
        "kubernetes.io/createdby": "hostpath-dynamic-provisioner",
        [BOUND_BY_CONTROLLER]: "yes",
        [PROVISIONED_BY]: HOST_PATH_PLUGIN,
      },
      ...(policy === "Delete" ? { finalizers: [IN_TREE_FINALIZER] } : {}),
    },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.storage ?? "0" },
      hostPath: { path },
      accessModes: claim.spec.accessModes?.length ? claim.spec.accessModes : ["ReadWriteOnce"],
      claimRef: claimReference(claim),
      persistentVolumeReclaimPolicy: policy,
      storageClassName: storageClass.metadata.name,
    },
    status: { phase: "Bound" },
  };
}

/** Deletes the content of a host-path volume. Throws the deleter's error for a path that it does not accept. */
export async function deleteHostPath(volume: PersistentVolume, directories: VolumeDirectories): Promise<void> {
  const path = volume.spec.hostPath?.path ?? "";
  if (directories.contains(path)) await directories.removeDisk(volume);
  else if (!/\/tmp\/.+/.test(path))
    throw new Error(`host_path deleter only supports /tmp/.+ but received provided ${path}`);
  // A user-specified path under /tmp is reported as deleted but left untouched, because it is on the user's machine.
}
