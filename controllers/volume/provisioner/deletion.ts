/** Decides when a provisioner may delete a volume's disk. */

import type { PersistentVolume, VolumeAttachment } from "../../../client/api.js";
import type { Informer } from "../../../client/client.js";
import { identifyDisk } from "../../../client/disks/disk-identity.js";
import { EXTERNAL_FINALIZER, hasFinalizer } from "../api.js";
import type { VolumeDriver } from "../driver/driver.js";

/** The index of volumes by their disk. */
export const VOLUMES_BY_DISK = "volume.disk";
export const diskKeys = (volume: PersistentVolume): string[] => {
  const disk = identifyDisk(volume);
  return disk ? [disk.key] : [];
};

/** Whether the volume's disk was dynamically provisioned under this volume's name. */
const hasOwnDisk = (volume: PersistentVolume): boolean =>
  identifyDisk(volume)?.isProvisionedAs?.(volume.metadata.name ?? "") ?? false;

/**
 * Lists the volumes that use this volume's disk, including the volume itself. Two dynamically provisioned volumes
 * always have separate disks, even if their paths are equal.
 */
export const volumesOnDisk = (volume: PersistentVolume, volumes: Informer<PersistentVolume>): PersistentVolume[] =>
  diskKeys(volume)
    .flatMap((key) => volumes.byIndex(VOLUMES_BY_DISK, key))
    .filter((other) => other.metadata.name === volume.metadata.name || !(hasOwnDisk(volume) && hasOwnDisk(other)));

export const isDueForDeletion = ({ spec, status }: PersistentVolume): boolean =>
  status?.phase === "Released" && spec.persistentVolumeReclaimPolicy === "Delete";

/**
 * Whether the volume's disk should be deleted. The disk is kept if a CSI volume is already terminating and lacks the
 * provisioner's finalizer. Source: sig-storage-lib shouldDelete.
 */
export const shouldDelete = (volume: PersistentVolume, driver: VolumeDriver): boolean =>
  isDueForDeletion(volume) &&
  !(driver.isCsi && volume.metadata.deletionTimestamp && !hasFinalizer(volume, EXTERNAL_FINALIZER));

/**
 * Returns the reason why a disk cannot be deleted yet, if there is one. `volumes` are all volumes that use the disk.
 * Unlike upstream, the deletion is also blocked while any of these volumes can still be mounted. Otherwise, pods that
 * mount such a volume would get an empty directory. Source: external-provisioner canDeleteVolume.
 */
export function findDeletionBlocker(
  volumes: readonly PersistentVolume[],
  attachmentsOf: (volume: string) => readonly VolumeAttachment[],
): string | undefined {
  for (const { metadata, status } of volumes) {
    const [attachment] = attachmentsOf(metadata.name ?? "");
    if (attachment) return `persistentvolume ${metadata.name} is still attached to node ${attachment.spec.nodeName}`;
    if (status?.phase !== "Released" && status?.phase !== "Failed")
      return `persistentvolume ${metadata.name} still refers to the same disk`;
  }
  return undefined;
}
