/** The one judgement of whether a volume's files will go, or have gone. */
import type { PersistentVolume } from "../../client/api.js";
import { PROVISIONED_BY } from "../../client/disks/disk-identity.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import { findDriverModel } from "../../controllers/volume/driver/models.js";
import type { CheckContext } from "../context.js";
import { findBoundClaim, listAttachments, listVolumesByIndex } from "../objects/volumes.js";

/** `doomed` files still exist, so that the reclaim policy Retain would save them. */
export type VolumeFate = "present" | "doomed" | "erased";

/** Whether the volume's files are erased once it is released. Most static volumes have nothing that could delete them. */
export function erasesWhenReleased({ metadata, spec, status }: PersistentVolume): boolean {
  if (status?.phase === "Failed") return false;
  if (spec.persistentVolumeReclaimPolicy === "Recycle") return Boolean(spec.hostPath ?? spec.nfs);
  if (spec.persistentVolumeReclaimPolicy !== "Delete") return false;
  return Boolean(
    metadata.annotations?.[PROVISIONED_BY] ??
      findDriverModel(spec.csi?.driver)?.requiresAttach ??
      spec.hostPath?.path.startsWith("/tmp/"),
  );
}

/** Such a volume keeps its files while it is attached, or while its provisioner does not act. */
const awaitsErasure = (volume: PersistentVolume): boolean =>
  volume.status?.phase === "Released" && erasesWhenReleased(volume);

/** Judges the last state of a volume that has ended. Whoever removes its finalizers by hand leaves the files behind. */
export const wasErased = ({ volumeFiles }: CheckContext, volume: PersistentVolume): boolean =>
  awaitsErasure(volume) && !volumeFiles.hasFiles(volume);

/** Judges a volume that exists. */
export function fateOf(context: CheckContext, volume: PersistentVolume): VolumeFate {
  // A provisioner deletes the storage first, and a finalizer can then keep the object.
  if (volume.metadata.deletionTimestamp && wasErased(context, volume)) return "erased";
  const isClaimDeleted = findBoundClaim(context.informers, volume)?.metadata.deletionTimestamp;
  return awaitsErasure(volume) || (isClaimDeleted && erasesWhenReleased(volume)) ? "doomed" : "present";
}

const doomedKeys = (volume: PersistentVolume): string[] =>
  awaitsErasure(volume) ? ["", volume.spec.claimRef?.namespace ?? ""] : [];

/** Lists the doomed volumes whose claims are gone, by the namespace of those claims, or all if it is "". */
export const listDoomedVolumes = (informers: Informers, namespace: string): readonly PersistentVolume[] =>
  listVolumesByIndex(informers, "doomed", doomedKeys, namespace);

/** Says what delays the erasure of a volume whose claim is gone. Source: external-provisioner canDeleteVolume. */
export const describeAttachments = (informers: Informers, { metadata }: PersistentVolume): Phrase[] =>
  listAttachments(informers, metadata.name).map(
    ({ spec }) => say`the erasure waits until the volume is detached from node ${spec.nodeName}`,
  );
