/** Decides which record of the history belongs to a volume. Pure. */
import type { PersistentVolume } from "../../../client/api.js";
import { identifyDisk, PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { digestOf } from "../../containers/credentials.js";
import type { VolumeRecord } from "./records.js";

/** Equal for all volumes that name the same place. A provisioner may use a place again, for a new disk. */
export const diskIdOf = (volume: PersistentVolume): string =>
  digestOf(identifyDisk(volume)?.key ?? volume.metadata.uid ?? "");

/** Whether a provisioner has made a new disk for this volume, as opposed to a user declaring it for an existing disk. */
function hasOwnDisk(volume: PersistentVolume): boolean {
  const { name = "", annotations } = volume.metadata;
  if (!annotations?.[PROVISIONED_BY] || !name.startsWith("pvc-")) return false;
  return identifyDisk(volume)?.isProvisionedAs?.(name) ?? true;
}

/** The key of a record from mockube 1.9, which has no `disk`. */
function legacyIdOf({ metadata, spec }: PersistentVolume): string {
  const source = spec.csi?.volumeHandle ?? spec.nfs ?? spec.local?.path ?? spec.hostPath?.path ?? metadata.uid;
  return digestOf(JSON.stringify([source, spec.csi ? undefined : spec.nodeAffinity]));
}

/**
 * Returns the key of the record of a volume's files, or a new key. The files are those of an earlier record if the
 * volume is bound again, or is declared again for the same disk, unless that disk was erased in between.
 */
export function storageIdOf(volume: PersistentVolume, records: ReadonlyMap<string, VolumeRecord>): string {
  const ownId = `${volume.metadata.uid}/${volume.spec.claimRef?.uid}`;
  if (records.has(ownId)) return ownId;

  const disk = diskIdOf(volume);
  const legacyId = legacyIdOf(volume);
  const onDisk = [...records].filter(
    ([id, record]) => !record.isErased && (record.disk ? record.disk === disk : id === legacyId),
  );
  const namesake = onDisk.find(([, { name }]) => name === volume.metadata.name);
  // Without a `disk`, only the claim's deletion tells of an erasure.
  const declaredAgain = onDisk.find(([, record]) => record.disk || !record.deletion?.erasesVolume);
  return (namesake ?? (hasOwnDisk(volume) ? undefined : declaredAgain))?.[0] ?? ownId;
}
